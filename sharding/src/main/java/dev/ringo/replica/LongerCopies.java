package dev.ringo.replica;

import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * The copies on other nodes that were longer than the copies here when they were last compared,
 * after this node's start. Thread-safe.
 */
public final class LongerCopies {

  private final Function<ChunkId, Optional<PublishedCopy>> here;

  /** The last indexes of each node's longer copies. */
  private final Map<NodeId, Map<ChunkId, Long>> ends = new ConcurrentHashMap<>();

  LongerCopies(Function<ChunkId, Optional<PublishedCopy>> here) {
    this.here = here;
  }

  /** Replaces the last indexes of a node's longer copies. */
  public void note(NodeId node, Map<ChunkId, Long> lastIndexes) {
    ends.compute(node, (same, before) -> lastIndexes.isEmpty() ? null : Map.copyOf(lastIndexes));
  }

  /** Forgets the copies of all other nodes. */
  public void keepOnly(Collection<NodeId> nodes) {
    ends.keySet().retainAll(nodes);
  }

  /** Whether a copy here has not reached the end of a longer one yet. */
  public boolean areAheadOf(PublishedCopy copy) {
    return ends.values().stream().anyMatch(ofNode -> lags(copy, ofNode));
  }

  /** Whether some copy here has not reached the end of the copy on a node yet. */
  public boolean areOn(NodeId node) {
    Map<ChunkId, Long> ofNode = ends.getOrDefault(node, Map.of());
    return ofNode.keySet().stream()
        .flatMap(chunk -> here.apply(chunk).stream())
        .anyMatch(copy -> lags(copy, ofNode));
  }

  private static boolean lags(PublishedCopy copy, Map<ChunkId, Long> ofNode) {
    return !copy.isClosed() && copy.log().last() < ofNode.getOrDefault(copy.info().id(), 0L);
  }
}
