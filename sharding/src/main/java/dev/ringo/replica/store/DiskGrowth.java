package dev.ringo.replica.store;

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
  private static final Duration MIN_WINDOW = Duration.ofHours(1);
  private static final Duration SAMPLE_INTERVAL = Duration.ofMinutes(10);

  private record Sample(Instant at, long used) {}

  private final Deque<Sample> samples = new ArrayDeque<>();

  /** Samples the used bytes, at most every ten minutes. */
  synchronized void sample(Instant now, long usedBytes) {
    if (samples.isEmpty() || !now.isBefore(samples.getLast().at().plus(SAMPLE_INTERVAL))) {
      samples.addLast(new Sample(now, usedBytes));
    }
    while (samples.getFirst().at().isBefore(now.minus(DAY))) {
      samples.removeFirst();
    }
  }

  /** Returns the growth in bytes a day, negative if it shrinks; empty in the first hour. */
  synchronized Optional<Long> bytesPerDay(Instant now, long usedBytes) {
    Sample first = samples.peekFirst();
    if (first == null || now.isBefore(first.at().plus(MIN_WINDOW))) {
      return Optional.empty();
    }
    double days = (double) Duration.between(first.at(), now).toSeconds() / DAY.toSeconds();
    return Optional.of(Math.round((usedBytes - first.used()) / days));
  }
}
