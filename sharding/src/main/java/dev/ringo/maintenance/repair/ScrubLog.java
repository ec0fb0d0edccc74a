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
 * The time when each replica of a node was last read completely, in the file {@code scrubbed} of
 * its directory. Missing times are chosen at random, to spread the work over the period.
 */
final class ScrubLog {

  private static final Logger LOG = LoggerFactory.getLogger(ScrubLog.class);

  /** A replica that could not be read is tried again after the period divided by this number. */
  private static final int RETRY_DIVISOR = 7;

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

  /** Returns the replica that is due; empty if all were read within the period. */
  Optional<ChunkId> due(Set<ChunkId> replicas, long now) {
    // The set of replicas may change meanwhile.
    Set<ChunkId> present = Set.copyOf(replicas);
    present.forEach(replica -> seconds.computeIfAbsent(replica, fresh -> now - randomAge()));
    return present.stream()
        .filter(replica -> now - seconds.get(replica) >= period.toSeconds())
        .min(Comparator.comparing(seconds::get));
  }

  private long randomAge() {
    return ThreadLocalRandom.current().nextLong(period.toSeconds());
  }

  void done(ChunkId replica, long now) {
    seconds.put(replica, now);
  }

  /** Records that a replica could not be read completely; it is due after a part of the period. */
  void failed(ChunkId replica, long now) {
    seconds.put(replica, now - period.toSeconds() + period.dividedBy(RETRY_DIVISOR).toSeconds());
  }

  /** Returns all replicas with a time, some of which may still be loading. */
  Set<ChunkId> replicas() {
    return Set.copyOf(seconds.keySet());
  }

  void forget(ChunkId replica) {
    seconds.remove(replica);
  }

  /** Writes the file, in which {@code damaged} replicas are due: a restart forgets their damage. */
  void save(Set<ChunkId> damaged) {
    String lines =
        seconds.entrySet().stream()
            .map(
                replica ->
                    replica.getKey()
                        + " "
                        + (damaged.contains(replica.getKey()) ? 0 : replica.getValue())
                        + "\n")
            .collect(Collectors.joining());
    try {
      Disk.replace(file, lines.getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      LOG.warn("{} could not be written: {}", file, e.toString());
    }
  }
}
