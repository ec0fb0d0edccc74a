package dev.ringo.replica.table;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.replica.read.TableValue;
import dev.ringo.replica.read.TableWatchReply;
import dev.ringo.replication.EpochRuns;
import dev.ringo.storage.log.TableChanges;
import dev.ringo.storage.log.TableEntry;
import dev.ringo.storage.log.TableLog;
import dev.ringo.storage.log.WatchPosition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A watcher of a table that keeps the values, like a cache. */
final class TableWatcher {

  private final Optional<String> only;
  private final int pause;
  private final Map<String, String> values = new HashMap<>();
  private final Map<String, Long> versions = new HashMap<>();
  private WatchPosition position = WatchPosition.START;

  /**
   * The highest commit index of a reply so far. The watcher may have missed values that were
   * overwritten before it.
   */
  private long newest;

  private int again;
  private int whole;

  /**
   * Creates a watcher that knows nothing yet.
   *
   * @param only the key to watch; empty for all keys
   * @param pause average number of steps between two requests
   */
  TableWatcher(Optional<String> only, int pause) {
    this.only = only;
    this.pause = pause;
  }

  int pause() {
    return pause;
  }

  int resets() {
    return again;
  }

  int timesCaughtUp() {
    return whole;
  }

  /**
   * Asks a replica for the next changes.
   *
   * @param max changes to apply; the watcher continues after the last of them
   * @return the index up to which the watcher now has all changes, or 0 if there are more
   */
  long ask(TableLog log, EpochRuns runs, long committed, int maxBytes, int max) {
    long end = Math.max(committed, log.settled());
    if (!position.isBefore(end)) {
      return 0;
    }
    TableChanges changes =
        only.map(
                key ->
                    TableChanges.ofKey(
                        log, runs, committed, position, key.getBytes(UTF_8), maxBytes))
            .orElseGet(() -> TableChanges.of(log, runs, committed, position, maxBytes));
    if (changes.isReset()) {
      again += position.equals(WatchPosition.START) ? 0 : 1;
      values.clear();
      versions.clear();
    } else {
      assertThat(changes.position().next()).isGreaterThan(position.next());
    }
    newest = Math.max(newest, end);
    if (max < changes.changes().size()) {
      changes.changes().subList(0, max).forEach(this::take);
      position = positionAfter(changes, changes.changes().get(max - 1));
      return 0;
    }
    changes.changes().forEach(this::take);
    position = changes.position();
    return position.next() > end && end == newest ? end : 0;
  }

  private WatchPosition positionAfter(TableChanges changes, TableEntry change) {
    TableWatchReply news =
        new TableWatchReply(
            1,
            ReadStatus.OK,
            changes.isReset(),
            List.of(),
            changes.position(),
            changes.isCaughtUp());
    return news.positionAfter(position, new TableValue(change.version(), change.frames()));
  }

  private void take(TableEntry change) {
    String key = new String(change.frame().key(), UTF_8);
    assertThat(change.version()).isGreaterThan(versions.getOrDefault(key, 0L));
    versions.put(key, change.version());
    values.put(key, change.isTombstone() ? null : new String(change.frame().value(), UTF_8));
  }

  /** Checks the values of the watched keys. {@code null} stands for a deleted key. */
  void check(long index, Map<String, String> expected) {
    whole++;
    expected.forEach(
        (key, value) -> {
          if (only.isEmpty() || only.get().equals(key)) {
            assertThat(values.get(key)).as("%s at %s", key, index).isEqualTo(value);
          }
        });
  }
}
