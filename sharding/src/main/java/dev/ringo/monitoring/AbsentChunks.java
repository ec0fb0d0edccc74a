package dev.ringo.monitoring;

import dev.ringo.ring.ChunkId;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The known chunks of which a node has no replica. A chunk that is absent on all nodes is lost,
 * however many replicas are moving.
 *
 * <p>Chunks are divided into 256 groups by hash. If all nodes know the same chunks of a group, its
 * count is exact. Otherwise, as just after a chunk was created, a bitmap of hashes gives a lower
 * bound: it overlooks a lost chunk that shares its bit with a chunk that has a replica.
 *
 * @param words the bitmap of hashes as {@link BitSet#toLongArray} gives it, at most 16 KiB
 * @param groups the groups with absent chunks
 */
public record AbsentChunks(List<Long> words, List<Group> groups) {

  public static final AbsentChunks NONE = new AbsentChunks(List.of(), List.of());

  static final int GROUPS = 256;
  static final int BITS_PER_GROUP = 512;

  /**
   * The absent chunks of one group.
   *
   * @param digest identifies the set of the group's known chunks
   * @param words a bit for each of these chunks, in the order of their ids
   */
  public record Group(int number, long digest, List<Long> words) {}

  static int bitOf(ChunkId chunk) {
    return Math.floorMod(chunk.position().low(), GROUPS * BITS_PER_GROUP);
  }

  static List<Long> wordsOf(BitSet bits) {
    return Arrays.stream(bits.toLongArray()).boxed().toList();
  }

  /** Counts the chunks that are absent on all of these nodes. Never counts too many. */
  static int onAll(List<AbsentChunks> nodes) {
    BitSet hashes = hashesOnAll(nodes);
    Map<Integer, List<Group>> byNumber =
        nodes.stream()
            .flatMap(node -> node.groups.stream())
            .collect(Collectors.groupingBy(Group::number));
    int exact = 0;
    for (List<Group> reports : byNumber.values()) {
      Group first = reports.get(0);
      if (reports.size() == nodes.size()
          && reports.stream().allMatch(group -> group.digest() == first.digest())) {
        exact += intersection(reports.stream().map(Group::words)).cardinality();
        hashes.clear(first.number() * BITS_PER_GROUP, (first.number() + 1) * BITS_PER_GROUP);
      }
    }
    return exact + hashes.cardinality();
  }

  /** Returns the {@link #bitOf bits} of which none of these nodes has a chunk. */
  static BitSet hashesOnAll(List<AbsentChunks> nodes) {
    return intersection(nodes.stream().map(AbsentChunks::words));
  }

  private static BitSet intersection(Stream<List<Long>> bitmaps) {
    List<BitSet> all =
        bitmaps
            .map(words -> BitSet.valueOf(words.stream().mapToLong(Long::longValue).toArray()))
            .toList();
    BitSet common = all.isEmpty() ? new BitSet() : all.get(0);
    all.forEach(common::and);
    return common;
  }
}
