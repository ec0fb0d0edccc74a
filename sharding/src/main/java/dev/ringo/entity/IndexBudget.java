package dev.ringo.entity;

import dev.ringo.ring.ChunkId;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Seals a node's largest open chunks while their indexes take more memory than is free, as HBase
 * flushes its largest memstores. A seal moves an index to a file, whereas an evicted index would
 * have to be rebuilt from the whole log. Pure; not thread-safe.
 */
final class IndexBudget {

  /** A smaller index is not worth another chunk. The {@link OwnerBudget} limits their number. */
  static final long MIN_BYTES = 16 * 1024;

  /** The time after which a seal is no longer expected to free memory, as in an offline chunk. */
  static final Duration SEAL_TIMEOUT = Duration.ofSeconds(30);

  private final Consumer<ChunkId> seal;
  private final Map<ChunkId, Long> requestedNanos = new HashMap<>();

  IndexBudget(Consumer<ChunkId> seal) {
    this.seal = seal;
  }

  /**
   * Requests the seals that are due, and returns the bytes that all pending ones will free.
   *
   * @param indexes the bytes of each index in the heap
   * @param freeBytes negative if the memory limit is exceeded
   */
  long enforce(Map<ChunkId, Long> indexes, long freeBytes, long nowNanos) {
    requestedNanos.keySet().retainAll(indexes.keySet());
    long sealing =
        requestedNanos.keySet().stream()
            .filter(it -> nowNanos - requestedNanos.get(it) < SEAL_TIMEOUT.toNanos())
            .mapToLong(indexes::get)
            .sum();
    List<ChunkId> largestFirst =
        indexes.keySet().stream()
            .filter(it -> indexes.get(it) >= MIN_BYTES && !requestedNanos.containsKey(it))
            .sorted(Comparator.comparing(indexes::get, Comparator.reverseOrder()))
            .toList();
    long open = largestFirst.stream().mapToLong(indexes::get).sum();
    for (ChunkId chunk : largestFirst) {
      if (open > freeBytes + sealing) {
        open -= indexes.get(chunk);
        sealing += indexes.get(chunk);
        requestedNanos.put(chunk, nowNanos);
        seal.accept(chunk);
      }
    }
    return sealing;
  }
}
