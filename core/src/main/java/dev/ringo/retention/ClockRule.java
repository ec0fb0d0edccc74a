package dev.ringo.retention;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides whether the cluster's wall clock may be used to remove data. A clock is plausible while
 * it agrees with the {@link ExpectedTime}, which follows it no faster than oscillators drift, so
 * that many small steps count as one large step. All times refer to the same instant.
 *
 * @param maxStepMillis the largest difference that is still plausible, in either direction
 */
public record ClockRule(long maxStepMillis) {

  /** Allows a drift of 1,000 ppm, twice the frequency tolerance of NTP (RFC 5905). */
  private static final long ELAPSED_PER_DRIFT = 1000;

  public boolean isPlausible(ExpectedTime expected, long clockMillis) {
    return expected.distanceTo(clockMillis) <= maxStepMillis;
  }

  /**
   * Returns by how many milliseconds removal has to lag behind a plausible clock, so that it is
   * never more than one step early. A clock that was set ahead while all nodes were stopped looks
   * exactly like downtime.
   */
  public long delayMillis(ExpectedTime expected, long clockMillis) {
    return Math.max(0, clockMillis - expected.lowerBound() - maxStepMillis);
  }

  /**
   * Returns a node's expectation after it has read the clocks. Only the expectations since the last
   * confirmation count, and those of restarted nodes only if no node kept running. One of them is
   * enough to accept the clock, because a suspended machine loses monotonic time. Of several, the
   * one that has measured the most time is adopted.
   *
   * @param own empty on a new node
   * @param others the expectations of the nodes that replied and have one
   * @param allReplied whether all members replied; only then is a cluster known to be new
   * @param elapsedMillis monotonic time since the previous call
   */
  public Optional<ExpectedTime> update(
      Optional<ExpectedTime> own,
      Collection<ExpectedTime> others,
      boolean allReplied,
      long clockMillis,
      long elapsedMillis) {
    Comparator<ExpectedTime> byAuthority =
        Comparator.comparingLong(ExpectedTime::confirmations)
            // An empty node that formed the cluster alone has measured none of the others'
            // downtime.
            .thenComparingLong(time -> -time.originMillis())
            .thenComparing(time -> time.downtimeMillis() == 0)
            .thenComparing(time -> isPlausible(time, clockMillis))
            .thenComparingLong(
                time -> time.downtimeMillis() == 0 ? -time.unmeasuredMillis() : time.lowerBound())
            .thenComparing(time -> own.equals(Optional.of(time)))
            .thenComparingLong(time -> -time.distanceTo(clockMillis));
    return Stream.concat(own.stream(), others.stream())
        .max(byAuthority)
        .map(best -> follow(best, clockMillis, elapsedMillis))
        .or(() -> Optional.of(ExpectedTime.startingAt(clockMillis)).filter(first -> allReplied));
  }

  private ExpectedTime follow(ExpectedTime expected, long clockMillis, long elapsedMillis) {
    if (!isPlausible(expected, clockMillis)) {
      return expected;
    } else if (expected.downtimeMillis() > 0) {
      return expected.resumeAt(clockMillis);
    }
    long drift = elapsedMillis / ELAPSED_PER_DRIFT;
    return expected.plus(Math.max(-drift, Math.min(drift, clockMillis - expected.millis())));
  }

  /** Returns the expectation after an operator has confirmed a time. */
  public ExpectedTime confirm(Optional<ExpectedTime> own, long clockMillis) {
    return new ExpectedTime(own.map(ExpectedTime::confirmations).orElse(0L) + 1, clockMillis, 0);
  }
}
