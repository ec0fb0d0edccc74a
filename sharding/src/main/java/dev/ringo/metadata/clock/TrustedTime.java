package dev.ringo.metadata.clock;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;

/**
 * A plausible time of the cluster's clocks, and how much of it removal may rely on.
 *
 * @param clock the time that a majority of the clocks has reached
 * @param delay the unconfirmed downtime of the whole cluster, beyond the tolerance
 * @param resumed the time since which some node has always been running
 */
public record TrustedTime(Instant clock, Duration delay, Instant resumed) {

  /** Returns the time that has certainly been reached. */
  public Instant reached() {
    return clock.minus(delay);
  }

  /**
   * Returns the time from which to subtract an entry's timestamp to get its minimum age. Only
   * downtime after the timestamp is left out, so entries since the last start age normally.
   */
  public Instant reachedSince(Instant timestamp) {
    return clock.minus(delaySince(timestamp));
  }

  /** Returns the part of the delay that may lie after a timestamp. */
  public Duration delaySince(Instant timestamp) {
    return timestamp.isBefore(resumed)
        ? Collections.min(List.of(delay, Duration.between(timestamp, resumed)))
        : Duration.ZERO;
  }
}
