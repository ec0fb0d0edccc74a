package dev.ringo.death;

import akka.cluster.UniqueAddress;
import akka.event.EventStream;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.WeakHashMap;

/** The last processes that one actor system reached or proved dead. Thread-safe. */
final class DeathProofs {

  private static final int MOST = 4_096;

  /** The proofs by event stream, the only part of the actor system that Akka's detectors get. */
  private static final Map<EventStream, DeathProofs> BY_STREAM =
      Collections.synchronizedMap(new WeakHashMap<>());

  /** Times of the proofs, in {@link System#nanoTime()}. */
  private final Map<UniqueAddress, Long> provenNanos = bounded();

  private final Map<UniqueAddress, Long> reachedNanos = bounded();

  /** Time of the last proof for each address. */
  private final Map<String, Long> newestNanos = bounded();

  static DeathProofs of(EventStream stream) {
    return BY_STREAM.computeIfAbsent(stream, one -> new DeathProofs());
  }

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
    newestNanos.put(member.address().toString(), now);
  }

  synchronized boolean has(UniqueAddress member) {
    return provenNanos.containsKey(member);
  }

  /** Whether a process at this address was proven dead after a time. */
  synchronized boolean hasAfter(long nanos, String address) {
    Long proven = newestNanos.get(address);
    return proven != null && proven - nanos > 0;
  }
}
