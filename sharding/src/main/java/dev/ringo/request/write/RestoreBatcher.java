package dev.ringo.request.write;

import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.model.PutResult;
import dev.ringo.model.PutSequence;
import dev.ringo.model.ReadException;
import dev.ringo.request.KnownChunks;
import dev.ringo.request.Messenger;
import dev.ringo.request.PendingWrite;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Batches restored entries, and sends them only as the {@link RestoreGuard} allows. */
final class RestoreBatcher extends PutBatcher {

  /** The time for which one check admits the batches of a sequence. */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  private final DomainName domain;
  private final KnownChunks chunks;
  private final RestoreGuard guard;

  /** The entries of the last batch whose ids the owner rejected, until the next check begins. */
  private final List<Frame> rejected = new ArrayList<>();

  /** The check in flight; null if there is none. */
  private CompletableFuture<RestoreGuard.UsedIds> check;

  /** The result of the last check; null before the first batch. */
  private RestoreGuard.UsedIds used;

  private long checkedNanos;

  RestoreBatcher(Key key, KnownChunks chunks, RestoreGuard guard, Messenger messenger) {
    super(key, chunks, messenger);
    this.domain = key.domain();
    this.chunks = chunks;
    this.guard = guard;
  }

  @Override
  protected boolean isReadyFor(PendingWrite<PutResult> first) {
    boolean isChecked =
        used != null
            && sequence().isPresent()
            && System.nanoTime() - checkedNanos < CHECK_INTERVAL.toNanos();
    if (check != null) {
      if (!check.isDone() || !takeCheck()) {
        return false;
      }
      isChecked = true;
    }
    long newest = chunks.of(domain) - 1;
    if (rejected.isEmpty()
        && (first.isUncertain() || (isChecked && used.covers(newest, first.second())))) {
      return true;
    }
    check =
        guard.check(domain, newest, first.second(), List.copyOf(rejected)).toCompletableFuture();
    rejected.clear();
    check.minimalCompletionStage().whenComplete((ids, failure) -> messenger().wake());
    return false;
  }

  /** Takes the result of the completed check. If it is a refusal, all waiting puts fail. */
  private boolean takeCheck() {
    try {
      used = check.join();
      checkedNanos = System.nanoTime();
      return true;
    } catch (CompletionException e) {
      failAll(ReadException.failureOf(e));
      sequence().ifPresent(PutSequence::markBroken);
      return false;
    } finally {
      check = null;
    }
  }

  @Override
  protected boolean onIdRejected(PendingWrite<PutResult> put) {
    rejected.add(put.frame());
    return super.onIdRejected(put);
  }

  /** New ids are derived from the old ones, so that erasures find the entries in their backups. */
  @Override
  protected EntryId idAfterCollision(EntryId taken) {
    return taken.afterCollision();
  }

  @Override
  protected void postdate(PendingWrite<PutResult> put, long second) {
    put.reassignId(put.id().movedTo(second));
  }

  @Override
  protected long chunkOf(PendingWrite<PutResult> put) {
    return put.isUncertain() ? put.uncertainIn() : used.chunk();
  }

  @Override
  protected void begin(PendingWrite<PutResult> first) {
    super.begin(first);
    avoidUsedId(first);
  }

  @Override
  protected boolean canAddToBatch(PendingWrite<PutResult> next) {
    if (!super.canAddToBatch(next) || !used.covers(chunk(), next.second())) {
      return false;
    }
    avoidUsedId(next);
    return true;
  }

  /** A refusal would make some backups unusable: random ids can collide across a rollover. */
  private void avoidUsedId(PendingWrite<PutResult> put) {
    while (!put.isUncertain() && used.contains(put.id())) {
      put.reassignId(idAfterCollision(put.id()));
    }
  }
}
