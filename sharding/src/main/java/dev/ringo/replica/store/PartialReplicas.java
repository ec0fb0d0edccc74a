package dev.ringo.replica.store;

import dev.ringo.ring.ChunkId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The new replicas on a node's disk that are still catching up. Each has its index in memory until
 * it is complete. The oldest one has priority and the others share a limit, so that together they
 * cannot use up the memory before any is complete. One that stalls, as on a lost blob, loses its
 * priority but keeps its memory, so a second limit bounds what such replicas accumulate.
 * Thread-safe.
 */
public final class PartialReplicas {

  /** Time without an append after which the oldest replica loses its priority. */
  static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

  private record Partial(long bytes, long lastRequestNanos) {}

  private final long sharedBytes;
  private final long maxStalledBytes;

  /** The oldest first. */
  private final Map<ChunkId, Partial> replicas = new LinkedHashMap<>();

  private long allBytes;

  /**
   * @param sharedBytes the memory for all replicas but the oldest
   * @param maxStalledBytes the memory of the others above which only the largest replica gets
   *     priority
   */
  PartialReplicas(long sharedBytes, long maxStalledBytes) {
    this.maxStalledBytes = maxStalledBytes;
    this.sharedBytes = sharedBytes;
  }

  /**
   * Lets a replica grow. Returns false if it has to wait.
   *
   * @param bytes the memory that the replica takes now
   * @param more the memory that an append would add
   */
  public synchronized boolean grow(ChunkId chunk, long bytes, long more, long nanos) {
    put(chunk, new Partial(bytes, nanos));
    Map.Entry<ChunkId, Partial> oldest = oldest();
    while (nanos - oldest.getValue().lastRequestNanos() >= IDLE_TIMEOUT.toNanos()) {
      moveToEnd(oldest.getKey());
      oldest = oldest();
    }
    boolean isOldest = oldest.getKey().equals(chunk);
    long otherBytes = allBytes - oldest.getValue().bytes();
    boolean mayGrow =
        isOldest
            ? otherBytes <= maxStalledBytes
                || replicas.values().stream().allMatch(it -> it.bytes() <= bytes)
            : otherBytes + more <= sharedBytes;
    if (mayGrow) {
      put(chunk, new Partial(bytes + more, nanos));
    } else if (isOldest) {
      moveToEnd(chunk);
    }
    return mayGrow;
  }

  /** Counts the memory of a replica that cannot grow now. This gives it no priority. */
  public synchronized void addStalled(ChunkId chunk, long bytes, long nanos) {
    if (!replicas.containsKey(chunk)) {
      put(chunk, new Partial(bytes, nanos - IDLE_TIMEOUT.toNanos()));
    }
  }

  private void moveToEnd(ChunkId chunk) {
    replicas.put(chunk, replicas.remove(chunk));
  }

  private Map.Entry<ChunkId, Partial> oldest() {
    return replicas.entrySet().iterator().next();
  }

  private void put(ChunkId chunk, Partial now) {
    Partial before = replicas.put(chunk, now);
    allBytes += now.bytes() - (before == null ? 0 : before.bytes());
  }

  /** Removes a replica that is complete, or has stopped. */
  public synchronized void remove(ChunkId chunk) {
    Partial before = replicas.remove(chunk);
    allBytes -= before == null ? 0 : before.bytes();
  }
}
