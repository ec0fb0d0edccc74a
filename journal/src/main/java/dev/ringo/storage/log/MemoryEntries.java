package dev.ringo.storage.log;

import dev.ringo.format.EntryScan;
import dev.ringo.replication.Batch;
import java.util.Arrays;

/** Entries in memory, in the batches in which they arrived. */
public final class MemoryEntries implements EntryStore {

  /** Replaced when it is full, so that readers never see an array that is half copied. */
  private volatile Batch[] batches = new Batch[16];

  private int count;

  /** Returns the batch's number in the upper half; the lower half is an offset in its bytes. */
  @Override
  public long add(Batch batch, long fileOffset) {
    if (count == batches.length) {
      batches = Arrays.copyOf(batches, 2 * count);
    }
    batches[count] = batch;
    return (long) count++ << 32;
  }

  @Override
  public Reader reader(int readAheadBytes) {
    return offset -> new EntryScan(batches[(int) (offset >>> 32)].bytes(), (int) offset);
  }

  @Override
  public boolean mayHaveUserEntries(Reader reader, long from, long to) {
    int batch = (int) (from >>> 32);
    return (int) from != batches[batch].bytes().length || to != (batch + 1L) << 32;
  }

  @Override
  public void close() {
    // The garbage collector frees the memory.
  }
}
