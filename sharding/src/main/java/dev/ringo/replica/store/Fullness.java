package dev.ringo.replica.store;

import dev.ringo.format.BlobRef;
import java.time.Duration;

/**
 * Whether placement should avoid a node. Moving replicas away frees space, which would attract them
 * again, so the state lasts for a time that doubles whenever it returns soon. Pure; not
 * thread-safe.
 */
final class Fullness {

  private static final long MIN_HOLD_NANOS = Duration.ofSeconds(5).toNanos();
  private static final long MAX_HOLD_NANOS = Duration.ofHours(6).toNanos();

  private static final long MAX_HEADROOM_BYTES = 2L << 30;

  private boolean isFull;
  private long changedNanos;
  private long holdNanos;

  /**
   * Returns the free bytes that a put of the largest value needs. They include one more block,
   * because an upload asks for space in whole blocks, and the value's entry needs some too.
   */
  static long minimum(long reserve, long maxValue) {
    return reserve + maxValue + BlobRef.BLOCK_BYTES;
  }

  /**
   * Returns the free space below which a disk is nearly full. At that point, the largest value
   * still fits, with headroom for the writes that arrive until the open chunks have moved away. All
   * sizes are in bytes.
   */
  static long threshold(long diskSize, long reserve, long maxValue) {
    return minimum(reserve, maxValue) + Math.min(diskSize / 100, MAX_HEADROOM_BYTES);
  }

  /** Returns whether the node counts as full now. */
  boolean update(boolean isNearlyFull, boolean hasAmpleSpace, long nowNanos) {
    long elapsed = nowNanos - changedNanos;
    if (!isFull && isNearlyFull) {
      long doubled = elapsed < MAX_HOLD_NANOS ? Math.min(2 * holdNanos, MAX_HOLD_NANOS) : 0;
      holdNanos = Math.max(MIN_HOLD_NANOS, doubled);
      isFull = true;
      changedNanos = nowNanos;
    } else if (isFull && hasAmpleSpace && elapsed >= holdNanos) {
      isFull = false;
      changedNanos = nowNanos;
    }
    return isFull;
  }
}
