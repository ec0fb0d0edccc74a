package dev.ringo.replica.store;

import dev.ringo.ring.ChunkId;

/** Observes a node's replicas, so that background work follows changes instead of polling. */
@FunctionalInterface
public interface ReplicaListener {

  /**
   * Called after a replica was published or removed, or changed other than by an ordinary append.
   * Runs on the thread that made the change, so it must neither block nor throw. Calls may be
   * concurrent or redundant: read the current state from the {@link
   * dev.ringo.replica.LocalReplicaInventory}.
   */
  void onChange(ChunkId chunk);
}
