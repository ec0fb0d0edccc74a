package dev.ringo.replication;

import org.agrona.collections.Long2LongHashMap;

/**
 * Decides the conditional puts of one ownership. An entry is appended only if no entry of its key
 * follows the position up to which its writer has read. This is the backward validation of
 * optimistic concurrency control (Kung and Robinson 1981).
 *
 * <p>Only checksums of the most recent keys are kept, so a conflict may be spurious. The writer
 * then reads again. Pure; not thread-safe.
 */
final class ConditionCheck {

  /** Number of keys in each of the two generations, which take up to 1 MiB each. */
  static final int GENERATION_KEYS = 32_768;

  /**
   * The decision on a put.
   *
   * @param index up to which the log must be committed before the reply. From then on, no owner
   *     accepts a delayed message with this condition, and a new read finds the conflicting entry
   */
  record Verdict(PutStatus status, long index) {}

  private final long chunk;

  /** By the CRC of a key, the index of its last entry. */
  private Long2LongHashMap newer = new Long2LongHashMap(0);

  private Long2LongHashMap older = new Long2LongHashMap(0);
  private long lastOfOlder;

  /** The keys of the entries up to this index are unknown. */
  private long horizon;

  /** Creates a check that must be told of all entries after {@code lastIndex}. */
  ConditionCheck(long chunk, long lastIndex) {
    this.chunk = chunk;
    this.horizon = lastIndex;
    this.lastOfOlder = lastIndex;
  }

  void onAppended(int keyCrc, long index) {
    newer.put(keyCrc, index);
    if (newer.size() == GENERATION_KEYS) {
      horizon = lastOfOlder;
      lastOfOlder = index;
      older = newer;
      newer = new Long2LongHashMap(0);
    }
  }

  /** Decides on an entry that is not a retry of a stored one. */
  Verdict check(int keyCrc, PutCondition read, long committed) {
    if (read.chunk() > chunk || (read.chunk() == chunk && read.index() > committed)) {
      // The writer has read from a later owner, which may have stored its first attempt.
      return new Verdict(PutStatus.UNAVAILABLE, 0);
    } else if (read.chunk() < chunk || !read.isMet()) {
      return new Verdict(PutStatus.CONFLICT, 0);
    }
    long last = Math.max(horizon, Math.max(older.get(keyCrc), newer.get(keyCrc)));
    return new Verdict(last > read.index() ? PutStatus.CONFLICT : PutStatus.STORED, last);
  }
}
