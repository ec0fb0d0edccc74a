package dev.ringo.replica.host;

import java.util.EnumSet;
import java.util.Set;

/**
 * The states of a replica on its node, and the legal transitions between them. The main paths are:
 *
 * <pre>
 *   create      ABSENT -> RUNNING
 *   node start  ABSENT -> PASSIVATED, or ABSENT -> QUEUED -> RECOVERING -> RUNNING
 *   idle        RUNNING -> PASSIVATING -> PASSIVATION_STOPPING -> RELEASING -> PASSIVATED
 *   activate    PASSIVATED -> ACTIVATING -> RUNNING
 *   no events   RECOVERING -> EMPTY -> DELETING -> ABSENT
 *   failure     RUNNING -> RESTARTED, or RUNNING -> RESTART_BACKOFF -> RECOVERING
 *   drop        RUNNING -> DROPPING -> DELETING -> ABSENT
 *   quarantine  RUNNING -> QUARANTINE_STOPPING -> QUARANTINING -> ABSENT
 * </pre>
 */
enum ReplicaLifecycle {
  /** The node has no replica of the chunk. */
  ABSENT,

  /** The replica has files from an earlier run, and waits for its turn to recover. */
  QUEUED,
  /** The actor was asked to stop because it is idle. */
  PASSIVATING,
  /** The actor has agreed to stop, and its published state is final. */
  PASSIVATION_STOPPING,
  /** The files are being synced and closed, and the row is being written to the inventory file. */
  RELEASING,
  /** The replica is published and readable, but has no actor. */
  PASSIVATED,
  /** The actor of a passivated replica is replaying its events. The replica remains published. */
  ACTIVATING,
  /** The actor is replaying events that may exist from an earlier run. */
  RECOVERING,
  /** The actor is running. If it could not read its events, it keeps retrying. */
  RUNNING,
  /** Like {@link #RUNNING}, but an earlier actor has shown that the replica has events. */
  RESTARTED,
  /** The actor terminated before it reported the outcome of its recovery. */
  RECOVERY_BACKOFF,
  /** The actor terminated without a published replica. Events may exist nevertheless. */
  RESTART_BACKOFF,
  /** The actor found no events and is stopping. */
  EMPTY,
  /** The replica was dropped. The actor is stopping. */
  DROPPING,
  /** The files are being deleted. */
  DELETING,
  /** The actor is stopping so that its files can be quarantined. */
  QUARANTINE_STOPPING,
  /**
   * The files are being renamed, closed before a recovery, or made readable after an accepted loss.
   */
  QUARANTINING;

  private Set<ReplicaLifecycle> successors() {
    return switch (this) {
      case ABSENT -> EnumSet.of(RUNNING, QUEUED, PASSIVATED, RECOVERING, QUARANTINING);
      case PASSIVATING ->
          EnumSet.of(PASSIVATION_STOPPING, RESTARTED, DROPPING, QUARANTINE_STOPPING);
      case PASSIVATION_STOPPING -> EnumSet.of(RELEASING);
      case RELEASING -> EnumSet.of(PASSIVATED);
      case PASSIVATED -> EnumSet.of(ACTIVATING);
      case ACTIVATING -> EnumSet.of(RUNNING, EMPTY, RESTART_BACKOFF, DROPPING, QUARANTINE_STOPPING);
      case RECOVERING ->
          EnumSet.of(RUNNING, EMPTY, RESTARTED, RECOVERY_BACKOFF, DROPPING, QUARANTINE_STOPPING);
      case RUNNING ->
          EnumSet.of(PASSIVATING, EMPTY, RESTARTED, RESTART_BACKOFF, DROPPING, QUARANTINE_STOPPING);
      case RESTARTED -> EnumSet.of(PASSIVATING, RESTARTED, DROPPING, QUARANTINE_STOPPING);
      case QUEUED, RECOVERY_BACKOFF, RESTART_BACKOFF -> EnumSet.of(RECOVERING);
      case EMPTY -> EnumSet.of(DELETING, RESTARTED, QUARANTINE_STOPPING);
      case DROPPING -> EnumSet.of(DELETING);
      case QUARANTINE_STOPPING -> EnumSet.of(QUARANTINING);
      case QUARANTINING -> EnumSet.of(ABSENT, RUNNING);
      case DELETING -> EnumSet.of(ABSENT);
    };
  }

  boolean canTransitionTo(ReplicaLifecycle next) {
    return successors().contains(next);
  }

  /**
   * Returns the state that follows the termination of the replica's actor.
   *
   * @param wasPublished whether the replica was published, which proves that it has events
   */
  ReplicaLifecycle afterTermination(boolean wasPublished) {
    return switch (this) {
      case RECOVERING -> wasPublished ? RESTARTED : RECOVERY_BACKOFF;
      case RUNNING -> wasPublished ? RESTARTED : RESTART_BACKOFF;
      case EMPTY -> wasPublished ? RESTARTED : DELETING;
      case RESTARTED, PASSIVATING -> RESTARTED;
      case PASSIVATION_STOPPING -> RELEASING;
      // The published state predates this actor, so it does not prove that the files still exist.
      case ACTIVATING -> RESTART_BACKOFF;
      case DROPPING -> DELETING;
      case QUARANTINE_STOPPING -> QUARANTINING;
      default -> throw new IllegalStateException("A replica has no actor in state " + this);
    };
  }

  boolean hasActor() {
    return switch (this) {
      case RECOVERING, RUNNING, RESTARTED, EMPTY, DROPPING, QUARANTINE_STOPPING -> true;
      case PASSIVATING, PASSIVATION_STOPPING, ACTIVATING -> true;
      default -> false;
    };
  }

  /** Whether the node has the replica, so that messages are delivered now or after activation. */
  boolean acceptsMessages() {
    return hasActor() || buffersMessages();
  }

  /** Whether messages have to wait for the next actor. */
  boolean buffersMessages() {
    return this == QUEUED || this == PASSIVATED || isBeingPassivated();
  }

  boolean isBeingPassivated() {
    return this == PASSIVATING || this == PASSIVATION_STOPPING || this == RELEASING;
  }

  boolean isReplaying() {
    return this == RECOVERING || this == ACTIVATING;
  }

  /** Whether the node's startup check must wait for this replica. */
  boolean isPendingRecovery() {
    return this == QUEUED || this == RECOVERING || this == RECOVERY_BACKOFF;
  }
}
