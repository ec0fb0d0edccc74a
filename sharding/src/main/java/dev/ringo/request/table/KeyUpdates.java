package dev.ringo.request.table;

import dev.ringo.model.Codec;
import dev.ringo.model.CodecException;
import dev.ringo.model.FailedResult;
import dev.ringo.model.Failure;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.FetchResult.Present;
import dev.ringo.model.GetOptions;
import dev.ringo.model.UpdateResult;
import dev.ringo.model.UpdateResult.NotUpdated;
import dev.ringo.model.UpdateResult.UnknownUpdate;
import dev.ringo.model.UpdateResult.Updated;
import dev.ringo.model.WriteResult.Conflict;
import dev.ringo.model.WriteResult.UnknownWrite;
import dev.ringo.model.WriteResult.Written;
import dev.ringo.ring.DomainName;
import dev.ringo.storage.log.TableKey;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/**
 * Runs the key updates of one client. Updates of the same key run sequentially, so they do not
 * conflict, and each knows the value that its predecessor wrote. Thread-safe.
 *
 * <pre>
 *   read, unless it is known ──> function ──> set if the version is the same ──> next update
 *    ^────────────────────────────────── conflict ─────────────┘
 * </pre>
 */
public final class KeyUpdates {

  private static final int MAX_PENDING = 100_000;

  private record Key(DomainName table, TableKey key) {}

  private record Update<V>(
      Key key, Codec<V> codec, V initial, UnaryOperator<V> function, long deadlineNanos) {

    private Duration remaining() {
      return Duration.ofNanos(Math.max(0, deadlineNanos - System.nanoTime()));
    }
  }

  /** The outcome of an update, and the entry that it wrote, if it did. */
  private record Completed<V>(UpdateResult<V> result, Optional<Present<byte[]>> written) {}

  private final TableClient client;

  /** The entry that the last update of each key writes; removed when that update completes. */
  private final Map<Key, CompletableFuture<Optional<Present<byte[]>>>> last =
      new ConcurrentHashMap<>();

  private final AtomicInteger pending = new AtomicInteger();

  KeyUpdates(TableClient client) {
    this.client = client;
  }

  /** Updates a key after all earlier updates of it. */
  public <V> CompletionStage<UpdateResult<V>> add(
      DomainName table,
      byte[] bytes,
      Codec<V> codec,
      V initial,
      UnaryOperator<V> function,
      Duration timeout) {
    if (pending.incrementAndGet() > MAX_PENDING) {
      pending.decrementAndGet();
      return CompletableFuture.completedFuture(
          new NotUpdated<>(new Failure(Reason.BUSY, "too many updates are queued")));
    }
    Key key = new Key(table, new TableKey(bytes));
    Update<V> update =
        new Update<>(key, codec, initial, function, System.nanoTime() + timeout.toNanos());
    CompletableFuture<Optional<Present<byte[]>>> written = new CompletableFuture<>();
    CompletableFuture<Optional<Present<byte[]>>> before = last.put(key, written);
    return (before == null
            ? CompletableFuture.completedFuture(Optional.<Present<byte[]>>empty())
            : before)
        .thenComposeAsync(known -> begin(update, known), client.executor())
        .whenComplete(
            (completed, failure) -> {
              pending.decrementAndGet();
              last.remove(key, written);
              written.complete(failure == null ? completed.written() : Optional.empty());
            })
        .thenApply(Completed::result);
  }

  private <V> CompletionStage<Completed<V>> begin(
      Update<V> update, Optional<Present<byte[]>> known) {
    if (update.remaining().isZero()) {
      return completed(
          new NotUpdated<>(
              new Failure(Reason.TIMEOUT, "timed out waiting for earlier updates of this key")));
    }
    return known.isPresent() ? set(update, known) : read(update);
  }

  private <V> CompletionStage<Completed<V>> read(Update<V> update) {
    return client
        .fetch(
            update.key().table(), update.key().key().bytes(), GetOptions.within(update.remaining()))
        .thenCompose(
            fetched ->
                fetched instanceof FailedResult failed
                    ? completed(new NotUpdated<>(failed.failure()))
                    : set(
                        update,
                        fetched instanceof Present<byte[]> present
                            ? Optional.of(present)
                            : Optional.empty()));
  }

  /** Applies the function, and writes its result if the key still has the same version. */
  private <V> CompletionStage<Completed<V>> set(
      Update<V> update, Optional<Present<byte[]>> before) {
    V value;
    try {
      value =
          before.map(present -> update.codec().decode(present.value())).orElse(update.initial());
    } catch (CodecException e) {
      return completed(new NotUpdated<>(new Failure(Reason.UNDECODABLE, e.getMessage())));
    }
    V changed =
        Objects.requireNonNull(update.function().apply(value), "the function returned null");
    byte[] bytes;
    try {
      bytes = update.codec().encode(changed);
    } catch (CodecException e) {
      return completed(new NotUpdated<>(new Failure(Reason.INVALID, e.getMessage())));
    }
    long version = before.map(Present::version).orElse(0L);
    return client
        .write(
            update.key().table(),
            update.key().key().bytes(),
            Optional.of(bytes),
            version,
            update.remaining())
        .thenCompose(
            written -> {
              if (written instanceof Written done) {
                return CompletableFuture.completedFuture(
                    new Completed<>(
                        new Updated<>(done.version(), changed),
                        Optional.of(new Present<>(done.version(), bytes))));
              } else if (written instanceof Conflict) {
                return read(update);
              }
              return completed(
                  written instanceof UnknownWrite unknown
                      ? new UnknownUpdate<>(unknown.message())
                      : new NotUpdated<>(((FailedResult) written).failure()));
            });
  }

  private static <V> CompletionStage<Completed<V>> completed(UpdateResult<V> result) {
    return CompletableFuture.completedFuture(new Completed<>(result, Optional.empty()));
  }
}
