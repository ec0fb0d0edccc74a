package dev.ringo.membership;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Comparator;

/**
 * How far a store on disk is known to have run. The store saves increasing <em>stamps</em> in its
 * directory, and then gossips them. Stamps are close to epoch milliseconds, but only those of one
 * store are ever compared.
 *
 * @param run its newest known run
 * @param outlived the last stamp after which another member saw the store depart
 * @param rolledBack the first stamp of the last run that began on a rolled-back directory, or 0
 */
public record StoreHistory(
    @JsonProperty("run") Run run,
    @JsonProperty("outlived") long outlived,
    @JsonProperty("rolledBack") long rolledBack) {

  /** The history of a store in memory, or of one that has just joined. */
  public static final StoreHistory NONE = new StoreHistory(new Run(0, 0, 0, 0, false), 0, 0);

  /**
   * The stamps of a store between a start and a stop.
   *
   * @param found the stamp that was in the directory at the start
   * @param rollbacksSeen {@link KnownNodes#rollbackVersion} at the last stamp
   * @param ahead whether the store has fenced a chunk in a minority, and may alone have that fence
   */
  public record Run(
      @JsonProperty("found") long found,
      @JsonProperty("first") long first,
      @JsonProperty("last") long last,
      @JsonProperty("rollbacksSeen") long rollbacksSeen,
      @JsonProperty("ahead") boolean ahead) {

    private static final Comparator<Run> BY_AGE =
        Comparator.comparingLong(Run::last).thenComparingLong(Run::first);

    /** Returns the run that follows this one, before its first stamp. */
    public Run restart() {
      return new Run(last, 0, 0, 0, ahead);
    }

    public Run withAhead(boolean isAhead) {
      return new Run(found, first, last, rollbacksSeen, isAhead);
    }

    /** Whether neither of two runs started from all that the other one saved. */
    private boolean forksFrom(Run other) {
      return first != other.first && found < other.last && other.found < last;
    }
  }

  /** Returns the history after the next stamp of the store's current run. */
  StoreHistory stamp(Run current, long nowMillis, long rollbacksSeen) {
    long stamp = Math.max(nowMillis, run.last + 1);
    long first = current.first == 0 ? stamp : current.first;
    Run next = new Run(current.found, first, stamp, rollbacksSeen, current.ahead);
    return merge(new StoreHistory(next, 0, 0));
  }

  StoreHistory markOutlived() {
    return new StoreHistory(run, run.last, rolledBack);
  }

  /** Whether another member saw the store depart after its last stamp. */
  boolean isOutlived() {
    return outlived >= run.last;
  }

  /** Whether the newest run began on a rolled-back directory. */
  public boolean isRolledBack() {
    return rolledBack > run.found;
  }

  StoreHistory merge(StoreHistory other) {
    Run newer = Run.BY_AGE.compare(run, other.run) >= 0 ? run : other.run;
    long fork = run.forksFrom(other.run) ? Math.max(run.first, other.run.first) : 0;
    return new StoreHistory(
        newer,
        Math.max(outlived, other.outlived),
        Math.max(fork, Math.max(rolledBack, other.rolledBack)));
  }
}
