package dev.ringo.replica;

import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replica.store.StorageLimit;
import dev.ringo.replication.ReplicaLog;
import dev.ringo.storage.log.LocalLog;
import dev.ringo.storage.log.PersistedEvent;
import java.time.Instant;
import java.util.function.Supplier;

/**
 * The state of one replica: its epoch grants, its log and its entries. Not thread-safe.
 *
 * <pre>
 *   persisted:  event ──> apply ──> journal ──> onPersisted
 *   replayed:   event ──> apply ──> onPersisted
 * </pre>
 */
public abstract class StoredReplicaState {

  private final StorageLimit limit;
  private final Supplier<ReplicaLog> newLog;
  private final long started = Instant.now().getEpochSecond();
  private ReplicaLog log;
  private boolean isReplaying = true;

  /** The event that the journal is writing; null if there is none. */
  private PersistedEvent inFlight;

  /** Bytes of the replica that the limit includes. */
  private long counted;

  public StoredReplicaState(StorageLimit limit, Supplier<ReplicaLog> newLog) {
    this.limit = limit;
    this.newLog = newLog;
    this.log = newLog.get();
  }

  public final ReplicaLog log() {
    return log;
  }

  protected final boolean isReplaying() {
    return isReplaying;
  }

  /** Applies an event that the journal is about to write, or that it replays. */
  public void apply(PersistedEvent event) {
    log.apply(event.event());
    inFlight = event;
    if (isReplaying) {
      onPersisted();
    }
  }

  /**
   * Makes the entries of the last event readable, once, after the journal has written it. A
   * snapshot has to call this too: Akka takes it before the effects of the event that triggered it.
   */
  public final void onPersisted() {
    if (inFlight != null) {
      add(inFlight);
      inFlight = null;
    }
  }

  protected abstract void add(PersistedEvent event);

  public void onReplayCompleted() {
    isReplaying = false;
  }

  /** Empties the state, as all events are about to be replayed into it. */
  public void restart() {
    release();
    log = newLog.get();
    isReplaying = true;
    inFlight = null;
  }

  final long counted() {
    return counted;
  }

  /** Counts the bytes of the replica against the limit of the node. */
  public final void count(long bytes) {
    limit.add(bytes - counted);
    counted = bytes;
  }

  /** Removes the bytes of the replica from the limit, as it stops or is read again. */
  final void release() {
    count(0);
  }

  public abstract LocalLog entries();

  /** Returns the state as a snapshot. */
  public abstract Object snapshot();

  final PublishedReplica published() {
    return new PublishedReplica(
        log.self(),
        log.info(),
        log.promised(),
        log.log(),
        log.committed(),
        log.ownerCommitIndex(),
        log.end().seal(),
        log.isClosed(),
        started,
        entries(),
        log.everCommitted());
  }
}
