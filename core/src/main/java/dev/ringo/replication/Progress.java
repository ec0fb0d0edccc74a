package dev.ringo.replication;

import dev.ringo.replication.Protocol.Granted;
import java.util.Optional;

/** What an owner knows about one replica, after the class of that name in etcd's Raft. */
final class Progress {
  final ReplicaId replica;

  /** For a learner, the commit index when it began; otherwise 0. */
  final long liveUpTo;

  /**
   * For a learner, the end of the log when it began, until it has that. Its replicator lacks those
   * entries.
   */
  long fetchesUpTo;

  /** Its last grant of the owner's epoch. */
  Optional<Granted> grant = Optional.empty();

  /** The index up to which it has persisted the owner's log; 0 while it restarts. */
  long match;

  /** The commit index when it last stored entries, or began as a learner. */
  long commitAtProgress;

  /** The last round of reads that it has confirmed. */
  long round;

  Capacity capacity = Capacity.ALL;

  /** Whether its store denies having it, or its log has lost or contradicts committed entries. */
  boolean isGone;

  /** Whether its store has said, since its last grant, that it cannot be recovered. */
  boolean isDamaged;

  boolean isUnreachable;

  /**
   * Whether commits wait for it although it is not in sync, so that it can catch up while writes
   * continue.
   */
  boolean isAwaited;

  /** The number of sources that it was given, so that it gets another one each time. */
  int fetches;

  Progress(ReplicaId replica, long liveUpTo) {
    this.replica = replica;
    this.liveUpTo = liveUpTo;
    this.commitAtProgress = liveUpTo;
  }

  boolean isAvailable() {
    return !isGone && !isUnreachable;
  }

  boolean hasReached(long index, long readRound) {
    return match >= index && round >= readRound;
  }

  boolean has(Capacity needed) {
    return capacity.compareTo(needed) <= 0;
  }
}
