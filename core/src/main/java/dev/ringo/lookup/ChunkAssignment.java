package dev.ringo.lookup;

import dev.ringo.ring.NodeId;
import java.util.BitSet;
import java.util.Map;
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
  private final ChunkSet incomplete;

  /** Assigns the live sealed chunks, given the coverage that each node named in its reply. */
  public ChunkAssignment(ChunkSet live, Map<NodeId, Coverage> replies) {
    this.live = live;
    this.replies = new TreeMap<>(replies);
    BitSet missing = live.toBits();
    BitSet recovered = new BitSet();
    replies.values().forEach(coverage -> recovered.or(coverage.incomplete()));
    recovered.and(missing);
    replies.values().forEach(coverage -> missing.andNot(coverage.chunks()));
    this.uncovered = ChunkSet.of(missing);
    this.incomplete = ChunkSet.of(recovered);
  }

  /** Returns the live chunks that no reply covers. */
  public ChunkSet uncovered() {
    return uncovered;
  }

  /** Returns the covered live chunks that had a forced recovery. */
  public ChunkSet incomplete() {
    return incomplete;
  }

  /** Whether a forgotten replica of a covered chunk in the range may have more entries. */
  public boolean mayBeIncomplete(ChunkRange range) {
    return incomplete.intersects(range);
  }

  /** Returns the outermost such chunks in a range. */
  public UnresolvedTails unresolved(ChunkRange range) {
    return mayBeIncomplete(range)
        ? new UnresolvedTails(incomplete.ceiling(range.first()), incomplete.floor(range.last()))
        : UnresolvedTails.NONE;
  }

  /**
   * Whether a chunk's values are taken from this node. A replica that continued after a forced
   * recovery takes precedence over one that it left behind.
   */
  public boolean isAssigned(long chunk, NodeId node) {
    boolean isRecovered = incomplete.contains(chunk);
    for (Map.Entry<NodeId, Coverage> reply : replies.entrySet()) {
      Coverage coverage = reply.getValue();
      if (isRecovered ? coverage.incomplete().get((int) chunk) : coverage.contains(chunk)) {
        return reply.getKey().equals(node) && live.contains(chunk);
      }
    }
    return false;
  }
}
