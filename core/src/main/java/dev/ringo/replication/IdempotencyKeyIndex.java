package dev.ringo.replication;

import dev.ringo.format.EntryId;
import dev.ringo.format.IdempotencyKey;
import dev.ringo.replication.DeduplicationWindow.Known;
import java.util.List;
import java.util.Optional;

/**
 * A queue of idempotency keys, each with the entry that was put with it. The keys of a bucket are a
 * chain from the newest to the oldest, which ends at the first one that was removed.
 *
 * <p>Not thread-safe, but may be shared once it is no longer modified.
 */
public final class IdempotencyKeyIndex {

  /** The memory that a key takes on average, in bytes. */
  public static final int BYTES = 55;

  private static final int MIN_CAPACITY = 8;
  private static final int FIELDS = 5;
  private static final long LOW = 0xffff_ffffL;

  /**
   * The fields of each slot: both halves of the key, the id of its entry, the entry's content hash
   * and index, and the key's two times.
   */
  private long[] fields;

  /** The number of the next older key in the bucket, by slot. */
  private int[] older;

  /** The number of the newest key, by bucket; 0 if there never was one. */
  private int[] newest;

  /**
   * The numbers of the oldest key and of the next one that is added. The slot of a key is its
   * number modulo the number of slots. A chunk has fewer than 2^31 entries.
   */
  private int first = 1;

  private int next = 1;

  public IdempotencyKeyIndex() {
    resize(MIN_CAPACITY, 0);
  }

  private void resize(int capacity, int oldCapacity) {
    long[] before = fields;
    fields = new long[FIELDS * capacity];
    older = new int[capacity];
    newest = new int[capacity];
    for (int number = first; number < next; number++) {
      int from = FIELDS * (number % oldCapacity);
      System.arraycopy(before, from, fields, at(number), FIELDS);
      link(number);
    }
  }

  private int at(int number) {
    return FIELDS * (number % older.length);
  }

  private int bucket(long high) {
    // The key is part of a SHA-256, so it is uniformly distributed.
    return Math.floorMod(high, newest.length);
  }

  private void link(int number) {
    int bucket = bucket(fields[at(number)]);
    older[number % older.length] = newest[bucket];
    newest[bucket] = number;
  }

  public int size() {
    return next - first;
  }

  /**
   * Returns the newest entry that was put with a key and has this content, or else another entry
   * with the key. A key has several entries if it was reused after it expired, or on the other side
   * of a network partition.
   */
  public Optional<Known> find(IdempotencyKey key, int contentHash) {
    Optional<Known> found = Optional.empty();
    int number = newest[bucket(key.high())];
    while (number >= first) {
      int at = at(number);
      if (fields[at] == key.high() && fields[at + 1] == key.low()) {
        long entry = fields[at + 3];
        int hash = (int) (entry >>> Integer.SIZE);
        found = Optional.of(new Known(new EntryId(fields[at + 2]), hash, entry & LOW));
        if (hash == contentHash) {
          break;
        }
      }
      number = older[number % older.length];
    }
    return found;
  }

  /**
   * Adds a key with an entry, even if the key already has another entry.
   *
   * @param since the latest second at which it may have been put
   * @param likelySince the second at which it was put, if the clocks of writers and owners are
   *     accurate
   */
  public void add(IdempotencyKey key, Known entry, long since, long likelySince) {
    if (size() == older.length) {
      // Doubling the size would waste memory.
      resize(older.length + older.length / 4 + MIN_CAPACITY, older.length);
    }
    int at = at(next);
    fields[at] = key.high();
    fields[at + 1] = key.low();
    fields[at + 2] = entry.id().value();
    fields[at + 3] = (long) entry.contentHash() << Integer.SIZE | (entry.index() & LOW);
    fields[at + 4] = since << Integer.SIZE | (likelySince & LOW);
    link(next++);
  }

  /** Returns a new index with the keys of this one, and then those of a newer one. */
  IdempotencyKeyIndex followedBy(IdempotencyKeyIndex newer) {
    IdempotencyKeyIndex both = new IdempotencyKeyIndex();
    both.resize(Math.max(MIN_CAPACITY, size() + newer.size()), MIN_CAPACITY);
    for (IdempotencyKeyIndex part : List.of(this, newer)) {
      for (int number = part.first; number < part.next; number++) {
        System.arraycopy(part.fields, part.at(number), both.fields, both.at(both.next), FIELDS);
        both.link(both.next++);
      }
    }
    return both;
  }

  /** Returns the probable seconds between the oldest key here and the newest of another index. */
  long likelySpanTo(IdempotencyKeyIndex newer) {
    long newestSecond = (int) newer.fields[newer.at(newer.next - 1) + 4];
    return Math.abs(newestSecond - (int) fields[at(first) + 4]);
  }

  /** Whether all keys were put more than {@code seconds} ago. */
  boolean areExpired(long seconds, long now) {
    return size() == 0 || isExpired(next - 1, seconds, now);
  }

  private boolean isExpired(int number, long seconds, long now) {
    return (int) now - (int) (fields[at(number) + 4] >>> Integer.SIZE) > seconds;
  }

  /** Whether the oldest key was put more than {@code seconds} ago. */
  boolean isOldestExpired(long seconds, long now) {
    return size() > 0 && isExpired(first, seconds, now);
  }

  /** Whether the oldest key was probably put more than {@code seconds} ago. */
  boolean isOldestLikelyExpired(long seconds, long now) {
    return size() > 0 && isLikelyExpired(first, seconds, now);
  }

  /** Whether all keys were probably put more than {@code seconds} ago. */
  boolean areLikelyExpired(long seconds, long now) {
    return size() == 0 || isLikelyExpired(next - 1, seconds, now);
  }

  private boolean isLikelyExpired(int number, long seconds, long now) {
    return (int) now - (int) fields[at(number) + 4] > seconds;
  }

  void removeOldest() {
    first++;
    if (older.length > MIN_CAPACITY && size() < older.length / 4) {
      resize(Math.max(MIN_CAPACITY, older.length / 2), older.length);
    }
  }
}
