package dev.ringo.metadata.clock;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * The cluster's time, and whether it is plausible.
 *
 * @param time the time that a majority of the nodes' clocks has reached
 * @param expected the last trusted time plus the time that is known to have passed since
 * @param delay by how much locks end, and earlier values expire, later than {@code time} says
 */
public record ClockStatus(Instant time, Instant expected, boolean trusted, Duration delay) {

  public ClockStatus {
    time = time.truncatedTo(ChronoUnit.SECONDS);
    expected = expected.truncatedTo(ChronoUnit.SECONDS);
    delay = delay.truncatedTo(ChronoUnit.SECONDS);
  }

  /** Explains why removal is delayed and what to do; empty if it is not. */
  public Optional<String> delayReason() {
    return delay.isZero()
        ? Optional.empty()
        : Optional.of(
            ("all nodes were stopped, so locks end and earlier values expire up to %s min late. Run"
                    + " 'ringo clock --confirm' if the time is %s")
                .formatted(delay.toMinutes() + 1, time));
  }

  /** Explains why the time is not trusted and what to do; empty if it is trusted. */
  public Optional<String> problem() {
    return trusted
        ? Optional.empty()
        : Optional.of(
            ("the clocks jumped from %s to %s, so no value expires and no lock ends. Correct the"
                    + " clocks, or run 'ringo clock --confirm' if they are right")
                .formatted(expected, time));
  }
}
