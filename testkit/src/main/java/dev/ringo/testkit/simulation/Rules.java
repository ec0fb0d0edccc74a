package dev.ringo.testkit.simulation;

import dev.ringo.metadata.image.MetadataImage;
import dev.ringo.metadata.image.MetadataRecord;
import dev.ringo.replication.ChunkState;
import dev.ringo.replication.ConfirmedRead;
import dev.ringo.replication.Ownership;
import dev.ringo.replication.PutCondition;
import dev.ringo.replication.ReplicaLog;
import dev.ringo.replication.ReplicaTracker;
import java.util.Optional;

/** The rules of a simulation. A test breaks one of them to prove that the simulation detects it. */
public interface Rules {

  /** The rules of production. */
  Rules PRODUCTION = new Rules() {};

  default ReplicaLog replicaLog() {
    return new ReplicaLog();
  }

  default Ownership ownership(ChunkState claimed, Ownership.Effects effects) {
    return new Ownership(tracker(claimed), effects);
  }

  default ReplicaTracker tracker(ChunkState claimed) {
    return new ReplicaTracker(claimed);
  }

  /** Returns the state with which an owner begins, given the log on its own node. */
  default ChunkState claimed(ChunkState recorded, ReplicaLog local) {
    return recorded;
  }

  /** Applies a record of the metadata log. */
  default Optional<MetadataImage> apply(MetadataRecord record, MetadataImage image, long offset) {
    return record.applyTo(image, offset);
  }

  /** Whether a node records the lengths of its files, and so notices that one has shrunk. */
  default boolean keepsHighWaterMarks() {
    return true;
  }

  /** Whether a replica persists its commit index, and quarantines the entries that it discards. */
  default boolean keepsOutvotedEntries() {
    return true;
  }

  /** Whether a read waits until the replicas have confirmed the epoch. */
  default boolean readsAreConfirmed() {
    return true;
  }

  /** Returns the rule for reads that a client confirms itself. */
  default ConfirmedRead confirmedRead() {
    return new ConfirmedRead();
  }

  /** Returns the condition that the owner of a chunk checks, given the writer's read. */
  default Optional<PutCondition> condition(PutCondition read, long chunk) {
    return Optional.of(read);
  }

  /** Whether a new owner learns the ids of earlier entries from the log. */
  default boolean deduplicationSurvivesTakeover() {
    return true;
  }
}
