package dev.ringo.client.internal;

import akka.NotUsed;
import akka.actor.Cancellable;
import akka.japi.Pair;
import akka.stream.Materializer;
import akka.stream.javadsl.FlowWithContext;
import akka.stream.javadsl.Source;
import dev.ringo.client.Subscription;
import dev.ringo.client.Table;
import dev.ringo.model.Codec;
import dev.ringo.model.CodecException;
import dev.ringo.model.DomainEntry;
import dev.ringo.model.FailedResult;
import dev.ringo.model.Failure;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.FetchResult;
import dev.ringo.model.ReadException;
import dev.ringo.model.Scan;
import dev.ringo.model.ScanCursor;
import dev.ringo.model.ScanResult;
import dev.ringo.model.WriteResult;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.subscription.Position;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import scala.concurrent.duration.FiniteDuration;

/** The implementation of {@link Subscription} for members of the cluster. */
final class ClusterSubscription<K, V> implements Subscription<K, V> {

  private final DomainReader<K, V> reader;
  private final String name;
  private final Table<String, byte[]> offsets;

  ClusterSubscription(DomainReader<K, V> reader, String name, Table<String, byte[]> offsets) {
    this.reader = reader;
    this.name = name;
    this.offsets = offsets;
  }

  /**
   * The stored offset.
   *
   * @param version of the table's entry, 0 if there is none
   * @param domain parameters of the domain to which the offset belongs
   * @param state bytes of the state; empty without one
   */
  private record Checkpoint(
      long version, ChunkInfo domain, ScanCursor next, Optional<byte[]> state) {

    private static Checkpoint start(long version, ChunkInfo domain) {
      return new Checkpoint(version, domain, ScanCursor.START, Optional.empty());
    }

    /**
     * Parses a stored offset. An offset from an earlier domain with the same name resets to the
     * start.
     */
    private static Optional<Checkpoint> parse(
        long version, byte[] stored, ChunkInfo domain, boolean hasState) {
      int end = 0;
      while (end < stored.length && stored[end] != '\n') {
        end++;
      }
      Optional<byte[]> state =
          end < stored.length
              ? Optional.of(Arrays.copyOfRange(stored, end + 1, stored.length))
              : Optional.empty();
      String[] offset = new String(stored, 0, end, StandardCharsets.US_ASCII).split(" ", 2);
      boolean isSameDomain = offset[offset.length - 1].equals(Long.toHexString(domain.creation()));
      return ScanCursor.parse(offset[0])
          .filter(next -> state.isPresent() == hasState)
          .map(
              next ->
                  isSameDomain
                      ? new Checkpoint(version, domain, next, state)
                      : start(version, domain));
    }

    private Scan toScan() {
      return new Scan(next, Optional.empty(), Optional.of(domain.domain()));
    }

    private byte[] toBytes() {
      byte[] offset =
          (next + " " + Long.toHexString(domain.creation())).getBytes(StandardCharsets.US_ASCII);
      if (state.isEmpty()) {
        return offset;
      }
      byte[] bytes = Arrays.copyOf(offset, offset.length + 1 + state.get().length);
      bytes[offset.length] = '\n';
      System.arraycopy(state.get(), 0, bytes, offset.length + 1, state.get().length);
      return bytes;
    }
  }

  @Override
  public <T, M> Source<ScanCursor, NotUsed> atLeastOnce(
      FlowWithContext<DomainEntry<K, V>, ScanCursor, T, ScanCursor, M> work) {
    return run(
        false,
        (start, stream) ->
            reader
                .pages(start.toScan())
                .flatMapConcat(page -> process(page.entries(), work))
                .scanAsync(start, (before, next) -> save(before, next, Optional.empty(), stream))
                .mapError(CompletionException.class, Throwable::getCause)
                .drop(1)
                .map(Checkpoint::next));
  }

  /** What belongs to one materialization of a subscription. */
  private record Stream(Materializer materializer, PositionReporter reporter) {}

  /** Runs a stream from the stored offset, after it has reported that. */
  private <T> Source<T, NotUsed> run(
      boolean hasState, BiFunction<Checkpoint, Stream, Source<T, NotUsed>> from) {
    return Source.fromMaterializer(
            (materializer, attributes) -> {
              Stream stream = new Stream(materializer, new PositionReporter(reader.client()));
              FiniteDuration interval =
                  FiniteDuration.fromNanos(PositionReporter.RETRY_INTERVAL.toNanos());
              Cancellable retries =
                  materializer.scheduleWithFixedDelay(interval, interval, stream.reporter()::retry);
              return checkpoint(hasState)
                  .mapAsync(1, start -> report(start, stream))
                  .flatMapConcat(start -> from.apply(start, stream))
                  .watchTermination(
                      (any, done) -> done.handle((result, failure) -> retries.cancel()));
            })
        .mapMaterializedValue(stage -> NotUsed.getInstance());
  }

  private CompletionStage<Checkpoint> report(Checkpoint saved, Stream stream) {
    Position position =
        new Position(
            reader.name().latin1(),
            name,
            offsets.name().latin1(),
            saved.domain().creation(),
            saved.next().toString(),
            Position.Filter.of(reader.options()),
            "");
    return stream.reporter().report(position).thenApply(any -> saved);
  }

  /**
   * Runs a batch through the flow, and emits the offset after it. Only the flow's completion shows
   * that an entry has no further results.
   */
  private <T, M> Source<ScanCursor, NotUsed> process(
      List<ScanResult.Entry> batch,
      FlowWithContext<DomainEntry<K, V>, ScanCursor, T, ScanCursor, M> work) {
    AtomicBoolean isConsumed = new AtomicBoolean();
    return reader
        .decoded(Source.from(batch))
        .concatLazy(
            Source.lazySource(
                () -> {
                  isConsumed.set(true);
                  return Source.<DomainEntry<K, V>>empty();
                }))
        .asSourceWithContext(DomainEntry::next)
        .via(work)
        .asSource()
        .fold(
            batch.get(batch.size() - 1).next(),
            (offset, result) -> {
              FailedResult.orThrow(result.first());
              return offset;
            })
        .map(
            offset -> {
              if (!isConsumed.get()) {
                throw failure(Reason.INVALID, "has a flow that completed before its input");
              }
              return offset;
            });
  }

  @Override
  public <S> Source<S, NotUsed> exactlyOnce(
      Codec<S> codec, S initial, BiFunction<S, DomainEntry<K, V>, S> add) {
    return run(
        true,
        (start, stream) ->
            reader
                .pages(start.toScan())
                .scanAsync(
                    Pair.create(start, initial),
                    (before, page) -> addPage(codec, initial, add, before.first(), page, stream))
                .mapError(CompletionException.class, Throwable::getCause)
                .drop(1)
                .map(Pair::second));
  }

  private <S> CompletionStage<Pair<Checkpoint, S>> addPage(
      Codec<S> codec,
      S initial,
      BiFunction<S, DomainEntry<K, V>, S> add,
      Checkpoint before,
      ScanResult.Page page,
      Stream stream) {
    // Always decodes a new state, because the function may change its argument.
    S state = decode(codec, before.state().orElseGet(() -> codec.encode(initial)));
    return reader
        .decoded(Source.from(page.entries()))
        .runFold(state, add::apply, stream.materializer())
        .thenCompose(
            newState ->
                save(before, page.next(), Optional.of(codec.encode(newState)), stream)
                    .thenApply(checkpoint -> Pair.create(checkpoint, newState)));
  }

  private <S> S decode(Codec<S> codec, byte[] state) {
    try {
      return codec.decode(state);
    } catch (CodecException e) {
      throw failure(Reason.UNDECODABLE, "has a state of another type: " + e.getMessage());
    }
  }

  private Source<Checkpoint, NotUsed> checkpoint(boolean hasState) {
    Duration timeout = reader.options().timeout();
    return Source.single(name)
        .mapAsync(
            1,
            key ->
                reader
                    .client()
                    .newestChunk(reader.name(), timeout)
                    .thenCombine(
                        offsets.fetch(key), (domain, found) -> checkpoint(domain, found, hasState)))
        .mapError(CompletionException.class, Throwable::getCause);
  }

  private Checkpoint checkpoint(ChunkInfo domain, FetchResult<byte[]> found, boolean hasState) {
    if (!(FailedResult.orThrow(found) instanceof FetchResult.Present<byte[]> present)) {
      return Checkpoint.start(0, domain);
    }
    return Checkpoint.parse(present.version(), present.value(), domain, hasState)
        .orElseThrow(
            () ->
                failure(
                    Reason.INVALID,
                    "has no offset %s a state in the table %s: use another name"
                        .formatted(hasState ? "with" : "without", offsets.name())));
  }

  private CompletionStage<Checkpoint> save(
      Checkpoint before, ScanCursor next, Optional<byte[]> state, Stream stream) {
    Checkpoint updated = new Checkpoint(before.version(), before.domain(), next, state);
    return offsets
        .compareAndSet(name, before.version(), updated.toBytes())
        .thenApply(
            result -> {
              if (FailedResult.orThrow(result) instanceof WriteResult.Written written) {
                return new Checkpoint(written.version(), before.domain(), next, state);
              }
              throw failure(Reason.BUSY, "was advanced by another stream: restart this one");
            })
        .thenCompose(saved -> report(saved, stream));
  }

  private ReadException failure(Reason reason, String problem) {
    return new ReadException(new Failure(reason, "the subscription " + name + " " + problem));
  }
}
