package dev.ringo.replica.store;

import dev.ringo.ring.ChunkId;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Limits how many closed chunks catch up a new replica on one node, which has memory for only a few
 * incomplete replicas. It would reject appends to any others, which the owners would have to buffer
 * and resend indefinitely. The owners on a node share one instance per target node, and the target
 * has its own for the chunks that it receives as files. Thread-safe.
 */
public final class CatchUpPermits {

  /** Time without progress after which a chunk no longer keeps others waiting. */
  public static final Duration STALL_TIMEOUT = Duration.ofSeconds(30);

  private record Permit(long size, long sinceNanos) {}

  /** In the order of their last progress. */
  private final Map<ChunkId, Permit> permits = new LinkedHashMap<>();

  private long totalSize;

  /**
   * Acquires a permit for a chunk. Returns false if the chunk has to wait.
   *
   * @param size the chunk's size, in entries or bytes
   * @param maxSize the limit for all chunks together; a single chunk may be larger
   */
  public synchronized boolean tryAcquire(ChunkId chunk, long size, long maxSize, long nanos) {
    releaseStalled(nanos);
    boolean hasCapacity = permits.isEmpty() || totalSize + size <= maxSize;
    if (hasCapacity) {
      advance(chunk, size, nanos);
    }
    return hasCapacity;
  }

  /**
   * Records progress. A catch-up that has started never waits, because only its completion frees
   * memory.
   */
  public synchronized void advance(ChunkId chunk, long size, long nanos) {
    release(chunk);
    permits.put(chunk, new Permit(size, nanos));
    totalSize += size;
  }

  private void releaseStalled(long nanos) {
    for (Iterator<Permit> oldest = permits.values().iterator(); oldest.hasNext(); ) {
      Permit permit = oldest.next();
      if (nanos - permit.sinceNanos() < STALL_TIMEOUT.toNanos()) {
        return;
      }
      totalSize -= permit.size();
      oldest.remove();
    }
  }

  /** Releases a chunk's permit, if it has one. */
  public synchronized void release(ChunkId chunk) {
    Permit permit = permits.remove(chunk);
    totalSize -= permit == null ? 0 : permit.size();
  }
}
