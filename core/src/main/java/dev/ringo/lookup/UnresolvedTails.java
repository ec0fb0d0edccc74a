package dev.ringo.lookup;

import dev.ringo.lookup.ValueSearch.Mode;

/**
 * The lowest and the highest searched chunk whose tail is unresolved: missing replicas may bring
 * back entries that belong after the chunk's known entries, and before those of the next chunk.
 */
public record UnresolvedTails(long first, long last) {

  public static final UnresolvedTails NONE = new UnresolvedTails(Long.MAX_VALUE, ChunkSet.NONE);

  static UnresolvedTails of(long chunk, boolean isUnresolved) {
    return isUnresolved ? new UnresolvedTails(chunk, chunk) : NONE;
  }

  UnresolvedTails plus(UnresolvedTails other) {
    return new UnresolvedTails(Math.min(first, other.first), Math.max(last, other.last));
  }

  /**
   * Whether returning entries could change an answer.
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
