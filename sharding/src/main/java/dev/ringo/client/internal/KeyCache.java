package dev.ringo.client.internal;

import dev.ringo.ring.DomainName;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * An LRU cache of which sealed chunks contain a key. Entries expire, because a sealed chunk's log
 * may be replaced when a network partition heals. Thread-safe.
 */
final class KeyCache {

  /**
   * The chunks that are known to have a key.
   *
   * @param chunks how many of the domain's first chunks were searched
   * @param containing the numbers of those that have the key, ascending
   * @param untilNanos the time at which this expires
   */
  record Locations(long chunks, long[] containing, long untilNanos) {

    Locations(long chunks, long[] containing) {
      this(chunks, containing, System.nanoTime() + TTL.toNanos());
    }

    /** Whether a chunk is known not to contain the key. */
    boolean isAbsentFrom(long number) {
      return number < chunks && Arrays.binarySearch(containing, number) < 0;
    }
  }

  private record Key(DomainName domain, ByteBuffer key) {}

  private static final int MAX_KEY_BYTES = 256;
  private static final int MAX_CHUNKS = 16;
  private static final Duration TTL = Duration.ofMinutes(1);

  private final Map<Key, Locations> lru;

  /**
   * @param max maximum number of cached keys; 0 disables the cache
   */
  KeyCache(int max) {
    lru =
        new LinkedHashMap<>(16, 0.75f, true) {
          private static final long serialVersionUID = 1L;

          @Override
          protected boolean removeEldestEntry(Map.Entry<Key, Locations> eldest) {
            return size() > max;
          }
        };
  }

  synchronized Optional<Locations> find(DomainName domain, byte[] key) {
    return Optional.ofNullable(lru.get(new Key(domain, ByteBuffer.wrap(key))))
        .filter(known -> System.nanoTime() - known.untilNanos() < 0);
  }

  /** Caches the result of a get, unless it is too large. */
  synchronized void put(DomainName domain, byte[] key, Locations known) {
    if (key.length > MAX_KEY_BYTES || known.containing().length > MAX_CHUNKS) {
      return;
    }
    lru.put(new Key(domain, ByteBuffer.wrap(key.clone())), known);
  }
}
