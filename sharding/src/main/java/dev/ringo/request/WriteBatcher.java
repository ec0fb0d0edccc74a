package dev.ringo.request;

import dev.ringo.format.ByteArrays;
import dev.ringo.format.EntryId;
import dev.ringo.model.Failure;
import dev.ringo.model.Failure.Reason;
import dev.ringo.ring.DomainName;
import java.util.ArrayList;
import java.util.List;

/** Batches the writes of one client to one domain or one partition of a table. */
public abstract class WriteBatcher<T> extends Batcher<T, PendingWrite<T>> {

  protected interface StatusHandler<T, S> {

    /**
     * Completes a write according to its status.
     *
     * @param item the write's position in the batch
     * @return false if the write must be resent
     */
    boolean settle(PendingWrite<T> write, S status, int item);
  }

  /** Seconds by which a horizon must exceed an entry's id to count as far ahead. */
  private static final int FAR_AHEAD_SECONDS = 60;

  /**
   * The deduplication horizon: the owner cannot detect duplicates among ids up to this epoch
   * second.
   */
  private long horizonSeconds;

  /** Whether the horizon was far ahead of an entry's id in the last batch. */
  private boolean isFarAhead;

  protected WriteBatcher(Messenger messenger) {
    super(messenger);
  }

  @Override
  protected final void send(long requestId, List<PendingWrite<T>> writes) {
    List<byte[]> entries = new ArrayList<>(writes.size());
    for (PendingWrite<T> write : writes) {
      if (write.second() <= horizonSeconds && !write.isUncertain() && !write.isDone()) {
        postdate(write, horizonSeconds + 1);
      }
      entries.add(write.entry());
    }
    send(requestId, writes, ByteArrays.concat(entries));
  }

  /** Gives a write that is certainly not stored a new id with a later epoch second. */
  protected void postdate(PendingWrite<T> write, long second) {
    write.reassignId(EntryId.at(second));
  }

  /** Sends the encoded entries with the given request id. */
  protected abstract void send(long requestId, List<PendingWrite<T>> writes, byte[] entries);

  /** Returns the number of the chunk that the batch is sent to. */
  protected long chunk() {
    return 0;
  }

  /** Whether a horizon may be specific to one erased key, and not apply to other writes. */
  protected boolean hasErasedKeys() {
    return false;
  }

  @Override
  protected final void onNoReply(List<PendingWrite<T>> writes) {
    writes.forEach(write -> write.markUncertain(chunk()));
  }

  @Override
  protected final T failed(PendingWrite<T> write, Failure failure) {
    return write.isUncertain() ? write.unknown(failure.message()) : notStored(failure);
  }

  /** Returns the outcome of a write that is not stored and never will be. */
  protected abstract T notStored(Failure failure);

  /**
   * Completes or requeues the writes of the batch.
   *
   * @param statuses one for each write, or a single one for all
   * @param horizon entries outside the deduplication window need an id after this epoch second
   */
  protected final <S> void settle(S[] statuses, long horizon, StatusHandler<T, S> handler) {
    long before = horizonSeconds;
    horizonSeconds = Math.max(before, horizon);
    isFarAhead = false;
    List<PendingWrite<T>> batch = takeBatch();
    List<PendingWrite<T>> retries = new ArrayList<>();
    for (int i = 0; i < batch.size(); i++) {
      PendingWrite<T> write = batch.get(i);
      S status = statuses[statuses.length == 1 ? 0 : i];
      if (!write.isDone() && !handler.settle(write, status, i)) {
        retries.add(write);
      }
    }
    if (isFarAhead && hasErasedKeys()) {
      // This horizon applies only to one erased key.
      horizonSeconds = before;
    }
    requeue(retries);
  }

  protected final boolean done(PendingWrite<T> write, T outcome) {
    complete(write, outcome);
    return true;
  }

  protected final boolean refuse(PendingWrite<T> write, Failure failure) {
    fail(write, failure);
    return true;
  }

  /** Resends the write after a backoff. */
  protected final boolean retryLater() {
    backOff();
    return false;
  }

  /** Resends a write with a new id, because another entry has its old one. */
  protected final boolean onIdTaken(PendingWrite<T> write) {
    // No earlier attempt has stored it: the owner would have recognised its contents.
    write.markNotStored();
    write.reassignId(idAfterCollision(write.id()));
    return false;
  }

  /** Returns another id in the same second. */
  protected EntryId idAfterCollision(EntryId taken) {
    return EntryId.at(taken.seconds());
  }

  /** Handles a write whose id is older than the owner's deduplication window. */
  protected final boolean onIdTooOld(PendingWrite<T> write) {
    if (write.isUncertain()) {
      return refuse(
          write,
          new Failure(
              Reason.TIMEOUT, "it took so long that the owner cannot tell whether it is stored"));
    }
    isFarAhead |= horizonSeconds > write.second() + FAR_AHEAD_SECONDS;
    postdate(write, horizonSeconds + 1);
    return false;
  }

  /**
   * Handles a write to a chunk that no node has. If its domain or table was deleted, the outcome of
   * an unanswered attempt stays unknown, so that it is not repeated in a successor of that name.
   */
  protected final boolean onNoReplica(PendingWrite<T> write, DomainName internalName) {
    if (!messenger().isDeleted(internalName)) {
      return retryLater();
    }
    return refuse(write, Failure.NO_SUCH_DOMAIN);
  }

  protected final boolean onFull(PendingWrite<T> write) {
    return onNoCapacity(
        write, new Failure(Reason.FULL, "the disks or the memory of too many nodes are full"));
  }

  /**
   * Handles a write that was rejected for lack of capacity. A write that may be stored already is
   * resent until its owner says whether it is, or its deadline passes.
   */
  protected final boolean onNoCapacity(PendingWrite<T> write, Failure failure) {
    return write.isUncertain() ? retryLater() : refuse(write, failure);
  }
}
