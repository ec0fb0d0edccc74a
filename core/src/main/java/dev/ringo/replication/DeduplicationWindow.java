package dev.ringo.replication;

import dev.ringo.format.EntryId;
import dev.ringo.format.IdempotencyKey;
import java.util.Optional;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.LongArrayQueue;

/**
 * A window over a log's newest entries, which the owner uses to deduplicate retried puts. The
 * number of ids is bounded. An id that is evicted raises a horizon: a put with an unknown id at or
 * below it may or may not be stored already, so it is refused. Idempotency keys are kept for a
 * fixed time. New ones are refused if they come so fast that the limit would be exceeded.
 *
 * <p>The times of idempotency keys are seconds of a monotonic clock. The seconds in the ids of
 * entries are those of their writers' wall clocks.
 *
 * <p>Pure; not thread-safe.
 */
public final class DeduplicationWindow {

  /** {@link #indexOf}: no such entry. */
  public static final long NEW = 0;

  /** {@link #indexOf}: the id is too old to tell. */
  public static final long FORGOTTEN = -1;

  /** {@link #indexOf}: another entry has this id. */
  public static final long TAKEN = -2;

  /**
   * The limits of what is kept.
   *
   * @param entries number of the newest ids
   * @param keys number of idempotency keys that a node keeps
   * @param keySeconds lifetime of an idempotency key
   */
  public record Limits(int entries, int keys, long keySeconds) {}

  /**
   * An entry that was put with an idempotency key.
   *
   * @param contentHash distinguishes a resent entry from another one that reuses the key
   */
  public record Known(EntryId id, int contentHash, long index) {}

  private static final long LOW = 0xffff_ffffL;

  private final Limits limits;

  /**
   * By id: the content hash in the upper half, and the lower half of the index in the lower one.
   * The kept indexes differ by less than 2^32, so the last one determines the upper half.
   */
  private final Long2LongHashMap entries = new Long2LongHashMap(NEW);

  private final LongArrayQueue order = new LongArrayQueue();
  private long last;
  private long horizonSeconds;
  private final IdempotencyKeyIndex keys = new IdempotencyKeyIndex();

  /** The second in which the last new key was added, and the number of new keys in it. */
  private long keySecond = Long.MIN_VALUE;

  private long keysInSecond;

  /** The time until which unreadable entries may have keys that have not expired. */
  private long keysUnknownUntil = Long.MIN_VALUE;

  /**
   * Creates an empty window.
   *
   * @param horizonSeconds the maximum timestamp of all earlier entries, which are not added
   */
  public DeduplicationWindow(Limits limits, long horizonSeconds) {
    this.limits = limits;
    this.horizonSeconds = horizonSeconds;
  }

  /**
   * Returns the index of an entry, or {@link #NEW}, {@link #FORGOTTEN} or {@link #TAKEN}: ids are
   * random, so two writers may choose the same in one second.
   *
   * @param contentHash of the entry that is looked up
   */
  public long indexOf(EntryId id, int contentHash) {
    long known = entries.get(id.value());
    if (known == NEW) {
      return id.seconds() <= horizonSeconds ? FORGOTTEN : NEW;
    }
    return (int) (known >>> Integer.SIZE) == contentHash ? fullIndex(known & LOW) : TAKEN;
  }

  private long fullIndex(long low) {
    long index = (last & ~LOW) | low;
    return index > last ? index - LOW - 1 : index;
  }

  /**
   * Returns the horizon. A writer whose first attempt fails with {@link #FORGOTTEN} chooses an id
   * above this second.
   */
  public long horizonSeconds() {
    return horizonSeconds;
  }

  /** Adds an entry. Indexes start at 1 and must increase. */
  public void add(EntryId id, int contentHash, long index) {
    // A table skips indexes at each takeover.
    while (index > LOW
        && !order.isEmpty()
        && index - fullIndex(entries.get(order.peekLong()) & LOW) > LOW) {
      evictOldest();
    }
    last = index;
    entries.put(id.value(), (long) contentHash << Integer.SIZE | (index & LOW));
    order.addLong(id.value());
    if (order.size() > limits.entries()) {
      evictOldest();
    }
  }

  private void evictOldest() {
    EntryId oldest = new EntryId(order.removeLong());
    entries.remove(oldest.value());
    raiseHorizon(oldest.seconds());
  }

  /** Raises the horizon: entries with ids up to this second may be missing here. */
  public void raiseHorizon(long newestSecond) {
    horizonSeconds = Math.max(horizonSeconds, newestSecond);
  }

  /**
   * Returns an entry that was put with a key in the last {@code keySeconds}: {@link
   * IdempotencyKeyIndex#find}.
   */
  public Optional<Known> withKey(IdempotencyKey key, int contentHash, long nowSeconds) {
    expire(nowSeconds);
    return keys.find(key, contentHash);
  }

  /**
   * Records that the log has unreadable entries.
   *
   * @param newestSecond an upper bound on their timestamps
   */
  public void markIncomplete(long newestSecond, long nowSeconds) {
    raiseHorizon(newestSecond);
    keysUnknownUntil = nowSeconds + limits.keySeconds();
  }

  /** Whether a key that is unknown here is sure to be new. */
  public boolean knowsKeys(long nowSeconds) {
    return nowSeconds > keysUnknownUntil;
  }

  /** Returns the number of idempotency keys that have not expired. */
  public int keys(long nowSeconds) {
    expire(nowSeconds);
    return keys.size();
  }

  /**
   * Whether there is capacity for a new key. Drops keys that have probably expired, if necessary.
   *
   * @param others number of keys that the node keeps besides these
   */
  public boolean hasCapacityForKey(long others, long nowSeconds) {
    expire(nowSeconds);
    while (!hasCapacityNow(others, nowSeconds)
        && keys.isOldestLikelyExpired(limits.keySeconds(), nowSeconds)) {
      keys.removeOldest();
    }
    return hasCapacityNow(others, nowSeconds);
  }

  /** The last third of the capacity is rationed over the time in which the other keys expire. */
  private boolean hasCapacityNow(long others, long nowSeconds) {
    long capacity = limits.keys() - others - keys.size();
    boolean isFirstInSecond = nowSeconds != keySecond;
    return capacity > limits.keys() / 3
        || (capacity > 0 && (isFirstInSecond || keysInSecond * limits.keySeconds() < capacity));
  }

  /** Adds the key of an entry that is added now. */
  public void addKey(IdempotencyKey key, Known entry, long nowSeconds) {
    keysInSecond = nowSeconds == keySecond ? keysInSecond + 1 : 1;
    keySecond = nowSeconds;
    addKey(key, entry, nowSeconds, nowSeconds);
  }

  /**
   * Adds the key of an entry that was added some time ago.
   *
   * @param nowSeconds the start of the key's lifetime, as the time of its put is uncertain
   * @param likelySince the time of its put, according to the entry's id
   */
  public void addKey(IdempotencyKey key, Known entry, long nowSeconds, long likelySince) {
    Optional<Known> before = keys.find(key, entry.contentHash());
    if (before.isEmpty() || !isDuplicate(before.get(), entry)) {
      keys.add(key, entry, nowSeconds, likelySince);
    }
  }

  /** Whether an entry has the content of an earlier one, within the lifetime of their key. */
  private boolean isDuplicate(Known first, Known entry) {
    return first.contentHash() == entry.contentHash()
        && entry.id().seconds() - first.id().seconds() < limits.keySeconds();
  }

  private void expire(long nowSeconds) {
    while (keys.isOldestExpired(limits.keySeconds(), nowSeconds)) {
      keys.removeOldest();
    }
  }
}
