package dev.ringo.monitoring;

import dev.ringo.replica.PublishedReplica;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.ChunkId;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** The state of a node from which its health is computed. No method blocks. */
interface HealthSource {

  /** Returns the node's replica of a chunk, unless its domain is deleted. */
  Optional<PublishedReplica> replicaOf(ChunkId chunk);

  /** Whether the catalog lists a chunk. */
  boolean isKnown(ChunkId chunk);

  boolean isExpired(ChunkInfo chunk);

  /** Returns a chunk's replica count; empty if it has not changed since the creation. */
  default OptionalInt changedCount(ChunkInfo chunk) {
    return OptionalInt.empty();
  }

  /** Returns a number that increases after any {@link #changedCount} has changed. */
  default long countsVersion() {
    return 0;
  }

  /** Whether a replica has lagged for longer than replication normally takes. */
  boolean isLagging(PublishedReplica replica);

  /** Whether the other replicas may have continued without a replica. */
  boolean mayBeAbandoned(PublishedReplica replica);

  /** Returns the chunks whose replicas exist but were not read yet, perhaps as the disk fails. */
  Set<ChunkId> unread();

  /** Returns the chunks whose replicas are known to be lost or behind, and await their owners. */
  Set<ChunkId> behind();

  /** Returns the chunks whose owners run on the node. */
  Set<ChunkId> owned();
}
