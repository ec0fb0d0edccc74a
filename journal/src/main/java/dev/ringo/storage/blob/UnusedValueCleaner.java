package dev.ringo.storage.blob;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cleaner of files that no entry needs: values that no entry of the chunk names, incomplete
 * values, and received values that no copy pulled. Deletes a file only an hour after its time was
 * last set, as its entry may still be on the way. For one thread at a time.
 */
public final class UnusedValueCleaner {

  public static final Duration AGE = Duration.ofHours(1);

  /** Largest number of copies that one cleaning reads: each is a whole chunk of data. */
  public static final int READ_AT_ONCE = 16;

  private static final Duration PAUSE = Duration.ofMinutes(10);

  private static final Logger LOG = LoggerFactory.getLogger(UnusedValueCleaner.class);

  /** Finds the names of the values that the entries in a chunk's directory need. */
  public interface Names {
    Set<String> in(Path directory) throws IOException;
  }

  private final Names names;
  private final Duration pause;

  /** When each chunk's files were last compared with its entries. Files that were old then stay. */
  private final Map<Path, Instant> compared = new HashMap<>();

  /** The last directory whose entries were read; the next cleaning begins after it. */
  private Path last = Path.of("");

  public UnusedValueCleaner(Names names) {
    this(names, PAUSE);
  }

  public UnusedValueCleaner(Names names, Duration pause) {
    this.names = names;
    this.pause = pause;
  }

  public Duration pause() {
    return pause;
  }

  public int remembered() {
    return compared.size();
  }

  public synchronized void clean(ValueFiles files, Instant now) {
    try {
      deleteOld(files, ValueFiles.valuesIn(files.incoming()), now);
      int read = 0;
      List<Path> directories = files.chunkDirectories();
      compared.keySet().retainAll(Set.copyOf(directories));
      for (Path directory : fromLast(directories)) {
        if (files.takeCleanAgain(directory)) {
          compared.remove(directory);
        }
        if (read < READ_AT_ONCE && isDue(directory, now)) {
          read++;
          last = directory;
          cleanOrSay(files, directory, now);
        }
      }
    } catch (IOException e) {
      LOG.warn("could not delete unreferenced large values: {}", e.toString());
    }
  }

  private List<Path> fromLast(List<Path> directories) {
    Comparator<Path> order = Comparator.comparing(directory -> directory.compareTo(last) <= 0);
    return directories.stream().sorted(order.thenComparing(Comparator.naturalOrder())).toList();
  }

  /** Whether a file has become old since the last comparison. */
  private boolean isDue(Path directory, Instant now) throws IOException {
    Instant before = compared.getOrDefault(directory, Instant.MIN);
    for (Path file : ValueFiles.valuesIn(directory)) {
      Instant due = lastUse(file).plus(AGE);
      if (!due.isAfter(now) && due.isAfter(before)) {
        return true;
      }
    }
    return false;
  }

  private void cleanOrSay(ValueFiles files, Path directory, Instant now) {
    try {
      clean(files, directory, now);
    } catch (IOException | RuntimeException e) {
      LOG.warn("could not delete unreferenced large values in {}: {}", directory, e.toString());
    }
  }

  private void clean(ValueFiles files, Path directory, Instant now) throws IOException {
    // The files come first: an entry that arrives later has refreshed the time of its file.
    List<Path> values = ValueFiles.valuesIn(directory);
    Set<String> needed = names.in(directory);
    deleteOld(files, values.stream().filter(file -> !needed.contains(nameIn(file))).toList(), now);
    compared.put(directory, now);
  }

  /** Returns the name of a file's value, also for an incomplete file, which may be under repair. */
  static String nameIn(Path file) {
    String name = file.getFileName().toString();
    return name.endsWith(ValueFiles.PART)
        ? name.substring(0, name.length() - ValueFiles.PART.length())
        : name;
  }

  private static Instant lastUse(Path file) throws IOException {
    try {
      return Files.getLastModifiedTime(file).toInstant();
    } catch (NoSuchFileException e) {
      return Instant.MAX.minus(AGE);
    }
  }

  private static void deleteOld(ValueFiles files, List<Path> values, Instant now)
      throws IOException {
    for (Path file : values) {
      if (files.deleteIfOlder(file, now.minus(AGE))) {
        LOG.info("deleted {}: no entry references it", file);
      }
    }
  }
}
