package dev.ringo.lookup;

import dev.ringo.ring.NodeId;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The coverage rule: each live chunk is either assigned to exactly one reply that covers it, or is
 * uncovered and must be read directly. Only the constructor's work depends on the number of chunks.
 * Immutable. Not final, so that the simulation can test broken variants.
 */
public class ChunkAssignment {

  private final ChunkSet live;
  private final SortedMap<NodeId, Coverage> replies;
  private final ChunkSet uncovered;

  /** Assigns the live sealed chunks, given the coverage that each node named in its reply. */
  public ChunkAssignment(ChunkSet live, Map<NodeId, Coverage> replies) {
    this(live, replies, Optional.empty());
  }

  /** Assigns to the caller's own node all chunks that it covers. */
  ChunkAssignment(ChunkSet live, Map<NodeId, Coverage> replies, Optional<NodeId> own) {
    this.live = live;
    this.replies =
        new TreeMap<>(
            Comparator.comparing((NodeId node) -> !own.equals(Optional.of(node)))
                .thenComparing(Comparator.naturalOrder()));
    this.replies.putAll(replies);
    BitSet missing = live.toBits();
    replies.values().forEach(coverage -> missing.andNot(coverage.chunks()));
    this.uncovered = ChunkSet.of(missing);
  }

  /** Returns the live chunks that no reply covers. */
  public ChunkSet uncovered() {
    return uncovered;
  }

  /** Whether a chunk's values are taken from this node. */
  public boolean isAssigned(long chunk, NodeId node) {
    for (Map.Entry<NodeId, Coverage> reply : replies.entrySet()) {
      if (reply.getValue().contains(chunk)) {
        return reply.getKey().equals(node) && live.contains(chunk);
      }
    }
    return false;
  }
}
