package dev.ringo.monitoring;

import dev.ringo.replica.PublishedReplica;
import dev.ringo.ring.ChunkId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/** Tracks replicas that have lagged for longer than replication normally takes. */
final class LaggingReplicas {

  private static final Duration MAX_LAG = Duration.ofSeconds(3);

  /** An index that a replica had not reached at the given time. */
  private record Lag(long index, long sinceNanos) {}

  private final Map<ChunkId, Lag> lags = new HashMap<>();

  /** Forgets the replicas that this node no longer has. */
  void retainOnly(Predicate<ChunkId> isLocal) {
    lags.keySet().removeIf(isLocal.negate());
  }

  /** Whether a replica is still missing an entry that it was missing a few seconds ago. */
  boolean isLagging(PublishedReplica replica, long nowNanos) {
    ChunkId chunk = replica.info().id();
    Lag known = lags.get(chunk);
    if (replica.lag() == 0) {
      lags.remove(chunk);
      return false;
    } else if (known == null || replica.log().last() >= known.index()) {
      lags.put(chunk, new Lag(replica.ownersCommitted(), nowNanos));
      return false;
    }
    return nowNanos - known.sinceNanos() > MAX_LAG.toNanos();
  }
}
