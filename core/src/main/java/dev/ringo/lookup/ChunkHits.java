package dev.ringo.lookup;

import java.util.List;

/**
 * A key's values in one replica of a chunk.
 *
 * @param next the index from which to continue; 0 if there are no more, and negative if the chunk
 *     has to be read directly
 * @param nextBytes the size of the entry at {@code next}; 0 if unknown
 */
public record ChunkHits<V>(long chunk, List<V> values, long next, int nextBytes) {

  public static <V> ChunkHits<V> complete(long chunk, List<V> values) {
    return new ChunkHits<>(chunk, values, 0, 0);
  }

  static <V> ChunkHits<V> unreadable(long chunk) {
    return new ChunkHits<>(chunk, List.of(), -1, 0);
  }

  boolean isReadable() {
    return next >= 0;
  }

  boolean isEmpty() {
    return values.isEmpty() && next == 0;
  }
}
