package dev.ringo.storage.log;

import dev.ringo.format.file.BinarySearch;
import dev.ringo.replication.Batch;
import dev.ringo.replication.CompactedSpan;
import dev.ringo.replication.EpochRuns;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The entries of a table's map up to an index, in the order of the log, for filling other copies.
 * Later states of the log may use it too.
 *
 * @param lists lists of copies up to that index, without those that no copy needs
 * @param completeFrom index by which every omitted entry was overwritten or deleted
 * @param newestSecond newest second in the ids of the entries up to that index
 */
record FeedOrder(TableEntry[] sorted, List<Batch> lists, long completeFrom, long newestSecond) {

  /** Largest number of indexes that a batch can span. */
  private static final long MOST_SPANNED = 1 << 30;

  /** Returns the entries that are left from an index on: as many as fit, at least one. */
  Batch batch(EpochRuns runs, long from, long upTo, int maxBytes) {
    Optional<Batch> list = lists.stream().filter(next -> next.first() >= from).findFirst();
    if (list.filter(next -> next.first() == from).isPresent()) {
      return list.get();
    }
    long last = Math.min(Math.min(upTo, runs.lastOfRunAt(from)), from + MOST_SPANNED - 1);
    last = Math.min(last, list.map(next -> next.first() - 1).orElse(last));
    List<CompactedSpan.Left> entries = new ArrayList<>();
    long bytes = 0;
    int first = BinarySearch.firstNotBelow(from, 0, sorted.length, slot -> sorted[slot].version());
    for (int slot = first; slot < sorted.length && sorted[slot].version() <= last; slot++) {
      TableEntry entry = sorted[slot];
      bytes += CompactedSpan.bytesOf(entry.frames());
      if (bytes > maxBytes && !entries.isEmpty()) {
        last = entry.version() - 1;
        break;
      }
      entries.add(new CompactedSpan.Left(entry.version(), entry.frames()));
    }
    return new CompactedSpan(completeFrom, newestSecond, entries)
        .batch(runs.epochAt(from), from, last);
  }
}
