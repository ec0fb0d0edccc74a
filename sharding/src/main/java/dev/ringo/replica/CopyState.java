package dev.ringo.replica;

import dev.ringo.storage.log.CopyLog;
import dev.ringo.storage.log.PersistedEvent;
import dev.ringo.replication.ReplicaLog;
import java.time.Instant;
import java.util.function.Supplier;

/**
 * The state of one copy: its promises, its log and its entries. For one thread at a time.
 *
 * <pre>
 *   persisted:  event ──> apply ──> journal ──> stored
 *   replayed:   event ──> apply ──> stored
 * </pre>
 */
public abstract class CopyState {

  private final StorageLimit limit;
  private final Supplier<ReplicaLog> newLog;
  private final long started = Instant.now().getEpochSecond();
  private ReplicaLog log;
  private boolean isReplaying = true;

  /** The event that the journal is writing; null if there is none. */
  private PersistedEvent underWay;

  /** Bytes of the copy that the limit includes. */
  private long counted;

  CopyState(StorageLimit limit, Supplier<ReplicaLog> newLog) {
    this.limit = limit;
    this.newLog = newLog;
    this.log = newLog.get();
  }

  public final ReplicaLog log() {
    return log;
  }

  final boolean isReplaying() {
    return isReplaying;
  }

  /** Applies an event that the journal is about to write, or that it replays. */
  public void apply(PersistedEvent event) {
    log.apply(event.event());
    underWay = event;
    if (isReplaying) {
      stored();
    }
  }

  /**
   * Makes the entries of the last event readable, once, after the journal has written it. A
   * snapshot has to call this too: Akka takes it before the effects of the event that brought it.
   */
  public final void stored() {
    if (underWay != null) {
      add(underWay);
      underWay = null;
    }
  }

  abstract void add(PersistedEvent event);

  public void replayed() {
    isReplaying = false;
  }

  /** Empties the state, as all events are about to be replayed into it. */
  public void restart() {
    release();
    log = newLog.get();
    isReplaying = true;
    underWay = null;
  }

  final long counted() {
    return counted;
  }

  /** Counts the bytes of the copy against the limit of the node. */
  final void count(long bytes) {
    limit.add(bytes - counted);
    counted = bytes;
  }

  /** Removes the bytes of the copy from the limit, as it stops or is read again. */
  final void release() {
    count(0);
  }

  public abstract CopyLog entries();

  /** Returns the state in the form that snapshots have. */
  abstract Object snapshot();

  final PublishedCopy published() {
    return new PublishedCopy(
        log.self(),
        log.info(),
        log.copies(),
        log.promised(),
        log.log(),
        log.committed(),
        log.ownersCommitted(),
        log.end().seal(),
        log.isClosed(),
        started,
        entries());
  }
}
