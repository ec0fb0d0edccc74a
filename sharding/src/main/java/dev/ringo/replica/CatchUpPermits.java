package dev.ringo.replica;

import dev.ringo.ring.ChunkId;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Limits how many closed chunks catch up a new replica on one node, which has memory for only a few
 * incomplete replicas. It would reject appends to any others, which the owners would have to buffer
 * and resend indefinitely. The owners on a node share one instance per target node, and the target
 * has one for the chunks that it receives as files. Thread-safe.
 */
public final class CatchUpPermits {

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
  public synchronized boolean tryAcquire(ChunkId chunk, long entries, long maxEntries, long nanos) {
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
  public synchronized void advance(ChunkId chunk, long entries, long nanos) {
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
  public synchronized void release(ChunkId chunk) {
    Permit permit = permits.remove(chunk);
    allEntries -= permit == null ? 0 : permit.entries();
  }
}
