package dev.ringo.entity;

import dev.ringo.ring.ChunkId;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The closed chunks whose owners on this node may fill a new copy on one other node now. That node
 * has memory for only a few incomplete copies. It would refuse the appends to all others, which the
 * owners would keep in their memory and send again and again. Thread-safe.
 */
final class FillTurns {

  /** Time without progress after which a chunk no longer keeps others waiting. */
  static final Duration STALLED = Duration.ofSeconds(30);

  private record Turn(long entries, long sinceNanos) {}

  /** In the order of their last progress. */
  private final Map<ChunkId, Turn> turns = new LinkedHashMap<>();

  private long allEntries;

  /**
   * Begins the turn of a chunk. Returns false if the chunk has to wait.
   *
   * @param entries the number of the chunk's entries
   * @param mostEntries the limit for the entries of all chunks; a single chunk may have more
   */
  synchronized boolean begin(ChunkId chunk, long entries, long mostEntries, long nanos) {
    endStalled(nanos);
    boolean hasRoom = turns.isEmpty() || allEntries + entries <= mostEntries;
    if (hasRoom) {
      advance(chunk, entries, nanos);
    }
    return hasRoom;
  }

  /** Notes progress. A copy that has begun never waits, as only its end frees its memory. */
  synchronized void advance(ChunkId chunk, long entries, long nanos) {
    end(chunk);
    turns.put(chunk, new Turn(entries, nanos));
    allEntries += entries;
  }

  private void endStalled(long nanos) {
    for (Iterator<Turn> oldest = turns.values().iterator(); oldest.hasNext(); ) {
      Turn turn = oldest.next();
      if (nanos - turn.sinceNanos() < STALLED.toNanos()) {
        return;
      }
      allEntries -= turn.entries();
      oldest.remove();
    }
  }

  /** Ends the turn of a chunk, if it has one. */
  synchronized void end(ChunkId chunk) {
    Turn turn = turns.remove(chunk);
    allEntries -= turn == null ? 0 : turn.entries();
  }
}
