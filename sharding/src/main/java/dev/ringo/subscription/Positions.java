package dev.ringo.subscription;

import static dev.ringo.ring.BuiltInTables.ROOTS;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.NotUsed;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ringo.entity.TableWrite;
import dev.ringo.format.Digests;
import dev.ringo.metadata.Catalog;
import dev.ringo.model.Codec;
import dev.ringo.model.FailedResult;
import dev.ringo.model.Failure;
import dev.ringo.model.FetchResult;
import dev.ringo.model.GetOptions;
import dev.ringo.model.ReadException;
import dev.ringo.model.TableOptions;
import dev.ringo.model.WriteResult;
import dev.ringo.request.Paged;
import dev.ringo.request.table.TableClient;
import dev.ringo.ring.DomainName;
import dev.ringo.storage.log.Selection;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The positions that subscriptions have reported. They serve only monitoring: each subscription
 * resumes from its own copy. Stages and streams fail with a {@link ReadException}.
 *
 * <p>They share the system table of the roots. Nodes of 0.3.0 hide that table and never list its
 * keys, whereas they would show a new table to users and back it up.
 */
public record Positions(Catalog catalog, TableClient tables) {

  /** Bounds what those who may only read a domain can store. */
  public static final int MAX_PER_DOMAIN = 100;

  private static final String PREFIX = "subscription.";
  private static final int HASH_BYTES = 12;
  private static final int PAGE_SIZE = 500;
  private static final int PARALLELISM = 16;
  private static final Codec<Position> CODEC = Codec.json(Position.class);
  private static final Failure CONCURRENT_REPORT =
      new Failure(Failure.Reason.BUSY, "another report has changed the position: try again");

  /** Returns the key of a position. It consists of hashes, because the names would be too long. */
  public static String keyOf(Position position) {
    return prefixOf(position.domainName(), position.name()) + hash(position.table());
  }

  private static String prefixOf(DomainName domain, String name) {
    return prefixOf(domain) + hash(name);
  }

  private static String prefixOf(DomainName domain) {
    return PREFIX + hash(domain.latin1());
  }

  private static String hash(String text) {
    return HexFormat.of().formatHex(Digests.sha256().digest(text.getBytes(UTF_8)), 0, HASH_BYTES);
  }

  private boolean hasTable() {
    return catalog.find(catalog.current(ROOTS)).isPresent();
  }

  /** Adds or replaces a position. */
  public CompletionStage<WriteResult> put(Position position, Duration timeout) {
    return put(position, TableWrite.ALWAYS, timeout).thenApply(FailedResult::orThrow);
  }

  private CompletionStage<WriteResult> put(Position position, long condition, Duration timeout) {
    TableOptions options = TableOptions.within(timeout).withPartitions(1).onAllNodes();
    // A failed creation shows in the write.
    CompletionStage<?> created = hasTable() ? completedFuture(true) : tables.create(ROOTS, options);
    return created.thenCompose(
        any -> write(keyOf(position), Optional.of(CODEC.encode(position)), condition, timeout));
  }

  /**
   * Stores a position that a token reports, and returns false if another token has reported the
   * last one. Fails for a new subscription to a domain that has too many.
   *
   * @param mayTakeOver whether it replaces the position of another token
   */
  public CompletionStage<Boolean> report(Position position, boolean mayTakeOver, Duration timeout) {
    return collect(keys(prefixOf(position.domainName()), "", timeout))
        .thenCompose(
            keys -> {
              if (keys.contains(keyOf(position))) {
                return mayTakeOver
                    ? put(position, timeout).thenApply(any -> true)
                    : replaceOwn(position, timeout);
              } else if (keys.size() >= MAX_PER_DOMAIN) {
                String message = "the domain has %s subscriptions already: remove one";
                throw new ReadException(
                    new Failure(Failure.Reason.INVALID, message.formatted(keys.size())));
              }
              return putIfUnchanged(position, TableWrite.ABSENT, timeout);
            });
  }

  private CompletionStage<Boolean> replaceOwn(Position position, Duration timeout) {
    return fetch(keyOf(position), timeout)
        .thenCompose(
            result -> {
              if (!(result instanceof FetchResult.Present<byte[]> last)) {
                return putIfUnchanged(position, TableWrite.ABSENT, timeout);
              }
              String reporter = CODEC.decode(last.value()).reporter();
              return reporter.isEmpty() || reporter.equals(position.reporter())
                  ? putIfUnchanged(position, last.version(), timeout)
                  : completedFuture(false);
            });
  }

  private CompletionStage<Boolean> putIfUnchanged(
      Position position, long version, Duration timeout) {
    return put(position, version, timeout)
        .thenApply(
            result -> {
              if (result instanceof WriteResult.Conflict) {
                throw new ReadException(CONCURRENT_REPORT);
              }
              FailedResult.orThrow(result);
              return true;
            });
  }

  /** Removes the positions of a domain's subscriptions with a name, and returns their number. */
  public CompletionStage<Integer> remove(DomainName domain, String name, Duration timeout) {
    return collect(
            keys(prefixOf(domain, name), "", timeout)
                .mapAsync(1, key -> write(key, Optional.empty(), TableWrite.ALWAYS, timeout))
                .map(FailedResult::orThrow))
        .thenApply(List::size);
  }

  /**
   * Streams the positions in the order of their {@linkplain #keyOf keys}, after a sync of the
   * catalog.
   *
   * @param after a key, or an empty string to begin with the first
   */
  Source<Position, NotUsed> list(Optional<DomainName> domain, String after, Duration timeout) {
    return keys(domain.map(Positions::prefixOf).orElse(PREFIX), after, timeout)
        .mapAsync(PARALLELISM, key -> fetch(key, timeout))
        .mapConcat(
            result ->
                result instanceof FetchResult.Present<byte[]> found
                    ? List.of(CODEC.decode(found.value()))
                    : List.<Position>of());
  }

  private Source<String, NotUsed> keys(String prefix, String after, Duration timeout) {
    Source<byte[], NotUsed> keys =
        Paged.keys(
            after.getBytes(US_ASCII),
            PAGE_SIZE,
            (last, max) ->
                tables.keys(
                    ROOTS,
                    Selection.keys(prefix.getBytes(US_ASCII), last),
                    max,
                    GetOptions.within(timeout)));
    return Source.completionStage(catalog.sync(timeout))
        .flatMapConcat(
            isSynced -> {
              if (!isSynced) {
                throw new ReadException(Failure.NO_MAJORITY);
              }
              return hasTable() ? keys : Source.<byte[]>empty();
            })
        .map(key -> new String(key, US_ASCII));
  }

  private <T> CompletionStage<List<T>> collect(Source<T, NotUsed> items) {
    return items.runWith(Sink.seq(), tables.system());
  }

  private CompletionStage<FetchResult<byte[]>> fetch(String key, Duration timeout) {
    return tables
        .fetch(ROOTS, key.getBytes(US_ASCII), GetOptions.within(timeout))
        .thenApply(FailedResult::orThrow);
  }

  private CompletionStage<WriteResult> write(
      String key, Optional<byte[]> value, long condition, Duration timeout) {
    return tables.write(ROOTS, key.getBytes(US_ASCII), value, condition, timeout);
  }
}
