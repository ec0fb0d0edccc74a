package dev.ringo.lookup;

import static dev.ringo.lookup.ChunkSet.NONE;

import dev.ringo.ring.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

/**
 * Merges the nodes' replies and direct reads of uncovered chunks into one page of values. The page
 * ends before the first position for which a reply is truncated, so it never has a gap.
 *
 * <p>The caller reads the chunks that {@link #advance} returns until there are none, and then takes
 * the {@link #page}. Not thread-safe.
 *
 * @param <V> a value
 */
public final class ValueMerge<V> {

  /** Maximum number of chunks that one get reads directly at a time. */
  public static final int PARALLELISM = 64;

  private final ValueSearch search;
  private final ChunkSet uncovered;
  private final ToLongFunction<V> sizeOf;

  /** The results for chunks from {@link #position} on, in the order of the search. */
  private final NavigableMap<Long, ChunkHits<V>> parts;

  private final List<V> values = new ArrayList<>();
  private final List<ChunkRange> remaining = new ArrayList<>();

  /** The first chunk about which some reply says nothing. */
  private long horizon = NONE;

  /** All chunks before this one are accounted for. */
  private long position;

  private long bytes;
  private long hit = NONE;
  private IncompleteChunks incomplete = IncompleteChunks.NONE;

  /** Creates a merge. {@code sizeOf} returns the bytes of memory that a value takes. */
  public ValueMerge(
      ValueSearch search, LookupRound.Replies<NodeHits<V>> replies, ToLongFunction<V> sizeOf) {
    ChunkAssignment assignment = replies.assignment();
    NavigableMap<Long, ChunkHits<V>> ascending = new TreeMap<>();
    this.search = search;
    this.sizeOf = sizeOf;
    this.uncovered = assignment.uncovered();
    this.parts = search.isBackward() ? ascending.descendingMap() : ascending;
    this.position = search.start();
    for (Map.Entry<NodeId, NodeHits<V>> reply : replies.results().entrySet()) {
      horizon = search.earlier(horizon, reply.getValue().nextChunk());
      for (ChunkHits<V> part : reply.getValue().chunks()) {
        if (assignment.isAssigned(part.chunk(), reply.getKey())) {
          add(part);
        }
      }
    }
  }

  private void add(ChunkHits<V> part) {
    parts.put(part.chunk(), part);
    for (V value : part.values()) {
      bytes += sizeOf.applyAsLong(value);
    }
  }

  /** Adds the result of a direct read, and whether a missing replica may have more. */
  public void onRead(ChunkHits<V> part, boolean isReplicaIncomplete) {
    add(part);
    incomplete = incomplete.plus(IncompleteChunks.of(part.chunk(), isReplicaIncomplete));
  }

  /** Returns the size of all values that the merge holds. */
  public long bytes() {
    return bytes;
  }

  /** Returns the chunks to read directly before the next call; none once the page is complete. */
  public List<Long> advance() {
    for (long chunk = nextFrom(position); chunk != NONE; chunk = nextFrom(position)) {
      parts.headMap(chunk).clear();
      position = chunk;
      boolean isFull = !values.isEmpty() && bytes >= search.maxBytes();
      if (chunk == horizon || (isFull && needsRead(chunk))) {
        endBefore(chunk);
      } else if (needsRead(chunk)) {
        return LongStream.iterate(
                chunk,
                next -> next != NONE && next != horizon,
                last -> nextFrom(search.after(last)))
            .takeWhile(next -> search.mode() == ValueSearch.Mode.ALL || needsRead(next))
            .filter(this::needsRead)
            .limit(PARALLELISM)
            .boxed()
            .toList();
      } else {
        take(parts.get(chunk));
      }
    }
    return List.of();
  }

  private boolean needsRead(long chunk) {
    return !parts.containsKey(chunk) || !parts.get(chunk).isReadable();
  }

  /** Returns the first chunk from a chunk on that is not known to be without values. */
  private long nextFrom(long from) {
    long chunk = from;
    while (chunk != NONE) {
      long withResult = Objects.requireNonNullElse(parts.ceilingKey(chunk), NONE);
      chunk = search.earlier(horizon, search.earlier(withResult, search.firstOf(uncovered, chunk)));
      if (chunk == horizon || !parts.containsKey(chunk) || !parts.get(chunk).isEmpty()) {
        return chunk;
      }
      chunk = search.after(chunk);
    }
    return NONE;
  }

  private void take(ChunkHits<V> part) {
    if (values.isEmpty() && !part.values().isEmpty()) {
      hit = part.chunk();
    }
    values.addAll(part.values());
    position = search.after(part.chunk());
    if (search.mode() != ValueSearch.Mode.ALL && !values.isEmpty()) {
      position = NONE;
    } else if (part.next() > 0) {
      // The rest of the chunk is a range of its own, so that only one node sends a large entry.
      long from = search.isBackward() ? 1 : part.next();
      remaining.add(new ChunkRange(part.chunk(), part.chunk(), from, 0, part.nextBytes()));
      endBefore(nextFrom(position));
    }
  }

  private void endBefore(long chunk) {
    if (chunk != NONE) {
      remaining.add(search.rangeFrom(chunk));
    }
    position = NONE;
  }

  public ValuePage<V> page() {
    return new ValuePage<>(List.of(search.range()), values, remaining, hit, incomplete);
  }
}
