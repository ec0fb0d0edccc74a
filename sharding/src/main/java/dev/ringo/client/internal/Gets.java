package dev.ringo.client.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.ringo.client.Failure.Reason;
import dev.ringo.client.Failure;
import dev.ringo.client.GetOptions;
import dev.ringo.client.KeysResult;
import dev.ringo.client.Value;
import dev.ringo.client.ValuesResult.Found;
import dev.ringo.client.ValuesResult;
import dev.ringo.client.internal.ChunkRead.Failed;
import dev.ringo.client.internal.ChunkRead.Some;
import dev.ringo.format.TimeSpan;
import dev.ringo.replica.KeyPage;
import dev.ringo.ring.DomainName;
import dev.ringo.storage.log.CopyLog;
import dev.ringo.storage.log.Selection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The gets of a domain, which ask all its chunks at once. The newest chunk is read through its
 * owner; earlier ones are sealed, and any closed copy of them answers.
 */
record Gets(
    KnownChunks chunks,
    KeyCache keys,
    ChunkReads reads,
    NodesWithMore withMore,
    ClusterClient client) {

  /** Bytes of a first answer. Most values are small; a get that finds a larger one asks again. */
  private static final int FIRST_BYTES = 16 * 1024;

  /** Bytes of all first answers to a search for keys, unless there are very many chunks. */
  private static final int KEY_BYTES = 256 * 1024;

  private static final int LEAST_BYTES = 1024;
  private static final int MOST_FIRST_BYTES = 1024 * 1024;

  /** The answer for a sealed chunk that is known to lack the key. */
  private static final ChunkRead NOTHING = new Some(List.of(), 0, 0, 0, false);

  private static final Failure KEYS_NOT_SURE =
      new Failure(Reason.UNAVAILABLE, "nodes that are missing or have just rejoined may have more keys");

  /** The request of a get to one chunk, and its outcome; empty if the chunk was not asked yet. */
  private record Read(ReadRequest request, Optional<ChunkRead> outcome) {}

  /** Returns how many bytes all first answers to a get may have. */
  int firstBytes(DomainName domain, Selection.Kind wanted) {
    long number = chunks.of(domain) - chunks.first(domain);
    int each = bytesOfEach(number, wanted);
    // Most of very many chunks lack the key. The newest is read in a batch with its own limit.
    int newest = wanted == Selection.Kind.KEY ? FIRST_BYTES : each;
    return (int) Math.min(MOST_FIRST_BYTES, (number - 1) * each + newest);
  }

  private static int bytesOfEach(long chunks, Selection.Kind wanted) {
    int all = wanted == Selection.Kind.KEYS ? KEY_BYTES : FIRST_BYTES;
    return (int) Math.max(LEAST_BYTES, all / chunks);
  }

  /** Returns the first values of a key, at most {@code most}. */
  CompletionStage<ValuesResult<Value>> get(
      DomainName domain, byte[] key, int most, GetOptions options, ReplyBudget budget) {
    ReadRequest first = first(domain, Selection.ofKey(key, options.times()), most, options);
    return readAll(first, 0, chunks.of(domain), budget)
        .thenCompose(
            reads -> {
              remember(first, reads);
              return join(reads, budget);
            });
  }

  private ReadRequest first(DomainName domain, Selection wanted, int most, GetOptions options) {
    long live = chunks.of(domain) - chunks.first(domain);
    return new ReadRequest(
        domain, 0, wanted, 1, 0, most, bytesOfEach(live, wanted.kind()), live == 1, options);
  }

  /** Returns the first keys of a selection, at most {@code most}. */
  CompletionStage<KeysResult> keys(
      DomainName domain, Selection wanted, int most, GetOptions options, ReplyBudget budget) {
    return readAll(first(domain, wanted, most, options), 0, chunks.of(domain), budget)
        .thenCompose(
            reads -> {
              List<KeyPage> pages = new ArrayList<>();
              for (Read read : reads) {
                if (read.outcome().orElseThrow() instanceof Failed failed) {
                  return completedFuture(new KeysResult.SearchFailed(failed.failure()));
                }
                ChunkRead.Keys answer = (ChunkRead.Keys) read.outcome().get();
                if (answer.chunks() == 0) {
                  return completedFuture(new KeysResult.SearchFailed(KnownChunks.IS_TABLE));
                }
                pages.add(answer.page());
              }
              return reads.stream().anyMatch(Gets::mayLack)
                  ? unlessMissing(
                      domain,
                      budget,
                      new KeysResult.Keys(KeyPage.merged(pages, most)),
                      missing -> new KeysResult.SearchFailed(KEYS_NOT_SURE.withMissing(missing)))
                  : merged(reads, pages, budget).<KeysResult>thenApply(KeysResult.Keys::new);
            });
  }

  /**
   * Joins the chunks' pages. If keys rise with time, one chunk has all the next keys, and its share
   * of the bytes is too small: it is asked again for more.
   */
  private CompletionStage<KeyPage> merged(
      List<Read> answers, List<KeyPage> pages, ReplyBudget budget) {
    ReadRequest any = answers.get(0).request();
    KeyPage page = KeyPage.merged(pages, any.maxEntries());
    boolean isShort = page.hasMore() && page.keys().size() < any.maxEntries() / 2;
    if (!isShort
        || any.maxBytes() >= CopyLog.MAX_READ_BYTES
        || !budget.growTo(CopyLog.MAX_READ_BYTES + KEY_BYTES)) {
      return completedFuture(page);
    }
    int first = pages.indexOf(KeyPage.firstToEnd(pages).orElseThrow());
    ReadRequest again = answers.get(first).request().goingOn(any.from(), any.upTo());
    return reads
        .read(again, first < pages.size() - 1, budget)
        .thenApply(
            outcome -> {
              if (outcome instanceof ChunkRead.Keys more && more.chunks() > 0 && !more.mayLack()) {
                pages.set(first, more.page());
              }
              return KeyPage.merged(pages, any.maxEntries());
            });
  }

  private void remember(ReadRequest any, List<Read> reads) {
    boolean isWorthIt =
        reads.size() > 1
            && any.options().times().equals(TimeSpan.ALWAYS)
            && any.options().read() != GetOptions.Read.ANY
            && chunks.areKeysCached(any.domain());
    // Failures and answers from the cache tell of no chunks. The cache must not renew itself.
    if (!isWorthIt || reads.stream().anyMatch(read -> chunksReportedBy(read) == 0)) {
      return;
    }
    List<Read> sealed = reads.subList(0, reads.size() - 1);
    long[] with =
        sealed.stream()
            .filter(read -> !isEmpty((Some) read.outcome().get()) || mayLack(read))
            .mapToLong(read -> read.request().number())
            .toArray();
    long newest = reads.get(reads.size() - 1).request().number();
    keys.put(any.domain(), any.wanted().key(), new KeyCache.Known(newest, with));
  }

  private static boolean isEmpty(Some some) {
    return some.values().isEmpty() && some.next() == 0;
  }

  /** Returns the next values of an earlier get. */
  CompletionStage<ValuesResult<Value>> next(List<ReadRequest> rest, ReplyBudget budget) {
    ReadRequest next = rest.get(0);
    if (!budget.growTo(next.maxBytes())) {
      return completedFuture(new ValuesResult.Failed<>(ReplyBudget.EXHAUSTED));
    }
    boolean isSealed = next.number() < chunks.of(next.domain()) - 1;
    return reads
        .read(next, isSealed, budget)
        .thenCompose(
            outcome -> {
              List<Read> reads = new ArrayList<>();
              reads.add(new Read(next, Optional.of(outcome)));
              rest.stream().skip(1).forEach(later -> reads.add(new Read(later, Optional.empty())));
              return join(reads, budget);
            });
  }

  /** Reads the chunks {@code from} to {@code end}, and further ones if an answer reveals them. */
  private CompletionStage<List<Read>> readAll(
      ReadRequest any, long from, long end, ReplyBudget budget) {
    // The chunks up to the end may have expired meanwhile.
    long to = Math.max(end, chunks.first(any.domain()) + 1);
    CompletionStage<List<Read>> answers =
        from == to - 1 ? readNewest(any.ofChunk(from), budget) : readLive(any, from, to, budget);
    return answers.thenCompose(
        reads -> {
          long number = 0;
          for (Read read : reads) {
            number = Math.max(number, chunksReportedBy(read));
          }
          chunks.learn(any.domain(), number);
          return number <= to
              ? completedFuture(reads)
              : readAll(any.probing(bytesOfEach(number, any.wanted().kind())), to, number, budget)
                  .thenApply(more -> Stream.concat(reads.stream(), more.stream()).toList());
        });
  }

  private CompletionStage<List<Read>> readNewest(ReadRequest newest, ReplyBudget budget) {
    return reads
        .read(newest, false, Map.of(), budget)
        .thenApply(outcome -> List.of(new Read(newest, Optional.of(outcome))));
  }

  private CompletionStage<List<Read>> readLive(
      ReadRequest any, long from, long to, ReplyBudget budget) {
    List<ReadRequest> requests =
        chunks.live(any.domain(), from, to).mapToObj(any::ofChunk).toList();
    List<ReadRequest> sealed = requests.subList(0, requests.size() - 1);
    Optional<KeyCache.Known> known =
        sealed.isEmpty() || any.wanted().kind() != Selection.Kind.KEY
            ? Optional.empty()
            : keys.find(any.domain(), any.wanted().key());
    Predicate<ReadRequest> isWithout =
        read -> known.filter(cached -> cached.isWithout(read.number())).isPresent();
    return reads
        .readHere(sealed.stream().filter(isWithout.negate()).toList(), budget)
        .thenCompose(
            here -> {
              List<CompletionStage<Read>> asked = new ArrayList<>();
              for (ReadRequest one : requests) {
                asked.add(
                    isWithout.test(one)
                        ? completedFuture(new Read(one, Optional.of(NOTHING)))
                        : reads
                            .read(one, one.number() < to - 1, here, budget)
                            .thenApply(outcome -> new Read(one, Optional.of(outcome))));
              }
              return RequestSender.all(asked);
            });
  }

  private static long chunksReportedBy(Read read) {
    return read.outcome().orElseThrow() instanceof ChunkRead.Answer some ? some.chunks() : 0;
  }

  /** Returns the values up to the first answer that is incomplete, and a cursor for the rest. */
  private CompletionStage<ValuesResult<Value>> join(List<Read> reads, ReplyBudget budget) {
    List<Value> values = new ArrayList<>();
    List<ReadRequest> rest = new ArrayList<>();
    int most = reads.get(0).request().maxEntries();
    for (Read read : reads) {
      if (read.outcome().isEmpty()) {
        rest.add(read.request());
      } else if (read.outcome().get() instanceof Failed failed) {
        return completedFuture(new ValuesResult.Failed<>(failed.failure()));
      } else if (read.outcome().get() instanceof Some some) {
        take(read.request(), some, values, rest);
      }
    }
    if (values.size() >= most) {
      return found(values.subList(0, most), List.of());
    }
    if (values.isEmpty() && !rest.isEmpty()) {
      return next(rest, budget);
    }
    return values.isEmpty() && reads.stream().anyMatch(Gets::mayLack)
        ? nothingFound(reads.get(0).request().domain(), budget)
        : found(values, rest);
  }

  private static boolean mayLack(Read read) {
    return read.request().options().read() != GetOptions.Read.ANY
        && read.outcome().filter(some -> ((ChunkRead.Answer) some).mayLack()).isPresent();
  }

  /** Returns an empty result, or a failure if missing nodes may have values. */
  private CompletionStage<ValuesResult<Value>> nothingFound(DomainName domain, ReplyBudget budget) {
    return unlessMissing(
        domain,
        budget,
        new Found<>(List.of(), Optional.empty()),
        missing -> new ValuesResult.Failed<>(NodesWithMore.NOT_SURE.withMissing(missing)));
  }

  /** Returns the result, or a failure with the names of the nodes that may have more. */
  private <T> CompletionStage<T> unlessMissing(
      DomainName domain, ReplyBudget budget, T result, Function<List<String>, T> failure) {
    return withMore
        .of(domain, Duration.ofNanos(Math.max(1, budget.deadlineNanos() - System.nanoTime())))
        .thenApply(missing -> missing.isEmpty() ? result : failure.apply(missing));
  }

  private static void take(
      ReadRequest request, Some some, List<Value> values, List<ReadRequest> rest) {
    if (rest.isEmpty()) {
      values.addAll(some.values());
      if (some.next() > 0) {
        rest.add(request.goingOn(some.next(), some.upTo()));
      }
    } else if (!isEmpty(some)) {
      rest.add(request.goingOn(request.from(), some.upTo()));
    }
  }

  private CompletionStage<ValuesResult<Value>> found(List<Value> values, List<ReadRequest> rest) {
    return completedFuture(
        new Found<>(
            values,
            rest.isEmpty()
                ? Optional.empty()
                : Optional.of(() -> client.next(rest))));
  }
}
