package dev.ringo.replica;

import dev.ringo.replication.ReplicaSetAt;
import dev.ringo.ring.ChunkId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Replica sets on other nodes that are newer than those of the local replicas. A replica that
 * missed such a set was absent. Its owner either catches it up or has forgotten it, in which case
 * its divergent log is merged and it is dropped. Thread-safe.
 */
public final class NewerReplicaSets {

  private final Map<ChunkId, ReplicaSetAt> replicaSets = new ConcurrentHashMap<>();
  private volatile boolean areAllCompared;

  NewerReplicaSets() {}

  /**
   * Whether a local replica has missed another node's replica set. If so, that set is remembered.
   */
  public boolean isMissedBy(PublishedReplica replica, ReplicaSetAt other) {
    boolean isMissed = other.compareTo(replica.replicaSetAt()) > 0;
    if (isMissed) {
      replicaSets.merge(replica.info().id(), other, (a, b) -> a.compareTo(b) < 0 ? b : a);
    }
    return isMissed;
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
    if (replicaSets.isEmpty()) {
      // Saves computing the chunk's id, which is a hash.
      return false;
    }
    ReplicaSetAt newest = replicaSets.get(replica.info().id());
    if (newest != null && newest.compareTo(replica.replicaSetAt()) <= 0) {
      replicaSets.remove(replica.info().id(), newest);
    }
    return replicaSets.containsKey(replica.info().id());
  }

  /** Whether a local replica has missed a known replica set, or may not have been compared yet. */
  public boolean mayBeMissedBy(PublishedReplica replica) {
    return !areAllCompared || isMissedBy(replica);
  }
}
