package dev.ringo.storage.blob;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes orphaned files: blobs that no entry of the chunk references, partial blobs, and received
 * blobs that no replica pulled. A file is deleted only an hour after it was last touched, since its
 * entry may still be in flight. Not thread-safe.
 */
public final class OrphanBlobCleaner {

  public static final Duration GRACE_PERIOD = Duration.ofHours(1);

  /** Maximum number of replicas that one cleanup reads: each is a whole chunk of data. */
  public static final int MAX_REPLICAS_PER_RUN = 16;

  /** Maximum number of directories without unchecked blobs that one cleanup lists. */
  public static final int MAX_IDLE_DIRECTORIES_PER_RUN = 128;

  /** The time between two calls of {@link #findDue}. */
  public static final Duration INTERVAL = Duration.ofMinutes(10);

  private static final Logger LOG = LoggerFactory.getLogger(OrphanBlobCleaner.class);

  /** Finds the names of the blobs that the entries in a chunk's directory need. */
  public interface Names {
    Set<String> in(Path directory) throws IOException;
  }

  private final Names names;

  /** When each chunk's files were last compared with its entries. Files that were old then stay. */
  private final Map<Path, Instant> lastCompared = new HashMap<>();

  /** The last directory that was listed in its turn; the next cleanup begins after it. */
  private Path last = Path.of("");

  public OrphanBlobCleaner(Names names) {
    this.names = names;
  }

  public int trackedDirectoryCount() {
    return lastCompared.size();
  }

  /** Deletes the old received blobs, and returns the next directories to {@link #clean}. */
  public List<Path> findDue(BlobFiles files, Instant now) throws IOException {
    deleteOld(files, BlobFiles.blobsIn(files.incoming()), now);
    files.forgetDeletedSpools();
    files.expireSuspects(now);
    List<Path> due = new ArrayList<>();
    List<Path> directories = files.chunkDirectories();
    lastCompared.keySet().retainAll(Set.copyOf(directories));
    Set<Path> unchecked =
        Set.copyOf(files.unchecked().chunks().stream().map(files::directoryOf).toList());
    int listed = 0;
    for (Path directory : fromLast(directories)) {
      if (due.size() == MAX_REPLICAS_PER_RUN) {
        break;
      }
      boolean isRequested = files.takeCleanupRequest(directory);
      if (isRequested) {
        lastCompared.remove(directory);
      }
      boolean hasTurn = listed++ < MAX_IDLE_DIRECTORIES_PER_RUN;
      if (hasTurn) {
        last = directory;
      }
      if ((hasTurn || isRequested || unchecked.contains(directory))
          && isDue(files, directory, now)) {
        due.add(directory);
      }
    }
    return due;
  }

  private List<Path> fromLast(List<Path> directories) {
    Comparator<Path> order = Comparator.comparing(directory -> directory.compareTo(last) <= 0);
    return directories.stream().sorted(order.thenComparing(Comparator.naturalOrder())).toList();
  }

  /** Whether a file has become old since the last comparison. */
  private boolean isDue(BlobFiles files, Path directory, Instant now) {
    Instant before = lastCompared.getOrDefault(directory, Instant.MIN);
    try {
      for (Path file : BlobFiles.blobsIn(directory)) {
        Instant due = lastUse(files, file).plus(GRACE_PERIOD);
        if (!due.isAfter(now) && due.isAfter(before)) {
          return true;
        }
      }
      return false;
    } catch (IOException e) {
      // Its cleanup meets the failure again, without holding up the other directories.
      return true;
    }
  }

  /** Deletes the orphans in a chunk's directory, unless a quarantined replica may need them. */
  public void clean(BlobFiles files, Path directory, Instant now) throws IOException {
    if (Files.notExists(directory) || BlobFiles.hasQuarantinedReplica(directory)) {
      return;
    }
    // List the files first: an entry that arrives later will have touched its file.
    List<Path> blobs = BlobFiles.blobsIn(directory);
    Set<String> needed = names.in(directory);
    deleteOld(files, blobs.stream().filter(file -> !needed.contains(nameIn(file))).toList(), now);
    lastCompared.put(directory, now);
    files.unchecked().removeIfNoOrphans(directory, needed);
  }

  /** Returns the name of a file's blob, also for a fragment or an incomplete file. */
  public static String nameIn(Path file) {
    String name = file.getFileName().toString();
    return name.contains(".") ? name.substring(0, name.indexOf('.')) : name;
  }

  private static Instant lastUse(BlobFiles files, Path file) throws IOException {
    try {
      return files.lastUse(file);
    } catch (NoSuchFileException e) {
      return Instant.MAX.minus(GRACE_PERIOD);
    }
  }

  private static void deleteOld(BlobFiles files, List<Path> blobs, Instant now) throws IOException {
    for (Path file : blobs) {
      if (files.deleteIfOlder(file, now.minus(GRACE_PERIOD))) {
        LOG.info("deleted {}: no entry references it", file);
      }
    }
  }
}
