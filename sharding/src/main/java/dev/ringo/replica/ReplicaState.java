package dev.ringo.replica;

import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replica.store.StorageLimit;
import dev.ringo.replication.Batch;
import dev.ringo.replication.ReplicaLog;
import dev.ringo.replication.ReplicaLog.Appended;
import dev.ringo.replication.ReplicaLog.Claimed;
import dev.ringo.replication.ReplicaLog.Event;
import dev.ringo.storage.index.IndexFile;
import dev.ringo.storage.log.EntryStore;
import dev.ringo.storage.log.PersistedEvent;
import dev.ringo.storage.log.ReplicaSnapshot;
import dev.ringo.storage.log.StoredLog;
import java.util.Map;
import java.util.function.Supplier;

/** The state of a replica of a domain's chunk. */
public final class ReplicaState extends StoredReplicaState {

  private final StorageLimit limit;
  private final EntryStore store;
  private StoredLog entries;
  private boolean hasSnapshot;

  ReplicaState(StorageLimit limit, EntryStore store) {
    this(limit, store, ReplicaLog::new);
  }

  /**
   * Creates the state of a replica without events.
   *
   * @param newLog creates the log; tests may inject a faulty one
   */
  public ReplicaState(StorageLimit limit, EntryStore store, Supplier<ReplicaLog> newLog) {
    super(limit, newLog);
    this.limit = limit;
    this.store = store;
    entries = new StoredLog(store, true, limit::add);
  }

  /** Returns the state in a sealed chunk's snapshot, to which the events after it are applied. */
  static ReplicaState of(
      ReplicaSnapshot snapshot, IndexFile index, StorageLimit limit, EntryStore store) {
    ReplicaState state = new ReplicaState(limit, store);
    state.hasSnapshot = true;
    state.log().apply(snapshot.log());
    state.entries = state.entries.sealed(index, snapshot);
    return state;
  }

  @Override
  public ReplicaSnapshot snapshot() {
    onPersisted();
    return entries.snapshot(log().snapshot());
  }

  @Override
  public StoredLog entries() {
    return entries;
  }

  /** Replaces the index in memory by the index file of the entries up to the seal. */
  void sealed(IndexFile index) {
    entries = entries.sealed(index, snapshot());
    release();
  }

  /** Sorts the keys of committed entries in the background. */
  void sortKeys() {
    entries.sortKeys(log().committed());
  }

  /** Restores what a replica knew before its activation, if the recovered log is the same. */
  void inherit(PublishedReplica passivated) {
    if (passivated.replica().equals(log().self()) && passivated.log().equals(log().log())) {
      log().restoreCommitted(passivated.committed());
      entries.inherit(passivated.stored());
    }
  }

  void erased(Map<Long, Long> bytes) {
    entries = entries.without(bytes);
  }

  @Override
  public void restart() {
    super.restart();
    entries.close();
    entries = new StoredLog(store, true, limit::add);
    hasSnapshot = false;
  }

  /** Whether to take a snapshot now. A replica takes only one, after its chunk is closed. */
  boolean shouldSnapshot() {
    // Only a replay finds the holes again.
    boolean isDue = log().isClosed() && !hasSnapshot && !entries.isDamaged();
    hasSnapshot |= isDue;
    return isDue;
  }

  @Override
  public void onReplayCompleted() {
    super.onReplayCompleted();
    entries.recordArrival(entries.last() + 1);
  }

  @Override
  protected void add(PersistedEvent persisted) {
    Event event = persisted.event();
    if (event instanceof Claimed claimed && entries.last() == 0) {
      entries = new StoredLog(store, !claimed.info().noindex(), limit::add);
    } else if (event instanceof Appended appended) {
      if (appended.keep() < entries.last()) {
        entries = entries.upTo(appended.keep());
      }
      long offset = persisted.offset();
      for (Batch batch : appended.batches()) {
        if (!isReplaying()) {
          entries.recordArrival(batch.first());
        }
        entries.add(batch, offset);
        offset += batch.bytes().length;
        if (persisted.isDamaged()) {
          entries.check(batch.first(), batch.last());
        }
      }
      // The journal keeps all events until the replica is dropped, so truncated entries count too.
      count(counted() + limit.sizeOf(appended.batches()));
    }
  }
}
