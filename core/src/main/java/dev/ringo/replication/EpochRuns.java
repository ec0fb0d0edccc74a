package dev.ringo.replication;

import java.util.ArrayList;
import java.util.List;

/**
 * The epoch history of a log: which epoch wrote which indexes, as runs in ascending order.
 * Immutable. Two logs that have an entry of the same epoch at the same index are equal up to there
 * (the log matching property of Raft, Ongaro and Ousterhout 2014), so the histories alone show
 * where two logs diverge.
 *
 * @param runs first index and epoch of each run
 * @param last index of the last entry, 0 if there is none
 */
public record EpochRuns(List<Run> runs, long last) {

  /** The entries from {@code first} up to the next run, which all have this epoch. */
  public record Run(long first, Epoch epoch) {}

  public static final EpochRuns EMPTY = new EpochRuns(List.of(), 0);

  public EpochRuns {
    runs = List.copyOf(runs);
  }

  /** Returns the epoch of the entry at an index; {@link Epoch#NONE} at 0. */
  public Epoch epochAt(long index) {
    if (index < 0 || index > last) {
      throw new IllegalArgumentException("no entry " + index + " in a log of " + last);
    }
    int run = runAt(index);
    return run < 0 ? Epoch.NONE : runs.get(run).epoch();
  }

  private int runAt(long index) {
    int run = runs.size() - 1;
    while (run >= 0 && runs.get(run).first() > index) {
      run--;
    }
    return run;
  }

  /** Returns the last index of the run that contains an index from 1 to {@code last}. */
  public long lastOfRunAt(long index) {
    int next = runAt(index) + 1;
    return next < runs.size() ? runs.get(next).first() - 1 : last;
  }

  /** Whether the log contains the entry at this position, or the position is the origin. */
  public boolean holds(LogPosition position) {
    return position.index() <= last && epochAt(position.index()).equals(position.epoch());
  }

  public LogPosition positionAt(long index) {
    return new LogPosition(epochAt(index), index);
  }

  public LogPosition lastPosition() {
    return positionAt(last);
  }

  /** Returns the log with more entries of one epoch at its end. */
  public EpochRuns plus(Epoch epoch, long count) {
    if (count == 0 || (!runs.isEmpty() && runs.get(runs.size() - 1).epoch().equals(epoch))) {
      return new EpochRuns(runs, last + count);
    }
    List<Run> more = new ArrayList<>(runs);
    more.add(new Run(last + 1, epoch));
    return new EpochRuns(more, last + count);
  }

  public EpochRuns upTo(long index) {
    return index >= last ? this : new EpochRuns(runs.subList(0, runAt(index) + 1), index);
  }

  /**
   * Omits the runs that end before an index, except the last. Their epochs become {@link
   * Epoch#NONE}.
   */
  public EpochRuns from(long index) {
    return new EpochRuns(runs.subList(Math.max(0, runAt(index)), runs.size()), last);
  }

  /** Returns the index of the last entry that both logs have in common; 0 if there is none. */
  public long commonWith(EpochRuns other) {
    long index = Math.min(last, other.last);
    while (index > 0) {
      int mine = runAt(index);
      int theirs = other.runAt(index);
      if (runs.get(mine).epoch().equals(other.runs.get(theirs).epoch())) {
        return index;
      }
      index = Math.max(runs.get(mine).first(), other.runs.get(theirs).first()) - 1;
    }
    return 0;
  }
}
