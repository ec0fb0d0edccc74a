package dev.ringo.testkit.simulation;

import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ConfirmedRead;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.Ownership;
import dev.ringo.replication.PutCondition;
import dev.ringo.replication.Quorum;
import dev.ringo.replication.ReplicaLog;
import dev.ringo.replication.ReplicaSetAt;
import dev.ringo.replication.Rollover;
import java.util.Optional;

/** The rules of a simulation. A test breaks one of them to prove that the simulation detects it. */
public interface Rules {

  /** The rules of production. */
  Rules PRODUCTION = new Rules() {};

  default ReplicaLog replicaLog() {
    return new ReplicaLog();
  }

  default Ownership ownership(
      Epoch epoch, ChunkInfo info, ReplicaSetAt replicas, Ownership.Effects effects) {
    return new Ownership(epoch, info, quorum(replicas), effects);
  }

  default Rollover rollover(
      Ownership ownership, Rollover.Timeouts timeouts, Rollover.Successor successor) {
    return new Rollover(ownership, timeouts, successor);
  }

  default Quorum quorum(ReplicaSetAt replicas) {
    return new Quorum(replicas);
  }

  /** Whether a member without a replica reserves a creator's epoch, and so refuses lower ones. */
  default boolean creationIsReserved() {
    return true;
  }

  /** Whether an intact store keeps this reservation when its node restarts. */
  default boolean reservationSurvivesRestart() {
    return true;
  }

  /** Whether a store that lost its contents gets a new id. */
  default boolean lossMakesNewStore() {
    return true;
  }

  /** Whether a node records the lengths of its files, and so notices that one has shrunk. */
  default boolean keepsHighWaterMarks() {
    return true;
  }

  /** Whether a replica persists its commit index, and quarantines the entries that it discards. */
  default boolean keepsOutvotedEntries() {
    return true;
  }

  /** Whether new replicas receive closed chunks as files. Nodes in memory do not. */
  default boolean transfersChunks() {
    return true;
  }

  /** Whether a read waits until a majority has confirmed the epoch. */
  default boolean readsAreConfirmed() {
    return true;
  }

  /** Returns the rule for reads that a client confirms itself. */
  default ConfirmedRead confirmedRead(boolean isOfTable) {
    return new ConfirmedRead(isOfTable);
  }

  /** Returns the condition that the owner of a chunk checks, given the writer's read. */
  default Optional<PutCondition> condition(PutCondition read, long chunk) {
    return Optional.of(read);
  }

  /** Whether a conditional put is refused while an unresolved tail may have its key. */
  default boolean conditionsAwaitTails() {
    return true;
  }

  /** Whether a new owner learns the ids of earlier entries from the log. */
  default boolean deduplicationSurvivesTakeover() {
    return true;
  }

  /** Whether an owner reads the replica count from a majority before it shrinks a replica set. */
  default boolean countIsConfirmed() {
    return true;
  }
}
