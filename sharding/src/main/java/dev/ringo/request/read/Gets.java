package dev.ringo.request.read;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.ringo.lookup.ChunkRange;
import dev.ringo.lookup.IncompleteChunks;
import dev.ringo.lookup.ValuePage;
import dev.ringo.lookup.ValueSearch.Mode;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.model.Failure;
import dev.ringo.model.GetOptions;
import dev.ringo.model.KeysResult;
import dev.ringo.model.ReadException;
import dev.ringo.model.Value;
import dev.ringo.model.ValuesResult;
import dev.ringo.objects.search.KeySearch;
import dev.ringo.objects.search.Matches;
import dev.ringo.objects.search.Positions;
import dev.ringo.request.KnownChunks;
import dev.ringo.ring.DomainName;
import dev.ringo.storage.log.LocalLog;
import dev.ringo.storage.log.Selection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Reads a key's values, or a page of keys, from a whole domain: the open chunk through its owner,
 * and the sealed chunks through {@link SealedReads}. No step iterates over the chunks.
 */
public record Gets(
    KnownChunks chunks, ChunkReads reads, SealedReads sealed, ClusterView view, Reads laterPages) {

  /** The size of a page of keys among deleted ones. */
  public static final int MAX_KEYS = 4096;

  /**
   * Size limit of an initial reply, and the memory that a get reserves before it has hits, in
   * bytes. Most values are small; a get that finds a larger one sends another request.
   */
  public static final int FIRST_BYTES = 16 * 1024;

  /** The memory that a search for keys reserves, in bytes. */
  public static final int KEY_BYTES = 256 * 1024;

  /** Size limit of each reply to a search for keys in several chunks, in bytes. */
  private static final int KEY_BYTES_PER_REPLY = KEY_BYTES / 4;

  private static final Failure KEYS_MAY_BE_INCOMPLETE =
      new Failure(Failure.Reason.UNAVAILABLE, "missing nodes may have more keys");

  private static final Failure VALUES_MAY_BE_INCOMPLETE =
      new Failure(Failure.Reason.INCOMPLETE, "missing nodes may have more values of the key");

  private static final Failure VALUE_IS_UNCERTAIN =
      new Failure(
          Failure.Reason.UNAVAILABLE,
          "missing nodes may have an earlier or a newer value:"
              + " start or forget them, get all known values, or allow a partial result");

  /** How a forward search reads the parts of a domain, and joins their results in order. */
  private record Parts<T>(
      Function<ChunkRange, CompletionStage<T>> ofSealed,
      BiFunction<ReadRequest, ChunkRead.Result, T> ofOpen,
      BinaryOperator<T> join) {}

  /** Returns the first page of a key's values, or only its first or its newest value. */
  CompletionStage<ValuesResult<Value>> get(
      DomainName domain, byte[] key, Mode mode, GetOptions options, ReplyBudget budget) {

    long end = chunks.of(domain);
    int max = mode == Mode.FIRST ? 1 : Integer.MAX_VALUE;
    Selection selection = Selection.ofKey(key, options.times());
    boolean isOnlyChunk = end - chunks.first(domain) == 1;
    ReadRequest template =
        new ReadRequest(domain, 0, selection, 1, 0, max, FIRST_BYTES, isOnlyChunk, options);
    Parts<ValuePage<Value>> parts =
        new Parts<>(
            range -> sealed.values(template, mode, range, budget),
            Gets::pageOf,
            ValuePage::followedBy);
    long from = chunks.isUnindexed(domain) ? end - 1 : 0;
    CompletionStage<ValuePage<Value>> search =
        (mode == Mode.NEWEST
                ? newest(template, budget)
                : readFrom(from, end, template, parts, budget))
            .thenCompose(page -> fill(page, template, mode, budget));
    return checked(template, search, page -> page.mayBeIncomplete(mode))
        .thenApply(page -> answer(page, template, mode))
        .exceptionally(thrown -> new ValuesResult.Failed<>(failureOf(thrown)));
  }

  /** A key's first value, if it has one up to an index of the newest chunk. */
  public record Probe(ValuePage<Value> page, long chunk, long index) {

    Probe with(ValuePage<Value> other) {
      return new Probe(other, chunk, index);
    }
  }

  /** Looks for any value of a key. Fails with a {@link ReadException} if that is uncertain. */
  CompletionStage<Probe> probe(
      DomainName domain, byte[] key, GetOptions options, ReplyBudget budget) {
    Selection selection = Selection.ofKey(key, options.times());
    ReadRequest template =
        new ReadRequest(domain, 0, selection, 1, 0, 1, FIRST_BYTES, false, options);
    Parts<Probe> parts =
        new Parts<>(
            range ->
                sealed
                    .values(template, Mode.FIRST, range, budget)
                    .thenApply(page -> new Probe(page, 0, 0)),
            (open, read) ->
                new Probe(pageOf(open, read), open.number(), ((ChunkRead.Values) read).upTo()),
            (earlier, later) -> later.with(earlier.page().followedBy(later.page())));
    CompletionStage<Probe> search =
        readFrom(0, chunks.of(domain), template, parts, budget)
            .thenCompose(
                found -> fill(found.page(), template, Mode.FIRST, budget).thenApply(found::with));
    return checked(template, search, found -> found.page().isAbsenceUncertain())
        .thenApply(
            found -> {
              Optional<Failure> uncertain = found.ifIncomplete(Failure.MAY_HAVE_VALUES);
              if (uncertain.isPresent()) {
                throw new ReadException(uncertain.get());
              }
              return found.result();
            });
  }

  private static ValuePage<Value> pageOf(ReadRequest request, ChunkRead.Result result) {
    ChunkRead.Values read = (ChunkRead.Values) result;
    return ValuePage.ofOpenChunk(
        read.hits(request.number()), request.from(), read.upTo(), read.mayBeIncomplete());
  }

  /** Reads the chunks {@code from} to {@code end}, and further ones if the last reveals them. */
  private <T> CompletionStage<T> readFrom(
      long from, long end, ReadRequest template, Parts<T> parts, ReplyBudget budget) {
    ReadRequest open = template.ofChunk(end - 1);
    CompletionStage<T> tail =
        reads
            .read(open, false, budget)
            .thenCompose(
                outcome -> {
                  ChunkRead.Result read = outcome.orThrow();
                  T result = parts.ofOpen().apply(open, read);
                  chunks.learn(open.domain(), read.chunks());
                  return read.chunks() <= end
                      ? completedFuture(result)
                      : readFrom(
                              end,
                              read.chunks(),
                              template.asProbe(template.maxBytes()),
                              parts,
                              budget)
                          .thenApply(later -> parts.join().apply(result, later));
                });
    // Both stages are awaited even if one fails, because they use the budget until they complete.
    return from == open.number()
        ? tail
        : completedFuture(ChunkRange.sealed(from, open.number() - 1))
            .thenCompose(parts.ofSealed())
            .thenCombine(tail, parts.join());
  }

  /** Reads the open chunk, and the sealed ones only if it has no value. */
  private CompletionStage<ValuePage<Value>> newest(ReadRequest template, ReplyBudget budget) {
    ReadRequest open = template.ofChunk(chunks.of(template.domain()) - 1).allowingOversized();
    return reads
        .newest(open, false, budget)
        .thenCompose(
            outcome -> {
              ChunkRead.Result read = outcome.orThrow();
              if (read.chunks() > open.number() + 1) {
                chunks.learn(open.domain(), read.chunks());
                return newest(template, budget);
              }
              ValuePage<Value> page = pageOf(open, read);
              return open.number() == 0
                      || !page.values().isEmpty()
                      || chunks.isUnindexed(open.domain())
                  ? completedFuture(page)
                  : sealed
                      .values(
                          template, Mode.NEWEST, ChunkRange.sealed(0, open.number() - 1), budget)
                      .thenApply(page::followedBy);
            });
  }

  /** Returns the next values of an earlier get. */
  CompletionStage<ValuesResult<Value>> next(
      ReadRequest template,
      List<ChunkRange> remaining,
      Optional<Failure> incomplete,
      ReplyBudget budget) {
    ValuePage<Value> unread = ValuePage.unread(remaining, IncompleteChunks.NONE);
    return checked(
            template,
            fill(unread, template, Mode.ALL, budget),
            page -> incomplete.isEmpty() && page.mayBeIncomplete(Mode.ALL))
        .thenApply(page -> all(page, template, incomplete))
        .exceptionally(thrown -> new ValuesResult.Failed<>(failureOf(thrown)));
  }

  /** Continues a search in the remaining ranges until it has values or reaches its end. */
  private CompletionStage<ValuePage<Value>> fill(
      ValuePage<Value> page, ReadRequest template, Mode mode, ReplyBudget budget) {
    if (!page.values().isEmpty() || page.remaining().isEmpty()) {
      return completedFuture(page);
    }
    return completedFuture(page.remaining().get(0))
        .thenComposeAsync(range -> resume(range, template, mode, budget), sealed.executor())
        .thenComposeAsync(
            next -> fill(page.continuedWith(next), template, mode, budget), sealed.executor());
  }

  /** Returns a page of all values, and says if missing nodes may have more. */
  private ValuesResult<Value> all(
      Checked<ValuePage<Value>> page, ReadRequest template, Optional<Failure> ofEarlierPages) {
    List<ChunkRange> remaining = page.result().remaining();
    Optional<Failure> incomplete =
        ofEarlierPages.or(() -> page.ifIncomplete(VALUES_MAY_BE_INCOMPLETE));
    return new ValuesResult.Found<>(
        page.result().values(),
        remaining.isEmpty()
            ? Optional.empty()
            : Optional.of(() -> laterPages.next(template, remaining, incomplete)),
        incomplete);
  }

  /** Answers a get. One value, or the absence of values, is certain or else a failure. */
  private ValuesResult<Value> answer(
      Checked<ValuePage<Value>> page, ReadRequest template, Mode mode) {
    List<Value> values = page.result().values();
    if (mode == Mode.ALL && !values.isEmpty()) {
      return all(page, template, Optional.empty());
    }
    if (page.result().isAbsenceUncertain() && !view.isInMinority()) {
      // Not even a partial read may take an offline chunk for an empty one.
      return new ValuesResult.Failed<>(Failure.NO_REPLICA.withMissing(view.missing()));
    }
    Optional<Failure> uncertain =
        page.ifIncomplete(values.isEmpty() ? Failure.MAY_HAVE_VALUES : VALUE_IS_UNCERTAIN);
    return uncertain.isPresent()
        ? new ValuesResult.Failed<>(uncertain.get())
        : new ValuesResult.Found<>(values.subList(0, Math.min(1, values.size())), Optional.empty());
  }

  private CompletionStage<ValuePage<Value>> resume(
      ChunkRange range, ReadRequest template, Mode mode, ReplyBudget budget) {
    ReadRequest request =
        template
            .ofChunk(range.first())
            .continueFrom(range.from(), range.upTo())
            .withMaxBytes(Math.max(LocalLog.MAX_READ_BYTES, range.entryBytes()));
    if (!budget.growTo(request.maxBytes())) {
      throw new ReadException(ReplyBudget.EXHAUSTED);
    }
    if (range.isSealed()) {
      return sealed.values(request, mode, range, budget);
    }
    boolean isSealedNow = request.number() < chunks.of(request.domain()) - 1;
    return reads
        .read(request, isSealedNow, budget)
        .thenApply(read -> pageOf(request, read.orThrow()));
  }

  /** Returns the first keys of a selection, at most {@code max}. */
  CompletionStage<KeysResult> keys(
      DomainName domain, Selection selection, int max, GetOptions options, ReplyBudget budget) {
    long end = chunks.of(domain);
    // For each page of deleted keys, the indexes with their tombstones pass all later ones too.
    boolean isLarge = max == MAX_KEYS && budget.growTo(4 * KEY_BYTES);
    int perReply = isLarge ? KEY_BYTES : KEY_BYTES_PER_REPLY;
    int bytes = end == 1 ? KEY_BYTES : perReply;
    ReadRequest template = new ReadRequest(domain, 0, selection, 1, 0, max, bytes, false, options);
    Parts<ChunkRead.Keys> parts =
        new Parts<>(
            range -> sealed.keys(template.asProbe(perReply), range, budget),
            (request, read) -> keysOfDomain(read),
            (earlier, later) -> earlier.merge(later, max));
    return checked(
            template, readFrom(0, end, template, parts, budget), ChunkRead.Keys::mayBeIncomplete)
        .thenApply(
            found ->
                found
                    .ifIncomplete(KEYS_MAY_BE_INCOMPLETE)
                    .<KeysResult>map(KeysResult.SearchFailed::new)
                    .orElseGet(() -> new KeysResult.Keys(found.result().page())))
        .exceptionally(thrown -> new KeysResult.SearchFailed(failureOf(thrown)));
  }

  /**
   * Implements {@link dev.ringo.objects.search.DomainIndex.Transport}. Asks only for the chunks in
   * the searches' ranges.
   */
  CompletionStage<ValuesResult<Matches>> search(
      DomainName domain,
      List<KeySearch> searches,
      int maxBytes,
      GetOptions options,
      ReplyBudget budget) {
    long end = chunks.of(domain);
    long first =
        Positions.chunkOf(
            searches.stream().mapToLong(it -> it.range().first()).min().orElseThrow());
    long last =
        Positions.chunkOf(searches.stream().mapToLong(it -> it.range().last()).max().orElseThrow());
    ReadRequest template =
        new ReadRequest(domain, 0, Selection.of(searches), 1, 0, 0, maxBytes, false, options);
    Parts<ChunkRead.Searched> parts =
        new Parts<>(
            range -> sealed.search(template, range, budget),
            (request, read) -> (ChunkRead.Searched) read,
            (earlier, later) -> earlier.merge(later, searches));
    CompletionStage<ChunkRead.Searched> search =
        last < end - 1
            ? sealed.search(template, ChunkRange.sealed(first, last), budget)
            : readFrom(Math.min(first, end - 1), end, template, parts, budget);
    return checked(template, search, ChunkRead.Searched::mayBeIncomplete)
        .thenApply(
            found ->
                found
                    .ifIncomplete(VALUES_MAY_BE_INCOMPLETE)
                    .<ValuesResult<Matches>>map(ValuesResult.Failed::new)
                    .orElseGet(
                        () -> new ValuesResult.Found<>(found.result().results(), Optional.empty())))
        .exceptionally(thrown -> new ValuesResult.Failed<>(failureOf(thrown)));
  }

  private static ChunkRead.Keys keysOfDomain(ChunkRead.Result read) {
    if (read.chunks() == 0) {
      throw new ReadException(KnownChunks.IS_TABLE);
    }
    return (ChunkRead.Keys) read;
  }

  /** The result of a search and, if it may be incomplete, the names of the missing nodes. */
  private record Checked<T>(T result, Optional<List<String>> missing) {
    Optional<Failure> ifIncomplete(Failure failure) {
      return missing.map(failure::withMissing);
    }
  }

  /** Checks that a search is complete, unless the caller accepts less. */
  private <T> CompletionStage<Checked<T>> checked(
      ReadRequest request, CompletionStage<T> search, Predicate<T> mayBeIncomplete) {

    return search.thenApply(
        result ->
            new Checked<>(
                result,
                request.options().allowsStale() || !mayBeIncomplete.test(result)
                    ? Optional.empty()
                    : Optional.of(view.missing())));
  }

  /** Returns the failure that ended a search. Other exceptions are passed on to the caller. */
  private static Failure failureOf(Throwable thrown) {
    Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
    if (cause instanceof ReadException failed) {
      return failed.failure();
    }
    throw new CompletionException(cause);
  }
}
