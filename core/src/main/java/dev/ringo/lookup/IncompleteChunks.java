package dev.ringo.lookup;

import dev.ringo.lookup.ValueSearch.Mode;

/**
 * The lowest and the highest chunk that a search could not read to its end, because it is offline
 * or the reader is in a minority. Such a chunk may have more entries after those that were read.
 */
public record IncompleteChunks(long first, long last) {

  public static final IncompleteChunks NONE = new IncompleteChunks(Long.MAX_VALUE, ChunkSet.NONE);

  static IncompleteChunks of(long chunk, boolean isIncomplete) {
    return isIncomplete ? new IncompleteChunks(chunk, chunk) : NONE;
  }

  IncompleteChunks plus(IncompleteChunks other) {
    return new IncompleteChunks(Math.min(first, other.first), Math.max(last, other.last));
  }

  /**
   * Whether the unread entries could change an answer.
   *
   * @param hit the chunk of the answer's first value; {@link ChunkSet#NONE} if it has no value
   */
  boolean affect(Mode mode, long hit) {
    return switch (hit == ChunkSet.NONE ? Mode.ALL : mode) {
      case ALL -> first <= last;
      case FIRST -> first < hit;
      case NEWEST -> last >= hit;
    };
  }
}
