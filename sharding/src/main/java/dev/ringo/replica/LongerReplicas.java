package dev.ringo.replica;

import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Tracks remote replicas that were ahead of the local ones when last compared after startup.
 * Thread-safe.
 */
public final class LongerReplicas {

  private final Function<ChunkId, Optional<PublishedReplica>> local;

  /** The last indexes of each node's longer replicas. */
  private final Map<NodeId, Map<ChunkId, Long>> lastIndexesByNode = new ConcurrentHashMap<>();

  LongerReplicas(Function<ChunkId, Optional<PublishedReplica>> local) {
    this.local = local;
  }

  /** Replaces the last indexes of a node's longer replicas. */
  public void update(NodeId node, Map<ChunkId, Long> lastIndexes) {
    lastIndexesByNode.compute(
        node, (same, before) -> lastIndexes.isEmpty() ? null : Map.copyOf(lastIndexes));
  }

  /** Forgets the replicas of all other nodes, and of nodes that are no longer ahead. */
  public void retainOnly(Collection<NodeId> nodes) {
    lastIndexesByNode.keySet().removeIf(node -> !nodes.contains(node) || !areOn(node));
  }

  /** Whether a local replica has not reached the end of a longer one yet. */
  public boolean areAheadOf(PublishedReplica replica) {
    return lastIndexesByNode.values().stream().anyMatch(ofNode -> lags(replica, ofNode));
  }

  /** Whether any local replica still lags behind its counterpart on the given node. */
  public boolean areOn(NodeId node) {
    Map<ChunkId, Long> ofNode = lastIndexesByNode.getOrDefault(node, Map.of());
    return ofNode.keySet().stream()
        .flatMap(chunk -> local.apply(chunk).stream())
        .anyMatch(replica -> lags(replica, ofNode));
  }

  private static boolean lags(PublishedReplica replica, Map<ChunkId, Long> ofNode) {
    return !replica.isClosed()
        && replica.log().last() < ofNode.getOrDefault(replica.info().id(), 0L);
  }
}
