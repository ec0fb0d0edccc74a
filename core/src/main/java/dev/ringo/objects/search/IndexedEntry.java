package dev.ringo.objects.search;

import java.util.Arrays;
import java.util.Comparator;

/**
 * A record of a key index. Records are ordered by the unsigned bytes of their keys, then by
 * position.
 *
 * @param position see {@link Positions}
 * @param offset where the entry begins in its replica; 0 if the index does not store that
 */
public record IndexedEntry(byte[] key, long position, EntrySummary summary, long offset) {

  public static final Comparator<IndexedEntry> ORDER =
      (one, other) -> one.compare(other.key, other.position);

  /** Compares this record with a place in the index. */
  public int compare(byte[] otherKey, long otherPosition) {
    int byKey = Arrays.compareUnsigned(key, otherKey);
    return byKey != 0 ? byKey : Long.compare(position, otherPosition);
  }
}
