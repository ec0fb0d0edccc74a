package dev.ringo.client.internal;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import dev.ringo.cluster.ClusterView;
import dev.ringo.replica.ErasedKeys;
import dev.ringo.replica.CopyReader;
import dev.ringo.replica.CopyReader.ReadReply;
import dev.ringo.replica.CopyReader.ReadStatus;
import dev.ringo.replica.PublishedCopy;
import dev.ringo.client.GetOptions;
import dev.ringo.replica.LocalCopies;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * The reads of single chunks. A sealed chunk is read from a closed copy, first this node's own,
 * which needs no message; the newest chunk is read through its owner.
 */
final class ChunkReads {

  private final ClusterView view;
  private final LocalCopies local;
  private final RequestSender requests;
  private final ErasedKeys erased;
  private final Executor readers;
  private final KnownChunks chunks;
  private final boolean storesCopies;

  ChunkReads(ActorSystem<?> system, KnownChunks chunks) {
    this.chunks = chunks;
    this.view = ClusterView.get(system);
    this.local = LocalCopies.get(system);
    this.storesCopies = view.self().isPresent();
    this.requests = RequestSender.get(system);
    this.erased = ErasedKeys.get(system);
    this.readers =
        local.areInMemory()
            ? Runnable::run
            : system.dispatchers().lookup(DispatcherSelector.fromConfig("ringo.store.dispatcher"));
  }

  /** Reads this node's closed copies. Most chunks lack the key, so messages would be wasted. */
  CompletionStage<Map<Long, ChunkRead>> readHere(List<ReadRequest> sealed, ReplyBudget budget) {
    if (sealed.isEmpty() || !storesCopies) {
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
                .copyOf(request.chunk())
                .filter(PublishedCopy::isClosed)
                .flatMap(copy -> answer(copy, request))
                .ifPresent(read -> found.put(request.number(), read));
          }
          return found;
        },
        readers);
  }

  /** Reads a copy on this node; empty if another copy must be asked. */
  private Optional<ChunkRead> answer(PublishedCopy copy, ReadRequest request) {
    ReadReply reply = CopyReader.answer(copy, request.asked(0, null), erased);
    boolean isEnough =
        reply.status() == ReadStatus.OK
            && (!reply.frames().isEmpty() || reply.next() == 0 || !request.takesLarge());
    return isEnough ? ChunkRead.of(request, reply) : Optional.empty();
  }

  /** Reads one chunk, from this node's copy or another one. */
  CompletionStage<ChunkRead> read(ReadRequest request, boolean isSealed, ReplyBudget budget) {
    return readHere(isSealed ? List.of(request) : List.of(), budget)
        .thenCompose(here -> read(request, isSealed, here, budget));
  }

  /**
   * Reads one chunk.
   *
   * @param here the result of {@link #readHere}
   */
  CompletionStage<ChunkRead> read(
      ReadRequest request, boolean isSealed, Map<Long, ChunkRead> here, ReplyBudget budget) {
    if (chunks.isExpired(request.domain(), request.number())) {
      return CompletableFuture.completedFuture(
          ChunkRead.nothing(request, chunks.of(request.domain())));
    }
    boolean ofAnyCopy = request.options().read() == GetOptions.Read.ANY;
    Optional<ChunkRead> found = Optional.ofNullable(here.get(request.number()));
    if (found.isEmpty() && ofAnyCopy) {
      ReadRequest whole = request.takesLarge() ? request.withMaxBytes(budget.most()) : request;
      found =
          local
              .inMemory(request.chunk())
              .filter(copy -> !isSealed || copy.isClosed())
              .flatMap(copy -> answer(copy, whole));
    }
    return found.isPresent()
        ? CompletableFuture.completedFuture(found.get())
        : ask(request, isSealed, ofAnyCopy, budget);
  }

  private CompletionStage<ChunkRead> ask(
      ReadRequest request, boolean isSealed, boolean ofAnyCopy, ReplyBudget budget) {
    if (isSealed && request.isOfFirstValues() && !request.takesLarge()) {
      return firstOfSealed(request, budget);
    } else if (isSealed || ofAnyCopy) {
      return ask(PendingChunkRead.ofCopies(view.membership(), request, isSealed, chunks, budget));
    }
    return request.isOfFirstValues() ? first(request, budget) : askOwner(request, budget);
  }

  /** Reads the first values in a batch with other gets, and further ones from the owner. */
  private CompletionStage<ChunkRead> first(ReadRequest request, ReplyBudget budget) {
    GetLane.Key lane = new GetLane.Key(request.domain(), request.number(), request.maxEntries());
    return requests
        .add(
            lane,
            messenger -> new GetLane(lane, messenger),
            new KeyRead<ReadReply>(request.wanted().key(), budget.deadlineNanos()))
        .thenCompose(
            reply -> {
              Optional<ChunkRead> answer = decode(request, reply);
              if (answer.isEmpty()) {
                return askOwner(request, budget);
              }
              ChunkRead.Some found = (ChunkRead.Some) answer.get();
              return found.next() == 0 || found.values().size() >= request.maxEntries()
                  ? CompletableFuture.completedFuture(found)
                  : askOwner(request.from(found.next(), found.upTo()), budget)
                      .thenApply(found::with);
            });
  }

  /** Reads the first values in a batch with other gets, or else alone from any closed copy. */
  private CompletionStage<ChunkRead> firstOfSealed(ReadRequest request, ReplyBudget budget) {
    SealedGetLane.Key lane =
        new SealedGetLane.Key(
            request.domain(), request.number(), request.maxEntries(), request.maxBytes());
    return requests
        .add(
            lane,
            messenger -> new SealedGetLane(lane, messenger),
            new KeyRead<ReadReply>(request.wanted().key(), budget.deadlineNanos()))
        .thenCompose(
            reply ->
                decode(request, reply)
                    .<CompletionStage<ChunkRead>>map(CompletableFuture::completedFuture)
                    .orElseGet(
                        () ->
                            askClosedCopies(request, reply.equals(SealedGetLane.SILENT), budget)));
  }

  private static Optional<ChunkRead> decode(ReadRequest request, ReadReply reply) {
    return reply.status() == ReadStatus.OK ? ChunkRead.of(request, reply) : Optional.empty();
  }

  private CompletionStage<ChunkRead> askClosedCopies(
      ReadRequest request, boolean isFirstNodeSilent, ReplyBudget budget) {
    return ask(
        isFirstNodeSilent
            ? PendingChunkRead.ofOtherCopies(view.membership(), request, chunks, budget)
            : PendingChunkRead.ofCopies(view.membership(), request, true, chunks, budget));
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
