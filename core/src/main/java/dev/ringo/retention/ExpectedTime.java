package dev.ringo.retention;

/**
 * The time that a node expects from its last trusted time and its monotonic clock.
 *
 * @param confirmations how often an operator has confirmed the cluster's time
 * @param millis epoch milliseconds
 * @param downtimeMillis how much more time may have passed while the node was stopped; 0 once the
 *     node has seen a plausible time since its start
 */
public record ExpectedTime(long confirmations, long millis, long downtimeMillis) {

  public ExpectedTime plus(long elapsedMillis) {
    return new ExpectedTime(confirmations, millis + elapsedMillis, downtimeMillis);
  }

  /** Returns by how many milliseconds a clock is outside the expected range. */
  long distanceTo(long clockMillis) {
    return Math.max(0, Math.max(millis - clockMillis, clockMillis - millis - downtimeMillis));
  }
}
