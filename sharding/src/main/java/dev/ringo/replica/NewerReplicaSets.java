package dev.ringo.replica;

import dev.ringo.replication.ReplicaSetAt;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Replica sets on other nodes that were newer than those of the local replicas when last compared.
 * A replica that missed such a set was absent. Usually, its owner catches it up or drops it. After
 * a storage fault, the log with the newer set may be the one that is dropped, so a set counts only
 * while a node still reports it. Thread-safe.
 */
public final class NewerReplicaSets {

  private final Function<ChunkId, Optional<PublishedReplica>> local;
  private final Map<NodeId, Map<ChunkId, ReplicaSetAt>> setsByNode = new ConcurrentHashMap<>();
  private volatile boolean areAllCompared;

  NewerReplicaSets(Function<ChunkId, Optional<PublishedReplica>> local) {
    this.local = local;
  }

  /** Replaces the newer sets of a node. */
  public void update(NodeId node, Map<ChunkId, ReplicaSetAt> sets) {
    setsByNode.compute(node, (same, before) -> sets.isEmpty() ? null : Map.copyOf(sets));
  }

  /** Forgets the sets of all other nodes, and of nodes that are no longer ahead. */
  public void retainOnly(Collection<NodeId> nodes) {
    setsByNode.keySet().removeIf(node -> !nodes.contains(node) || !areOn(node));
  }

  /** Whether any local replica has missed a known replica set. */
  public boolean areAnyMissed() {
    return setsByNode.keySet().stream().anyMatch(this::areOn);
  }

  private boolean areOn(NodeId node) {
    Map<ChunkId, ReplicaSetAt> sets = setsByNode.getOrDefault(node, Map.of());
    return sets.keySet().stream()
        .flatMap(chunk -> local.apply(chunk).stream())
        .anyMatch(replica -> hasMissed(replica, sets));
  }

  /** Records that the local replicas were compared with those of all reachable nodes. */
  public void markAllCompared() {
    areAllCompared = true;
  }

  /** Whether the local replicas were compared with those of the other nodes since startup. */
  public boolean isComplete() {
    return areAllCompared;
  }

  /** Whether a local replica has missed a known replica set. */
  public boolean isMissedBy(PublishedReplica replica) {
    return setsByNode.values().stream().anyMatch(sets -> hasMissed(replica, sets));
  }

  /** Whether a local replica has missed a known replica set, or may not have been compared yet. */
  public boolean mayBeMissedBy(PublishedReplica replica) {
    return !areAllCompared || isMissedBy(replica);
  }

  private static boolean hasMissed(PublishedReplica replica, Map<ChunkId, ReplicaSetAt> sets) {
    ReplicaSetAt other = sets.get(replica.info().id());
    return other != null && other.compareTo(replica.replicaSetAt()) > 0;
  }
}
