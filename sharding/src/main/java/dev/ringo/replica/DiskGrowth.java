package dev.ringo.replica;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * The growth of a disk's used bytes over the last day, or since the first measurement if that was
 * less than a day ago. Thread-safe.
 */
final class DiskGrowth {

  private static final Duration DAY = Duration.ofDays(1);
  private static final Duration LEAST = Duration.ofHours(1);
  private static final Duration BETWEEN = Duration.ofMinutes(10);

  private record Look(Instant at, long used) {}

  private final Deque<Look> looks = new ArrayDeque<>();

  /** Notes the used bytes, every ten minutes at most. */
  synchronized void look(Instant now, long usedBytes) {
    if (looks.isEmpty() || !now.isBefore(looks.getLast().at().plus(BETWEEN))) {
      looks.addLast(new Look(now, usedBytes));
    }
    while (looks.getFirst().at().isBefore(now.minus(DAY))) {
      looks.removeFirst();
    }
  }

  /** Returns the growth in bytes a day, negative if it shrinks; empty in the first hour. */
  synchronized Optional<Long> bytesADay(Instant now, long usedBytes) {
    Look first = looks.peekFirst();
    if (first == null || now.isBefore(first.at().plus(LEAST))) {
      return Optional.empty();
    }
    double days = (double) Duration.between(first.at(), now).toSeconds() / DAY.toSeconds();
    return Optional.of(Math.round((usedBytes - first.used()) / days));
  }
}
