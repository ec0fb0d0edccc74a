package dev.ringo.replica;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;

/**
 * The replicas of a node, with a separate view of the replicas of domains, whose files are scrubbed
 * and repaired. Thread-safe, if each replica is put and removed by one thread.
 */
final class NodeReplicas extends ConcurrentSkipListMap<ChunkId, PublishedReplica> {

  private static final long serialVersionUID = 1L;

  private final transient NavigableMap<ChunkId, PublishedReplica> ofDomains =
      new ConcurrentSkipListMap<>();

  private final transient Map<DomainName, NavigableMap<Long, PublishedReplica>> byDomain =
      new ConcurrentHashMap<>();
  private final transient List<ReplicaListener> listeners = new CopyOnWriteArrayList<>();

  @Override
  public PublishedReplica put(ChunkId chunk, PublishedReplica replica) {
    if (!replica.info().isTable()) {
      ofDomains.put(chunk, replica);
    }
    byDomain.compute(
        replica.info().domain(),
        (domain, known) -> {
          NavigableMap<Long, PublishedReplica> chunks =
              known == null ? new ConcurrentSkipListMap<>() : known;
          chunks.put(replica.info().number(), replica);
          return chunks;
        });
    PublishedReplica previous = super.put(chunk, replica);
    if (previous == null || !isOrdinaryAppend(previous, replica)) {
      changed(chunk);
    }
    return previous;
  }

  private static boolean isOrdinaryAppend(PublishedReplica before, PublishedReplica after) {
    return before.entries().equals(after.entries())
        && before.seal() == after.seal()
        && before.isClosed() == after.isClosed()
        && (before.lag() == 0) == (after.lag() == 0)
        && before.replica().equals(after.replica())
        && before.promised().equals(after.promised())
        && before.replicaSetAt().equals(after.replicaSetAt());
  }

  @Override
  public PublishedReplica remove(Object chunk) {
    ofDomains.remove(chunk);
    PublishedReplica removed = super.remove(chunk);
    if (removed != null) {
      byDomain.computeIfPresent(
          removed.info().domain(),
          (domain, chunks) -> {
            chunks.remove(removed.info().number());
            return chunks.isEmpty() ? null : chunks;
          });
      changed((ChunkId) chunk);
    }
    return removed;
  }

  void subscribe(ReplicaListener listener) {
    listeners.add(listener);
    keySet().forEach(listener::onChange);
  }

  void changed(ChunkId chunk) {
    listeners.forEach(listener -> listener.onChange(chunk));
  }

  NavigableMap<Long, PublishedReplica> ofDomain(DomainName domain) {
    return Collections.unmodifiableNavigableMap(
        byDomain.getOrDefault(domain, Collections.emptyNavigableMap()));
  }

  /** Returns the replica that clients may read; null if there is none, or its domain is deleted. */
  PublishedReplica readable(ChunkId chunk, Predicate<DomainName> isDeleted) {
    PublishedReplica replica = get(chunk);
    return replica == null || isDeleted.test(replica.info().domain()) ? null : replica;
  }

  NavigableMap<ChunkId, PublishedReplica> ofDomains() {
    return Collections.unmodifiableNavigableMap(ofDomains);
  }
}
