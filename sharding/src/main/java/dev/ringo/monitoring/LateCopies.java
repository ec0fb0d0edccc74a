package dev.ringo.monitoring;

import dev.ringo.replica.PublishedCopy;
import dev.ringo.ring.ChunkId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/** The copies that have lacked entries for longer than these take to arrive. */
final class LateCopies {

  private static final Duration UNDER_WAY = Duration.ofSeconds(3);

  /** An index that a copy had not reached yet at a time. */
  private record Lack(long index, long sinceNanos) {}

  private final Map<ChunkId, Lack> lacks = new HashMap<>();

  /** Forgets the copies that this node has no more. */
  void keepOnly(Predicate<ChunkId> isHere) {
    lacks.keySet().removeIf(isHere.negate());
  }

  /** Whether a copy still lacks an entry that it lacked some seconds ago. */
  boolean isLate(PublishedCopy copy, long nowNanos) {
    ChunkId chunk = copy.info().id();
    Lack known = lacks.get(chunk);
    if (copy.lacks() == 0) {
      lacks.remove(chunk);
      return false;
    } else if (known == null || copy.log().last() >= known.index()) {
      lacks.put(chunk, new Lack(copy.ownersCommitted(), nowNanos));
      return false;
    }
    return nowNanos - known.sinceNanos() > UNDER_WAY.toNanos();
  }
}
