package dev.ringo.client.internal;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import dev.ringo.client.GetOptions;
import dev.ringo.cluster.ClusterView;
import dev.ringo.replica.ErasedKeys;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.PublishedReplica;
import dev.ringo.replica.ReplicaReader;
import dev.ringo.replica.ReplicaReader.ReadReply;
import dev.ringo.replica.ReplicaReader.ReadStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Reads individual chunks. A sealed chunk is read from a closed replica, preferably the local one,
 * which needs no message; the newest chunk is read through its owner.
 */
final class ChunkReads {

  private final ClusterView view;
  private final LocalReplicaInventory local;
  private final RequestSender requests;
  private final ErasedKeys erased;
  private final Executor readers;
  private final KnownChunks chunks;
  private final boolean storesReplicas;

  ChunkReads(ActorSystem<?> system, KnownChunks chunks) {
    this.chunks = chunks;
    this.view = ClusterView.get(system);
    this.local = LocalReplicaInventory.get(system);
    this.storesReplicas = view.self().isPresent();
    this.requests = RequestSender.get(system);
    this.erased = ErasedKeys.get(system);
    this.readers =
        local.areInMemory()
            ? Runnable::run
            : system.dispatchers().lookup(DispatcherSelector.fromConfig("ringo.store.dispatcher"));
  }

  /**
   * Reads this node's closed replicas. Most chunks do not contain the key, so messages would be
   * wasted.
   */
  CompletionStage<Map<Long, ChunkRead>> readLocal(List<ReadRequest> sealed, ReplyBudget budget) {
    if (sealed.isEmpty() || !storesReplicas) {
      return CompletableFuture.completedFuture(Map.of());
    }
    return CompletableFuture.supplyAsync(
        () -> {
          Map<Long, ChunkRead> found = new HashMap<>();
          for (ReadRequest request : sealed) {
            if (System.nanoTime() - budget.deadlineNanos() >= 0) {
              break;
            }
            local
                .replicaOf(request.chunk())
                .filter(PublishedReplica::isClosed)
                .flatMap(replica -> answer(replica, request))
                .ifPresent(read -> found.put(request.number(), read));
          }
          return found;
        },
        readers);
  }

  /** Reads a replica on this node; empty if another replica must be asked. */
  private Optional<ChunkRead> answer(PublishedReplica replica, ReadRequest request) {
    ReadReply reply = ReplicaReader.execute(replica, request.toMessage(0, null), erased);
    boolean isEnough =
        reply.status() == ReadStatus.OK
            && (!reply.frames().isEmpty() || reply.next() == 0 || !request.allowsOversized());
    return isEnough ? ChunkRead.of(request, reply) : Optional.empty();
  }

  /** Reads one chunk, from this node's replica or another one. */
  CompletionStage<ChunkRead> read(ReadRequest request, boolean isSealed, ReplyBudget budget) {
    return readLocal(isSealed ? List.of(request) : List.of(), budget)
        .thenCompose(localReads -> read(request, isSealed, localReads, budget));
  }

  /**
   * Reads one chunk.
   *
   * @param localReads the result of {@link #readLocal}
   */
  CompletionStage<ChunkRead> read(
      ReadRequest request, boolean isSealed, Map<Long, ChunkRead> localReads, ReplyBudget budget) {
    if (chunks.isExpired(request.domain(), request.number())) {
      return CompletableFuture.completedFuture(
          ChunkRead.empty(request, chunks.of(request.domain())));
    }
    boolean fromAnyReplica = request.options().read() == GetOptions.Read.ANY;
    Optional<ChunkRead> found = Optional.ofNullable(localReads.get(request.number()));
    if (found.isEmpty() && fromAnyReplica) {
      ReadRequest fullRead =
          request.allowsOversized() ? request.withMaxBytes(budget.max()) : request;
      found =
          local
              .inMemory(request.chunk())
              .filter(replica -> !isSealed || replica.isClosed())
              .flatMap(replica -> answer(replica, fullRead));
    }
    return found.isPresent()
        ? CompletableFuture.completedFuture(found.get())
        : ask(request, isSealed, fromAnyReplica, budget);
  }

  private CompletionStage<ChunkRead> ask(
      ReadRequest request, boolean isSealed, boolean fromAnyReplica, ReplyBudget budget) {
    if (isSealed && request.isInitialGet() && !request.allowsOversized()) {
      return readFirstSealed(request, budget);
    } else if (isSealed || fromAnyReplica) {
      return ask(PendingChunkRead.ofReplicas(view.membership(), request, isSealed, chunks, budget));
    }
    return request.isInitialGet() ? readFirst(request, budget) : askOwner(request, budget);
  }

  /** Reads the first values in a batch with other gets, and further ones from the owner. */
  private CompletionStage<ChunkRead> readFirst(ReadRequest request, ReplyBudget budget) {
    GetBatcher.Key batcher =
        new GetBatcher.Key(request.domain(), request.number(), request.maxEntries());
    return requests
        .add(
            batcher,
            messenger -> new GetBatcher(batcher, messenger),
            new KeyRead<ReadReply>(request.selection().key(), budget.deadlineNanos()))
        .thenCompose(
            reply -> {
              Optional<ChunkRead> answer = decode(request, reply);
              if (answer.isEmpty()) {
                return askOwner(request, budget);
              }
              ChunkRead.Values found = (ChunkRead.Values) answer.get();
              return found.next() == 0 || found.values().size() >= request.maxEntries()
                  ? CompletableFuture.completedFuture(found)
                  : askOwner(request.from(found.next(), found.upTo()), budget)
                      .thenApply(found::with);
            });
  }

  /**
   * Reads the first values in a batch with other gets, falling back to an individual read from any
   * closed replica.
   */
  private CompletionStage<ChunkRead> readFirstSealed(ReadRequest request, ReplyBudget budget) {
    SealedGetBatcher.Key batcher =
        new SealedGetBatcher.Key(
            request.domain(), request.number(), request.maxEntries(), request.maxBytes());
    return requests
        .add(
            batcher,
            messenger -> new SealedGetBatcher(batcher, messenger),
            new KeyRead<ReadReply>(request.selection().key(), budget.deadlineNanos()))
        .thenCompose(
            reply ->
                decode(request, reply)
                    .<CompletionStage<ChunkRead>>map(CompletableFuture::completedFuture)
                    .orElseGet(
                        () ->
                            askClosedReplicas(
                                request, reply.equals(SealedGetBatcher.UNRESPONSIVE), budget)));
  }

  private static Optional<ChunkRead> decode(ReadRequest request, ReadReply reply) {
    return reply.status() == ReadStatus.OK ? ChunkRead.of(request, reply) : Optional.empty();
  }

  private CompletionStage<ChunkRead> askClosedReplicas(
      ReadRequest request, boolean isFirstNodeUnresponsive, ReplyBudget budget) {
    return ask(
        isFirstNodeUnresponsive
            ? PendingChunkRead.ofOtherReplicas(view.membership(), request, chunks, budget)
            : PendingChunkRead.ofReplicas(view.membership(), request, true, chunks, budget));
  }

  private CompletionStage<ChunkRead> askOwner(ReadRequest request, ReplyBudget budget) {
    return ask(PendingChunkRead.ofOwner(request, chunks, budget));
  }

  private CompletionStage<ChunkRead> ask(PendingChunkRead read) {
    return requests.ask(read).thenApply(this::withMissingNodes);
  }

  private ChunkRead withMissingNodes(ChunkRead outcome) {
    return outcome instanceof ChunkRead.Failed failed
        ? new ChunkRead.Failed(failed.failure().withMissing(view.missing()))
        : outcome;
  }
}
