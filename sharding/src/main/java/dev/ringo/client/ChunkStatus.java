package dev.ringo.client;

import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeName;
import dev.ringo.replica.ReplicaHost.CopyList;

/**
 * A copy of a chunk on a node.
 *
 * @param copiesWanted how many copies the ring places; fewer than the domain's if nodes are too few
 * @param wanted whether the ring places a copy on this node
 * @param ownerWanted whether the ring places the owner on this node
 */
public record ChunkStatus(
    NodeName node, CopyList.Copy state, int copiesWanted, boolean wanted, boolean ownerWanted) {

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
