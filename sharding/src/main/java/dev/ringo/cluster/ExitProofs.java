package dev.ringo.cluster;

import akka.cluster.UniqueAddress;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The processes that an actor system most recently reached or proved to have exited. Thread-safe.
 */
final class ExitProofs {

  private static final int MAX_ENTRIES = 4_096;

  /** Times of the proofs, in {@link System#nanoTime()}. */
  private final Map<UniqueAddress, Long> provenNanos = bounded();

  private final Map<UniqueAddress, Long> reachedNanos = bounded();

  private static <K> Map<K, Long> bounded() {
    return new LinkedHashMap<>() {
      private static final long serialVersionUID = 1L;

      @Override
      protected boolean removeEldestEntry(Map.Entry<K, Long> eldest) {
        return size() > MAX_ENTRIES;
      }
    };
  }

  synchronized void reached(UniqueAddress member, long now) {
    reachedNanos.putIfAbsent(member, now);
  }

  synchronized boolean hasReached(UniqueAddress member) {
    return reachedNanos.containsKey(member);
  }

  synchronized void add(UniqueAddress member, long now) {
    provenNanos.putIfAbsent(member, now);
  }

  synchronized boolean has(UniqueAddress member) {
    return provenNanos.containsKey(member);
  }
}
