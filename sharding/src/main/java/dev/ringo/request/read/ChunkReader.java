package dev.ringo.request.read;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import dev.ringo.cluster.Membership;
import dev.ringo.format.ByteArrays;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.ChunkStates;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.metadata.view.NodeRpc;
import dev.ringo.model.Failure;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.read.ReplicaReader;
import dev.ringo.replica.read.ReplicaReader.ReadReply;
import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replication.ChunkState;
import dev.ringo.replication.ConfirmedRead.ReadBasis;
import dev.ringo.replication.OwnedLog;
import dev.ringo.replication.ReplicaId;
import dev.ringo.request.KeyRead;
import dev.ringo.request.KnownChunks;
import dev.ringo.request.RequestSender;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Reads one chunk from its best replica: this node's, if it may answer, and otherwise the others in
 * turn. Sealed and open chunks, stale reads and a minority differ in how far a replica may be read.
 * Thread-safe.
 */
public final class ChunkReader {
  private static final Duration SORT_BACKOFF = Duration.ofMillis(50);
  private static final ChunkRead UNANSWERED = new ChunkRead.Failed(Failure.NO_REPLICA);
  private static final ChunkRead NO_MAJORITY = new ChunkRead.Failed(Failure.NO_MAJORITY);
  private static final ChunkRead UNSORTED = new ChunkRead.Failed(PendingChunkRead.UNSORTED);
  private static final ChunkRead EXHAUSTED = new ChunkRead.Failed(ReplyBudget.EXHAUSTED);

  /**
   * The part of a replica that a read may see.
   *
   * @param upTo the last index, which is committed
   * @param chunks lower bound on the domain's chunk count
   * @param mayBeIncomplete whether the caller must be told that other replicas may have more
   */
  private record Extent(
      PublishedReplica replica, long upTo, long chunks, boolean mayBeIncomplete) {}

  private final ClusterView view;
  private final LocalReplicaInventory local;
  private final RequestSender requests;
  private final KnownChunks chunks;
  private final ChunkStates states;
  private final NodeRpc rpc;
  private final DiskQueue disk;
  private final LongAdder count = new LongAdder();
  private final LongAdder localGets = new LongAdder();

  public ChunkReader(
      ActorSystem<?> system,
      ClusterView view,
      NodeRpc rpc,
      Catalog catalog,
      LocalReplicaInventory local,
      RequestSender requests,
      KnownChunks chunks) {
    this.view = view;
    this.local = local;
    this.requests = requests;
    this.chunks = chunks;
    this.states = catalog.states();
    this.rpc = rpc;
    Executor blocking =
        system.dispatchers().lookup(DispatcherSelector.fromConfig("ringo.store.dispatcher"));
    this.disk = new DiskQueue(system, local.areInMemory() ? Runnable::run : blocking, rpc.hedges());
  }

  /** Returns the number of reads so far. */
  long count() {
    return count.sum();
  }

  /** Returns the number of gets that {@link #readOwnThen} has answered. */
  long localGets() {
    return localGets.sum();
  }

  boolean isStalled() {
    return disk.isStalled();
  }

  /** Reads one chunk from the best replica, and also from the second best if that is late. */
  public CompletionStage<ChunkRead> read(
      ReadRequest request, boolean isSealed, ReplyBudget budget) {
    count.increment();
    if (view.isInMinority()) {
      return readInMinority(request, budget);
    } else if (chunks.isExpired(request.domain(), request.number())) {
      return completedFuture(ChunkRead.empty(request, chunks.of(request.domain())));
    }
    CompletionStage<ChunkRead> first =
        !isSealed && request.isInitialGet() && !request.allowsAnyReplica()
            ? readConfirmed(request, budget)
            : readCommitted(request, isSealed, budget);
    CompletableFuture<ChunkRead> outcome =
        first
            .thenCompose(
                read -> read instanceof ChunkRead.Failed ? ask(request, isSealed, budget) : first)
            .toCompletableFuture();
    rpc.hedges()
        .ifLate(outcome, budget.isLate(), () -> hedge(pending(request, isSealed, budget), outcome));
    return outcome;
  }

  /** Reads up to the owner's commit index: here if possible, and otherwise on the owner's node. */
  private CompletionStage<ChunkRead> readConfirmed(ReadRequest request, ReplyBudget budget) {
    ChunkId chunk = request.chunk();
    return confirm(
            new GetBatcher.Key(chunk, request.mode(), ownReplica(chunk).isEmpty()), request, budget)
        .thenCompose(
            confirmed -> {
              Optional<ReadReply> reply = confirmed.flatMap(GetBatcher.Confirmed::reply);
              return reply.isPresent()
                  ? completedFuture(decode(request, reply.get(), false))
                  : readOwn(
                      () -> confirmed.flatMap(it -> extentOf(chunk, it.log())), request, budget);
            });
  }

  private CompletionStage<Optional<GetBatcher.Confirmed>> confirm(
      GetBatcher.Key batcher, ReadRequest request, ReplyBudget budget) {
    return requests.add(
        batcher,
        messenger -> new GetBatcher(batcher, messenger),
        new KeyRead<Optional<GetBatcher.Confirmed>>(
            request.selection().key(), budget.deadlineNanos()));
  }

  /** Whether this node's replica of the open chunk may answer a get, once that is confirmed. */
  boolean mayReadOwn(ReadRequest open) {
    return open.isInitialGet()
        && !open.allowsAnyReplica()
        && !view.isInMinority()
        && !chunks.isExpired(open.domain(), open.number())
        && ownReplica(open.chunk()).isPresent();
  }

  /**
   * Confirms the commit index of the open chunk. Then reads this node's replica up to it, and
   * continues on the same thread. The result is empty if any of that fails or times out.
   *
   * @param rest may block
   * @param hedge runs if the disk is late
   */
  <T> CompletionStage<Optional<T>> readOwnThen(
      ReadRequest open,
      ReplyBudget budget,
      Function<ChunkRead.Result, Optional<T>> rest,
      Runnable hedge) {
    ChunkId chunk = open.chunk();
    Function<OwnedLog, Optional<T>> step =
        log -> {
          ChunkRead read =
              extentOf(chunk, log).map(it -> execute(it, open, budget)).orElse(UNANSWERED);
          Optional<T> found =
              read instanceof ChunkRead.Result result ? rest.apply(result) : Optional.empty();
          if (found.isPresent()) {
            count.increment();
            localGets.increment();
          }
          return found;
        };
    return confirm(new GetBatcher.Key(chunk, open.mode(), false), open, budget)
        .thenCompose(
            confirmed ->
                confirmed.isEmpty() || disk.isStalled()
                    ? completedFuture(Optional.empty())
                    : disk.runHedged(
                        () -> step.apply(confirmed.get().log()), Optional.empty(), hedge));
  }

  private Optional<Extent> extentOf(ChunkId chunk, OwnedLog log) {
    return local
        .replicaOf(chunk)
        .filter(own -> ReadBasis.of(log, own.replica(), own.promised(), own.log()).isPresent())
        .map(own -> new Extent(own, log.committed(), own.info().number() + 1, false));
  }

  /** Reads this node's replica, if what it knows to be committed is all that the request needs. */
  private CompletionStage<ChunkRead> readCommitted(
      ReadRequest request, boolean isSealed, ReplyBudget budget) {
    Predicate<PublishedReplica> hasAll =
        own ->
            (isSealed ? own.isClosed() : request.allowsAnyReplica() && local.areInMemory())
                || (request.isPointRead()
                    && request.upTo() > 0
                    && request.upTo() <= own.committed());
    ChunkId chunk = request.chunk();
    Supplier<Optional<Extent>> extent =
        () ->
            local
                .replicaOf(chunk)
                .filter(
                    own ->
                        hasAll.test(own) && isResponsive(own) && own.canServeWithoutOwner(states))
                .map(own -> new Extent(own, own.committed(), own.chunks(), false));
    return readOwn(extent, request, budget);
  }

  /** Reads without other nodes. A chunk without a closed replica here counts as incomplete. */
  private CompletionStage<ChunkRead> readInMinority(ReadRequest request, ReplyBudget budget) {
    DomainName domain = request.domain();
    NavigableMap<Long, PublishedReplica> replicas = local.ofDomain(domain);
    if (replicas.isEmpty() || chunks.newest(domain).isEmpty()) {
      return completedFuture(NO_MAJORITY);
    }
    // The image may lag. An empty replica proves nothing, as it is prepared before its chunk
    // begins.
    replicas.descendingMap().values().stream()
        .filter(replica -> replica.isClosed() || replica.entries().entries() > 0)
        .findFirst()
        .ifPresent(newest -> chunks.learn(domain, newest.chunks()));
    PublishedReplica own = replicas.get(request.number());
    if (chunks.isExpired(domain, request.number())) {
      return completedFuture(ChunkRead.empty(request, chunks.of(domain)));
    } else if (own == null || own.everCommitted() == 0) {
      return completedFuture(ChunkRead.unknown(request, chunks.of(domain)));
    }
    Extent extent = new Extent(own, own.everCommitted(), chunks.of(domain), !own.isClosed());
    return disk.run(() -> execute(extent, request, budget))
        .thenCompose(
            read ->
                read.equals(UNSORTED)
                    ? rpc.after(SORT_BACKOFF, () -> readInMinority(request, budget))
                    : completedFuture(read.equals(UNANSWERED) ? NO_MAJORITY : read));
  }

  /** Takes the extent again after the wait for the disk, during which the replica may change. */
  private CompletionStage<ChunkRead> readOwn(
      Supplier<Optional<Extent>> extent, ReadRequest request, ReplyBudget budget) {
    if (extent.get().isEmpty()) {
      return completedFuture(UNANSWERED);
    }
    Supplier<ChunkRead> read =
        () -> extent.get().map(it -> execute(it, request, budget)).orElse(UNANSWERED);
    // Scans and listings may take long on any disk.
    return request.isPointRead() ? disk.runOrElse(read, UNANSWERED) : disk.run(read);
  }

  /** Reads a replica on this node, which may block. */
  private ChunkRead execute(Extent extent, ReadRequest request, ReplyBudget budget) {
    if (System.nanoTime() - budget.deadlineNanos() >= 0) {
      return UNANSWERED;
    }
    PublishedReplica own = extent.replica();
    long upTo = request.upTo() == 0 ? extent.upTo() : Math.min(request.upTo(), extent.upTo());
    // No message limits the size, so a single value is charged once it is found. But a get may read
    // many closed chunks at once.
    boolean isWhole = request.isPointRead() && request.maxEntries() == 1 && !own.isClosed();
    int maxBytes = isWhole ? Math.max(request.maxBytes(), budget.max()) : request.maxBytes();
    ReplicaReader.Read read = request.withMaxBytes(maxBytes).toMessage(0, null);
    ReadReply reply =
        ReplicaReader.execute(
            own, read.forReplica(own.replica(), upTo, extent.chunks()), local.erased());
    Optional<ReadRequest> larger = request.enlargedFor(reply, budget);
    if (larger.isPresent()) {
      return budget.growTo(larger.get().maxBytes())
          ? execute(extent, larger.get(), budget)
          : EXHAUSTED;
    }
    int bytes = ByteArrays.length(reply.frames());
    return isWhole && bytes > request.maxBytes() && !budget.growTo(bytes)
        ? EXHAUSTED
        : decode(request, reply, extent.mayBeIncomplete());
  }

  private ChunkRead decode(ReadRequest request, ReadReply reply, boolean mayBeIncomplete) {
    if (reply.status() != ReadStatus.OK) {
      return reply.status() == ReadStatus.UNSORTED ? UNSORTED : UNANSWERED;
    }
    return ChunkRead.of(request, reply, mayBeIncomplete, chunks.erasedIn(request.domain()))
        .orElse(UNANSWERED);
  }

  /** Asks the replicas in turn, until one answers or the deadline passes. */
  private CompletionStage<ChunkRead> ask(
      ReadRequest request, boolean isSealed, ReplyBudget budget) {
    return requests
        .ask(pending(request, isSealed, budget))
        .thenCompose(
            outcome -> {
              if (!(outcome instanceof ChunkRead.Failed failed)) {
                return completedFuture(outcome);
              }
              return view.isInMinority()
                  ? readInMinority(request, budget)
                  : completedFuture(
                      new ChunkRead.Failed(failed.failure().withMissing(view.missing())));
            });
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

  private PendingChunkRead pending(ReadRequest request, boolean isSealed, ReplyBudget budget) {
    Membership members = view.membership();
    ChunkId chunk = request.chunk();
    List<NodeId> nodes = new ArrayList<>(members.nearest(chunk));
    Optional<NodeId> first = ownReplica(chunk).map(ReplicaId::node);
    if (isSealed || request.allowsAnyReplica()) {
      boolean isClosed = local.replicaOf(chunk).filter(PublishedReplica::isClosed).isPresent();
      return PendingChunkRead.ofReplicas(members, request, isSealed, chunks, budget)
          .preferring(rank(chunk, first.filter(own -> isClosed), nodes));
    }
    if (request.toMessage(0, null).needsSortedKeys() && !nodes.isEmpty()) {
      first = Optional.of(members.ring().ownerOf(chunk.shard()));
    } else if (request.isInitialGet() && first.isEmpty() && !nodes.isEmpty()) {
      // That node has had its turn.
      nodes.remove(members.ring().ownerOf(chunk.shard()));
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
            .thenComparing(it -> unfit.equals(Optional.of(it.node())))
            .thenComparing(it -> !nodes.contains(it.node()))
            .thenComparing(it -> nodes.indexOf(it.node()));
    return states.replicasOf(chunk).stream()
        .filter(it -> members.reaches(it.storeId()))
        .sorted(order)
        .toList();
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
    return !disk.isStalled() && view.membership().isResponsive(own.replica().node());
  }
}
