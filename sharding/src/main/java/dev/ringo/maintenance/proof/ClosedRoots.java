package dev.ringo.maintenance.proof;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ringo.entity.TableWrite;
import dev.ringo.model.Codec;
import dev.ringo.model.FailedResult;
import dev.ringo.model.FetchResult;
import dev.ringo.model.FetchResult.Present;
import dev.ringo.model.GetOptions;
import dev.ringo.model.ReadException;
import dev.ringo.model.TableOptions;
import dev.ringo.model.WriteResult;
import dev.ringo.model.WriteResult.Conflict;
import dev.ringo.proof.ChunkRoot;
import dev.ringo.request.table.TableClient;
import dev.ringo.request.table.TableScanStream;
import dev.ringo.ring.BuiltInTables;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The roots of closed chunks, in an internal table. The root of an expired chunk stays while the
 * next chunk exists, which is chained to it.
 */
public record ClosedRoots(TableClient tables) {

  private static final Codec<ChunkRoot> CODEC = Codec.json(ChunkRoot.class);

  private static byte[] keyOf(String created, long chunk) {
    return (created + "." + chunk).getBytes(UTF_8);
  }

  /**
   * Finds the root of a chunk, or fails with a {@link ReadException}.
   *
   * @param created see {@link dev.ringo.proof.DomainState}
   */
  CompletionStage<Optional<ChunkRoot>> find(String created, long chunk, Duration timeout) {
    return tables
        .fetch(BuiltInTables.ROOTS, keyOf(created, chunk), GetOptions.within(timeout))
        .thenApply(ClosedRoots::found);
  }

  private static Optional<ChunkRoot> found(FetchResult<byte[]> result) {
    if (result instanceof FailedResult failed && !FailedResult.isNoSuchDomain(result)) {
      throw new ReadException(failed.failure());
    }
    return result instanceof Present<byte[]> found
        ? Optional.of(TableScanStream.decode(CODEC, found.value(), "value", found.version()))
        : Optional.empty();
  }

  /** Creates the table unless it exists. A failure shows in the next write. */
  CompletionStage<?> create(Duration timeout) {
    return tables.create(
        BuiltInTables.ROOTS, TableOptions.within(timeout).withPartitions(1).onAllNodes());
  }

  /**
   * Adds the root of a chunk; returns false if the table already has one. Fails with a {@link
   * ReadException}.
   */
  CompletionStage<Boolean> add(String created, ChunkRoot root, Duration timeout) {
    return put(created, root, TableWrite.ABSENT, timeout)
        .thenApply(
            result -> {
              check(result);
              return !(result instanceof Conflict);
            });
  }

  /** Overwrites the root of a chunk. Fails with a {@link ReadException}. */
  CompletionStage<Void> replace(String created, ChunkRoot root, Duration timeout) {
    return put(created, root, TableWrite.ALWAYS, timeout).thenAccept(ClosedRoots::check);
  }

  /** Removes the root of a chunk. Fails with a {@link ReadException}. */
  CompletionStage<Void> remove(String created, long chunk, Duration timeout) {
    return tables
        .write(
            BuiltInTables.ROOTS,
            keyOf(created, chunk),
            Optional.empty(),
            TableWrite.ALWAYS,
            timeout)
        .thenAccept(ClosedRoots::check);
  }

  private CompletionStage<WriteResult> put(
      String created, ChunkRoot root, long condition, Duration timeout) {
    return tables.write(
        BuiltInTables.ROOTS,
        keyOf(created, root.chunk()),
        Optional.of(CODEC.encode(root)),
        condition,
        timeout);
  }

  private static void check(WriteResult result) {
    if (result instanceof FailedResult failed && !(result instanceof Conflict)) {
      throw new ReadException(failed.failure());
    }
  }
}
