package dev.ringo.replication;

/**
 * A list of copies and the position of the log entry that set it. The first list of a chunk has
 * index 0 and the epoch of its creator.
 *
 * @param forced the barrier of the last forced recovery; the origin if there was none. A copy that
 *     was given up then may hold acknowledged entries that this log lacks. Entries after the
 *     barrier may have been acknowledged by the remaining copies alone, so they are never truncated
 *     in favour of a log without the barrier
 */
public record CopiesAt(LogPosition position, Copies copies, LogPosition forced)
    implements Comparable<CopiesAt> {

  public static CopiesAt first(Epoch creation, Copies copies) {
    return new CopiesAt(new LogPosition(creation, 0), copies, LogPosition.ORIGIN);
  }

  /** Returns the last forced recovery in a log whose newest list is this one. */
  public LogPosition forcedIn(EpochRuns log) {
    // A learner gets its list before its log.
    return forced.index() <= log.last() ? forced : LogPosition.ORIGIN;
  }

  /** Compares the last forced recovery, then the position: the newest list is the highest. */
  @Override
  public int compareTo(CopiesAt other) {
    int byForced = forced.compareTo(other.forced);
    return byForced != 0 ? byForced : position.compareTo(other.position);
  }
}
