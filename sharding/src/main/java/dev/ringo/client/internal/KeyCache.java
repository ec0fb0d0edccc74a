package dev.ringo.client.internal;

import dev.ringo.ring.DomainName;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A cache of the sealed chunks that have a key, for the keys read last. Its entries expire: when
 * the parts of a split cluster merge, another log may replace that of a sealed chunk. Thread-safe.
 */
final class KeyCache {

  /**
   * The chunks that are known to have a key.
   *
   * @param chunks how many of the domain's first chunks were searched
   * @param with the numbers of those that have the key, ascending
   * @param untilNanos the time at which this expires
   */
  record Known(long chunks, long[] with, long untilNanos) {

    Known(long chunks, long[] with) {
      this(chunks, with, System.nanoTime() + LIFETIME.toNanos());
    }

    /** Whether a chunk is known to lack the key. */
    boolean isWithout(long number) {
      return number < chunks && Arrays.binarySearch(with, number) < 0;
    }
  }

  private record Key(DomainName domain, ByteBuffer key) {}

  private static final int MOST_KEY_BYTES = 256;
  private static final int MOST_CHUNKS = 16;
  private static final Duration LIFETIME = Duration.ofMinutes(1);

  private final Map<Key, Known> newestLast;

  /**
   * @param most keys to remember; 0 for none
   */
  KeyCache(int most) {
    newestLast =
        new LinkedHashMap<>(16, 0.75f, true) {
          private static final long serialVersionUID = 1L;

          @Override
          protected boolean removeEldestEntry(Map.Entry<Key, Known> eldest) {
            return size() > most;
          }
        };
  }

  synchronized Optional<Known> find(DomainName domain, byte[] key) {
    return Optional.ofNullable(newestLast.get(new Key(domain, ByteBuffer.wrap(key))))
        .filter(known -> System.nanoTime() - known.untilNanos() < 0);
  }

  /** Remembers the result of a get, unless it would take much memory. */
  synchronized void put(DomainName domain, byte[] key, Known known) {
    if (key.length > MOST_KEY_BYTES || known.with().length > MOST_CHUNKS) {
      return;
    }
    newestLast.put(new Key(domain, ByteBuffer.wrap(key.clone())), known);
  }
}
