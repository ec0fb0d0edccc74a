package dev.ringo.cluster;

import akka.cluster.UniqueAddress;
import java.util.LinkedHashMap;
import java.util.Map;

/** The last processes that one actor system reached or proved dead. Thread-safe. */
final class DeathProofs {

  private static final int MOST = 4_096;

  /** Times of the proofs, in {@link System#nanoTime()}. */
  private final Map<UniqueAddress, Long> provenNanos = bounded();

  private final Map<UniqueAddress, Long> reachedNanos = bounded();

  private static <K> Map<K, Long> bounded() {
    return new LinkedHashMap<>() {
      private static final long serialVersionUID = 1L;

      @Override
      protected boolean removeEldestEntry(Map.Entry<K, Long> eldest) {
        return size() > MOST;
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
