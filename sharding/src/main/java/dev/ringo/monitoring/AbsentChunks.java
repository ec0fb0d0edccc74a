package dev.ringo.monitoring;

import dev.ringo.ring.ChunkId;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;

/**
 * The known chunks of which a node has no replica, as a bitmap of hashes. A bit that all nodes set
 * stands for a lost chunk, however many replicas are moving. A lost chunk is overlooked if it
 * shares its bit with a chunk that has a replica: the probability is 1 in 130 with 1,000 chunks,
 * and 1 in 2 with 90,000.
 *
 * @param words the bitmap as {@link BitSet#toLongArray} gives it, at most 16 KiB
 */
public record AbsentChunks(List<Long> words) {

  public static final AbsentChunks NONE = new AbsentChunks(List.of());

  private static final int BITS = 1 << 17;

  static BitSet bitsOf(Collection<ChunkId> chunks) {
    BitSet bits = new BitSet();
    chunks.forEach(chunk -> bits.set(bitOf(chunk)));
    return bits;
  }

  static int bitOf(ChunkId chunk) {
    return Math.floorMod(chunk.position().low(), BITS);
  }

  static AbsentChunks of(BitSet bits) {
    return new AbsentChunks(Arrays.stream(bits.toLongArray()).boxed().toList());
  }

  /** Returns a lower bound on the number of chunks that are absent on all of these nodes. */
  static int onAll(List<AbsentChunks> nodes) {
    List<BitSet> bitmaps = nodes.stream().map(AbsentChunks::bits).toList();
    BitSet common = bitmaps.isEmpty() ? new BitSet() : bitmaps.get(0);
    bitmaps.forEach(common::and);
    return common.cardinality();
  }

  private BitSet bits() {
    return BitSet.valueOf(words.stream().mapToLong(Long::longValue).toArray());
  }
}
