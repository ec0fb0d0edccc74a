package dev.ringo.entity;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.actor.typed.ActorRef;
import dev.ringo.catalog.Catalog;
import dev.ringo.cluster.BucketPresence;
import dev.ringo.cluster.ClusterView;
import dev.ringo.replica.OwnerMessage;
import dev.ringo.retention.WriteFence;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Holds back the puts of one ownership while its bucket's {@link WriteFence} may be closed. */
final class FenceGate {
  /** How long puts wait for a deletion before they abort it. Its node may have failed. */
  private static final Duration MAX_WAIT = Duration.ofSeconds(2);

  private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

  private final Catalog catalog;
  private final DomainName domain;
  private final BucketPresence buckets;
  private final ActorRef<OwnerMessage> owner;

  /** The read of the fences that earlier owners enforced; false until one has succeeded. */
  private CompletableFuture<Boolean> read = completedFuture(false);

  private CompletableFuture<Boolean> opening = completedFuture(false);
  private OptionalLong closedSinceNanos = OptionalLong.empty();

  FenceGate(ChunkContext chunk) {
    this.catalog = Catalog.get(chunk.actor().getSystem());
    this.domain = chunk.info().domain();
    this.owner = chunk.actor().getSelf();
    this.buckets = ClusterView.get(chunk.actor().getSystem()).buckets();
  }

  private WriteFence fence() {
    return new WriteFence(catalog.policy(domain));
  }

  /** See {@link WriteFence#refusedUpTo}. */
  long refusedUpTo() {
    return fence().refusedUpTo();
  }

  /** Whether puts may be appended now. If not, works towards that. */
  boolean ensureOpen() {
    if (mayBeBucket() && !ensureRead()) {
      return false;
    } else if (!fence().isClosed()) {
      closedSinceNanos = OptionalLong.empty();
      // A deletion discards the policy with its fence.
      return !catalog.isDeleted(domain);
    }
    long now = System.nanoTime();
    if (closedSinceNanos.isEmpty()) {
      closedSinceNanos = OptionalLong.of(now);
    } else if (now - closedSinceNanos.getAsLong() > MAX_WAIT.toNanos() && opening.isDone()) {
      closedSinceNanos = OptionalLong.of(now);
      opening = wakeOnSuccess(catalog.openFence(domain));
    }
    return false;
  }

  /** A node that has just joined may not have heard of the bucket yet. */
  private boolean mayBeBucket() {
    return buckets.isPossible() || catalog.policy(domain).marksBucket();
  }

  private boolean ensureRead() {
    if (!read.isDone()) {
      return false;
    } else if (read.join()) {
      return true;
    }
    read = wakeOnSuccess(catalog.resolveName(domain, READ_TIMEOUT).thenApply(Optional::isPresent));
    return false;
  }

  /** After a failure, the owner's next tick retries. */
  private CompletableFuture<Boolean> wakeOnSuccess(CompletionStage<Boolean> step) {
    CompletableFuture<Boolean> result = step.toCompletableFuture();
    result
        .minimalCompletionStage()
        .thenAccept(
            isDone -> {
              if (isDone) {
                owner.tell(new ChunkOwner.Callback(() -> {}));
              }
            });
    return result;
  }
}
