package dev.ringo.throttle;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;

/**
 * The rate limiter for all bytes that a node has copied for repair and rebalancing. Times are those
 * of {@link System#nanoTime}. Thread-safe.
 *
 * <pre>
 *   chunk files with their blobs      the owner's node       tryReserveStep
 *   catch-up appends                  the owner's node       tryReserve
 *   the blobs of those appends        the replica's node     tryReserve
 *   damaged entries and blobs         the replica's node     record
 *   catch-up that writes wait for     either                 record
 * </pre>
 */
public final class ReplicationThrottle {

  /** Longer than the interval between an owner's ticks, and the gap between two repairs. */
  private static final Duration URGENCY_TIMEOUT = Duration.ofSeconds(5);

  /**
   * The wait beyond which exempt bytes are not counted, so that they cannot build up a long pause.
   */
  private static final Duration MAX_EXEMPT_WAIT = Duration.ofSeconds(5);

  /** A step of a transfer takes an eighth of a second at its rate, up to this size. */
  private static final long MAX_STEP_BYTES = 4L * 1024 * 1024;

  private static final int STEPS_PER_SECOND = 8;

  /**
   * Bytes that were counted in advance, until {@link #settle} has their actual number.
   *
   * @param isRebalance whether the rebalance rate applies
   */
  public record Reservation(long bytes, boolean isRebalance) {}

  private final RateLimit catchUp;
  private final RateLimit rebalance;
  private final LongAdder steps = new LongAdder();
  private volatile long urgentUntil = System.nanoTime();

  /** Creates a throttle. A rate of 0 is unlimited. */
  public ReplicationThrottle(long catchUpBytesPerSecond, long rebalanceBytesPerSecond) {
    this.catchUp = new RateLimit(catchUpBytesPerSecond);
    this.rebalance = new RateLimit(rebalanceBytesPerSecond);
  }

  /** Reads an actor system's configuration. */
  public static ReplicationThrottle from(Config config) {
    Config replication = config.getConfig("ringo.replication");
    return new ReplicationThrottle(
        replication.getBytes("catch-up-bytes-per-second"),
        replication.getBytes("rebalance-bytes-per-second"));
  }

  /** Returns the count of the steps of transfers that have advanced or were throttled. */
  public LongAdder steps() {
    return steps;
  }

  public long catchUpBytesPerSecond() {
    return catchUp.perSecond();
  }

  /**
   * Records that a chunk needs a repair or a handover. That may be waiting for the permit of a
   * move, so all transfers get the catch-up rate for a while.
   */
  public void markUrgent(long now) {
    urgentUntil = now + URGENCY_TIMEOUT.toNanos();
  }

  /** Reserves the next step of a chunk's transfer; empty if the caller has to try again later. */
  public Optional<Reservation> tryReserveStep(long now) {
    boolean isRebalance = now - urgentUntil >= 0;
    long rate = limit(isRebalance).perSecond();
    long bytes = rate == 0 ? MAX_STEP_BYTES : Math.min(MAX_STEP_BYTES, 1 + rate / STEPS_PER_SECOND);
    return admit(new Reservation(bytes, isRebalance), now);
  }

  /** Reserves bytes at the catch-up rate; empty if the caller has to try again later. */
  public Optional<Reservation> tryReserve(long bytes, long now) {
    return admit(new Reservation(bytes, false), now);
  }

  private Optional<Reservation> admit(Reservation wanted, long now) {
    RateLimit limit = limit(wanted.isRebalance());
    if (limit.waitNanos(now) > 0) {
      return Optional.empty();
    }
    limit.consume(wanted.bytes(), now);
    return Optional.of(wanted);
  }

  /** Refunds the unused part of a reservation, or charges the excess. */
  public void settle(Reservation reserved, long actualBytes, long now) {
    limit(reserved.isRebalance()).consume(actualBytes - reserved.bytes(), now);
  }

  /** Counts bytes that are exempt, because a client may wait for them. Other traffic yields. */
  public void record(long bytes, long now) {
    if (catchUp.waitNanos(now) < MAX_EXEMPT_WAIT.toNanos()) {
      catchUp.consume(bytes, now);
    }
  }

  private RateLimit limit(boolean isRebalance) {
    return isRebalance ? rebalance : catchUp;
  }
}
