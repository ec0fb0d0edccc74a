package dev.ringo.httpclient;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The time limits of a transfer.
 *
 * @param idleTimeout maximum time without progress
 * @param deadline of the whole transfer, in terms of {@link System#nanoTime}
 */
record TimeBudget(Duration idleTimeout, OptionalLong deadline) {

  /** Returns the time until the deadline, which is negative once it has passed. */
  Optional<Duration> remaining() {
    return deadline.isPresent()
        ? Optional.of(Duration.ofNanos(deadline.getAsLong() - System.nanoTime()))
        : Optional.empty();
  }

  /** Returns how long the next blocking operation may take. */
  Duration nextWait() {
    return nextWait(idleTimeout);
  }

  Duration nextWait(Duration max) {
    return remaining().filter(left -> left.compareTo(max) < 0).orElse(max);
  }
}
