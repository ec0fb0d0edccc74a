package dev.ringo.model;

import dev.ringo.replica.host.ReplicaHost.ReplicaList;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeName;

/**
 * A replica of a chunk on a node.
 *
 * @param targetReplicas target number of replicas; lower than the domain's replication factor if
 *     there are too few nodes
 * @param assigned whether the ring places a replica on this node
 * @param preferredOwner whether the ring places the owner on this node
 */
public record ChunkStatus(
    NodeName node,
    ReplicaList.ReplicaStatus state,
    int targetReplicas,
    boolean assigned,
    boolean preferredOwner) {

  public ChunkId chunk() {
    return state.info().id();
  }

  public DomainName domain() {
    return state.info().domain();
  }

  /** Whether the chunk's owner runs on this node and serves requests. */
  public boolean owner() {
    return state.owner();
  }

  /** Returns how many entries of the log are user data. */
  public long entries() {
    return state.entries();
  }
}
