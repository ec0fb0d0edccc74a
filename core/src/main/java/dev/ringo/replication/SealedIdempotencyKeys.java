package dev.ringo.replication;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * The idempotency keys of a domain's sealed chunks. Small indexes of similar age are merged by the
 * logarithmic method (Bentley and Saxe 1980), so that their number, and with it the cost of a put,
 * depends on the number of keys and not on the number of chunks. Immutable.
 *
 * @param indexes from the newest to the oldest; they must not be modified
 */
public record SealedIdempotencyKeys(List<IdempotencyKeyIndex> indexes) {
  public static final SealedIdempotencyKeys NONE = new SealedIdempotencyKeys(List.of());

  /** Maximum size of a merged index, which bounds the time and the memory of a merge. */
  private static final int MAX_MERGED_KEYS = 65_536;

  /** An index expires as a whole, so a merged one spans at most this part of a key's lifetime. */
  private static final int SPAN_DIVISOR = 20;

  public SealedIdempotencyKeys {
    indexes = List.copyOf(indexes);
  }

  /**
   * Returns the unexpired indexes, and the keys of the next chunk.
   *
   * @param lifetime of a key, in seconds
   * @param now the time of a monotonic clock, in seconds
   */
  public SealedIdempotencyKeys plus(IdempotencyKeyIndex next, long lifetime, long now) {
    Deque<IdempotencyKeyIndex> all = new ArrayDeque<>(indexes);
    all.removeIf(index -> index.areExpired(lifetime, now));
    if (next.size() > 0) {
      IdempotencyKeyIndex newest = next;
      while (!all.isEmpty() && shouldMerge(all.getFirst(), newest, lifetime)) {
        newest = all.removeFirst().followedBy(newest);
      }
      all.addFirst(newest);
    }
    return new SealedIdempotencyKeys(List.copyOf(all));
  }

  private static boolean shouldMerge(
      IdempotencyKeyIndex older, IdempotencyKeyIndex newer, long lifetime) {
    return older.size() <= 2L * newer.size()
        && older.size() + newer.size() <= MAX_MERGED_KEYS
        && older.likelySpanTo(newer) <= lifetime / SPAN_DIVISOR;
  }
}
