package dev.ringo.client.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.ringo.client.CreateTableResult.TableCreated;
import dev.ringo.client.CreateTableResult.TableExists;
import dev.ringo.client.CreateTableResult.TableNotCreated;
import dev.ringo.client.CreateTableResult;
import dev.ringo.client.Failure.Reason;
import dev.ringo.client.Failure;
import dev.ringo.entity.AskForTable.TableFound;
import dev.ringo.entity.AskForTable;
import dev.ringo.entity.CreateChunk.CreateStatus;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.PutStatus;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/**
 * The creation of a table's partitions. The next creation with the same options completes an
 * interrupted one, which blocks no others: only partition 0 has an id that they may need.
 *
 * <pre>
 *   partitions 1 and up ──> partition 0: the table exists
 * </pre>
 */
record TableCreation(
    RequestSender requests, DomainName name, int partitions, int replicas, long deadlineNanos) {

  private static final int AT_ONCE = 16;

  /** The parameters of an existing chunk; empty if there is none or no answer came in time. */
  record Found(Optional<ChunkInfo> info, boolean inTime) {}

  /** Looks for the first partition of a table, or for a domain with its name. */
  static CompletionStage<Found> find(RequestSender requests, DomainName name, long deadlineNanos) {
    return find(requests, ChunkId.of(0, name), deadlineNanos);
  }

  /** Looks for a chunk. */
  static CompletionStage<Found> find(RequestSender requests, ChunkId chunk, long deadlineNanos) {
    return find(requests, chunk, deadlineNanos, Set.of(PutStatus.NO_SUCH_DOMAIN));
  }

  /** Looks for a chunk until it is found, or one of some refusals says that no node has it. */
  private static CompletionStage<Found> find(
      RequestSender requests, ChunkId chunk, long deadlineNanos, Set<PutStatus> nowhere) {
    return requests
        .<TableFound>ask(
            deadlineNanos,
            (number, messenger) ->
                messenger.toOwner(new AskForTable(number, chunk, messenger.replyTo())),
            reply -> reply.refused().map(nowhere::contains).orElse(true))
        .thenApply(reply -> new Found(reply.flatMap(TableFound::info), reply.isPresent()));
  }

  CompletionStage<CreateTableResult> begin() {
    // Missing nodes may have the table, unless all nodes keep it. Owners never create a listed one.
    Set<PutStatus> nowhere =
        replicas == ChunkInfo.ALL
            ? Set.of(PutStatus.NO_SUCH_DOMAIN, PutStatus.NO_COPY)
            : Set.of(PutStatus.NO_SUCH_DOMAIN);
    return find(requests, ChunkId.of(0, name), deadlineNanos, nowhere)
        .thenCompose(
            found ->
                found.info().isPresent() || !found.inTime()
                    ? completedFuture(notMade(found))
                    : make(Math.min(1, partitions - 1)));
  }

  /** Creates some partitions at once, and then the rest. */
  private CompletionStage<CreateTableResult> make(int from) {
    int to = from == 0 ? 1 : Math.min(partitions, from + AT_ONCE);
    return RequestSender.all(IntStream.range(from, to).mapToObj(this::makeOne).toList())
        .thenCompose(
            made -> {
              Optional<Found> wrong = made.stream().filter(one -> !isOurs(one)).findAny();
              if (wrong.isPresent()) {
                return completedFuture(notMade(wrong.get()));
              }
              if (from == 0) {
                return completedFuture(new TableCreated(partitions, replicas));
              }
              return make(to < partitions ? to : 0);
            });
  }

  private CompletionStage<Found> makeOne(int partition) {
    ChunkInfo info = info(partition);
    return requests
        .create(info, deadlineNanos)
        .thenApply(
            answer ->
                new Found(
                    answer.flatMap(
                        reply ->
                            reply.status() == CreateStatus.CREATED
                                ? Optional.of(info)
                                : reply.existing()),
                    answer.isPresent()));
  }

  private ChunkInfo info(int partition) {
    return ChunkInfo.ofTable(name, partition, ChunkInfo.nreplOf(replicas), partitions);
  }

  private boolean isOurs(Found found) {
    return found.info().filter(there -> there.creation() == info(0).creation()).isPresent();
  }

  /** Returns the reason why a partition could not be created. */
  private CreateTableResult notMade(Found found) {
    if (!found.inTime()) {
      return new TableNotCreated(requests.notCreatedInTime());
    }
    if (found.info().isEmpty()) {
      return failed(Reason.INVALID, "a domain or table with this name partially exists");
    }
    ChunkInfo there = found.info().get();
    if (!there.isTable()) {
      return failed(Reason.OTHER_KIND, "a domain has this name: " + there.domain());
    }
    return new TableExists(there.partitions(), there.replicationFactor());
  }

  private static CreateTableResult failed(Reason reason, String message) {
    return new TableNotCreated(new Failure(reason, message));
  }
}
