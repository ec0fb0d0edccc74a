package dev.ringo.maintenance.proof;

import akka.actor.typed.ActorSystem;
import dev.ringo.client.Codec;
import dev.ringo.client.RingoClient;
import dev.ringo.client.Table;
import dev.ringo.model.FailedResult;
import dev.ringo.model.FetchResult;
import dev.ringo.model.FetchResult.Present;
import dev.ringo.model.GetOptions;
import dev.ringo.model.ReadException;
import dev.ringo.model.TableOptions;
import dev.ringo.model.WriteResult;
import dev.ringo.model.WriteResult.Conflict;
import dev.ringo.proof.ChunkRoot;
import dev.ringo.ring.BuiltInTables;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The roots of closed chunks, in an internal table. The root of an expired chunk stays while the
 * next chunk exists, which is chained to it.
 */
final class ClosedRoots {

  private final Table<String, ChunkRoot> table;

  ClosedRoots(ActorSystem<?> system) {
    table =
        RingoClient.get(system)
            .table(BuiltInTables.ROOTS, Codec.utf8(), Codec.json(ChunkRoot.class));
  }

  private static String keyOf(String created, long chunk) {
    return created + "." + chunk;
  }

  /**
   * Finds the root of a chunk, or fails with a {@link ReadException}.
   *
   * @param created see {@link dev.ringo.proof.DomainState}
   */
  CompletionStage<Optional<ChunkRoot>> find(String created, long chunk, Duration timeout) {
    return table
        .withGets(GetOptions.within(timeout))
        .fetch(keyOf(created, chunk))
        .thenApply(ClosedRoots::found);
  }

  private static Optional<ChunkRoot> found(FetchResult<ChunkRoot> result) {
    if (result instanceof FailedResult failed && !FailedResult.isNoSuchDomain(result)) {
      throw new ReadException(failed.failure());
    }
    return result instanceof Present<ChunkRoot> found
        ? Optional.of(found.value())
        : Optional.empty();
  }

  /** Creates the table unless it exists. A failure shows in the next write. */
  CompletionStage<?> create(Duration timeout) {
    return table.create(TableOptions.within(timeout).withPartitions(1).onAllNodes());
  }

  /**
   * Adds the root of a chunk; returns false if the table already has one. Fails with a {@link
   * ReadException}.
   */
  CompletionStage<Boolean> add(String created, ChunkRoot root, Duration timeout) {
    return table
        .withWriteTimeout(timeout)
        .putIfAbsent(keyOf(created, root.chunk()), root)
        .thenApply(
            result -> {
              check(result);
              return !(result instanceof Conflict);
            });
  }

  /** Overwrites the root of a chunk. Fails with a {@link ReadException}. */
  CompletionStage<Void> replace(String created, ChunkRoot root, Duration timeout) {
    return table
        .withWriteTimeout(timeout)
        .put(keyOf(created, root.chunk()), root)
        .thenAccept(ClosedRoots::check);
  }

  /** Removes the root of a chunk. Fails with a {@link ReadException}. */
  CompletionStage<Void> remove(String created, long chunk, Duration timeout) {
    return table
        .withWriteTimeout(timeout)
        .delete(keyOf(created, chunk))
        .thenAccept(ClosedRoots::check);
  }

  private static void check(WriteResult result) {
    if (result instanceof FailedResult failed && !(result instanceof Conflict)) {
      throw new ReadException(failed.failure());
    }
  }
}
