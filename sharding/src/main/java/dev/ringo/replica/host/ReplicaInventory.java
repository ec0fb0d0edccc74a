package dev.ringo.replica.host;

import akka.actor.typed.ActorRef;
import dev.ringo.replica.Replica;
import dev.ringo.replica.store.StorageLimit;
import dev.ringo.ring.ChunkId;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * A node's replicas and their {@link ReplicaLifecycle} states. Rejects illegal transitions, and
 * keeps nothing for an absent replica. Not thread-safe.
 */
final class ReplicaInventory {

  /** What is done with the files of a replica that has lost events. */
  enum Treatment {
    /** They are moved away. */
    QUARANTINE,

    /** The replica continues from their readable part. */
    ACCEPT_LOSS,

    /** They are closed, and the replica recovers from what is left. */
    REOPEN
  }

  /** What the node knows about one replica. */
  static final class Row {
    private ReplicaLifecycle state = ReplicaLifecycle.ABSENT;

    boolean isTable;

    /** Valid in the states that {@link ReplicaLifecycle#hasActor have an actor}. */
    ActorRef<Replica.Command> actor;

    /** The number of recoveries that failed because of corrupt data. */
    int corruptRecoveries;

    /** What happens to the files in the state {@link ReplicaLifecycle#QUARANTINING}. */
    Treatment treatment;

    /** Whether the data file was removed from outside, so that the blobs may still be needed. */
    boolean hasLostFile;

    /** The entries for whose index memory is reserved, until the activation ends. */
    private long reservedEntries;
  }

  private final Map<ChunkId, Row> rows = new HashMap<>();
  private int pendingRecoveries;
  private int replaying;
  private int beingPassivated;
  private long reservedEntries;

  ReplicaLifecycle state(ChunkId chunk) {
    Row row = rows.get(chunk);
    return row == null ? ReplicaLifecycle.ABSENT : row.state;
  }

  /** Returns the row of a replica, which must not be absent. */
  Row row(ChunkId chunk) {
    return Objects.requireNonNull(rows.get(chunk), () -> "No replica of " + chunk);
  }

  /**
   * Moves a replica to another state.
   *
   * @throws IllegalStateException if the transition is illegal; the state is then unchanged
   */
  void transition(ChunkId chunk, ReplicaLifecycle next) {
    ReplicaLifecycle current = state(chunk);
    if (!current.canTransitionTo(next)) {
      throw new IllegalStateException(
          "The replica of " + chunk + " cannot transition from " + current + " to " + next);
    }
    pendingRecoveries += (next.isPendingRecovery() ? 1 : 0) - (current.isPendingRecovery() ? 1 : 0);
    replaying += (next.isReplaying() ? 1 : 0) - (current.isReplaying() ? 1 : 0);
    beingPassivated += (next.isBeingPassivated() ? 1 : 0) - (current.isBeingPassivated() ? 1 : 0);
    if (current == ReplicaLifecycle.ACTIVATING) {
      reservedEntries -= row(chunk).reservedEntries;
      row(chunk).reservedEntries = 0;
    }
    if (next == ReplicaLifecycle.ABSENT) {
      rows.remove(chunk);
    } else {
      rows.computeIfAbsent(chunk, absent -> new Row()).state = next;
    }
  }

  int replayingCount() {
    return replaying;
  }

  int beingPassivatedCount() {
    return beingPassivated;
  }

  boolean hasPendingRecoveries() {
    return pendingRecoveries > 0;
  }

  /** Reserves memory for the index of a passivated replica; returns false if there is none. */
  boolean tryReserve(ChunkId chunk, long entries, StorageLimit limit) {
    Row row = row(chunk);
    if (row.reservedEntries == 0 && limit.mayLoadIndex(entries, reservedEntries)) {
      row.reservedEntries = entries;
      reservedEntries += entries;
    }
    return row.reservedEntries == entries;
  }
}
