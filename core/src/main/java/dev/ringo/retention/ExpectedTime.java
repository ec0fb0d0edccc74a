package dev.ringo.retention;

/**
 * The time that a node expects from its last trusted time and its monotonic clock.
 *
 * @param confirmations how often an operator has confirmed the cluster's time
 * @param millis epoch milliseconds
 * @param downtimeMillis how much more time may have passed while the node was stopped; 0 once the
 *     node has seen a plausible time since its start
 * @param unmeasuredMillis the part of {@code millis} that only the wall clock vouches for: the sum
 *     of the periods since the last confirmation in which no node was running
 * @param resumedMillis the epoch millisecond from which time has been measured without a gap
 * @param originMillis the epoch millisecond at which a new cluster first trusted its clock; 0 after
 *     a confirmation
 */
public record ExpectedTime(
    long confirmations,
    long millis,
    long downtimeMillis,
    long unmeasuredMillis,
    long resumedMillis,
    long originMillis) {

  public ExpectedTime(long confirmations, long millis, long downtimeMillis) {
    this(confirmations, millis, downtimeMillis, 0, 0, 0);
  }

  /** Returns the expectation of a new cluster, which has only its clock. */
  static ExpectedTime startingAt(long clockMillis) {
    return new ExpectedTime(0, clockMillis, 0, 0, 0, clockMillis);
  }

  /** Returns the time that it is if all periods without a running node were instantaneous. */
  long lowerBound() {
    return millis - unmeasuredMillis;
  }

  /** Accepts a clock after a period in which no node was running. */
  ExpectedTime resumeAt(long clockMillis) {
    long unmeasured = Math.max(0, clockMillis - lowerBound());
    return new ExpectedTime(confirmations, clockMillis, 0, unmeasured, clockMillis, originMillis);
  }

  public ExpectedTime plus(long elapsedMillis) {
    return new ExpectedTime(
        confirmations,
        millis + elapsedMillis,
        downtimeMillis,
        unmeasuredMillis,
        resumedMillis,
        originMillis);
  }

  /** Returns by how many milliseconds a clock is outside the expected range. */
  long distanceTo(long clockMillis) {
    return Math.max(0, Math.max(millis - clockMillis, clockMillis - millis - downtimeMillis));
  }
}
