package dev.ringo.maintenance.repair;

import dev.ringo.format.file.Disk;
import dev.ringo.ring.ChunkId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A queue of a node's replicas by the time when each was last read completely. Missing times are
 * chosen at random, to spread the work over the period. Changes are appended to the file {@code
 * scrubbed}, which is compacted when most of its lines are obsolete. Thread-safe.
 *
 * <p>All times are in epoch seconds.
 */
final class ScrubLog {

  private static final Logger LOG = LoggerFactory.getLogger(ScrubLog.class);

  /** Overdue replicas, as after a long downtime, are read at this multiple of the normal pace. */
  private static final int CATCH_UP_FACTOR = 4;

  private static final Duration MAX_SPACING = Duration.ofMinutes(1);

  /** The time that is saved for a damaged replica. */
  private static final long URGENT = 0;

  private record Scrub(long time, ChunkId replica) {}

  private final Path file;
  private final Duration period;
  private final Map<ChunkId, Scrub> scrubs = new HashMap<>();
  private final NavigableSet<Scrub> queue =
      new TreeSet<>(Comparator.comparingLong(Scrub::time).thenComparing(Scrub::replica));
  private final Set<ChunkId> unsaved = new LinkedHashSet<>();
  private Set<ChunkId> savedAsDamaged = Set.of();
  private long lines;

  /** Whether the file exists and ends with a complete line. */
  private boolean isAppendable;

  ScrubLog(Path directory, Duration period) {
    file = directory.resolve("scrubbed");
    this.period = period;
    try {
      if (Files.exists(file)) {
        String text = Files.readString(file);
        text.substring(0, text.lastIndexOf('\n') + 1).lines().forEach(this::read);
        isAppendable = text.endsWith("\n");
      }
    } catch (IOException | RuntimeException e) {
      LOG.warn("{} cannot be read and will be rebuilt: {}", file, e.toString());
    }
    unsaved.clear();
  }

  private void read(String line) {
    int space = line.indexOf(' ');
    done(ChunkId.parse(line.substring(0, space)), Long.parseLong(line.substring(space + 1)));
    lines++;
  }

  /** Schedules a replica, unless it has a time already. */
  synchronized void add(ChunkId replica, long now) {
    if (!scrubs.containsKey(replica)) {
      done(replica, now - ThreadLocalRandom.current().nextLong(period.toSeconds()));
    }
  }

  /**
   * Returns the most overdue of some replicas; empty if there is none, or it is too early.
   *
   * @param previous when the previous scrub began, or else when the node started
   */
  synchronized Optional<ChunkId> due(Predicate<ChunkId> isCandidate, long previous, long now) {
    boolean isTooEarly = now >= previous && now - previous < spacing().toSeconds();
    long latest = isTooEarly ? URGENT : now - period.toSeconds();
    return queue.stream()
        .takeWhile(scrub -> scrub.time() <= latest)
        .map(Scrub::replica)
        .filter(isCandidate)
        .findFirst();
  }

  synchronized void done(ChunkId replica, long time) {
    forget(replica);
    Scrub scrub = new Scrub(time, replica);
    scrubs.put(replica, scrub);
    queue.add(scrub);
    unsaved.add(replica);
  }

  /** Returns the minimum time between the starts of two scrubs that are not urgent. */
  synchronized Duration spacing() {
    Duration share = period.dividedBy((long) CATCH_UP_FACTOR * Math.max(1, scrubs.size()));
    return Collections.min(List.of(share, MAX_SPACING));
  }

  /** Returns when a replica was last read completely, as far as that is known. */
  synchronized Instant lastScrubOf(ChunkId replica) {
    return Instant.ofEpochSecond(scrubs.containsKey(replica) ? scrubs.get(replica).time() : 0);
  }

  /** Returns all replicas with a time, some of which may still be loading. */
  synchronized Set<ChunkId> replicas() {
    return Set.copyOf(scrubs.keySet());
  }

  /** Removes a replica. Its lines stay in the file until that is compacted. */
  synchronized void forget(ChunkId replica) {
    Optional.ofNullable(scrubs.remove(replica)).ifPresent(queue::remove);
  }

  /** Saves any changes. {@code damaged} replicas are due after a restart, which forgets damage. */
  synchronized void save(Set<ChunkId> damaged) throws IOException {
    if (!damaged.equals(savedAsDamaged)) {
      unsaved.addAll(savedAsDamaged);
      unsaved.addAll(damaged);
      savedAsDamaged = Set.copyOf(damaged);
    }
    unsaved.retainAll(scrubs.keySet());
    boolean isMostlyObsolete = lines + unsaved.size() > 2L * scrubs.size();
    if (unsaved.isEmpty() && !isMostlyObsolete) {
      return;
    }
    try {
      if (isAppendable && !isMostlyObsolete) {
        Files.write(file, linesOf(unsaved), StandardOpenOption.APPEND, StandardOpenOption.DSYNC);
        lines += unsaved.size();
      } else {
        Disk.replace(file, linesOf(scrubs.keySet()));
        lines = scrubs.size();
      }
      isAppendable = true;
      unsaved.clear();
    } catch (IOException e) {
      isAppendable = false;
      throw e;
    }
  }

  private byte[] linesOf(Set<ChunkId> replicas) {
    StringBuilder text = new StringBuilder();
    for (ChunkId replica : replicas) {
      long time = savedAsDamaged.contains(replica) ? URGENT : scrubs.get(replica).time();
      text.append(replica).append(' ').append(time).append('\n');
    }
    return text.toString().getBytes(StandardCharsets.UTF_8);
  }
}
