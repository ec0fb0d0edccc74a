package dev.ringo.throttle;

import dev.ringo.ring.ChunkId;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Limits the total size of the chunks that are being copied. A permit expires without progress, so
 * that a stalled copy does not block the others. Times are those of {@link System#nanoTime}.
 * Thread-safe.
 */
public final class Permits {

  private record Permit(long size, long sinceNanos) {}

  private final long stallNanos;

  /** In the order of their last progress. */
  private final Map<ChunkId, Permit> permits = new LinkedHashMap<>();

  private final Map<ChunkId, Runnable> waiters = new LinkedHashMap<>();
  private long totalSize;

  public Permits(Duration stallTimeout) {
    this.stallNanos = stallTimeout.toNanos();
  }

  /**
   * Acquires a permit for a chunk, unless it has one. Returns false if the chunk has to wait.
   *
   * @param size the chunk's size, in the caller's unit
   * @param maxSize the limit for all chunks together; a single chunk may be larger
   */
  public synchronized boolean tryAcquire(ChunkId chunk, long size, long maxSize, long nanos) {
    releaseStalled(nanos);
    if (!permits.containsKey(chunk) && (permits.isEmpty() || totalSize + size <= maxSize)) {
      advance(chunk, size, nanos);
    }
    return permits.containsKey(chunk);
  }

  /**
   * Like {@link #tryAcquire}, but a chunk that has to wait is queued until it calls {@link
   * #release}.
   *
   * @param wake called when it is the chunk's turn to try again; must not block
   */
  public synchronized boolean acquireOrQueue(
      ChunkId chunk, long size, long maxSize, long nanos, Runnable wake) {
    boolean isAcquired = tryAcquire(chunk, size, maxSize, nanos);
    if (!isAcquired) {
      waiters.put(chunk, wake);
    }
    return isAcquired;
  }

  /** Records progress. A copy that has started never waits: only its completion frees memory. */
  public synchronized void advance(ChunkId chunk, long size, long nanos) {
    remove(chunk);
    permits.put(chunk, new Permit(size, nanos));
    totalSize += size;
  }

  private void releaseStalled(long nanos) {
    for (Iterator<Permit> oldest = permits.values().iterator(); oldest.hasNext(); ) {
      Permit permit = oldest.next();
      if (nanos - permit.sinceNanos() < stallNanos) {
        return;
      }
      totalSize -= permit.size();
      oldest.remove();
    }
  }

  /** Releases a chunk's permit, or ends its wait for one. */
  public synchronized void release(ChunkId chunk) {
    if (remove(chunk) && !waiters.isEmpty()) {
      waiters.remove(waiters.keySet().iterator().next()).run();
    }
  }

  private boolean remove(ChunkId chunk) {
    waiters.remove(chunk);
    Permit permit = permits.remove(chunk);
    totalSize -= permit == null ? 0 : permit.size();
    return permit != null;
  }
}
