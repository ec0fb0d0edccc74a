package dev.ringo.replica;

import dev.ringo.ring.ChunkId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The new copies on a node's disk that are still being filled. Each has its index in memory until
 * it is complete. The oldest one may always grow and the others share a limit, so that together
 * they cannot use up the memory before any is complete. Thread-safe.
 */
final class PartialCopies {

  /** Time without an append after which the oldest copy counts as the newest. */
  static final Duration SILENT = Duration.ofSeconds(30);

  private record Partial(long bytes, long askedNanos) {}

  private final long sharedBytes;

  /** The oldest first. */
  private final Map<ChunkId, Partial> copies = new LinkedHashMap<>();

  private long allBytes;

  /**
   * @param sharedBytes the memory for all copies but the oldest
   */
  PartialCopies(long sharedBytes) {
    this.sharedBytes = sharedBytes;
  }

  /**
   * Lets a copy grow. Returns false if it has to wait.
   *
   * @param bytes the memory that the copy takes now
   * @param more the memory that an append would add
   */
  synchronized boolean grow(ChunkId chunk, long bytes, long more, long nanos) {
    put(chunk, new Partial(bytes, nanos));
    Map.Entry<ChunkId, Partial> oldest = oldest();
    while (nanos - oldest.getValue().askedNanos() >= SILENT.toNanos()) {
      copies.put(oldest.getKey(), copies.remove(oldest.getKey()));
      oldest = oldest();
    }
    boolean mayGrow =
        oldest.getKey().equals(chunk) || allBytes - oldest.getValue().bytes() + more <= sharedBytes;
    if (mayGrow) {
      put(chunk, new Partial(bytes + more, nanos));
    }
    return mayGrow;
  }

  private Map.Entry<ChunkId, Partial> oldest() {
    return copies.entrySet().iterator().next();
  }

  private void put(ChunkId chunk, Partial now) {
    Partial before = copies.put(chunk, now);
    allBytes += now.bytes() - (before == null ? 0 : before.bytes());
  }

  /** Removes a copy that is complete, or has stopped. */
  synchronized void remove(ChunkId chunk) {
    Partial before = copies.remove(chunk);
    allBytes -= before == null ? 0 : before.bytes();
  }
}
