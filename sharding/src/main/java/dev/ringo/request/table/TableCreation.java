package dev.ringo.request.table;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.ringo.entity.CreateChunk.CreateStatus;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.CatalogEntry;
import dev.ringo.metadata.view.NodeRpc;
import dev.ringo.model.CreateTableResult;
import dev.ringo.model.CreateTableResult.TableCreated;
import dev.ringo.model.CreateTableResult.TableExists;
import dev.ringo.model.CreateTableResult.TableNotCreated;
import dev.ringo.model.Failure;
import dev.ringo.model.Failure.Reason;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.request.Deadlines;
import dev.ringo.request.Refusals;
import dev.ringo.request.RequestSender;
import dev.ringo.retention.Decision;
import dev.ringo.retention.PolicyChange;
import dev.ringo.retention.PolicyChange.SetDefaultTtl;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/**
 * Creates a table's partitions. A retry with the same options completes an interrupted creation.
 * One with other options aborts it, which drops its partitions. Of concurrent creators, only the
 * one that creates partition 0 reports that it has created the table.
 *
 * <pre>
 *   metadata record ──> partitions 1 and up ──> partition 0: the table exists
 * </pre>
 */
record TableCreation(
    RequestSender requests,
    Catalog catalog,
    NodeRpc rpc,
    DomainName name,
    int partitions,
    int replicas,
    Optional<Duration> defaultTtl,
    long deadlineNanos) {

  private static final int PARALLELISM = 16;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /**
   * The outcome of a create.
   *
   * @param info the parameters of the chunk; empty if there is none or no reply came in time
   */
  private record Found(Optional<ChunkInfo> info, boolean inTime, boolean isCreated) {}

  /** Starts the creation, after a sync of the catalog. */
  CompletionStage<CreateTableResult> begin() {
    List<PolicyChange> policy = defaultTtl.stream().<PolicyChange>map(SetDefaultTtl::of).toList();
    Optional<ChunkInfo> existing = catalog.find(name).map(CatalogEntry::firstChunk);
    return existing.isPresent()
        ? completedFuture(notCreated(new Found(existing, true, false)))
        : catalog
            .beginCreation(info(0), policy, Deadlines.remaining(deadlineNanos))
            .thenCompose(
                outcome ->
                    outcome == Decision.DONE
                        ? createOrAwait()
                        : completedFuture(new TableNotCreated(Refusals.of(outcome))));
  }

  /** If a creator with another default has won the name, the partitions are left to that one. */
  private CompletionStage<CreateTableResult> createOrAwait() {
    boolean hasLost =
        catalog.image().holderOf(name).isPresent()
            && !new DefaultTtls(catalog).known(name).equals(defaultTtl);
    return hasLost ? awaitWinner() : continueAt(1);
  }

  private CompletionStage<CreateTableResult> awaitWinner() {
    Optional<ChunkInfo> existing = catalog.find(name).map(CatalogEntry::firstChunk);
    return existing.isPresent() || catalog.isDeleted(name) || System.nanoTime() - deadlineNanos >= 0
        ? completedFuture(notCreated(new Found(existing, existing.isPresent(), false)))
        : rpc.after(POLL_INTERVAL, this::awaitWinner);
  }

  private CompletionStage<CreateTableResult> continueAt(int partition) {
    return createFrom(partition < partitions ? partition : 0);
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
              return from == 0 ? completedFuture(completed(results.get(0))) : continueAt(to);
            });
  }

  private CreateTableResult completed(Found first) {
    return first.isCreated()
        ? new TableCreated(partitions, replicas)
        : new TableExists(partitions, replicas);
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
                    response.isPresent(),
                    response.filter(it -> it.status() == CreateStatus.CREATED).isPresent()));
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
