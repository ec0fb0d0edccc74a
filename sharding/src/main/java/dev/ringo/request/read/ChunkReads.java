package dev.ringo.request.read;

import akka.actor.typed.DispatcherSelector;
import dev.ringo.cluster.Membership;
import dev.ringo.format.ByteArrays;
import dev.ringo.metadata.ChunkStates;
import dev.ringo.metadata.MemberServices;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.model.GetOptions;
import dev.ringo.model.Value;
import dev.ringo.objects.search.Matches;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.read.KeyPage;
import dev.ringo.replica.read.LookupReply;
import dev.ringo.replica.read.ReplicaReader;
import dev.ringo.replica.read.ReplicaReader.ReadReply;
import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.replica.store.ErasedKeys;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replication.ChunkState;
import dev.ringo.replication.ConfirmedRead;
import dev.ringo.replication.OwnedLog;
import dev.ringo.replication.ReplicaId;
import dev.ringo.request.KeyRead;
import dev.ringo.request.KnownChunks;
import dev.ringo.request.RequestSender;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import dev.ringo.throttle.HedgeBudget;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * Reads individual chunks. A sealed chunk is read from a closed replica, preferably the local one,
 * which needs no message; the newest chunk needs its owner's commit index.
 */
public final class ChunkReads {

  private final ClusterView view;
  private final LocalReplicaInventory local;
  private final RequestSender requests;
  private final ErasedKeys erased;
  private final Executor readers;
  private final LocalReads ownReads;
  private final KnownChunks chunks;
  private final ChunkStates states;
  private final MinorityReads minority;
  private final Executor callbacks;
  private final HedgeBudget hedges;
  private final LongAdder count = new LongAdder();

  public ChunkReads(
      MemberServices member,
      LocalReplicaInventory local,
      RequestSender requests,
      KnownChunks chunks,
      MinorityReads minority) {
    this.chunks = chunks;
    this.minority = minority;
    this.states = member.catalog().states();
    this.view = member.view();
    this.local = local;
    this.callbacks = member.system().executionContext();
    this.requests = requests;
    this.hedges = member.rpc().hedges();
    this.erased = local.erased();
    this.readers =
        local.areInMemory()
            ? Runnable::run
            : member
                .system()
                .dispatchers()
                .lookup(DispatcherSelector.fromConfig("ringo.store.dispatcher"));
    this.ownReads = new LocalReads(member.system(), readers);
  }

  /** Returns the number of reads so far. */
  long count() {
    return count.sum();
  }

  boolean isStalled() {
    return ownReads.isStalled();
  }

  /** Reads this node's replica, if it is closed. */
  private CompletionStage<Optional<ChunkRead>> readClosed(ReadRequest request, ReplyBudget budget) {
    ChunkId chunk = request.chunk();
    if (local.replicaOf(chunk).filter(this::isResponsive).isEmpty()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    Supplier<Optional<ChunkRead>> read =
        () ->
            local
                .replicaOf(chunk)
                .filter(
                    replica -> replica.isClosed() && System.nanoTime() - budget.deadlineNanos() < 0)
                .flatMap(replica -> answer(replica, request));
    // Scans and listings may take long on any disk.
    return request.isInitialGet() || request.isForOneEntry()
        ? ownReads.run(read)
        : CompletableFuture.supplyAsync(read, readers);
  }

  /**
   * Reads a key's last value in one chunk. Unless the request allows oversized entries, the result
   * may instead be truncated, without a value.
   */
  CompletionStage<ChunkRead> newest(ReadRequest request, boolean isSealed, ReplyBudget budget) {
    ReadRequest sent = request.forNewest();
    return read(sent, isSealed, budget)
        .thenCompose(first -> skipToLast(first, sent, isSealed, budget));
  }

  /** Pages through a key's values, as a replica returns all of them if the newest is erased. */
  private CompletionStage<ChunkRead> skipToLast(
      ChunkRead outcome, ReadRequest request, boolean isSealed, ReplyBudget budget) {
    if (!(outcome instanceof ChunkRead.Values page)) {
      return CompletableFuture.completedFuture(outcome);
    } else if (page.next() == 0 || !request.allowsOversized()) {
      return CompletableFuture.completedFuture(page.last(page.next() == 0 ? 1 : 0));
    }
    ReadRequest next = request.continueFrom(page.next(), page.upTo());
    return budget.growTo(next.maxBytes())
        ? read(next, isSealed, budget)
            .thenApply(page.last(1)::with)
            .thenComposeAsync(more -> skipToLast(more, request, isSealed, budget), callbacks)
        : CompletableFuture.completedFuture(new ChunkRead.Failed(ReplyBudget.EXHAUSTED));
  }

  /** Reads a replica on this node; empty if another replica must be asked. */
  private Optional<ChunkRead> answer(PublishedReplica replica, ReadRequest request) {
    if (!replica.canServeWithoutOwner(states)) {
      return Optional.empty();
    }
    ReadReply reply = ReplicaReader.execute(replica, request.toMessage(0, null), erased);
    boolean isEnough =
        reply.status() == ReadStatus.OK
            && (!reply.frames().isEmpty() || reply.next() == 0 || !request.allowsOversized());
    return isEnough ? decode(request, reply) : Optional.empty();
  }

  /** Reads one chunk from the best replica, and also from the second best if that is late. */
  public CompletionStage<ChunkRead> read(
      ReadRequest request, boolean isSealed, ReplyBudget budget) {
    count.increment();
    if (minority.isInMinority()) {
      return minority.read(request, budget);
    }
    CompletionStage<ChunkRead> first =
        isSealed
            ? readClosed(request, budget).thenCompose(found -> read(request, true, found, budget))
            : read(request, false, Optional.empty(), budget);
    CompletableFuture<ChunkRead> outcome = first.toCompletableFuture().copy();
    hedges.ifLate(outcome, () -> hedge(pending(request, isSealed, budget), outcome));
    return outcome;
  }

  /** Only the first read may fail, or give an incomplete result. */
  private void hedge(PendingChunkRead second, CompletableFuture<ChunkRead> outcome) {
    if (second.hasSecondReplica()) {
      requests
          .ask(second.skippingFirst())
          .thenApply(read -> Optional.of(read).filter(it -> !it.mayBeIncomplete()))
          .thenAccept(complete -> complete.ifPresent(outcome::complete));
    }
  }

  private CompletionStage<ChunkRead> read(
      ReadRequest request, boolean isSealed, Optional<ChunkRead> localRead, ReplyBudget budget) {
    if (chunks.isExpired(request.domain(), request.number())) {
      return CompletableFuture.completedFuture(
          ChunkRead.empty(request, chunks.of(request.domain())));
    }
    boolean fromAnyReplica = request.options().read() == GetOptions.Read.ANY;
    Optional<ChunkRead> found = localRead;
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
    if (isSealed && request.isInitialGet() && !request.isNewest() && !request.allowsOversized()) {
      return readFirstSealed(request, budget);
    } else if (isSealed || fromAnyReplica) {
      return ask(pending(request, isSealed, budget));
    }
    return request.isInitialGet() ? readFirst(request, budget) : askOwner(request, budget);
  }

  /** Reads the first values in a batch with other gets, and further ones from the owner. */
  private CompletionStage<ChunkRead> readFirst(ReadRequest request, ReplyBudget budget) {
    ChunkId chunk = request.chunk();
    CompletionStage<Optional<ChunkRead>> first =
        ownReplica(chunk).isPresent()
            ? readOwn(request, chunk, budget)
            : readAtOwnersNode(request, budget);
    return first.thenCompose(
        answer -> {
          if (answer.isEmpty()) {
            return askOwner(request, budget);
          }
          return answer.get() instanceof ChunkRead.Values found
                  && found.next() > 0
                  && found.values().size() < request.maxEntries()
                  && !request.isNewest()
              ? askOwner(request.from(found.next(), found.upTo()), budget).thenApply(found::with)
              : CompletableFuture.completedFuture(answer.get());
        });
  }

  /** Returns this node's replica of a domain's chunk, if it is in sync, responsive and intact. */
  private Optional<ReplicaId> ownReplica(ChunkId chunk) {
    return local
        .replicaOf(chunk)
        .filter(it -> isResponsive(it) && !it.info().isTable() && it.entries().damageCount() == 0)
        .map(PublishedReplica::replica)
        .filter(own -> states.find(chunk).filter(it -> it.inSync().contains(own)).isPresent());
  }

  private boolean isResponsive(PublishedReplica own) {
    return !ownReads.isStalled() && view.membership().isResponsive(own.replica().node());
  }

  private CompletionStage<Optional<ChunkRead>> readAtOwnersNode(
      ReadRequest request, ReplyBudget budget) {
    GetBatcher.Key batcher =
        new GetBatcher.Key(
            request.domain(), request.number(), request.maxEntries(), request.isNewest());
    return requests
        .add(
            batcher,
            messenger -> new GetBatcher(batcher, messenger),
            new KeyRead<ReadReply>(request.selection().key(), budget.deadlineNanos()))
        .thenApply(reply -> decode(request, reply));
  }

  private CompletionStage<Optional<ChunkRead>> readOwn(
      ReadRequest request, ChunkId chunk, ReplyBudget budget) {
    ReadIndexBatcher.Key batcher = new ReadIndexBatcher.Key(chunk);
    return requests
        .add(
            batcher,
            messenger -> new ReadIndexBatcher(batcher, messenger),
            new KeyRead<Optional<OwnedLog>>(request.selection().key(), budget.deadlineNanos()))
        .thenCompose(
            confirmed ->
                confirmed.isEmpty()
                    ? CompletableFuture.completedFuture(Optional.empty())
                    : ownReads
                        .run(
                            () ->
                                local
                                    .replicaOf(chunk)
                                    .flatMap(
                                        own -> readUpTo(confirmed.get(), own, request, budget)))
                        .thenApply(
                            found -> found.flatMap(reply -> charge(request, reply, budget))));
  }

  private Optional<ReadReply> readUpTo(
      OwnedLog log, PublishedReplica own, ReadRequest request, ReplyBudget budget) {
    if (ConfirmedRead.ReadBasis.of(log, own.replica(), own.promised(), own.log()).isEmpty()) {
      return Optional.empty();
    }
    // No message limits the size, so a single value is charged once it is found.
    ReadRequest whole =
        request.isNewest() || request.maxEntries() == 1
            ? request.withMaxBytes(budget.max())
            : request;
    return Optional.of(
        ReplicaReader.execute(
            own,
            whole
                .toMessage(0, null)
                .forReplica(own.replica(), log.committed(), request.number() + 1),
            erased));
  }

  private Optional<ChunkRead> charge(ReadRequest request, ReadReply reply, ReplyBudget budget) {
    int bytes = ByteArrays.length(reply.frames());
    return bytes <= request.maxBytes() || budget.growTo(bytes)
        ? decode(request, reply)
        : Optional.of(new ChunkRead.Failed(ReplyBudget.EXHAUSTED));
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
            reply -> {
              Optional<ChunkRead> found = decode(request, reply);
              if (found.isPresent()) {
                return CompletableFuture.completedFuture(found.get());
              }
              PendingChunkRead read = pending(request, true, budget);
              return ask(reply.equals(SealedGetBatcher.UNRESPONSIVE) ? read.skippingFirst() : read);
            });
  }

  /** See {@link ChunkRead#valuesOf}. */
  List<Value> valuesOf(ReadRequest request, List<byte[]> entries) {
    return ChunkRead.valuesOf(request, entries, chunks.erasedIn(request.domain()));
  }

  KeyPage keysOf(ReadRequest request, LookupReply.Keys reply) {
    return ChunkRead.keysOf(reply.frames(), reply.hasMore(), chunks.erasedIn(request.domain()));
  }

  List<Matches> matchesOf(ReadRequest request, LookupReply.Keys reply) {
    return ChunkRead.matchesOf(request, reply.frames(), chunks.erasedIn(request.domain()));
  }

  private Optional<ChunkRead> decode(ReadRequest request, ReadReply reply) {
    return reply.status() == ReadStatus.OK
        ? ChunkRead.of(request, reply, chunks.erasedIn(request.domain()))
        : Optional.empty();
  }

  private CompletionStage<ChunkRead> askOwner(ReadRequest request, ReplyBudget budget) {
    return ask(pending(request, false, budget));
  }

  private PendingChunkRead pending(ReadRequest request, boolean isSealed, ReplyBudget budget) {
    Membership members = view.membership();
    ChunkId chunk = request.chunk();
    List<NodeId> nodes = new ArrayList<>(members.nearest(chunk));
    Optional<NodeId> first = ownReplica(chunk).map(ReplicaId::node);
    if (isSealed || request.options().read() == GetOptions.Read.ANY) {
      boolean isClosed = local.replicaOf(chunk).filter(PublishedReplica::isClosed).isPresent();
      return PendingChunkRead.ofReplicas(members, request, isSealed, chunks, budget)
          .preferring(rank(chunk, first.filter(own -> isClosed), nodes));
    }
    if (request.toMessage(0, null).needsSortedKeys() && !nodes.isEmpty()) {
      first = Optional.of(members.ring().ownerOf(chunk.shard()));
    }
    // Spreads the load. The seed gives a read and its hedge the same order.
    Collections.shuffle(nodes, new Random(budget.deadlineNanos()));
    return PendingChunkRead.ofOwner(request, chunks, budget).preferring(rank(chunk, first, nodes));
  }

  /** Returns a chunk's reachable replicas, best first. The order of the nodes breaks ties. */
  private List<ReplicaId> rank(ChunkId chunk, Optional<NodeId> first, List<NodeId> nodes) {
    Membership members = view.membership();
    List<ReplicaId> inSync = states.find(chunk).map(ChunkState::inSync).orElse(List.of());
    Optional<NodeId> unfit = view.ownNode().filter(own -> ownReplica(chunk).isEmpty());
    Comparator<ReplicaId> order =
        Comparator.comparing((ReplicaId it) -> !inSync.contains(it))
            .thenComparing(it -> !members.isResponsive(it.node()))
            .thenComparing(it -> !first.equals(Optional.of(it.node())))
            .thenComparing(it -> unfit.equals(Optional.of(it.node())) || !nodes.contains(it.node()))
            .thenComparing(it -> nodes.indexOf(it.node()));
    return states.replicasOf(chunk).stream()
        .filter(it -> members.reaches(it.storeId()))
        .sorted(order)
        .toList();
  }

  private CompletionStage<ChunkRead> ask(PendingChunkRead read) {
    return requests
        .ask(read)
        .thenCompose(
            outcome ->
                outcome instanceof ChunkRead.Failed && minority.isInMinority()
                    ? minority.read(read.request(), read.budget())
                    : CompletableFuture.completedFuture(withMissingNodes(outcome)));
  }

  private ChunkRead withMissingNodes(ChunkRead outcome) {
    return outcome instanceof ChunkRead.Failed failed
        ? new ChunkRead.Failed(failed.failure().withMissing(view.missing()))
        : outcome;
  }
}
