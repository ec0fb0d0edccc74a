package dev.ringo.client;

import akka.NotUsed;
import akka.japi.Pair;
import akka.stream.Materializer;
import akka.stream.javadsl.FlowWithContext;
import akka.stream.javadsl.Source;
import dev.ringo.codec.Codec;
import dev.ringo.codec.CodecException;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.request.FailedResult;
import dev.ringo.request.Failure;
import dev.ringo.request.Failure.Reason;
import dev.ringo.request.ReadException;
import dev.ringo.table.FetchResult;
import dev.ringo.table.Table;
import dev.ringo.table.WriteResult;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * A reader of all entries of a domain that continues at its last place after a restart. A table
 * stores the place under the subscription's name: as text such as {@code 0:17}, followed by a blank
 * and the creation of the domain, and by a line feed and the state of {@link #exactlyOnce}. A
 * domain that was deleted and created again is read from its start.
 *
 * <p>Its streams have no end. They fail with a {@link ReadException} if the domain or the table
 * does not answer, and if another stream of the same name saved a place meanwhile. Start them again
 * then, for example with {@link akka.stream.javadsl.RestartSource}.
 */
public final class Subscription<K, V> {

  /** Most entries that may be processed before the place is saved. */
  private static final int MOST_UNSAVED = 1000;

  private final DomainReader<K, V> reader;
  private final String name;
  private final Table<String, byte[]> places;

  Subscription(DomainReader<K, V> reader, String name, Table<String, byte[]> places) {
    this.reader = reader;
    this.name = name;
    this.places = places;
  }

  /**
   * The stored place.
   *
   * @param version of the table's entry, 0 if there is none
   * @param domain parameters of the domain to which the place belongs
   * @param state bytes of the state; empty without one
   */
  private record Saved(long version, ChunkInfo domain, ScanCursor next, Optional<byte[]> state) {

    private static Saved start(long version, ChunkInfo domain) {
      return new Saved(version, domain, ScanCursor.START, Optional.empty());
    }

    /** Parses a stored place. The place in an earlier domain of the name is the start. */
    private static Optional<Saved> parse(
        long version, byte[] stored, ChunkInfo domain, boolean hasState) {
      int end = 0;
      while (end < stored.length && stored[end] != '\n') {
        end++;
      }
      Optional<byte[]> state =
          end < stored.length
              ? Optional.of(Arrays.copyOfRange(stored, end + 1, stored.length))
              : Optional.empty();
      String[] place = new String(stored, 0, end, StandardCharsets.US_ASCII).split(" ", 2);
      boolean isHere = place[place.length - 1].equals(Long.toHexString(domain.creation()));
      return ScanCursor.parse(place[0])
          .filter(next -> state.isPresent() == hasState)
          .map(next -> isHere ? new Saved(version, domain, next, state) : start(version, domain));
    }

    private Scan rest() {
      return new Scan(next, Optional.empty(), Optional.of(domain.domain()));
    }

    private byte[] toBytes() {
      byte[] place =
          (next + " " + Long.toHexString(domain.creation())).getBytes(StandardCharsets.US_ASCII);
      if (state.isEmpty()) {
        return place;
      }
      byte[] bytes = Arrays.copyOf(place, place.length + 1 + state.get().length);
      bytes[place.length] = '\n';
      System.arraycopy(state.get(), 0, bytes, place.length + 1, state.get().length);
      return bytes;
    }
  }

  /**
   * Sends every entry through a flow at least once, and then saves the place after it. After a
   * failure, up to some thousand entries are repeated.
   *
   * @param work fails the stream if it fails, or if it emits a failed result such as {@link
   *     PutResult.NotStored}. Must keep the order, and emit at most one result for each entry: the
   *     place after an entry may be saved as soon as its first result is there
   * @return the places that were saved
   */
  public <T, M> Source<ScanCursor, NotUsed> atLeastOnce(
      FlowWithContext<DomainEntry<K, V>, ScanCursor, T, ScanCursor, M> work) {
    return saved(false)
        .flatMapConcat(
            start ->
                reader
                    .entries(start.rest(), true)
                    .asSourceWithContext(DomainEntry::next)
                    .via(work)
                    .asSource()
                    .map(Subscription::placeAfter)
                    .batch(MOST_UNSAVED, place -> place, (before, place) -> place)
                    .scanAsync(start, (before, place) -> save(before, place, Optional.empty()))
                    .mapError(CompletionException.class, Throwable::getCause)
                    .drop(1)
                    .map(Saved::next));
  }

  private static ScanCursor placeAfter(Pair<?, ScanCursor> done) {
    FailedResult.succeeded(done.first());
    return done.second();
  }

  /**
   * Adds every entry to a state exactly once, such as a count: the state and the place are stored
   * as one value, under a condition. So no restart and no second stream counts an entry twice.
   *
   * @param initial state before the first entry
   * @param add returns the state with one more entry; must have no other effects, because it runs
   *     again after a failure
   * @return the stored states, one for up to a thousand entries
   */
  public <S> Source<S, NotUsed> exactlyOnce(
      Codec<S> codec, S initial, BiFunction<S, DomainEntry<K, V>, S> add) {
    return Source.fromMaterializer(
            (materializer, attributes) ->
                saved(true)
                    .flatMapConcat(
                        start ->
                            reader
                                .pages(start.rest())
                                .scanAsync(
                                    Pair.create(start, initial),
                                    (before, page) ->
                                        addPage(
                                            codec,
                                            initial,
                                            add,
                                            before.first(),
                                            page,
                                            materializer))
                                .mapError(CompletionException.class, Throwable::getCause)
                                .drop(1)
                                .map(Pair::second)))
        .mapMaterializedValue(stage -> NotUsed.getInstance());
  }

  private <S> CompletionStage<Pair<Saved, S>> addPage(
      Codec<S> codec,
      S initial,
      BiFunction<S, DomainEntry<K, V>, S> add,
      Saved before,
      ScanResult.Page page,
      Materializer materializer) {
    // Always decodes a new state, because the function may change its argument.
    S state = decode(codec, before.state().orElseGet(() -> codec.encode(initial)));
    return reader
        .decoded(Source.from(page.entries()))
        .runFold(state, add::apply, materializer)
        .thenCompose(
            sum ->
                save(before, page.next(), Optional.of(codec.encode(sum)))
                    .thenApply(saved -> Pair.create(saved, sum)));
  }

  private <S> S decode(Codec<S> codec, byte[] state) {
    try {
      return codec.decode(state);
    } catch (CodecException e) {
      throw failure(Reason.UNDECODABLE, "has a state of another type: " + e.getMessage());
    }
  }

  private Source<Saved, NotUsed> saved(boolean hasState) {
    Duration timeout = reader.options().timeout();
    return Source.single(name)
        .mapAsync(
            1,
            key ->
                reader
                    .client()
                    .newestChunk(reader.name(), timeout)
                    .thenCombine(
                        places.fetch(key), (domain, found) -> saved(domain, found, hasState)))
        .mapError(CompletionException.class, Throwable::getCause);
  }

  private Saved saved(ChunkInfo domain, FetchResult<byte[]> found, boolean hasState) {
    if (!(FailedResult.succeeded(found) instanceof FetchResult.Present<byte[]> present)) {
      return Saved.start(0, domain);
    }
    return Saved.parse(present.version(), present.value(), domain, hasState)
        .orElseThrow(
            () ->
                failure(
                    Reason.INVALID,
                    "has no offset %s a state in the table %s: use another name"
                        .formatted(hasState ? "with" : "without", places.name())));
  }

  private CompletionStage<Saved> save(Saved before, ScanCursor next, Optional<byte[]> state) {
    Saved now = new Saved(before.version(), before.domain(), next, state);
    return places
        .compareAndSet(name, before.version(), now.toBytes())
        .thenApply(
            result -> {
              if (FailedResult.succeeded(result) instanceof WriteResult.Written written) {
                return new Saved(written.version(), before.domain(), next, state);
              }
              throw failure(Reason.BUSY, "was advanced by another stream: restart this one");
            });
  }

  private ReadException failure(Reason reason, String what) {
    return new ReadException(new Failure(reason, "the subscription " + name + " " + what));
  }
}
