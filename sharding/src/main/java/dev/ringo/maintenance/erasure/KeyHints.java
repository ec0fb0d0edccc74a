package dev.ringo.maintenance.erasure;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Scheduler;
import dev.ringo.format.file.Erasure;
import java.time.Duration;
import java.util.Optional;

/**
 * The keys that are about to be erased, by erasure id. They exist only in memory and must never be
 * logged. A missing hint makes an erasure slower, but not less complete. Thread-safe.
 */
final class KeyHints {

  private static final int MAX_KEYS = 4096;
  private static final Duration MAX_AGE = Duration.ofMinutes(10);

  private final Cache<String, byte[]> keys =
      Caffeine.newBuilder()
          .maximumSize(MAX_KEYS)
          .expireAfterWrite(MAX_AGE)
          // Keys whose erasure never arrives must leave the memory without another access.
          .scheduler(Scheduler.systemScheduler())
          .executor(Runnable::run)
          .build();

  void add(String erasureId, byte[] key) {
    keys.put(erasureId, key);
  }

  Optional<byte[]> keyOf(Erasure erasure) {
    return Optional.ofNullable(keys.getIfPresent(erasure.id()));
  }

  void remove(Erasure erasure) {
    keys.invalidate(erasure.id());
  }
}
