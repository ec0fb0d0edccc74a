package dev.ringo.client.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.ringo.client.Failure;
import dev.ringo.client.Failure.Reason;
import dev.ringo.client.GetOptions;
import dev.ringo.client.KeysResult;
import dev.ringo.client.Value;
import dev.ringo.client.ValuesResult;
import dev.ringo.client.ValuesResult.Found;
import dev.ringo.client.internal.ChunkRead.Failed;
import dev.ringo.client.internal.ChunkRead.Values;
import dev.ringo.format.TimeSpan;
import dev.ringo.replica.KeyPage;
import dev.ringo.ring.DomainName;
import dev.ringo.storage.log.LocalLog;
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
 * Reads a key from all chunks of a domain concurrently. The newest chunk is read through its owner;
 * earlier ones are sealed, and any closed replica can serve them.
 */
record Gets(
    KnownChunks chunks,
    KeyCache keys,
    ChunkReads reads,
    UnmergedNodes unmergedNodes,
    ClusterClient client) {

  /**
   * Size limit of the initial reply, in bytes. Most values are small; a get that finds a larger one
   * sends another request.
   */
  private static final int FIRST_BYTES = 16 * 1024;

  /**
   * Total size limit of the initial replies to a key search, in bytes, unless there are very many
   * chunks.
   */
  private static final int KEY_BYTES = 256 * 1024;

  private static final int MIN_BYTES = 1024;
  private static final int MAX_FIRST_BYTES = 1024 * 1024;

  /** The result for a sealed chunk that is known not to contain the key. */
  private static final ChunkRead EMPTY = new Values(List.of(), 0, 0, 0, false);

  private static final Failure KEYS_MAY_BE_INCOMPLETE =
      new Failure(
          Reason.UNAVAILABLE, "nodes that are missing or have just rejoined may have more keys");

  /** The request of a get to one chunk, and its outcome; empty if the chunk was not asked yet. */
  private record Read(ReadRequest request, Optional<ChunkRead> outcome) {}

  /** Returns the total size limit of the initial replies to a get, in bytes. */
  int firstBytes(DomainName domain, Selection.Kind selection) {
    long number = chunks.of(domain) - chunks.first(domain);
    int each = bytesPerChunk(number, selection);
    // With very many chunks, few contain the key. The newest is read in a batch with its own limit.
    int newest = selection == Selection.Kind.KEY ? FIRST_BYTES : each;
    return (int) Math.min(MAX_FIRST_BYTES, (number - 1) * each + newest);
  }

  private static int bytesPerChunk(long chunks, Selection.Kind selection) {
    int all = selection == Selection.Kind.KEYS ? KEY_BYTES : FIRST_BYTES;
    return (int) Math.max(MIN_BYTES, all / chunks);
  }

  /** Returns the first values of a key, at most {@code max}. */
  CompletionStage<ValuesResult<Value>> get(
      DomainName domain, byte[] key, int max, GetOptions options, ReplyBudget budget) {
    ReadRequest first = first(domain, Selection.ofKey(key, options.times()), max, options);
    return readAll(first, 0, chunks.of(domain), budget)
        .thenCompose(
            reads -> {
              updateCache(first, reads);
              return join(reads, budget);
            });
  }

  private ReadRequest first(DomainName domain, Selection selection, int max, GetOptions options) {
    long live = chunks.of(domain) - chunks.first(domain);
    return new ReadRequest(
        domain, 0, selection, 1, 0, max, bytesPerChunk(live, selection.kind()), live == 1, options);
  }

  /** Returns the first keys of a selection, at most {@code max}. */
  CompletionStage<KeysResult> keys(
      DomainName domain, Selection selection, int max, GetOptions options, ReplyBudget budget) {
    return readAll(first(domain, selection, max, options), 0, chunks.of(domain), budget)
        .thenCompose(
            reads -> {
              List<KeyPage> pages = new ArrayList<>();
              for (Read read : reads) {
                if (read.outcome().orElseThrow() instanceof Failed failed) {
                  return completedFuture(new KeysResult.SearchFailed(failed.failure()));
                }
                ChunkRead.Keys reply = (ChunkRead.Keys) read.outcome().get();
                if (reply.chunks() == 0) {
                  return completedFuture(new KeysResult.SearchFailed(KnownChunks.IS_TABLE));
                }
                pages.add(reply.page());
              }
              return reads.stream().anyMatch(Gets::mayBeIncomplete)
                  ? unlessMissing(
                      domain,
                      budget,
                      new KeysResult.Keys(KeyPage.merged(pages, max)),
                      missing ->
                          new KeysResult.SearchFailed(KEYS_MAY_BE_INCOMPLETE.withMissing(missing)))
                  : mergePages(reads, pages, budget).<KeysResult>thenApply(KeysResult.Keys::new);
            });
  }

  /**
   * Merges the chunks' pages. If keys increase over time, one chunk has all the next keys, and its
   * share of the bytes is too small: it is read again with a higher limit.
   */
  private CompletionStage<KeyPage> mergePages(
      List<Read> results, List<KeyPage> pages, ReplyBudget budget) {
    ReadRequest template = results.get(0).request();
    KeyPage page = KeyPage.merged(pages, template.maxEntries());
    boolean isShort = page.hasMore() && page.keys().size() < template.maxEntries() / 2;
    if (!isShort
        || template.maxBytes() >= LocalLog.MAX_READ_BYTES
        || !budget.growTo(LocalLog.MAX_READ_BYTES + KEY_BYTES)) {
      return completedFuture(page);
    }
    int first = pages.indexOf(KeyPage.firstToEnd(pages).orElseThrow());
    ReadRequest again = results.get(first).request().continueFrom(template.from(), template.upTo());
    return reads
        .read(again, first < pages.size() - 1, budget)
        .thenApply(
            outcome -> {
              if (outcome instanceof ChunkRead.Keys more
                  && more.chunks() > 0
                  && !more.mayBeIncomplete()) {
                pages.set(first, more.page());
              }
              return KeyPage.merged(pages, template.maxEntries());
            });
  }

  private void updateCache(ReadRequest template, List<Read> reads) {
    boolean isCacheable =
        reads.size() > 1
            && template.options().times().equals(TimeSpan.ALWAYS)
            && template.options().read() != GetOptions.Read.ANY
            && chunks.areKeysCached(template.domain());
    // Failures and cached results report no chunks. A cache hit must not renew the cache entry.
    if (!isCacheable || reads.stream().anyMatch(read -> chunksReportedBy(read) == 0)) {
      return;
    }
    List<Read> sealed = reads.subList(0, reads.size() - 1);
    long[] containing =
        sealed.stream()
            .filter(read -> !isEmpty((Values) read.outcome().get()) || mayBeIncomplete(read))
            .mapToLong(read -> read.request().number())
            .toArray();
    long newest = reads.get(reads.size() - 1).request().number();
    keys.put(
        template.domain(), template.selection().key(), new KeyCache.Locations(newest, containing));
  }

  private static boolean isEmpty(Values part) {
    return part.values().isEmpty() && part.next() == 0;
  }

  /** Returns the next values of an earlier get. */
  CompletionStage<ValuesResult<Value>> next(List<ReadRequest> remaining, ReplyBudget budget) {
    ReadRequest next = remaining.get(0);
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
              remaining.stream()
                  .skip(1)
                  .forEach(later -> reads.add(new Read(later, Optional.empty())));
              return join(reads, budget);
            });
  }

  /** Reads the chunks {@code from} to {@code end}, and further ones if a reply reveals them. */
  private CompletionStage<List<Read>> readAll(
      ReadRequest template, long from, long end, ReplyBudget budget) {
    // The chunks up to the end may have expired meanwhile.
    long to = Math.max(end, chunks.first(template.domain()) + 1);
    CompletionStage<List<Read>> results =
        from == to - 1
            ? readNewest(template.ofChunk(from), budget)
            : readLive(template, from, to, budget);
    return results.thenCompose(
        reads -> {
          long number = 0;
          for (Read read : reads) {
            number = Math.max(number, chunksReportedBy(read));
          }
          chunks.learn(template.domain(), number);
          return number <= to
              ? completedFuture(reads)
              : readAll(
                      template.asProbe(bytesPerChunk(number, template.selection().kind())),
                      to,
                      number,
                      budget)
                  .thenApply(more -> Stream.concat(reads.stream(), more.stream()).toList());
        });
  }

  private CompletionStage<List<Read>> readNewest(ReadRequest newest, ReplyBudget budget) {
    return reads
        .read(newest, false, Map.of(), budget)
        .thenApply(outcome -> List.of(new Read(newest, Optional.of(outcome))));
  }

  private CompletionStage<List<Read>> readLive(
      ReadRequest template, long from, long to, ReplyBudget budget) {
    List<ReadRequest> requests =
        chunks.live(template.domain(), from, to).mapToObj(template::ofChunk).toList();
    List<ReadRequest> sealed = requests.subList(0, requests.size() - 1);
    Optional<KeyCache.Locations> known =
        sealed.isEmpty() || template.selection().kind() != Selection.Kind.KEY
            ? Optional.empty()
            : keys.find(template.domain(), template.selection().key());
    Predicate<ReadRequest> isAbsent =
        read -> known.filter(cached -> cached.isAbsentFrom(read.number())).isPresent();
    return reads
        .readLocal(sealed.stream().filter(isAbsent.negate()).toList(), budget)
        .thenCompose(
            localReads -> {
              List<CompletionStage<Read>> asked = new ArrayList<>();
              for (ReadRequest one : requests) {
                asked.add(
                    isAbsent.test(one)
                        ? completedFuture(new Read(one, Optional.of(EMPTY)))
                        : reads
                            .read(one, one.number() < to - 1, localReads, budget)
                            .thenApply(outcome -> new Read(one, Optional.of(outcome))));
              }
              return RequestSender.all(asked);
            });
  }

  private static long chunksReportedBy(Read read) {
    return read.outcome().orElseThrow() instanceof ChunkRead.Result part ? part.chunks() : 0;
  }

  /** Returns the values up to the first incomplete reply, and a cursor for the rest. */
  private CompletionStage<ValuesResult<Value>> join(List<Read> reads, ReplyBudget budget) {
    List<Value> values = new ArrayList<>();
    List<ReadRequest> remaining = new ArrayList<>();
    int max = reads.get(0).request().maxEntries();
    for (Read read : reads) {
      if (read.outcome().isEmpty()) {
        remaining.add(read.request());
      } else if (read.outcome().get() instanceof Failed failed) {
        return completedFuture(new ValuesResult.Failed<>(failed.failure()));
      } else if (read.outcome().get() instanceof Values part) {
        collect(read.request(), part, values, remaining);
      }
    }
    if (values.size() >= max) {
      return found(values.subList(0, max), List.of());
    }
    if (values.isEmpty() && !remaining.isEmpty()) {
      return next(remaining, budget);
    }
    return values.isEmpty() && reads.stream().anyMatch(Gets::mayBeIncomplete)
        ? nothingFound(reads.get(0).request().domain(), budget)
        : found(values, remaining);
  }

  private static boolean mayBeIncomplete(Read read) {
    return read.request().options().read() != GetOptions.Read.ANY
        && read.outcome().filter(part -> ((ChunkRead.Result) part).mayBeIncomplete()).isPresent();
  }

  /** Returns an empty result, or a failure if missing nodes may have values. */
  private CompletionStage<ValuesResult<Value>> nothingFound(DomainName domain, ReplyBudget budget) {
    return unlessMissing(
        domain,
        budget,
        new Found<>(List.of(), Optional.empty()),
        missing -> new ValuesResult.Failed<>(UnmergedNodes.MAY_BE_INCOMPLETE.withMissing(missing)));
  }

  /** Returns the result, or a failure with the names of the nodes that may have more. */
  private <T> CompletionStage<T> unlessMissing(
      DomainName domain, ReplyBudget budget, T result, Function<List<String>, T> failure) {
    return unmergedNodes
        .of(domain, Duration.ofNanos(Math.max(1, budget.deadlineNanos() - System.nanoTime())))
        .thenApply(missing -> missing.isEmpty() ? result : failure.apply(missing));
  }

  private static void collect(
      ReadRequest request, Values part, List<Value> values, List<ReadRequest> remaining) {
    if (remaining.isEmpty()) {
      values.addAll(part.values());
      if (part.next() > 0) {
        remaining.add(request.continueFrom(part.next(), part.upTo()));
      }
    } else if (!isEmpty(part)) {
      remaining.add(request.continueFrom(request.from(), part.upTo()));
    }
  }

  private CompletionStage<ValuesResult<Value>> found(
      List<Value> values, List<ReadRequest> remaining) {
    return completedFuture(
        new Found<>(
            values,
            remaining.isEmpty() ? Optional.empty() : Optional.of(() -> client.next(remaining))));
  }
}
