package dev.ringo.replica.store;

import dev.ringo.ring.ChunkId;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;

/** A read-only view of a node's replicas. Thread-safe. */
public interface PublishedReplicas {

  Optional<PublishedReplica> replicaOf(ChunkId chunk);

  /** Returns a live view of the replicas of domains. */
  NavigableMap<ChunkId, PublishedReplica> ofDomains();

  /** Returns the replicas with known damage, without visiting the others. */
  List<PublishedReplica> damaged();

  /** Adds a listener for the lifetime of the node, and calls it for each existing replica. */
  void subscribe(ReplicaListener listener);
}
