package dev.ringo.replication;

import dev.ringo.format.EntryId;
import dev.ringo.format.IdempotencyKey;
import dev.ringo.replication.KnownEntries.Known;
import java.util.Optional;

/**
 * A queue of idempotency keys, each with the entry that was put with it. The keys of a bucket are a
 * chain from the newest to the oldest, which ends at the first one that was removed.
 *
 * <p>One thread at a time; any number of threads once nothing changes any more.
 */
public final class KnownKeys {

  /** The memory that a key takes on average, in bytes. */
  public static final int BYTES = 55;

  private static final int SMALLEST = 8;
  private static final int FIELDS = 5;
  private static final long LOW = 0xffff_ffffL;

  /**
   * The fields of each place: both halves of the key, the id of its entry, the entry's content hash
   * and index, and the key's two times.
   */
  private long[] fields;

  /** The number of the next older key in the bucket, by place. */
  private int[] older;

  /** The number of the newest key, by bucket; 0 if there never was one. */
  private int[] newest;

  /**
   * The numbers of the oldest key and of the next one that is added. The place of a key is its
   * number modulo the number of places. A chunk has fewer than 2^31 entries.
   */
  private int first = 1;

  private int next = 1;

  public KnownKeys() {
    resize(SMALLEST, 0);
  }

  private void resize(int places, int placesBefore) {
    long[] before = fields;
    fields = new long[FIELDS * places];
    older = new int[places];
    newest = new int[places];
    for (int number = first; number < next; number++) {
      int from = FIELDS * (number % placesBefore);
      System.arraycopy(before, from, fields, at(number), FIELDS);
      link(number);
    }
  }

  private int at(int number) {
    return FIELDS * (number % older.length);
  }

  private int bucket(long high) {
    // The key is a part of a SHA-256, which spreads well.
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
   * with the key. A key has several entries if it was used again after its time, or in a part of
   * the cluster that was cut off.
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
   * Adds a key with an entry, also if it has another entry already.
   *
   * @param since the latest second when it may have been put
   * @param likelySince the second when it was put, if the clocks of writers and owners are right
   */
  public void add(IdempotencyKey key, Known entry, long since, long likelySince) {
    if (size() == older.length) {
      // To double the size would waste memory.
      resize(older.length + older.length / 4 + SMALLEST, older.length);
    }
    int at = at(next);
    fields[at] = key.high();
    fields[at + 1] = key.low();
    fields[at + 2] = entry.id().value();
    fields[at + 3] = (long) entry.contentHash() << Integer.SIZE | (entry.index() & LOW);
    fields[at + 4] = since << Integer.SIZE | (likelySince & LOW);
    link(next++);
  }

  /** Whether the oldest key was put more than so many seconds ago. */
  boolean isOldestOver(long seconds, long now) {
    return size() > 0 && (int) now - (int) (fields[at(first) + 4] >>> Integer.SIZE) > seconds;
  }

  /** Whether the oldest key was probably put more than so many seconds ago. */
  boolean isOldestLikelyOver(long seconds, long now) {
    return size() > 0 && isLikelyOver(first, seconds, now);
  }

  /** Whether all keys were probably put more than so many seconds ago. */
  boolean areLikelyOver(long seconds, long now) {
    return size() == 0 || isLikelyOver(next - 1, seconds, now);
  }

  private boolean isLikelyOver(int number, long seconds, long now) {
    return (int) now - (int) fields[at(number) + 4] > seconds;
  }

  void removeOldest() {
    first++;
    if (older.length > SMALLEST && size() < older.length / 4) {
      resize(Math.max(SMALLEST, older.length / 2), older.length);
    }
  }
}
