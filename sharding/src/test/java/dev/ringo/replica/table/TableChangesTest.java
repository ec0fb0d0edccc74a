package dev.ringo.replica.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.replication.Batch;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.EpochRuns;
import dev.ringo.storage.log.TableChanges;
import dev.ringo.storage.log.TableEntry;
import dev.ringo.storage.log.TableLog;
import dev.ringo.storage.log.WatchPosition;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class TableChangesTest {

  private static final Epoch EPOCH = new Epoch(1, 7);
  private static final byte[] KEY = {1};
  private static final EpochRuns RUNS = EpochRuns.EMPTY.plus(EPOCH, 3);

  private static Batch entry(long index, byte[] key, int flags) {
    byte[] frame = Frame.encode(EntryId.at(1_000), flags, key, new byte[0]);
    return new Batch(EPOCH, index, 1, Batch.Kind.DATA, frame);
  }

  /** Sets and deletes a key, sets another one, and compacts the log. */
  private static TableLog compactedOnce() {
    return new TableLog(10)
        .plus(entry(1, KEY, 0), 0)
        .plus(entry(2, KEY, Frame.SKIP | Frame.TOMBSTONE), 1)
        .plus(entry(3, new byte[] {2}, 0), 2)
        .compacted(3, 3);
  }

  /** Returns the same log after the next compaction, which drops the tombstone. */
  private static TableLog compacted() {
    return compactedOnce().compacted(3, 3);
  }

  /** The watcher paused for a moment, in which a key was deleted and the log compacted. */
  @Test
  void aWatcherThatMissesOneCompactionIsNotReset() {
    TableChanges changes =
        TableChanges.of(compactedOnce(), RUNS, 3, WatchPosition.after(1), 100_000);
    assertThat(changes.isReset()).isFalse();
    assertThat(changes.changes()).extracting(TableEntry::version).containsExactly(2L, 3L);
  }

  /** A replica that caught up later does not know earlier deletions that were dropped already. */
  @Test
  void aReplicaBuiltFromACompactedLogResetsWatchersThatMayMissADeletion() {
    TableLog fed = new TableLog(10);
    for (Batch batch : compacted().read(RUNS, 1, 3, 3, 100_000)) {
      fed = fed.plus(batch, 0);
    }
    TableChanges again = TableChanges.of(fed, RUNS, 3, WatchPosition.after(1), 100_000);
    assertThat(again.isReset()).isTrue();
    TableChanges changes = TableChanges.of(fed, RUNS, 3, again.position(), 100_000);
    assertThat(changes.changes()).extracting(TableEntry::version).containsExactly(3L);
    assertThat(changes.position()).isEqualTo(WatchPosition.after(3));
  }

  @Test
  void aKeyWatcherSeesADeletionWhoseTombstoneIsGone() {
    TableChanges changes =
        TableChanges.ofKey(compacted(), RUNS, 3, WatchPosition.after(1), KEY, 100_000);
    assertThat(changes.isReset()).isFalse();
    assertThat(changes.changes()).singleElement().matches(TableEntry::isTombstone);
    assertThat(
            TableChanges.ofKey(compacted(), RUNS, 3, WatchPosition.START, KEY, 100_000).changes())
        .isEmpty();
  }

  @Test
  void aWatcherThatTakesOneChangeAtATimeIsNotReset() {
    TableLog log =
        new TableLog(10)
            .plus(entry(1, new byte[] {2}, 0), 0)
            .plus(entry(2, new byte[] {3}, 0), 1)
            .plus(entry(3, KEY, Frame.SKIP | Frame.TOMBSTONE), 2)
            .compacted(3, 3)
            .compacted(3, 3);
    TableWatcher watcher = new TableWatcher(Optional.empty(), 0);
    for (int question = 0; question < 3; question++) {
      watcher.ask(log, RUNS, 3, 100_000, 1);
    }
    assertThat(watcher.resets()).isZero();
    watcher.check(3, Map.of("\2", "", "\3", ""));
  }
}
