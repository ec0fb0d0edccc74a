package dev.ringo.client.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.actor.typed.ActorSystem;
import dev.ringo.client.ChunkStatus;
import dev.ringo.client.Failure;
import dev.ringo.client.ReadException;
import dev.ringo.entity.EnforceFence;
import dev.ringo.membership.StoreId;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.retention.Decision;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Has the owner of a bucket's open chunk enforce its {@link dev.ringo.retention.WriteFence}. */
public final class Fences {
  private static final Failure NO_OWNER =
      new Failure(
          Failure.Reason.UNAVAILABLE,
          "timed out waiting for the owner of the bucket's newest chunk");

  private final StatusClient client;

  Fences(StatusClient client) {
    this.client = client;
  }

  public static Fences of(ActorSystem<?> system) {
    return new Fences(ClusterClient.get(system));
  }

  /**
   * Deletes a bucket if a check, during which it accepts no puts, finds it empty. Fails with a
   * {@link ReadException}. For storage nodes only.
   *
   * @return false if it is not empty
   */
  public CompletionStage<Boolean> deleteIfEmpty(
      DomainName internalName, Duration timeout, Supplier<CompletionStage<Boolean>> isEmpty) {
    long deadline = System.nanoTime() + timeout.toNanos();
    return uncheckedStores(internalName, timeout)
        .thenCompose(
            unchecked ->
                client.catalog.deleteIfEmpty(
                    internalName,
                    unchecked,
                    () -> enforce(internalName, deadline).thenCompose(enforced -> isEmpty.get())))
        .thenApply(
            outcome -> {
              if (outcome != Decision.DONE && outcome != Decision.NOT_EMPTY) {
                throw new ReadException(
                    Refusals.of(outcome, client.catalog.policy(internalName), Optional.empty()));
              }
              return outcome == Decision.DONE;
            });
  }

  /**
   * Returns the forgotten stores, unless every chunk is known to have all its acknowledged entries.
   * A store that is merely out of date must not bring deleted objects back.
   */
  private CompletionStage<List<StoreId>> uncheckedStores(
      DomainName internalName, Duration timeout) {
    List<StoreId> forgotten = client.view.image().forgotten();
    if (forgotten.isEmpty()) {
      return completedFuture(forgotten);
    }
    return client
        .newestChunk(internalName, timeout)
        .thenCompose(
            newest ->
                client
                    .replicasOf(internalName, timeout)
                    .thenApply(replicas -> areComplete(replicas, newest) ? List.of() : forgotten));
  }

  private boolean areComplete(List<ChunkStatus> replicas, ChunkInfo newest) {
    Map<Long, Boolean> isComplete = new HashMap<>();
    for (ChunkStatus replica : replicas) {
      isComplete.merge(
          replica.state().info().number(),
          replica.state().list().forced().index() == 0,
          Boolean::logicalAnd);
    }
    return client
        .catalog
        .policy(newest.domain())
        .live(0, newest.number() + 1)
        .allMatch(chunk -> isComplete.getOrDefault(chunk, false));
  }

  /**
   * Completes when a read finds every entry that will ever pass the fence which this member has
   * stored on a majority. Fails with a {@link ReadException}.
   */
  CompletionStage<Void> enforce(DomainName internalName, long deadlineNanos) {
    return client
        .newestChunk(internalName, Erasures.remaining(deadlineNanos))
        .thenCompose(newest -> enforce(internalName, newest.number(), deadlineNanos));
  }

  private CompletionStage<Void> enforce(DomainName internalName, long number, long deadlineNanos) {
    ChunkId chunk = ChunkId.of(number, internalName);
    RetentionPolicy policy = client.catalog.policy(internalName);
    return RequestSender.get(client.system)
        .<EnforceFence.Enforced>ask(
            deadlineNanos,
            (request, messenger) ->
                messenger.toOwner(new EnforceFence(request, chunk, policy, messenger.replyTo())),
            reply -> reply.chunks() > 0 || client.catalog.isDeleted(internalName))
        .thenCompose(
            reply -> {
              long chunks = reply.orElseThrow(() -> new ReadException(NO_OWNER)).chunks();
              if (chunks == 0) {
                throw new ReadException(Failure.NO_SUCH_DOMAIN);
              }
              return chunks > number + 1
                  ? enforce(internalName, chunks - 1, deadlineNanos)
                  : completedFuture(null);
            });
  }
}
