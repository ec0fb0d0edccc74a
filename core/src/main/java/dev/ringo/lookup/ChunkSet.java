package dev.ringo.lookup;

import java.util.Arrays;
import java.util.BitSet;
import java.util.stream.LongStream;

/** An immutable set of chunk numbers, stored as runs. Queries are binary searches over the runs. */
public final class ChunkSet {

  /** Stands for a chunk number if there is no such chunk. */
  public static final long NONE = -1;

  /** The inclusive start and the exclusive end of each run, strictly ascending. */
  private final long[] bounds;

  private ChunkSet(long[] bounds) {
    this.bounds = bounds;
  }

  public static ChunkSet of(LongStream chunks) {
    BitSet bits = new BitSet();
    chunks.forEach(chunk -> bits.set(Math.toIntExact(chunk)));
    return of(bits);
  }

  static ChunkSet of(BitSet chunks) {
    LongStream.Builder bounds = LongStream.builder();
    int start = chunks.nextSetBit(0);
    while (start >= 0) {
      int end = chunks.nextClearBit(start);
      bounds.add(start).add(end);
      start = chunks.nextSetBit(end);
    }
    return new ChunkSet(bounds.build().toArray());
  }

  /** Returns the set with these {@link #bounds}. */
  public static ChunkSet ofBounds(long[] bounds) {
    return new ChunkSet(bounds.clone());
  }

  /** Returns the inclusive start and the exclusive end of each run, in ascending order. */
  public long[] bounds() {
    return bounds.clone();
  }

  BitSet toBits() {
    BitSet bits = new BitSet();
    for (int i = 0; i < bounds.length; i += 2) {
      bits.set((int) bounds[i], (int) bounds[i + 1]);
    }
    return bits;
  }

  /** Counts the bounds up to a chunk. The count is odd inside a run. */
  private int rank(long chunk) {
    int found = Arrays.binarySearch(bounds, chunk);
    return found >= 0 ? found + 1 : -found - 1;
  }

  public boolean contains(long chunk) {
    return rank(chunk) % 2 == 1;
  }

  /** Returns the lowest member that is at least {@code chunk}, or {@link #NONE}. */
  long ceiling(long chunk) {
    int rank = rank(chunk);
    if (rank % 2 == 1) {
      return chunk;
    }
    return rank < bounds.length ? bounds[rank] : NONE;
  }

  /** Returns the highest member that is at most {@code chunk}, or {@link #NONE}. */
  long floor(long chunk) {
    int rank = rank(chunk);
    if (rank % 2 == 1) {
      return chunk;
    }
    return rank > 0 ? bounds[rank - 1] - 1 : NONE;
  }

  public boolean intersects(ChunkRange range) {
    return range.contains(ceiling(range.first()));
  }

  /** Returns the members in a range, lazily and in ascending order. */
  public LongStream within(ChunkRange range) {
    return LongStream.iterate(ceiling(range.first()), range::contains, chunk -> ceiling(chunk + 1));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ChunkSet set && Arrays.equals(bounds, set.bounds);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bounds);
  }
}
