package dev.ringo.maintenance.repair;

import dev.ringo.format.file.Disk;
import dev.ringo.ring.ChunkId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The time when each copy of a node was last read completely, in the file {@code scrubbed} of its
 * directory. Missing times are chosen at random, to spread the work over the period.
 */
final class ScrubLog {

  private static final Logger LOG = LoggerFactory.getLogger(ScrubLog.class);

  /** A copy that could not be read is tried again after the period divided by this number. */
  private static final int AGAIN = 7;

  private final Path file;
  private final Duration period;
  private final Map<ChunkId, Long> seconds = new ConcurrentHashMap<>();

  ScrubLog(Path directory, Duration period) {
    file = directory.resolve("scrubbed");
    this.period = period;
    try {
      if (Files.exists(file)) {
        Files.readAllLines(file).forEach(this::read);
      }
    } catch (IOException | RuntimeException e) {
      LOG.warn("{} cannot be read and will be rebuilt: {}", file, e.toString());
    }
  }

  private void read(String line) {
    int space = line.indexOf(' ');
    seconds.put(ChunkId.parse(line.substring(0, space)), Long.parseLong(line.substring(space + 1)));
  }

  /** Returns the copy that is due; empty if all were read within the period. */
  Optional<ChunkId> due(Set<ChunkId> copies, long now) {
    // The set of copies may change meanwhile.
    Set<ChunkId> present = Set.copyOf(copies);
    present.forEach(copy -> seconds.computeIfAbsent(copy, fresh -> now - any()));
    return present.stream()
        .filter(copy -> now - seconds.get(copy) >= period.toSeconds())
        .min(Comparator.comparing(seconds::get));
  }

  private long any() {
    return ThreadLocalRandom.current().nextLong(period.toSeconds());
  }

  void done(ChunkId copy, long now) {
    seconds.put(copy, now);
  }

  /** Records that a copy could not be read completely; it is due after a part of the period. */
  void failed(ChunkId copy, long now) {
    seconds.put(copy, now - period.toSeconds() + period.dividedBy(AGAIN).toSeconds());
  }

  /** Returns all copies with a time, some of which may still be loading. */
  Set<ChunkId> copies() {
    return Set.copyOf(seconds.keySet());
  }

  void forget(ChunkId copy) {
    seconds.remove(copy);
  }

  /** Writes the file, in which {@code damaged} copies are due: a restart forgets their damage. */
  void save(Set<ChunkId> damaged) {
    String lines =
        seconds.entrySet().stream()
            .map(
                copy ->
                    copy.getKey()
                        + " "
                        + (damaged.contains(copy.getKey()) ? 0 : copy.getValue())
                        + "\n")
            .collect(Collectors.joining());
    try {
      Disk.replace(file, lines.getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      LOG.warn("{} could not be written: {}", file, e.toString());
    }
  }
}
