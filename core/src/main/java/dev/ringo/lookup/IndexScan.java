package dev.ringo.lookup;

import static dev.ringo.lookup.ChunkSet.NONE;

import dev.ringo.format.DamagedEntryException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A node's side of a {@link ValueSearch}: reads a key's entries until the reply is full, and
 * reports where it stopped.
 *
 * @param <V> a value
 */
public final class IndexScan<V> {

  /**
   * Limits the entries and chunks that are examined but filtered out. A reply ends with the chunk
   * in which it reaches the limit. A chunk that reaches it alone is left to a direct read, which
   * can seek by time.
   */
  static final int MAX_SKIPPED = 1024;

  /** A filtered entry counts once more for each of these that it fills. */
  private static final int PAGE_BYTES = 4096;

  /**
   * An entry in an index.
   *
   * @param bytes the size of the entry
   * @param reader returns the value, or empty if it is erased or filtered out; throws {@link
   *     DamagedEntryException} if it cannot be read
   */
  public record Hit<V>(long chunk, long index, int bytes, Supplier<Optional<V>> reader) {}

  /** One key's entries in a consistent view of an index. */
  public interface KeyEntries<V> {

    /** Returns the entries from a position on; a backward search begins at the chunk's end. */
    Iterator<Hit<V>> from(long chunk, long index);

    /** Returns false if all entries of a chunk would be filtered out. */
    default boolean mayMatch(long chunk) {
      return true;
    }
  }

  private final ValueSearch search;
  private final KeyEntries<V> entries;
  private Iterator<Hit<V>> hits;

  /** The next entry in the range; null at the end. */
  private Hit<V> hit;

  private long bytes;
  private int skipped;

  private IndexScan(ValueSearch search, KeyEntries<V> entries) {
    this.search = search;
    this.entries = entries;
    this.hits = entries.from(search.start(), search.range().from());
  }

  /** Runs a search. Exceptions of the index itself are passed on. */
  public static <V> NodeHits<V> run(ValueSearch search, KeyEntries<V> entries) {
    return new IndexScan<>(search, entries).scan();
  }

  private NodeHits<V> scan() {
    List<ChunkHits<V>> found = new ArrayList<>();
    step();
    while (hit != null && skipped < MAX_SKIPPED) {
      if (!entries.mayMatch(hit.chunk())) {
        skipped++;
        skipChunk();
        continue;
      }
      ChunkHits<V> part = readChunk();
      if (!part.isEmpty()) {
        found.add(part);
      }
      if (part.next() != 0) {
        skipChunk();
        break;
      } else if (search.mode() != ValueSearch.Mode.ALL && !part.isEmpty()) {
        return new NodeHits<>(found, search.after(part.chunk()));
      }
    }
    return new NodeHits<>(found, hit == null ? NONE : hit.chunk());
  }

  private ChunkHits<V> readChunk() {
    long chunk = hit.chunk();
    List<V> values = new ArrayList<>();
    int skippedBefore = skipped;
    for (; hit != null && hit.chunk() == chunk; step()) {
      if (skipped - skippedBefore >= MAX_SKIPPED) {
        return ChunkHits.unreadable(chunk);
      } else if (bytes + hit.bytes() > search.maxBytes()) {
        return new ChunkHits<>(chunk, values, hit.index(), hit.bytes());
      }
      Optional<V> value;
      try {
        value = hit.reader().get();
      } catch (DamagedEntryException e) {
        return ChunkHits.unreadable(chunk);
      }
      if (value.isEmpty()) {
        skipped += 1 + hit.bytes() / PAGE_BYTES;
      } else if (search.mode() == ValueSearch.Mode.ALL) {
        values.add(value.get());
        bytes += hit.bytes();
      } else {
        return ChunkHits.complete(chunk, List.of(value.get()));
      }
    }
    return ChunkHits.complete(chunk, values);
  }

  private void step() {
    Hit<V> next = hits.hasNext() ? hits.next() : null;
    hit = next != null && search.range().contains(next.chunk()) ? next : null;
  }

  /** Moves to the next chunk. Searches the index again only if this chunk has further entries. */
  private void skipChunk() {
    long chunk = hit.chunk();
    step();
    if (hit != null && hit.chunk() == chunk) {
      long next = search.after(chunk);
      hits = next == NONE ? Collections.emptyIterator() : entries.from(next, 1);
      step();
    }
  }
}
