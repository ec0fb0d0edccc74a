package dev.ringo.storage.log;

import dev.ringo.format.file.BinarySearch;
import dev.ringo.replication.Batch;
import dev.ringo.replication.CompactedSpan;
import dev.ringo.replication.EpochRuns;
import java.util.ArrayList;
import java.util.List;

/**
 * The entries of a table's map up to an index, in the order of the log, for catching up other
 * replicas. Later states of the log may use it too.
 *
 * @param completeFrom index by which every omitted entry was overwritten or deleted
 * @param newestSecond maximum timestamp of the entries up to that index
 * @param droppedUpTo index of the newest dropped tombstone
 */
record CatchUpOrder(TableEntry[] sorted, long completeFrom, long newestSecond, long droppedUpTo) {

  /** Maximum number of indexes that a batch can span. */
  private static final long MAX_SPAN = 1 << 30;

  /** Returns the entries that are left from an index on: as many as fit, at least one. */
  Batch batch(EpochRuns runs, long from, long upTo, int maxBytes) {
    long last = Math.min(Math.min(upTo, runs.lastOfRunAt(from)), from + MAX_SPAN - 1);

    List<CompactedSpan.LiveEntry> entries = new ArrayList<>();
    long bytes = 0;
    int first = BinarySearch.lowerBound(from, 0, sorted.length, slot -> sorted[slot].version());
    for (int slot = first; slot < sorted.length && sorted[slot].version() <= last; slot++) {
      TableEntry entry = sorted[slot];
      bytes += CompactedSpan.bytesOf(entry.frames());
      if (bytes > maxBytes && !entries.isEmpty()) {
        last = entry.version() - 1;
        break;
      }
      entries.add(new CompactedSpan.LiveEntry(entry.version(), entry.frames()));
    }
    return new CompactedSpan(completeFrom, newestSecond, entries, droppedUpTo)
        .batch(runs.epochAt(from), from, last);
  }
}
