package dev.ringo.retention;

import dev.ringo.replication.ChunkInfo;
import java.util.OptionalInt;

/**
 * Overrides the replica count with which a domain or table was created. Counts include all
 * replicas, and may be {@link ChunkInfo#ALL}.
 *
 * @param changed the current count; empty if it was never changed
 * @param highest the highest count that a change has set
 */
public record ReplicaCount(OptionalInt changed, int highest) {
  static final ReplicaCount AS_CREATED = new ReplicaCount(OptionalInt.empty(), 0);

  /** Returns the number of replicas that a chunk should have. */
  public int of(ChunkInfo chunk) {
    return changed.orElse(chunk.replicationFactor());
  }

  /** Returns an upper bound on the counts that have ever applied to a chunk. */
  public int highestOf(ChunkInfo chunk) {
    return Math.max(highest, chunk.replicationFactor());
  }

  /** Applies a count that {@link RetentionPolicy#checkReplicaCount} allows. */
  public ReplicaCount set(ChunkInfo chunk, int count) {
    return count == of(chunk)
        ? this
        : new ReplicaCount(OptionalInt.of(count), Math.max(highest, count));
  }
}
