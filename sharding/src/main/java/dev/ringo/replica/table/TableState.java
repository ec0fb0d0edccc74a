package dev.ringo.replica.table;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.replica.StoredReplicaState;
import dev.ringo.replica.store.StorageLimit;
import dev.ringo.replication.Batch;
import dev.ringo.replication.ReplicaLog;
import dev.ringo.replication.ReplicaLog.Appended;
import dev.ringo.storage.log.PersistedEvent;
import dev.ringo.storage.log.TableLog;
import dev.ringo.storage.log.TableSnapshot;
import java.util.OptionalLong;
import java.util.function.Supplier;

/** The state of a replica of a table's partition. */
public final class TableState extends StoredReplicaState {

  private final TableSettings settings;
  private TableLog entries;

  /** Number of events that were read after the snapshot; -1 if there was no snapshot. */
  private long readAfterSnapshot = -1;

  public TableState(TableSettings settings, StorageLimit limit) {
    super(limit, ReplicaLog::new);
    this.settings = settings;
    this.entries = new TableLog(settings.deduplicationWindow());
  }

  static TableState of(TableSnapshot snapshot, TableSettings settings, StorageLimit limit) {
    TableState state = new TableState(settings, limit);
    state.log().apply(snapshot.log());
    state.entries = snapshot.entries().log();
    state.readAfterSnapshot = 0;
    state.count(state.entries.bytes());
    return state;
  }

  @Override
  public TableLog entries() {
    return entries;
  }

  @Override
  public void apply(PersistedEvent event) {
    if (isReplaying()) {
      check(event);
    }
    super.apply(event);
  }

  private void check(PersistedEvent event) {
    if (event.isDamaged()) {
      throw new DamagedEntryException(0, "entries of an event are damaged");
    }
    boolean isAfterLost =
        event.event() instanceof Appended appended
            && (!log().exists() || appended.keep() > entries.last());
    if (isAfterLost) {
      throw new DamagedEntryException(0, "the snapshot before an event is lost");
    }
    readAfterSnapshot += readAfterSnapshot < 0 ? 0 : 1;
  }

  /** Returns the number of the last event in the snapshot that was read; empty if none was. */
  OptionalLong snapshotAt(long lastEvent) {
    return readAfterSnapshot < 0
        ? OptionalLong.empty()
        : OptionalLong.of(lastEvent - readAfterSnapshot);
  }

  @Override
  protected void add(PersistedEvent event) {
    if (event.event() instanceof Appended appended) {
      entries = entries.upTo(appended.keep());
      for (Batch batch : appended.batches()) {
        entries = entries.plus(batch, log().committed());
      }
      count(entries.bytes());
    }
  }

  /** Whether to take a snapshot now, so that overwritten entries can be dropped. */
  boolean shouldSnapshot() {
    return entries.shouldCompact(settings.compactionThreshold(), log().committed())
        && settings.compactions().waitNanos(System.nanoTime()) == 0;
  }

  /** Whether to take a snapshot, as much of the last one is deleted or overwritten. */
  boolean hasShrunk() {
    return entries.hasShrunk(settings.compactionThreshold(), log().committed());
  }

  /** Drops overwritten entries. Any thread may then get the snapshot of this moment. */
  Supplier<TableSnapshot> compact() {
    entries = entries.compacted(log().committed(), log().heldByAll());
    count(entries.bytes());
    settings.compactions().consume(entries.bytes(), System.nanoTime());
    ReplicaLog.Snapshot log = log().snapshot();
    TableLog compacted = entries;
    return () -> new TableSnapshot(log, compacted.content());
  }

  @Override
  public TableSnapshot snapshot() {
    onPersisted();
    return compact().get();
  }

  @Override
  public void restart() {
    super.restart();
    entries = new TableLog(settings.deduplicationWindow());
    readAfterSnapshot = -1;
  }
}
