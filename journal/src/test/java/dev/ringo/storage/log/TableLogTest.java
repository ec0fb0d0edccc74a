package dev.ringo.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.replication.Batch;
import dev.ringo.replication.Epoch;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

final class TableLogTest {

  private static final Epoch EPOCH = new Epoch(1, 7);

  /** The tombstones since the last compaction stay, and must not delay the next one. */
  @Test
  void aLogOfManyDeletedKeysDoesNotGrow() {
    assertThat(deletedKeys(true).max()).isLessThan(100_000);
  }

  /** Each compaction writes all tombstones that a replica elsewhere may still need. */
  @Test
  void aLogThatKeepsItsTombstonesIsCompactedAtGrowingIntervals() {
    assertThat(deletedKeys(false).compactions()).isBetween(10, 60);
  }

  private record Deleted(long max, int compactions) {}

  /** Deletes many keys, and returns the maximum size of the log and the number of compactions. */
  private static Deleted deletedKeys(boolean areHeldByAll) {
    TableLog log = new TableLog(10);
    long max = 0;
    int compactions = 0;
    for (int index = 1; index <= 20_000; index++) {
      byte[] key = ByteBuffer.allocate(Integer.BYTES).putInt(index).array();
      byte[] frame =
          Frame.encode(EntryId.at(1_000), Frame.SKIP | Frame.TOMBSTONE, key, new byte[0]);
      log = log.plus(new Batch(EPOCH, index, 1, Batch.Kind.DATA, frame), index - 1);
      if (log.shouldCompact(10_000, index)) {
        log = log.compacted(index, areHeldByAll ? index : 0);
        compactions++;
      }
      max = Math.max(max, log.bytes());
    }
    return new Deleted(max, compactions);
  }
}
