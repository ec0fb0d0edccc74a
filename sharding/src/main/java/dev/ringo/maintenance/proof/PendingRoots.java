package dev.ringo.maintenance.proof;

import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The closed chunks that a node owns or has owned, as long as it has their replicas, and for each
 * domain the one up to which roots have to be recorded. Times are nanoseconds. Pure; not
 * thread-safe.
 */
final class PendingRoots {

  private static final Duration MIN_BACKOFF = Duration.ofSeconds(1);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(30);

  private record Pending(ChunkInfo chunk, long due, Duration backoff) {
    Pending postponed(long now) {
      Duration next = Collections.min(List.of(backoff.multipliedBy(2), MAX_BACKOFF));
      return new Pending(chunk, now + backoff.toNanos(), next);
    }
  }

  private final Map<ChunkId, ChunkInfo> owned = new HashMap<>();
  private final Map<DomainName, Pending> pending = new HashMap<>();

  Optional<ChunkInfo> find(ChunkId id) {
    return Optional.ofNullable(owned.get(id));
  }

  /** Notes a local replica, which may have replaced one with another creation id. */
  void onPublished(ChunkId id, ChunkInfo chunk, boolean needsRoot, long now) {
    if (!chunk.equals(owned.get(id))) {
      onRemoved(id, now);
      if (needsRoot) {
        owned.put(id, chunk);
        schedule(chunk, now);
      }
    }
  }

  /** Gives up a chunk, but not the earlier ones whose roots would have been recorded with it. */
  void onRemoved(ChunkId id, long now) {
    ChunkInfo chunk = owned.remove(id);
    Pending next = chunk == null ? null : pending.get(chunk.domain());
    if (next != null && next.chunk().equals(chunk)) {
      pending.remove(chunk.domain());
      owned.values().stream()
          .filter(other -> other.domain().equals(chunk.domain()))
          .forEach(other -> schedule(other, now));
    }
  }

  void scheduleAll(long now) {
    owned.values().forEach(chunk -> schedule(chunk, now));
  }

  private void schedule(ChunkInfo chunk, long now) {
    pending.merge(
        chunk.domain(),
        new Pending(chunk, now, MIN_BACKOFF),
        (known, fresh) -> known.chunk().number() > chunk.number() ? known : fresh);
  }

  List<ChunkInfo> due(long now) {
    return pending.values().stream().filter(it -> now - it.due() >= 0).map(Pending::chunk).toList();
  }

  void complete(DomainName domain) {
    pending.remove(domain);
  }

  void postpone(DomainName domain, long now) {
    pending.computeIfPresent(domain, (key, next) -> next.postponed(now));
  }
}
