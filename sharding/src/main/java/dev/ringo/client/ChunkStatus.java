package dev.ringo.client;

import dev.ringo.replica.ReplicaHost.ReplicaList;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeName;

/**
 * A replica of a chunk on a node.
 *
 * @param replicasWanted target number of replicas; lower than the domain's replication factor if
 *     there are too few nodes
 * @param wanted whether the ring places a replica on this node
 * @param ownerWanted whether the ring places the owner on this node
 */
public record ChunkStatus(
    NodeName node,
    ReplicaList.ReplicaStatus state,
    int replicasWanted,
    boolean wanted,
    boolean ownerWanted) {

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
