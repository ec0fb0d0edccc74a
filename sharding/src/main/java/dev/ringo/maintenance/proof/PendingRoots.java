package dev.ringo.maintenance.proof;

import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The closed chunks that a node owns or has owned, as long as it has their replicas, and for each
 * domain the one up to which roots have to be recorded. Pure; not thread-safe.
 */
final class PendingRoots {

  private final Map<ChunkId, ChunkInfo> owned = new HashMap<>();
  private final Map<DomainName, ChunkInfo> pending = new HashMap<>();
  private final Consumer<DomainName> onPending;

  /**
   * @param onPending is told when a domain has roots to record
   */
  PendingRoots(Consumer<DomainName> onPending) {
    this.onPending = onPending;
  }

  Optional<ChunkInfo> find(ChunkId id) {
    return Optional.ofNullable(owned.get(id));
  }

  /** Notes a local replica, which may have replaced one with another creation id. */
  void onPublished(ChunkId id, ChunkInfo chunk, boolean needsRoot) {
    if (!chunk.equals(owned.get(id))) {
      onRemoved(id);
      if (needsRoot) {
        owned.put(id, chunk);
        schedule(chunk);
      }
    }
  }

  /** Gives up a chunk, but not the earlier ones whose roots would have been recorded with it. */
  void onRemoved(ChunkId id) {
    ChunkInfo chunk = owned.remove(id);
    if (chunk != null && pending.remove(chunk.domain(), chunk)) {
      owned.values().stream()
          .filter(other -> other.domain().equals(chunk.domain()))
          .forEach(this::schedule);
    }
  }

  void scheduleAll() {
    owned.values().forEach(this::schedule);
  }

  private void schedule(ChunkInfo chunk) {
    pending.merge(
        chunk.domain(), chunk, (known, fresh) -> known.number() > fresh.number() ? known : fresh);
    onPending.accept(chunk.domain());
  }

  /** Returns the chunk up to which a domain's roots have to be recorded. */
  Optional<ChunkInfo> lastOf(DomainName domain) {
    return Optional.ofNullable(pending.get(domain));
  }

  void complete(DomainName domain) {
    pending.remove(domain);
  }
}
