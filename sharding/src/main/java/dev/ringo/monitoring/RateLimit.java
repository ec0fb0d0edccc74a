package dev.ringo.monitoring;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A limit for the requests or bytes of a caller in a second. The caller may use up one second's
 * amount at once, and has to wait for the time that any excess takes. Thread-safe, without locks.
 */
public final class RateLimit {

  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private final long perSecond;

  /** The time until which the used amount is paid for, by {@link System#nanoTime}. */
  private final AtomicLong paidUntil = new AtomicLong(System.nanoTime());

  /**
   * Creates a limit.
   *
   * @param perSecond 0 for no limit
   */
  public RateLimit(long perSecond) {
    this.perSecond = perSecond;
  }

  /** Returns the seconds for which the caller has to wait, or 0. */
  public long pause(long now) {
    long ahead = perSecond == 0 ? 0 : paidUntil.get() - now - SECOND;
    return ahead < 0 || perSecond == 0 ? 0 : 1 + ahead / SECOND;
  }

  /** Counts an amount. A negative one gives back what was counted and not needed. */
  public void use(long amount, long now) {
    if (perSecond > 0) {
      long cost = (long) ((double) amount / perSecond * SECOND);
      paidUntil.updateAndGet(paid -> Math.max(paid - now, 0) + now + cost);
    }
  }
}
