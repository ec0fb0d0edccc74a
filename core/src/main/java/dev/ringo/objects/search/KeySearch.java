package dev.ringo.objects.search;

import dev.ringo.format.CodecTag;

/**
 * A search among the entries of one key.
 *
 * @param max maximum number of matches, at least 1
 */
public record KeySearch(
    byte[] key, EntryFilter filter, Positions range, Order order, int max, Detail detail) {

  /** The direction of a search. */
  public enum Order {
    @CodecTag(0)
    OLDEST_FIRST,
    @CodecTag(1)
    NEWEST_FIRST;

    /** Compares positions in this order. */
    int compare(long one, long other) {
      return this == OLDEST_FIRST ? Long.compare(one, other) : Long.compare(other, one);
    }
  }

  /** What a match contains besides its position. */
  public enum Detail {
    /** Reads no entry. */
    @CodecTag(0)
    SUMMARY,
    /** The summary and the {@link dev.ringo.format.EntryHead}. */
    @CodecTag(1)
    HEAD
  }

  /** Returns a search for all matches, oldest first. */
  public static KeySearch all(byte[] key, EntryFilter filter, Positions range, Detail detail) {
    return new KeySearch(key, filter, range, Order.OLDEST_FIRST, Integer.MAX_VALUE, detail);
  }

  long start() {
    return order == Order.OLDEST_FIRST ? range.first() : range.last();
  }

  /** Returns the rest of this search, from a position on. */
  KeySearch resumeAt(long position, int newMax) {
    Positions rest = order == Order.OLDEST_FIRST ? range.from(position) : range.upTo(position);
    return new KeySearch(key, filter, rest, order, newMax, detail);
  }
}
