package dev.ringo.lookup;

import static dev.ringo.lookup.ChunkSet.NONE;

import dev.ringo.format.CodecTag;

/**
 * A search for one page of a key's values in sealed chunks. It runs backward for the newest value,
 * and forward otherwise. The methods refer to that order, and return {@link ChunkSet#NONE} past the
 * end of the range.
 *
 * @param maxBytes maximum size of the entries in one reply
 */
public record ValueSearch(Mode mode, ChunkRange range, int maxBytes) {

  /** Which of a key's values are wanted. */
  public enum Mode {
    @CodecTag(0)
    ALL,
    @CodecTag(1)
    FIRST,
    @CodecTag(2)
    NEWEST;

    public int maxValues() {
      return this == ALL ? Integer.MAX_VALUE : 1;
    }
  }

  public boolean isBackward() {
    return mode == Mode.NEWEST;
  }

  long start() {
    return isBackward() ? range.last() : range.first();
  }

  long after(long chunk) {
    return inRange(isBackward() ? chunk - 1 : chunk + 1);
  }

  /** Returns the first member of a set from a chunk on. */
  long firstOf(ChunkSet chunks, long from) {
    return inRange(isBackward() ? chunks.floor(from) : chunks.ceiling(from));
  }

  long earlier(long one, long other) {
    return isBackward() || one == NONE || other == NONE
        ? Math.max(one, other)
        : Math.min(one, other);
  }

  /** Returns the part of the range from the start of a chunk on. */
  ChunkRange rangeFrom(long chunk) {
    return isBackward()
        ? ChunkRange.sealed(range.first(), chunk)
        : ChunkRange.sealed(chunk, range.last());
  }

  private long inRange(long chunk) {
    return range.contains(chunk) ? chunk : NONE;
  }
}
