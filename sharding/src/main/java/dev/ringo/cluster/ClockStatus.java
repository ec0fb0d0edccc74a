package dev.ringo.cluster;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * The cluster's time, and whether it is plausible.
 *
 * @param time the time that a majority of the nodes' clocks has reached
 * @param expected the last trusted time plus the time that is known to have passed since
 */
public record ClockStatus(Instant time, Instant expected, boolean trusted) {

  public ClockStatus {
    time = time.truncatedTo(ChronoUnit.SECONDS);
    expected = expected.truncatedTo(ChronoUnit.SECONDS);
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
