package dev.ringo.objects;

import java.time.Duration;

/**
 * Decides when garbage is worth the work of reclaiming it. Sizes are in bytes. Pure.
 *
 * @param delay the minimum time for which an entry is dead before it is removed
 * @param sealBytes the garbage from which a chunk is sealed before it is full
 * @param isUrgent whether the node or the bucket is short of space, so that less garbage is worth
 *     the work
 */
public record CompactionRule(Duration delay, long sealBytes, boolean isUrgent) {
  /** Each dead entry slows down reads, however small it is. */
  private static final long MIN_ENTRY_BYTES = 512;

  /** The number of bytes that a compaction may read for each byte of garbage. */
  private static final int MAX_AMPLIFICATION = 5;

  private static final int MAX_URGENT_AMPLIFICATION = 50;

  private static final int POLLS_PER_DELAY = 10;

  /** The number of delays that a chunk gets to fill up while it is being written. */
  private static final int DELAYS_TO_FILL = 6;

  /** Returns the rule for a node that is short of space, whose delay is at most the given one. */
  public CompactionRule urgent(Duration maxDelay) {
    return new CompactionRule(delay.compareTo(maxDelay) < 0 ? delay : maxDelay, sealBytes, true);
  }

  /**
   * Returns the rule for a bucket whose quota may be too small for {@code sealBytes} of garbage.
   */
  public CompactionRule within(long quota) {
    return new CompactionRule(
        delay, Math.min(sealBytes, quota / MAX_URGENT_AMPLIFICATION), isUrgent);
  }

  /** Returns the garbage that a dead entry counts as, including its blob. */
  public static long garbageOf(ObjectEntry entry) {
    return Math.max(MIN_ENTRY_BYTES, entry.length() + entry.metadata().size());
  }

  /** Whether to rewrite a log, whose size does not include its blobs. */
  public boolean isWorthwhile(long garbage, long logBytes) {
    return garbage > 0
        && garbage >= logBytes / (isUrgent ? MAX_URGENT_AMPLIFICATION : MAX_AMPLIFICATION);
  }

  /** Returns the interval at which buckets are checked for new entries. */
  public Duration pollInterval() {
    return delay.dividedBy(POLLS_PER_DELAY);
  }

  /**
   * Whether the seal waits for a burst of deletions to end. A seal in its middle parts values from
   * their removals: listings then have to match them across indexes, and the last removals may stay
   * for long.
   */
  public boolean awaitsBurst(GarbageGrowth growth, long nowNanos) {
    return !isUrgent && nowNanos - growth.atNanos() < delay.toNanos() / 2;
  }

  /**
   * Whether to seal an open chunk. Chunks are never merged, so this must be rare.
   *
   * @param age for how long the chunk has been open
   * @param isIdle whether the last poll found no new entry
   */
  public boolean shouldSeal(long garbage, long logBytes, Duration age, boolean isIdle) {
    return garbage >= sealBytes
        && isWorthwhile(garbage, logBytes)
        && age.compareTo(isIdle || isUrgent ? delay : delay.multipliedBy(DELAYS_TO_FILL)) >= 0;
  }
}
