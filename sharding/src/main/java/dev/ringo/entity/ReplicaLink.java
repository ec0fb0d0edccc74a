package dev.ringo.entity;

import akka.actor.Cancellable;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import dev.ringo.monitoring.RateLimit;
import dev.ringo.replica.read.OwnerMessage;
import dev.ringo.replica.store.CatchUpPermits;
import dev.ringo.replication.ChildProtocol;
import dev.ringo.replication.ChildProtocol.ChildId;
import dev.ringo.replication.Ownership;
import dev.ringo.replication.Protocol;
import dev.ringo.replication.Replicators;
import dev.ringo.ring.ChunkId;
import java.time.Duration;
import java.util.Optional;

/**
 * A {@link ChunkOwner}'s handle to one {@link ReplicaChild}: spawns, watches and stops the child,
 * and throttles its catch-up traffic. A replica that puts are waiting for is exempt from the node's
 * rate limit. Confined to the owner's actor.
 */
final class ReplicaLink extends Replicators.Link {
  private static final Duration THROTTLE = Duration.ofMillis(20);
  private static final Duration PERMIT_BACKOFF = Duration.ofMillis(200);

  /** Catch-ups from one node may use 1/8 of the target node's replica memory. */
  private static final int CATCH_UP_SOURCES = 8;

  /** A step of a transfer takes an eighth of a second of its rate limit, up to this size. */
  private static final long MAX_STEP_BYTES = 4L * 1024 * 1024;

  private static final int STEPS_PER_SECOND = 8;

  /** The bytes that a step of a transfer has taken from a rate limit in advance. */
  private record Reservation(RateLimit limit, long bytes) {}

  private final ChunkContext chunk;
  private final ReplicaPlacement placement;
  private final ChunkId id;
  private final Ownership ownership;
  private final ActorContext<OwnerMessage> actor;
  private final ActorRef<ReplicaChild.Message> child;

  /** The timer that repeats a throttled fetch. */
  private Cancellable fetchRetry = Cancellable.alreadyCancelled();

  /** Whether the last fetch was exempt from the budget. */
  private boolean isExempt;

  /** The first entry of the last fetch, while the replica holds a catch-up permit; otherwise 0. */
  private long catchUpFrom;

  /** Present while a step of a transfer is in flight. */
  private Optional<Reservation> step = Optional.empty();

  ReplicaLink(
      ChildId childId, ChunkContext chunk, ReplicaPlacement placement, Protocol.Claim claim) {
    super(childId);
    this.chunk = chunk;
    this.placement = placement;
    this.id = chunk.id();
    this.ownership = chunk.ownership();
    this.actor = chunk.actor();
    this.child =
        actor.spawn(
            ReplicaChild.create(
                chunk.member(), childId, claim, chunk.settings(), actor.getSelf().narrow()),
            ReplicaChild.actorName(childId));
    actor.watchWith(child, new ChunkOwner.ChildTerminated(childId));
  }

  @Override
  protected void send(ChildProtocol.Command command) {
    child.tell(new ReplicaChild.FromOwner(command));
  }

  @Override
  protected void stopChild() {
    releasePermit();
    fetchRetry.cancel();
    actor.unwatch(child);
    actor.stop(child);
  }

  @Override
  protected void onMatched(long index, boolean full) {
    if (index >= ownership.log().last()) {
      releasePermit();
    } else if (catchUpFrom > 0 && full) {
      // Keep the permit while the replica waits for capacity, as further chunks would only wait
      // too.
      permits().advance(id, ownership.log().last(), System.nanoTime());
    }
  }

  @Override
  protected boolean supportsTransfer() {
    return chunk.settings().reconciliation().onDisk();
  }

  /** Admits a repeated request for free, since the replica ignores it during a step. */
  @Override
  protected boolean admitTransfer() {
    if (step.isEmpty()) {
      RateLimit limit = placement.transferLimit();
      long bytes = stepBytes(limit);
      if (admit(1, bytes, limit)) {
        step = Optional.of(new Reservation(limit, bytes));
        child.tell(new ReplicaChild.SetTransferStep(bytes));
      }
    }
    return step.isPresent();
  }

  private static long stepBytes(RateLimit limit) {
    return limit.perSecond() == 0
        ? MAX_STEP_BYTES
        : Math.min(MAX_STEP_BYTES, 1 + limit.perSecond() / STEPS_PER_SECOND);
  }

  @Override
  protected void onTransferred(long bytes) {
    long now = System.nanoTime();
    Reservation reserved = step.orElseGet(() -> new Reservation(placement.transferLimit(), 0));
    reserved.limit().consume(bytes - reserved.bytes(), now);
    step = Optional.empty();
    if (bytes > 0) {
      placement.onTransferProgress();
    }
    if (catchUpFrom > 0) {
      permits().advance(id, ownership.log().last(), now);
    }
  }

  @Override
  protected boolean admitFetch(long from) {
    return admit(from, chunk.settings().replicator().batchBytes(), chunk.limits().catchUp());
  }

  /** Reserves bytes of a rate limit, or schedules another attempt. */
  private boolean admit(long from, long bytes, RateLimit limit) {
    fetchRetry.cancel();
    long now = System.nanoTime();
    boolean isNeeded = ownership.isNeeded(replica());
    boolean hasPermit = acquirePermit(from, now);
    if (!hasPermit || (!isNeeded && limit.waitSeconds(now) > 0)) {
      OwnerMessage retry =
          new ChunkOwner.ChildReport(childId(), new ChildProtocol.EntriesMissing(from));
      fetchRetry =
          actor.scheduleOnce(hasPermit ? THROTTLE : PERMIT_BACKOFF, actor.getSelf(), retry);
      return false;
    }
    isExempt = isNeeded;
    if (!isExempt) {
      limit.consume(bytes, now);
    }
    return true;
  }

  /** Refunds the unused part of the bytes that were reserved for the fetch. */
  @Override
  protected void onFetched(long bytes) {
    if (!isExempt) {
      chunk
          .limits()
          .catchUp()
          .consume(bytes - chunk.settings().replicator().batchBytes(), System.nanoTime());
    }
  }

  /**
   * Only new replicas of closed chunks need a permit: no client waits for them, and their logs are
   * finite.
   */
  private boolean acquirePermit(long from, long now) {
    boolean isResent = from == catchUpFrom;
    if (isResent || !ownership.isClosed() || !ownership.learners().containsKey(replica())) {
      return true;
    }
    long entries = ownership.log().last();
    if (from > 1) {
      permits().advance(id, entries, now);
    } else if (!permits()
        .tryAcquire(id, entries, chunk.local().maxEntries() / CATCH_UP_SOURCES, now)) {
      return false;
    }
    catchUpFrom = from;
    return true;
  }

  private void releasePermit() {
    if (catchUpFrom > 0) {
      catchUpFrom = 0;
      permits().release(id);
    }
  }

  private CatchUpPermits permits() {
    return chunk
        .limits()
        .catchUpPermits()
        .computeIfAbsent(replica().node(), node -> new CatchUpPermits());
  }
}
