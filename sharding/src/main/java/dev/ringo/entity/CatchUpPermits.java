package dev.ringo.entity;

import dev.ringo.ring.ChunkId;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Limits which closed chunks owned by this node may catch up a new replica on one other node. That
 * node has memory for only a few incomplete replicas. It would reject appends to any others, which
 * the owners would have to buffer and resend indefinitely. Thread-safe.
 */
final class CatchUpPermits {

  /** Time without progress after which a chunk no longer keeps others waiting. */
  static final Duration STALL_TIMEOUT = Duration.ofSeconds(30);

  private record Permit(long entries, long sinceNanos) {}

  /** In the order of their last progress. */
  private final Map<ChunkId, Permit> permits = new LinkedHashMap<>();

  private long allEntries;

  /**
   * Acquires a permit for a chunk. Returns false if the chunk has to wait.
   *
   * @param entries the number of the chunk's entries
   * @param maxEntries the limit for the entries of all chunks; a single chunk may have more
   */
  synchronized boolean tryAcquire(ChunkId chunk, long entries, long maxEntries, long nanos) {
    releaseStalled(nanos);
    boolean hasCapacity = permits.isEmpty() || allEntries + entries <= maxEntries;
    if (hasCapacity) {
      advance(chunk, entries, nanos);
    }
    return hasCapacity;
  }

  /**
   * Records progress. A catch-up that has started never waits, because only its completion frees
   * memory.
   */
  synchronized void advance(ChunkId chunk, long entries, long nanos) {
    release(chunk);
    permits.put(chunk, new Permit(entries, nanos));
    allEntries += entries;
  }

  private void releaseStalled(long nanos) {
    for (Iterator<Permit> oldest = permits.values().iterator(); oldest.hasNext(); ) {
      Permit permit = oldest.next();
      if (nanos - permit.sinceNanos() < STALL_TIMEOUT.toNanos()) {
        return;
      }
      allEntries -= permit.entries();
      oldest.remove();
    }
  }

  /** Releases a chunk's permit, if it has one. */
  synchronized void release(ChunkId chunk) {
    Permit permit = permits.remove(chunk);
    allEntries -= permit == null ? 0 : permit.entries();
  }
}
