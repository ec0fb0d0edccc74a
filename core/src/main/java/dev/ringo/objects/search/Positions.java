package dev.ringo.objects.search;

/**
 * A range of a domain's log. A position has the number of a chunk in its upper half, and an index
 * of that chunk in its lower half. No entry has the position 0.
 *
 * @param first inclusive
 * @param last inclusive
 */
public record Positions(long first, long last) {

  public static final Positions ALL = new Positions(1, Long.MAX_VALUE);

  /** Returns a position. Numbers that are too large for any entry are capped. */
  public static long of(long chunk, long index) {
    return (Math.min(chunk, Integer.MAX_VALUE) << Integer.SIZE)
        | Math.min(index, Integer.MAX_VALUE);
  }

  public static long chunkOf(long position) {
    return position >>> Integer.SIZE;
  }

  public static long indexOf(long position) {
    return Integer.toUnsignedLong((int) position);
  }

  /** Returns the part of this range from a position on. */
  public Positions from(long position) {
    return new Positions(Math.max(first, position), last);
  }

  /** Returns the part of this range up to and including a position. */
  public Positions upTo(long position) {
    return new Positions(first, Math.min(last, position));
  }

  boolean contains(long position) {
    return position >= first && position <= last;
  }
}
