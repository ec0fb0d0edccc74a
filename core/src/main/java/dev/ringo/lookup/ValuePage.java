package dev.ringo.lookup;

import java.util.ArrayList;
import java.util.List;

/**
 * A key's first values in a part of a domain, without gaps.
 *
 * @param searched the ranges in which a repeated search finds these and the remaining values
 * @param remaining the ranges that may have further values, in order
 * @param hit the chunk of the first value; {@link ChunkSet#NONE} if there are no values
 */
public record ValuePage<V>(
    List<ChunkRange> searched,
    List<V> values,
    List<ChunkRange> remaining,
    long hit,
    IncompleteChunks incomplete) {

  /** Returns a page for ranges that have not been read yet. */
  public static <V> ValuePage<V> unread(List<ChunkRange> ranges, IncompleteChunks incomplete) {
    return new ValuePage<>(ranges, List.of(), ranges, ChunkSet.NONE, incomplete);
  }

  /** Returns the page for a read of the indexes {@code from} to {@code upTo} of an open chunk. */
  public static <V> ValuePage<V> ofOpenChunk(
      ChunkHits<V> hits, long from, long upTo, boolean mayBeIncomplete) {
    long chunk = hits.chunk();
    return new ValuePage<>(
        hits.isEmpty() ? List.of() : List.of(new ChunkRange(chunk, chunk, from, upTo, 0)),
        hits.values(),
        hits.next() == 0 ? List.of() : List.of(new ChunkRange(chunk, chunk, hits.next(), upTo, 0)),
        hits.values().isEmpty() ? ChunkSet.NONE : chunk,
        IncompleteChunks.of(chunk, mayBeIncomplete));
  }

  /** Whether missing replicas may have values that change the answer to a search. */
  public boolean mayBeIncomplete(ValueSearch.Mode mode) {
    return incomplete.affect(mode, hit);
  }

  /** Whether no value was found, but missing replicas may have one. */
  public boolean isAbsenceUncertain() {
    return values.isEmpty() && mayBeIncomplete(ValueSearch.Mode.ALL);
  }

  /** Appends the next part's page. If this page is truncated, that part is read again later. */
  public ValuePage<V> followedBy(ValuePage<V> next) {
    boolean isContiguous = remaining.isEmpty() || next.values.isEmpty();
    return new ValuePage<>(
        concat(searched, next.searched),
        isContiguous ? concat(values, next.values) : values,
        concat(remaining, isContiguous ? next.remaining : next.searched),
        values.isEmpty() && isContiguous ? next.hit : hit,
        incomplete.plus(next.incomplete));
  }

  /** Returns the page that follows this one, given the page of its first remaining range. */
  public ValuePage<V> continuedWith(ValuePage<V> next) {
    return next.followedBy(unread(remaining.subList(1, remaining.size()), incomplete));
  }

  /** Whether it has values, and the next ones are in the open chunk that they are from. */
  public boolean endsInOpenChunk() {
    return remaining.size() == 1 && !remaining.get(0).isSealed() && remaining.get(0).first() == hit;
  }

  /** Like {@link #continuedWith}, but keeps this page's values. */
  public ValuePage<V> extendedBy(ValuePage<V> next) {
    ValuePage<V> rest = continuedWith(next);
    return new ValuePage<>(
        searched, concat(values, rest.values), rest.remaining, hit, rest.incomplete);
  }

  private static <T> List<T> concat(List<T> first, List<T> second) {
    List<T> both = new ArrayList<>(first);
    both.addAll(second);
    return both;
  }
}
