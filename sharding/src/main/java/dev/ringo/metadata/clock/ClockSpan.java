package dev.ringo.metadata.clock;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The time range that is consistent with a majority of the nodes' clocks.
 *
 * @param earliest the time that a majority of the clocks has reached
 * @param latest the time that a majority of the clocks has not passed
 */
record ClockSpan(Instant earliest, Instant latest) {

  /** Tolerance for reply latency and minor clock skew. */
  static final Duration TOLERANCE = Duration.ofSeconds(10);

  /** Returns the span of the clocks that were read; empty if they are not a majority. */
  static Optional<ClockSpan> of(List<Instant> clocks, int nodes) {
    int majority = nodes / 2 + 1;
    List<Instant> sorted = clocks.stream().sorted().toList();
    return sorted.size() < majority
        ? Optional.empty()
        : Optional.of(
            new ClockSpan(sorted.get(sorted.size() - majority), sorted.get(majority - 1)));
  }

  ClockSpan plus(Duration elapsed) {
    return new ClockSpan(earliest.plus(elapsed), latest.plus(elapsed));
  }

  /**
   * Returns a clock's time if it is within the tolerance of this range, otherwise the nearest
   * bound.
   */
  Instant correct(Instant clock) {
    if (clock.isBefore(earliest.minus(TOLERANCE))) {
      return earliest;
    }
    return clock.isAfter(latest.plus(TOLERANCE)) ? latest : clock;
  }
}
