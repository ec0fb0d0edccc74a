package dev.ringo.request.read;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.ringo.format.ByteArrays;
import dev.ringo.format.Frame;
import dev.ringo.lookup.ChunkAssignment;
import dev.ringo.lookup.ChunkHits;
import dev.ringo.lookup.ChunkRange;
import dev.ringo.lookup.IncompleteChunks;
import dev.ringo.lookup.NodeHits;
import dev.ringo.lookup.ValueMerge;
import dev.ringo.lookup.ValuePage;
import dev.ringo.lookup.ValueSearch;
import dev.ringo.lookup.ValueSearch.Mode;
import dev.ringo.model.Failure;
import dev.ringo.model.ReadException;
import dev.ringo.model.Value;
import dev.ringo.replica.read.LookupReply;
import dev.ringo.replica.read.LookupRequest;
import dev.ringo.request.KnownChunks;
import dev.ringo.request.RequestSender;
import dev.ringo.request.read.ChunkRead.IndexPage;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.storage.log.LocalLog;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * Finds entries in all chunks of a domain: by a read of the open one, by lookups in the nodes'
 * indexes, and by reads of the sealed chunks that no reply covers. Small values come with their
 * positions. No step iterates over the covered chunks. A search that cannot account for a chunk
 * fails with a {@link ReadException}.
 *
 * @param executor runs the steps of a long search, which would otherwise nest on one stack
 */
public record Locator(
    KnownChunks chunks, NodeLookups nodes, ChunkReader reader, Executor executor) {

  /** Total size limit of the replies to one search's concurrent direct reads, in bytes. */
  private static final int DIRECT_BYTES = 256 * 1024;

  private static final Failure TIMEOUT =
      new Failure(Failure.Reason.TIMEOUT, "timed out searching the domain's sealed chunks");

  private static final Located NOTHING =
      new Located(ValuePage.unread(List.of(), IncompleteChunks.NONE), 0, 0);

  /** A page of a key's values, among the entries up to an index of the newest chunk. */
  public record Located(ValuePage<Value> page, long chunk, long index) {
    static Located of(ReadRequest request, ChunkRead.Result result) {
      ChunkRead.Values read = (ChunkRead.Values) result;
      ValuePage<Value> page =
          ValuePage.ofOpenChunk(
              read.hits(request.number()), request.from(), read.upTo(), read.mayBeIncomplete());
      return new Located(page, request.number(), read.upTo());
    }

    Located with(ValuePage<Value> other) {
      return new Located(other, chunk, index);
    }
  }

  /** How a search reads the parts of a domain, and joins their results in log order. */
  private record Parts<T>(
      Function<ChunkRange, CompletionStage<T>> ofSealed,
      BiFunction<ReadRequest, ChunkRead.Result, T> ofOpen,
      BinaryOperator<T> join) {}

  /** Reads the chunks {@code from} to {@code end}, and further ones if the last reveals them. */
  private <T> CompletionStage<T> readFrom(
      long from, long end, ReadRequest template, Parts<T> parts, ReplyBudget budget) {
    ReadRequest open = template.ofChunk(end - 1);
    CompletionStage<T> tail =
        reader
            .read(open, false, budget)
            .thenCompose(
                outcome -> {
                  ChunkRead.Result read = outcome.orThrow();
                  T result = parts.ofOpen().apply(open, read);
                  if (read.chunks() <= end) {
                    return completedFuture(result);
                  }
                  chunks.learn(open.domain(), read.chunks());
                  return readFrom(end, read.chunks(), template, parts, budget)
                      .thenApply(later -> parts.join().apply(result, later));
                });
    // Both stages are awaited even if one fails, because they use the budget until they complete.
    return from >= open.number()
        ? tail
        : completedFuture(ChunkRange.sealed(from, open.number() - 1))
            .thenCompose(parts.ofSealed())
            .thenCombine(tail, parts.join());
  }

  /** Returns the first page of a get. It is empty only if no value was found. */
  CompletionStage<Located> values(ReadRequest get, ReplyBudget budget) {
    LocalGet local = new LocalGet(this, get.ofChunk(chunks.of(get.domain()) - 1), budget);
    return local.isPossible() ? local.run() : valuesInCluster(get, budget);
  }

  /** Like {@link #values}, from whichever nodes have the chunks. */
  CompletionStage<Located> valuesInCluster(ReadRequest get, ReplyBudget budget) {
    if (!budget.growTo(Gets.FIRST_BYTES)) {
      return CompletableFuture.failedStage(new ReadException(RequestSender.BUSY));
    }
    boolean isIndexed = !chunks.isUnindexed(get.domain());
    boolean isBackward = get.mode() == Mode.NEWEST;
    // The newest value needs the sealed chunks only if the open one has none.
    Parts<Located> parts =
        isBackward || !isIndexed
            ? new Parts<>(range -> completedFuture(NOTHING), Located::of, (earlier, later) -> later)
            : new Parts<>(
                range -> lookUp(get, range, budget).thenApply(NOTHING::with),
                Located::of,
                (earlier, later) -> later.with(earlier.page().followedBy(later.page())));
    return readFrom(0, chunks.of(get.domain()), get, parts, budget)
        .thenCompose(found -> firstValues(found, get, budget))
        .thenCompose(
            found ->
                isBackward && isIndexed && found.chunk() > 0
                    ? orBefore(found.chunk(), found.page(), get, budget).thenApply(found::with)
                    : completedFuture(found));
  }

  /** Continues a get whose first replies were too small for its first values. */
  CompletionStage<Located> firstValues(Located found, ReadRequest get, ReplyBudget budget) {
    return (get.mode() == Mode.ALL && found.page().endsInOpenChunk()
            ? extend(found.page(), get, budget)
            : fill(found.page(), get, budget))
        .thenApply(found::with);
  }

  /** Adds one more reply, because callers reserve much more memory for a get of several pages. */
  private CompletionStage<ValuePage<Value>> extend(
      ValuePage<Value> page, ReadRequest get, ReplyBudget budget) {
    return resume(page.remaining().get(0), get, budget).thenApply(page::extendedBy);
  }

  private CompletionStage<ValuePage<Value>> orBefore(
      long chunk, ValuePage<Value> page, ReadRequest get, ReplyBudget budget) {
    return page.values().isEmpty()
        ? lookUp(get, ChunkRange.sealed(0, chunk - 1), budget)
            .thenCompose(older -> fill(page.followedBy(older), get, budget))
        : completedFuture(page);
  }

  /** Continues a search in the remaining ranges until it has values or reaches its end. */
  CompletionStage<ValuePage<Value>> fill(
      ValuePage<Value> page, ReadRequest get, ReplyBudget budget) {
    if (!page.values().isEmpty() || page.remaining().isEmpty()) {
      return completedFuture(page);
    }
    return completedFuture(page.remaining().get(0))
        .thenComposeAsync(range -> resume(range, get, budget), executor)
        .thenComposeAsync(next -> fill(page.continuedWith(next), get, budget), executor);
  }

  private CompletionStage<ValuePage<Value>> resume(
      ChunkRange range, ReadRequest get, ReplyBudget budget) {
    ReadRequest request =
        get.ofChunk(range.first())
            .continueFrom(range.from(), range.upTo())
            .withMaxBytes(Math.max(LocalLog.MAX_READ_BYTES, range.entryBytes()));
    reserve(budget, request.maxBytes());
    if (range.isSealed()) {
      return lookUp(request, range, budget);
    }
    boolean isSealedNow = request.number() < chunks.of(request.domain()) - 1;
    return reader
        .read(request, isSealedNow, budget)
        .thenApply(read -> Located.of(request, read.orThrow()).page());
  }

  /** Returns a page of a key's values in sealed chunks, and reserves memory for them. */
  private CompletionStage<ValuePage<Value>> lookUp(
      ReadRequest get, ChunkRange range, ReplyBudget budget) {
    checkDeadline(budget.deadlineNanos());
    ValueSearch search = new ValueSearch(get.mode(), range, get.maxBytes());
    return nodes
        .ask(
            get.domain(),
            range,
            live ->
                new LookupRequest.Values(get.selection().key(), get.selection().times(), search),
            result -> decode(get, result, budget),
            budget.deadlineNanos(),
            budget.isLate())
        .thenCompose(
            replies ->
                complete(new ValueMerge<>(search, replies, Locator::sizeOf), get, range, budget));
  }

  NodeHits<Value> decode(ReadRequest get, LookupReply.Result hits, ReplyBudget budget) {
    return ((LookupReply.Hits) hits).decode(part -> decode(get, part, budget));
  }

  /** Charges an oversized value from this node at once, because the other nodes may be slow. */
  private List<Value> decode(ReadRequest get, LookupReply.Part part, ReplyBudget budget) {
    int bytes = ByteArrays.length(part.entries());
    if (bytes > get.maxBytes()) {
      reserve(budget, bytes);
    }
    return ChunkRead.valuesOf(
        get.ofChunk(part.chunk()), part.entries(), chunks.erasedIn(get.domain()));
  }

  static long sizeOf(Value value) {
    return Frame.OVERHEAD + (value.isInline() ? value.length() : 0) + value.metadata().size();
  }

  private CompletionStage<ValuePage<Value>> complete(
      ValueMerge<Value> merge, ReadRequest get, ChunkRange range, ReplyBudget budget) {
    reserve(budget, Math.toIntExact(Gets.FIRST_BYTES + merge.bytes()));
    List<Long> next = merge.advance();
    if (next.isEmpty()) {
      return completedFuture(merge.page());
    }
    return readEach(range.isSingleChunk() ? get : shared(get, next), next, budget)
        .thenComposeAsync(
            outcomes -> {
              for (int i = 0; i < next.size(); i++) {
                if (i > 0 && outcomes.get(i).equals(new ChunkRead.Failed(Failure.KEY_DAMAGED))) {
                  // The merge asks for this chunk again only if the answer depends on it.
                  continue;
                }
                ChunkRead.Values read = (ChunkRead.Values) outcomes.get(i).orThrow();
                merge.onRead(read.hits(next.get(i)), read.mayBeIncomplete());
              }
              return complete(merge, get, range, budget);
            },
            executor);
  }

  /** Answers a listing or searches from the chunks {@code first} to {@code last}. */
  CompletionStage<IndexPage> search(
      ReadRequest request, long first, long last, ReplyBudget budget) {
    long end = chunks.of(request.domain());
    Parts<IndexPage> parts =
        new Parts<>(
            range -> searchSealed(request, range, budget),
            (open, read) -> ofDomain(read),
            (earlier, later) -> earlier.merge(later, request));
    return last < end - 1
        ? searchSealed(request, ChunkRange.sealed(first, last), budget)
        : readFrom(first, end, request, parts, budget);
  }

  private static IndexPage ofDomain(ChunkRead.Result read) {
    if (read.chunks() == 0) {
      throw new ReadException(KnownChunks.IS_TABLE);
    }
    return (IndexPage) read;
  }

  /** Takes each chunk's matches from the one reply to which it is assigned. */
  private CompletionStage<IndexPage> searchSealed(
      ReadRequest request, ChunkRange range, ReplyBudget budget) {
    Predicate<Frame> isErased = chunks.erasedIn(request.domain());
    return nodes
        .ask(
            request.domain(),
            range,
            live ->
                new LookupRequest.Keys(
                    request.selection(), live.bounds(), request.maxEntries(), request.maxBytes()),
            result ->
                ChunkRead.decode(request, ((LookupReply.Keys) result).toReply(), false, isErased),
            budget.deadlineNanos(),
            false)
        .thenCompose(
            replies -> {
              ChunkAssignment assignment = replies.assignment();
              IndexPage all = (IndexPage) ChunkRead.empty(request, range.last() + 2);
              for (Map.Entry<NodeId, ChunkRead> reply : replies.results().entrySet()) {
                LongPredicate isTaken =
                    chunk -> range.contains(chunk) && assignment.isAssigned(chunk, reply.getKey());
                all = all.merge(((IndexPage) reply.getValue()).inChunks(isTaken), request);
              }
              return addUncovered(
                  all, assignment.uncovered().within(range).iterator(), request, budget);
            });
  }

  private CompletionStage<IndexPage> addUncovered(
      IndexPage found, Iterator<Long> uncovered, ReadRequest request, ReplyBudget budget) {
    List<Long> next = new ArrayList<>();
    while (uncovered.hasNext() && next.size() < ValueMerge.PARALLELISM) {
      next.add(uncovered.next());
    }
    if (next.isEmpty()) {
      return completedFuture(found);
    }
    return readEach(shared(request, next), next, budget)
        .thenComposeAsync(
            outcomes -> {
              IndexPage all = found;
              for (ChunkRead outcome : outcomes) {
                all = all.merge((IndexPage) outcome.orThrow(), request);
              }
              return addUncovered(all, uncovered, request, budget);
            },
            executor);
  }

  private static ReadRequest shared(ReadRequest template, List<Long> numbers) {
    return template.asProbe(Math.min(template.maxBytes(), DIRECT_BYTES / numbers.size()));
  }

  private CompletionStage<List<ChunkRead>> readEach(
      ReadRequest template, List<Long> numbers, ReplyBudget budget) {
    checkDeadline(budget.deadlineNanos());
    return RequestSender.all(
        numbers.stream().map(chunk -> reader.read(template.ofChunk(chunk), true, budget)).toList());
  }

  private static void reserve(ReplyBudget budget, int bytes) {
    if (!budget.growTo(bytes)) {
      throw new ReadException(ReplyBudget.EXHAUSTED);
    }
  }

  private static void checkDeadline(long deadlineNanos) {
    if (System.nanoTime() - deadlineNanos >= 0) {
      throw new ReadException(TIMEOUT);
    }
  }

  /** Implements {@link Reads#chunksWith}. */
  CompletionStage<List<Long>> chunksWith(
      DomainName domain, byte[] key, ChunkRange range, long deadlineNanos) {
    return nodes
        .ask(
            domain,
            range,
            live -> new LookupRequest.Chunks(key, range),
            result -> ((LookupReply.Hits) result).decode(part -> List.of(part.chunk())),
            deadlineNanos,
            false)
        .thenComposeAsync(
            replies -> {
              checkDeadline(deadlineNanos);
              ValueMerge<Long> merge =
                  new ValueMerge<>(
                      new ValueSearch(Mode.ALL, range, Integer.MAX_VALUE), replies, chunk -> 0);
              for (List<Long> next = merge.advance(); !next.isEmpty(); next = merge.advance()) {
                next.forEach(
                    chunk -> merge.onRead(ChunkHits.complete(chunk, List.of(chunk)), false));
              }
              ValuePage<Long> page = merge.page();
              Set<Long> found = new TreeSet<>(page.values());
              CompletionStage<List<Long>> rest =
                  page.remaining().isEmpty()
                      ? completedFuture(List.of())
                      : chunksWith(domain, key, page.remaining().get(0), deadlineNanos);
              return rest.thenApply(
                  more -> {
                    found.addAll(more);
                    return List.copyOf(found);
                  });
            },
            executor);
  }
}
