package dev.ringo.storage.log;

import dev.ringo.replication.Batch;
import dev.ringo.replication.Epoch;
import java.util.ArrayList;
import java.util.List;

/** The runs of a log, in ascending order. Immutable; a log has few runs. */
public record LogRuns(List<Run> runs) {

  /** Consecutive entries of one epoch and one kind, from {@code first} up to the next run. */
  public record Run(long first, Epoch epoch, Batch.Kind kind) {}

  static final LogRuns EMPTY = new LogRuns(List.of());

  LogRuns plus(Batch batch) {
    Run last = runs.isEmpty() ? null : runs.get(runs.size() - 1);
    if (last != null
        && batch.kind() == Batch.Kind.DATA
        && last.kind() == Batch.Kind.DATA
        && last.epoch().equals(batch.epoch())) {
      return this;
    }
    List<Run> more = new ArrayList<>(runs);
    more.add(new Run(batch.first(), batch.epoch(), batch.kind()));
    return new LogRuns(more);
  }

  LogRuns upTo(long index) {
    return new LogRuns(runs.stream().filter(run -> run.first() <= index).toList());
  }

  int at(long index) {
    int run = runs.size() - 1;
    while (runs.get(run).first() > index) {
      run--;
    }
    return run;
  }

  /** Returns the last index of a run, in a log that ends at {@code last}. */
  long last(int run, long last) {
    return run + 1 < runs.size() ? Math.min(last, runs.get(run + 1).first() - 1) : last;
  }
}
