package dev.ringo.request.read;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.ringo.format.ByteArrays;
import dev.ringo.format.Frame;
import dev.ringo.lookup.ChunkAssignment;
import dev.ringo.lookup.ChunkHits;
import dev.ringo.lookup.ChunkRange;
import dev.ringo.lookup.LookupRound;
import dev.ringo.lookup.ValueMerge;
import dev.ringo.lookup.ValuePage;
import dev.ringo.lookup.ValueSearch;
import dev.ringo.lookup.ValueSearch.Mode;
import dev.ringo.model.Failure;
import dev.ringo.model.ReadException;
import dev.ringo.model.Value;
import dev.ringo.objects.search.KeySearch;
import dev.ringo.objects.search.Matches;
import dev.ringo.replica.read.KeyPage;
import dev.ringo.replica.read.LookupReply;
import dev.ringo.replica.read.LookupRequest;
import dev.ringo.request.RequestSender;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.storage.log.Selection;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.LongPredicate;

/**
 * Searches a range of sealed chunks: through the nodes' indexes, and directly in the chunks that no
 * reply covers. A search that cannot account for a chunk fails with a {@link ReadException}.
 *
 * @param executor runs the steps of a long search, which would otherwise nest on one stack
 */
public record SealedReads(NodeLookups nodes, ChunkReads reads, Executor executor) {

  /** Total size limit of the replies to one search's concurrent direct reads, in bytes. */
  private static final int DIRECT_BYTES = 256 * 1024;

  private static final Failure TIMEOUT =
      new Failure(Failure.Reason.TIMEOUT, "timed out searching the domain's sealed chunks");

  /** Returns a page of a key's values, and reserves memory for the values that were found. */
  public CompletionStage<ValuePage<Value>> values(
      ReadRequest template, Mode mode, ChunkRange range, ReplyBudget budget) {
    checkDeadline(budget.deadlineNanos());
    ValueSearch search = new ValueSearch(mode, range, template.maxBytes());
    Selection selection = template.selection();
    return nodes
        .ask(
            template.domain(),
            range,
            live -> new LookupRequest.Values(selection.key(), selection.times(), search),
            result -> ((LookupReply.Hits) result).decode(part -> decode(template, part, budget)),
            budget.deadlineNanos())
        .thenCompose(
            replies ->
                complete(
                    new ValueMerge<>(search, replies, SealedReads::sizeOf),
                    template,
                    search,
                    budget));
  }

  /** Charges an oversized value from this node at once, because the other nodes may be slow. */
  private List<Value> decode(ReadRequest template, LookupReply.Part part, ReplyBudget budget) {
    int bytes = ByteArrays.length(part.entries());
    if (bytes > template.maxBytes() && !budget.growTo(bytes)) {
      throw new ReadException(ReplyBudget.EXHAUSTED);
    }
    return reads.valuesOf(template.ofChunk(part.chunk()), part.entries());
  }

  private static long sizeOf(Value value) {
    return Frame.OVERHEAD + (value.isInline() ? value.length() : 0) + value.metadata().size();
  }

  private CompletionStage<ValuePage<Value>> complete(
      ValueMerge<Value> merge, ReadRequest template, ValueSearch search, ReplyBudget budget) {
    if (!budget.growTo(Math.toIntExact(Gets.FIRST_BYTES + merge.bytes()))) {
      throw new ReadException(ReplyBudget.EXHAUSTED);
    }
    List<Long> chunks = merge.advance();
    if (chunks.isEmpty()) {
      return completedFuture(merge.page());
    }
    ReadRequest each = search.range().isSingleChunk() ? template : shared(template, chunks);
    return readDirectly(each, chunks, search.isBackward(), budget)
        .thenComposeAsync(
            outcomes -> {
              for (int i = 0; i < chunks.size(); i++) {
                if (i > 0 && outcomes.get(i).equals(new ChunkRead.Failed(Failure.KEY_DAMAGED))) {
                  // The merge asks for this chunk again only if the answer depends on it.
                  continue;
                }
                ChunkRead.Values read = (ChunkRead.Values) outcomes.get(i).orThrow();
                merge.onRead(read.hits(chunks.get(i)), read.mayBeIncomplete());
              }
              return complete(merge, template, search, budget);
            },
            executor);
  }

  private static ReadRequest shared(ReadRequest template, List<Long> chunks) {
    return template.asProbe(Math.min(template.maxBytes(), DIRECT_BYTES / chunks.size()));
  }

  private CompletionStage<List<ChunkRead>> readDirectly(
      ReadRequest template, List<Long> chunks, boolean onlyNewest, ReplyBudget budget) {
    checkDeadline(budget.deadlineNanos());
    return RequestSender.all(
        chunks.stream()
            .map(template::ofChunk)
            .map(
                one -> onlyNewest ? reads.newest(one, true, budget) : reads.read(one, true, budget))
            .toList());
  }

  private static void checkDeadline(long deadlineNanos) {
    if (System.nanoTime() - deadlineNanos >= 0) {
      throw new ReadException(TIMEOUT);
    }
  }

  /** Returns the first keys of a selection. */
  CompletionStage<ChunkRead.Keys> keys(ReadRequest template, ChunkRange range, ReplyBudget budget) {
    int max = template.maxEntries();
    return nodes
        .ask(
            template.domain(),
            range,
            live ->
                new LookupRequest.Keys(
                    template.selection(), live.bounds(), max, template.maxBytes()),
            result -> reads.keysOf(template, (LookupReply.Keys) result),
            budget.deadlineNanos())
        .thenCompose(
            replies -> {
              ChunkAssignment assignment = replies.assignment();
              KeyPage page = KeyPage.merged(List.copyOf(replies.results().values()), max);
              return addUncovered(
                  new ChunkRead.Keys(page, range.last() + 2, false),
                  (all, read) -> all.merge((ChunkRead.Keys) read, max),
                  assignment.uncovered().within(range).iterator(),
                  template,
                  budget);
            });
  }

  /** Returns the matches of the first searches of a selection. */
  CompletionStage<ChunkRead.Searched> search(
      ReadRequest template, ChunkRange range, ReplyBudget budget) {
    List<KeySearch> searches = template.selection().searches();
    return nodes
        .ask(
            template.domain(),
            range,
            live ->
                new LookupRequest.Keys(template.selection(), live.bounds(), 0, template.maxBytes()),
            result -> reads.matchesOf(template, (LookupReply.Keys) result),
            budget.deadlineNanos())
        .thenCompose(
            replies ->
                addUncovered(
                    merge(searches, replies, range),
                    (all, read) -> all.merge((ChunkRead.Searched) read, searches),
                    replies.assignment().uncovered().within(range).iterator(),
                    template,
                    budget));
  }

  /** Takes each chunk's matches from the one reply to which it is assigned. */
  private static ChunkRead.Searched merge(
      List<KeySearch> searches, LookupRound.Replies<List<Matches>> replies, ChunkRange range) {
    ChunkAssignment assignment = replies.assignment();
    ChunkRead.Searched all = ChunkRead.Searched.nothing(searches, range.last() + 2, false);
    for (Map.Entry<NodeId, List<Matches>> reply : replies.results().entrySet()) {
      LongPredicate isTaken =
          chunk -> range.contains(chunk) && assignment.isAssigned(chunk, reply.getKey());
      List<Matches> taken = reply.getValue().stream().map(it -> it.inChunks(isTaken)).toList();
      all = all.merge(new ChunkRead.Searched(taken, 0, false), searches);
    }
    return all;
  }

  private <T> CompletionStage<T> addUncovered(
      T found,
      BiFunction<T, ChunkRead.Result, T> merge,
      Iterator<Long> uncovered,
      ReadRequest template,
      ReplyBudget budget) {
    List<Long> chunks = new ArrayList<>();
    while (uncovered.hasNext() && chunks.size() < ValueMerge.PARALLELISM) {
      chunks.add(uncovered.next());
    }
    if (chunks.isEmpty()) {
      return completedFuture(found);
    }
    return readDirectly(shared(template, chunks), chunks, false, budget)
        .thenComposeAsync(
            outcomes -> {
              T all = found;
              for (ChunkRead outcome : outcomes) {
                all = merge.apply(all, outcome.orThrow());
              }
              return addUncovered(all, merge, uncovered, template, budget);
            },
            executor);
  }

  /** Implements {@code KeyLookups.chunksWith}. */
  CompletionStage<List<Long>> chunksWith(
      DomainName domain, byte[] key, ChunkRange range, long deadlineNanos) {
    return nodes
        .ask(
            domain,
            range,
            live -> new LookupRequest.Chunks(key, range),
            result -> ((LookupReply.Hits) result).decode(part -> List.of(part.chunk())),
            deadlineNanos)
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
