package dev.ringo.request.read;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.actor.typed.DispatcherSelector;
import dev.ringo.lookup.ValueSearch.Mode;
import dev.ringo.metadata.MemberServices;
import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.metadata.view.NodeRpc;
import dev.ringo.model.FailedResult;
import dev.ringo.model.Failure;
import dev.ringo.model.GetOptions;
import dev.ringo.model.ScanResult;
import dev.ringo.model.Value;
import dev.ringo.model.ValuesResult;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.read.ReplicaReader;
import dev.ringo.replica.read.ReplicaReader.ReadReply;
import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.replica.store.ErasedKeys;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.request.KnownChunks;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The rules for reads by a node that cannot reach a majority. The usual read path runs, but takes
 * each chunk from this node's replica, up to the index that the replica knows to be committed. A
 * chunk without a closed replica here counts as incomplete. Thread-safe.
 */
public final class MinorityReads {
  private static final Duration SORT_BACKOFF = Duration.ofMillis(50);
  private static final ChunkRead UNAVAILABLE = new ChunkRead.Failed(Failure.NO_MAJORITY);
  private static final Failure INCOMPLETE =
      new Failure(
          Failure.Reason.INCOMPLETE,
          "other nodes may have more values: " + MetadataLog.NO_MAJORITY);

  private final MetadataLog metadata;
  private final NodeRpc rpc;
  private final LocalReplicaInventory local;
  private final ErasedKeys erased;
  private final KnownChunks chunks;
  private final Executor readers;

  public MinorityReads(MemberServices member, LocalReplicaInventory local, KnownChunks chunks) {
    this.metadata = member.log();
    this.rpc = member.rpc();
    this.local = local;
    this.erased = local.erased();
    this.chunks = chunks;
    this.readers =
        member
            .system()
            .dispatchers()
            .lookup(DispatcherSelector.fromConfig("ringo.store.dispatcher"));
  }

  public boolean isInMinority() {
    return metadata.isInMinority();
  }

  /** Reads a chunk without other nodes. */
  CompletionStage<ChunkRead> read(ReadRequest request, ReplyBudget budget) {
    DomainName domain = request.domain();
    NavigableMap<Long, PublishedReplica> replicas = local.ofDomain(domain);
    if (replicas.isEmpty() || chunks.newest(domain).isEmpty()) {
      return completedFuture(UNAVAILABLE);
    }
    // The image may lag. An empty replica proves nothing, as it is prepared before its chunk
    // begins.
    replicas.descendingMap().values().stream()
        .filter(replica -> replica.isClosed() || replica.entries().entries() > 0)
        .findFirst()
        .ifPresent(newest -> chunks.learn(domain, newest.chunks()));
    PublishedReplica replica = replicas.get(request.number());
    if (chunks.isExpired(domain, request.number())) {
      return completedFuture(ChunkRead.empty(request, chunks.of(domain)));
    } else if (replica == null || replica.everCommitted() == 0) {
      return completedFuture(ChunkRead.unknown(request, chunks.of(domain)));
    }
    return completedFuture(replica).thenComposeAsync(own -> read(own, request, budget), readers);
  }

  private CompletionStage<ChunkRead> read(
      PublishedReplica replica, ReadRequest request, ReplyBudget budget) {
    if (System.nanoTime() - budget.deadlineNanos() >= 0) {
      return completedFuture(UNAVAILABLE);
    }
    long upTo =
        Math.min(replica.everCommitted(), request.upTo() == 0 ? Long.MAX_VALUE : request.upTo());
    ReadReply reply =
        ReplicaReader.execute(
            replica,
            request
                .toMessage(0, null)
                .forReplica(replica.replica(), upTo, chunks.of(request.domain())),
            erased);
    if (reply.status() == ReadStatus.UNSORTED) {
      return rpc.after(SORT_BACKOFF, () -> read(request, budget));
    } else if (reply.status() != ReadStatus.OK) {
      return completedFuture(UNAVAILABLE);
    }
    boolean isTooLarge = reply.frames().isEmpty() && reply.next() > 0;
    if (isTooLarge
        && request.allowsOversized()
        && request.maxBytes() < ReplyBudget.MAX_ENTRY_BYTES) {
      int bytes = request.maxBytes() < budget.max() ? budget.max() : ReplyBudget.MAX_ENTRY_BYTES;
      return budget.growTo(bytes)
          ? read(replica, request.from(reply.next(), upTo).withMaxBytes(bytes), budget)
          : completedFuture(new ChunkRead.Failed(ReplyBudget.EXHAUSTED));
    }
    return completedFuture(
        ChunkRead.of(request, reply, !replica.isClosed(), chunks.erasedIn(request.domain()))
            .orElse(UNAVAILABLE));
  }

  /** Runs a get. In a minority, marks the values that it finds, and fails if it finds none. */
  public CompletionStage<ValuesResult<Value>> values(
      Mode mode, GetOptions options, Supplier<CompletionStage<ValuesResult<Value>>> get) {
    boolean wasInMinority = isInMinority();
    return get.get()
        .thenApply(
            result -> {
              if (!wasInMinority && !isInMinority()) {
                return result;
              } else if (isMiss(result)) {
                return new ValuesResult.Failed<>(Failure.NO_MAJORITY);
              }
              // Being incomplete fails a stream at its end, which these options turn off.
              return explain(
                  marked(result, mode != Mode.ALL || !options.allowsStale()),
                  ValuesResult.Failed::new);
            });
  }

  /** Reads a page of a scan, and marks it in a minority. */
  public CompletionStage<ScanResult> entries(Supplier<CompletionStage<ScanResult>> scan) {
    boolean wasInMinority = isInMinority();
    return scan.get()
        .thenApply(
            result ->
                (wasInMinority || isInMinority()) && result instanceof ScanResult.Page page
                    ? new ScanResult.Page(page.entries(), page.later(), page.more(), true)
                    : result);
  }

  private static boolean isMiss(ValuesResult<Value> result) {
    return result instanceof ValuesResult.Found<Value> page
        ? page.values().isEmpty() && page.more().isEmpty()
        : ((FailedResult) result).failure().reason() == Failure.Reason.INCOMPLETE;
  }

  private static ValuesResult<Value> marked(ValuesResult<Value> result, boolean isIncomplete) {
    return result instanceof ValuesResult.Found<Value> page
        ? new ValuesResult.Found<>(
            page.values(),
            page.more()
                .map(more -> () -> more.next().thenApply(next -> marked(next, isIncomplete))),
            isIncomplete ? Optional.of(INCOMPLETE) : page.incomplete(),
            true)
        : result;
  }

  /** In a minority, replaces a failure that depends on other nodes or on a current image. */
  <T> T explain(T result, Function<Failure, T> failed) {
    if (!(result instanceof FailedResult outcome) || !isInMinority()) {
      return result;
    }
    return switch (outcome.failure().reason()) {
      case NO_SUCH_DOMAIN, OTHER_KIND, TIMEOUT, UNAVAILABLE -> failed.apply(Failure.NO_MAJORITY);
      default -> result;
    };
  }
}
