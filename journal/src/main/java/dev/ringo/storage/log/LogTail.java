package dev.ringo.storage.log;

import dev.ringo.format.EntryScan;
import dev.ringo.format.file.BinarySearch;
import dev.ringo.replication.Batch;
import java.util.ArrayList;
import java.util.List;

/**
 * The last batches of a log, as they arrived. Immutable; a longer tail shares the batches.
 *
 * @param bytes approximate memory of the batches
 */
record LogTail(GrowingList<Batch> batches, long bytes) {

  /** Approximate memory of a batch besides its bytes. */
  private static final int OVERHEAD = 100;

  static final LogTail EMPTY = of(List.of());

  static LogTail of(List<Batch> batches) {
    return new LogTail(
        new GrowingList<>(batches), batches.stream().mapToLong(LogTail::bytesOf).sum());
  }

  private static long bytesOf(Batch batch) {
    return (long) batch.bytes().length + OVERHEAD;
  }

  LogTail plus(Batch batch) {
    return new LogTail(batches.plus(batch), bytes + bytesOf(batch));
  }

  /** Returns the end of the last batch that ends at or before an index; 0 if there is none. */
  long endOfBatchBefore(long index) {
    int slot = slotOf(index + 1);
    return slot > 0 ? batches.get(slot - 1).last() : 0;
  }

  List<Batch> before(long index) {
    return batches.between(0, slotOf(index + 1));
  }

  List<Batch> above(long index) {
    return batches.between(slotOf(index + 1), batches.size());
  }

  LogTail upTo(long index) {
    List<Batch> remaining = new ArrayList<>(before(index));
    above(index).stream()
        .limit(1)
        .filter(next -> next.first() <= index)
        .forEach(partial -> remaining.add(partial.between(partial.first(), index)));
    return of(remaining);
  }

  /** Returns the slot of the first batch that ends at or after an index, or else the size. */
  private int slotOf(long index) {
    return BinarySearch.lowerBound(index, 0, batches.size(), slot -> batches.get(slot).last());
  }

  /** Returns the entries between two indexes: as many as fit, at least one. */
  List<Batch> read(long index, long upTo, int maxBytes) {
    List<Batch> read = new ArrayList<>();
    int remaining = maxBytes;
    for (Batch stored : above(index - 1)) {
      if (stored.first() > upTo) {
        break;
      }
      Batch batch = stored.between(Math.max(index, stored.first()), Math.min(upTo, stored.last()));
      if (batch.bytes().length > remaining) {
        if (read.isEmpty()) {
          read.add(truncate(batch, remaining));
        }
        break;
      }
      read.add(batch);
      remaining -= batch.bytes().length;
    }
    return read;
  }

  private static Batch truncate(Batch batch, int maxBytes) {
    if (batch.kind() != Batch.Kind.DATA) {
      return batch;
    }
    EntryScan scan = new EntryScan(batch.bytes(), 0);
    scan.next();
    long last = batch.first();
    while (scan.next() && scan.end() <= maxBytes) {
      last++;
    }
    return batch.between(batch.first(), last);
  }
}
