package dev.ringo.monitoring;

import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ChunkState;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** The state of a node from which its health is computed. No method blocks. */
interface HealthSource {

  /** Returns the node's replica of a chunk. */
  Optional<PublishedReplica> replicaOf(ChunkId chunk);

  Optional<ChunkState> stateOf(ChunkId chunk);

  /** Whether the catalog lists a chunk. */
  boolean isKnown(ChunkId chunk);

  /** Returns a chunk's replica count; empty if it has not changed since the creation. */
  default OptionalInt changedCount(ChunkInfo chunk) {
    return OptionalInt.empty();
  }

  /** Returns a number that increases after any {@link #changedCount} has changed. */
  default long countsVersion() {
    return 0;
  }

  /** Whether a replica has failed its last check, or may have been rolled back before the start. */
  boolean isUnverified(PublishedReplica replica);

  /** Whether a replica may exist although it was not read yet, perhaps as the disk fails. */
  boolean mayBeUnread(ChunkId chunk);

  /** Whether the recovery of an unread replica keeps failing. */
  boolean cannotRecover(ChunkId chunk);

  /** Whether that is because its files are damaged or have lost writes. */
  boolean hasLostEvents(ChunkId chunk);

  /** Returns the chunks whose owners run on the node. */
  Set<ChunkId> owned();

  /**
   * Returns a number that increases while transfers of chunks or blobs advance or are throttled.
   */
  long transferSteps();

  /** Returns the nodes whose stores are slow. */
  Set<NodeId> slowNodes();

  /** Returns how long copies still wait for absent nodes to return, or for more nodes to join. */
  Duration delay();
}
