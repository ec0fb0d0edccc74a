package dev.ringo.client.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.ringo.catalog.Catalog;
import dev.ringo.client.CreateTableResult;
import dev.ringo.client.CreateTableResult.TableCreated;
import dev.ringo.client.CreateTableResult.TableExists;
import dev.ringo.client.CreateTableResult.TableNotCreated;
import dev.ringo.client.Failure;
import dev.ringo.client.Failure.Reason;
import dev.ringo.entity.CreateChunk.CreateStatus;
import dev.ringo.entity.GetTableInfo;
import dev.ringo.entity.GetTableInfo.TableFound;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.PutStatus;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/**
 * Creates a table's partitions. A retry with the same options completes an interrupted creation.
 * Creations with other options are not blocked, because they share only the id of partition 0.
 *
 * <pre>
 *   partitions 1 and up ──> partition 0: the table exists
 * </pre>
 */
record TableCreation(
    RequestSender requests,
    Catalog catalog,
    DomainName name,
    int partitions,
    int replicas,
    long deadlineNanos) {

  private static final int PARALLELISM = 16;

  /** The parameters of an existing chunk; empty if there is none or no reply came in time. */
  record Found(Optional<ChunkInfo> info, boolean inTime) {}

  /** Looks for the first partition of a table, or for a domain with its name. */
  static CompletionStage<Found> find(RequestSender requests, DomainName name, long deadlineNanos) {
    return find(requests, ChunkId.of(0, name), deadlineNanos);
  }

  /** Looks for a chunk. */
  static CompletionStage<Found> find(RequestSender requests, ChunkId chunk, long deadlineNanos) {
    return find(requests, chunk, deadlineNanos, Set.of(PutStatus.NO_SUCH_DOMAIN));
  }

  /**
   * Looks up a chunk, retrying until it is found or the reply has one of the {@code notFound}
   * statuses.
   */
  private static CompletionStage<Found> find(
      RequestSender requests, ChunkId chunk, long deadlineNanos, Set<PutStatus> notFound) {
    return requests
        .<TableFound>ask(
            deadlineNanos,
            (number, messenger) ->
                messenger.toOwner(new GetTableInfo(number, chunk, messenger.replyTo())),
            reply -> reply.refused().map(notFound::contains).orElse(true))
        .thenApply(reply -> new Found(reply.flatMap(TableFound::info), reply.isPresent()));
  }

  CompletionStage<CreateTableResult> begin() {
    // The table may exist only on missing nodes, unless it is replicated to all nodes. Owners never
    // create a table that is already in the catalog.
    Set<PutStatus> notFound =
        replicas == ChunkInfo.ALL
            ? Set.of(PutStatus.NO_SUCH_DOMAIN, PutStatus.NO_REPLICA)
            : Set.of(PutStatus.NO_SUCH_DOMAIN);
    return find(requests, ChunkId.of(0, name), deadlineNanos, notFound)
        .thenCompose(
            found ->
                found.info().isPresent() || !found.inTime()
                    ? completedFuture(notCreated(found))
                    : createFrom(Math.min(1, partitions - 1)));
  }

  /** Creates a batch of partitions concurrently, and then the rest. */
  private CompletionStage<CreateTableResult> createFrom(int from) {
    int to = from == 0 ? 1 : Math.min(partitions, from + PARALLELISM);
    return RequestSender.all(IntStream.range(from, to).mapToObj(this::createPartition).toList())
        .thenCompose(
            results -> {
              Optional<Found> mismatch = results.stream().filter(one -> !isOurs(one)).findAny();
              if (mismatch.isPresent()) {
                return completedFuture(notCreated(mismatch.get()));
              }
              if (from == 0) {
                return catalog
                    .completeCreation(info(0), false, Erasures.remaining(deadlineNanos))
                    .thenApply(any -> new TableCreated(partitions, replicas));
              }
              return createFrom(to < partitions ? to : 0);
            });
  }

  private CompletionStage<Found> createPartition(int partition) {
    ChunkInfo info = info(partition);
    return requests
        .create(info, deadlineNanos)
        .thenApply(
            response ->
                new Found(
                    response.flatMap(
                        reply ->
                            reply.status() == CreateStatus.CREATED
                                ? Optional.of(info)
                                : reply.existing()),
                    response.isPresent()));
  }

  private ChunkInfo info(int partition) {
    return ChunkInfo.ofTable(name, partition, ChunkInfo.nreplOf(replicas), partitions);
  }

  private boolean isOurs(Found found) {
    return found.info().filter(existing -> existing.creation() == info(0).creation()).isPresent();
  }

  /** Returns the reason why a partition could not be created. */
  private CreateTableResult notCreated(Found found) {
    if (!found.inTime()) {
      return new TableNotCreated(requests.createTimeout());
    }
    if (found.info().isEmpty()) {
      return failed(Reason.INVALID, "a domain or table with this name partially exists");
    }
    ChunkInfo existing = found.info().get();
    if (!existing.isTable()) {
      return failed(Reason.OTHER_KIND, "a domain has this name: " + existing.domain());
    }
    return new TableExists(existing.partitions(), catalog.replicaCount(existing));
  }

  private static CreateTableResult failed(Reason reason, String message) {
    return new TableNotCreated(new Failure(reason, message));
  }
}
