package dev.ringo.throttle;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A lock-free rate limiter for requests or bytes per second. Allows a burst, by default of one
 * second's quota; the caller must wait out any excess. Thread-safe.
 */
public final class RateLimit {

  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private final long perSecond;
  private final long burstNanos;

  /** The time until which the used amount is paid for, by {@link System#nanoTime}. */
  private final AtomicLong paidUntil = new AtomicLong(System.nanoTime());

  /**
   * Creates a limit.
   *
   * @param perSecond 0 for no limit
   */
  public RateLimit(long perSecond) {
    this(perSecond, Duration.ofSeconds(1));
  }

  /** Creates a limit that allows the quota of {@code burst} at once. */
  public RateLimit(long perSecond, Duration burst) {
    this.perSecond = perSecond;
    this.burstNanos = burst.toNanos();
  }

  /** Returns the quota per second; 0 if there is no limit. */
  public long perSecond() {
    return perSecond;
  }

  /** Returns the seconds for which the caller has to wait, or 0. */
  public long waitSeconds(long now) {
    return (waitNanos(now) + SECOND - 1) / SECOND;
  }

  /** Returns the nanoseconds for which the caller has to wait, or 0. */
  public long waitNanos(long now) {
    return perSecond == 0 ? 0 : Math.max(0, paidUntil.get() - now - burstNanos + 1);
  }

  /** Consumes quota. A negative amount refunds unused quota. */
  public void consume(long amount, long now) {
    if (perSecond > 0) {
      long cost = (long) ((double) amount / perSecond * SECOND);
      paidUntil.updateAndGet(paid -> Math.max(paid - now, 0) + now + cost);
    }
  }
}
