package dev.ringo.replication;

/**
 * A replica set and the position of the log entry that set it. The first set of a chunk has index 0
 * and the epoch of its creator.
 *
 * @param forced the barrier of the last forced recovery; the origin if there was none. A replica
 *     that was forgotten then may hold acknowledged entries that this log lacks. Entries after the
 *     barrier may have been acknowledged by the remaining replicas alone, so they are never
 *     truncated in favour of a log without the barrier
 */
public record ReplicaSetAt(LogPosition position, ReplicaSet replicas, LogPosition forced)
    implements Comparable<ReplicaSetAt> {

  public static ReplicaSetAt first(Epoch creation, ReplicaSet replicas) {
    return new ReplicaSetAt(new LogPosition(creation, 0), replicas, LogPosition.ORIGIN);
  }

  /** Returns the last forced recovery in a log whose newest replica set is this one. */
  public LogPosition forcedIn(EpochRuns log) {
    // A learner gets its replica set before its log.
    return forced.index() <= log.last() ? forced : LogPosition.ORIGIN;
  }

  /** Compares the last forced recovery, then the position: the newest set is the highest. */
  @Override
  public int compareTo(ReplicaSetAt other) {
    int byForced = forced.compareTo(other.forced);
    return byForced != 0 ? byForced : position.compareTo(other.position);
  }
}
