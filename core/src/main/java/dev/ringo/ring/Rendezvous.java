package dev.ringo.ring;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Ranks nodes for a chunk by weighted rendezvous hashing (Thaler and Ravishankar 1998). A score
 * depends only on the chunk, the node and its capacity, so a join does not reorder the other nodes.
 * Any change of the scores moves data in existing clusters. Immutable.
 */
final class Rendezvous {

  private record Candidate(NodeId node, long seed, double weight, boolean isWeighted) {}

  private record Scored(Candidate candidate, double score) {}

  private final List<Candidate> candidates;

  Rendezvous(Map<NodeId, NodeProfile> nodes) {
    double mean =
        nodes.values().stream()
            .mapToLong(NodeProfile::capacity)
            .filter(bytes -> bytes > 0)
            .average()
            .orElse(1);
    this.candidates =
        nodes.keySet().stream()
            .sorted()
            .map(node -> candidate(node, nodes.get(node), mean))
            .toList();
  }

  private static Candidate candidate(NodeId node, NodeProfile profile, double meanCapacity) {
    double weight = profile.capacity() > 0 ? (double) profile.capacity() : meanCapacity;
    return new Candidate(node, hash(node.position()), weight, profile.isWeighted());
  }

  /**
   * Returns all nodes, best first.
   *
   * @param unweighted the nodes that are not weighted. They fill the ranks that any of them has
   *     won, in this order
   */
  List<NodeId> rank(ChunkId chunk, List<NodeId> unweighted) {
    long seed = mix(hash(chunk.position()));
    List<Scored> scored = new ArrayList<>(candidates.size());
    for (Candidate candidate : candidates) {
      scored.add(new Scored(candidate, draw(seed ^ candidate.seed()) / candidate.weight()));
    }
    scored.sort((one, other) -> Double.compare(one.score(), other.score()));
    List<NodeId> ranked = new ArrayList<>(scored.size());
    int next = 0;
    for (Scored one : scored) {
      ranked.add(one.candidate().isWeighted() ? one.candidate().node() : unweighted.get(next++));
    }
    return ranked;
  }

  /**
   * Returns a number with the distribution Beta(1, 2). The usual exponential one is exact for one
   * replica, but with three it overfills the small nodes of a small cluster.
   */
  private static double draw(long seed) {
    return 1 - Math.sqrt((mix(seed) >>> 11) * 0x1p-53);
  }

  private static long hash(RingPosition position) {
    return mix(mix(position.high()) ^ position.low());
  }

  /** The finalizer of SplitMix64 (Steele, Lea and Flood 2014). */
  private static long mix(long value) {
    long bits = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
    bits = (bits ^ (bits >>> 27)) * 0x94d049bb133111ebL;
    return bits ^ (bits >>> 31);
  }
}
