package dev.ringo.replica.host;

import dev.ringo.ring.ChunkId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The latest request of each chunk that waits for the node's metadata image. The oldest are
 * discarded, because owners repeat them. Not thread-safe.
 */
final class ParkedRequests<R> {

  private static final int MAX_CHUNKS = 4096;

  private final Map<ChunkId, R> requests = new LinkedHashMap<>();

  /** Returns false if the request replaces an earlier one. */
  boolean park(ChunkId chunk, R request) {
    boolean isFirst = requests.put(chunk, request) == null;
    if (requests.size() > MAX_CHUNKS) {
      requests.remove(requests.keySet().iterator().next());
    }
    return isFirst;
  }

  Optional<R> take(ChunkId chunk) {
    return Optional.ofNullable(requests.remove(chunk));
  }
}
