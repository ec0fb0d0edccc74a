package dev.ringo.replica.store;

import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.storage.log.StoredLog;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;

/**
 * The replicas of a node, with a separate view of the replicas of domains, whose files are scrubbed
 * and repaired. Thread-safe, if each replica is put and removed by one thread.
 */
public final class NodeReplicas extends ConcurrentSkipListMap<ChunkId, PublishedReplica>
    implements PublishedReplicas {

  private static final long serialVersionUID = 1L;

  private final transient NavigableMap<ChunkId, PublishedReplica> ofDomains =
      new ConcurrentSkipListMap<>();

  private final transient Map<DomainName, NavigableMap<Long, PublishedReplica>> byDomain =
      new ConcurrentHashMap<>();
  private final transient List<ReplicaListener> listeners = new CopyOnWriteArrayList<>();

  /** The keys are the damaged replicas, and those that were repaired since the last query. */
  private final transient Map<ChunkId, Boolean> damaged = new ConcurrentHashMap<>();

  /** The names for which two replicas have had one number, as a recovery has lost a creation. */
  private final transient Set<DomainName> ambiguous = ConcurrentHashMap.newKeySet();

  private final transient Set<ChunkId> toSeal = ConcurrentHashMap.newKeySet();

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
          PublishedReplica hidden = chunks.put(replica.info().number(), replica);
          if (hidden != null && hidden.info().creation() != replica.info().creation()) {
            ambiguous.add(domain);
          }
          return chunks;
        });
    PublishedReplica previous = super.put(chunk, replica);
    if (previous == null || !isOrdinaryAppend(previous, replica)) {
      if (replica.entries() instanceof StoredLog log) {
        log.damage().onFound(() -> changed(chunk));
      }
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
        && before.promised().equals(after.promised());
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
            if (ambiguous.contains(domain)) {
              values().stream()
                  .filter(other -> other.info().domain().equals(domain))
                  .forEach(other -> chunks.putIfAbsent(other.info().number(), other));
            }
            return chunks.isEmpty() ? null : chunks;
          });
      changed((ChunkId) chunk);
    }
    return removed;
  }

  @Override
  public void subscribe(ReplicaListener listener) {
    listeners.add(listener);
    keySet().forEach(listener::onChange);
  }

  @Override
  public List<PublishedReplica> damaged() {
    damaged.keySet().forEach(this::updateDamaged);
    return damaged.keySet().stream().map(this::get).filter(Objects::nonNull).toList();
  }

  /** Atomic, so that a check from before new damage was found cannot remove its mark. */
  private void updateDamaged(ChunkId chunk) {
    damaged.compute(
        chunk,
        (same, before) -> {
          PublishedReplica replica = get(chunk);
          return (replica != null && replica.entries().damageCount() > 0) ? true : null;
        });
  }

  public void changed(ChunkId chunk) {
    updateDamaged(chunk);
    listeners.forEach(listener -> listener.onChange(chunk));
  }

  public void requestSeal(ChunkId chunk) {
    toSeal.removeIf(earlier -> replicaOf(earlier).filter(it -> !it.isSealed()).isEmpty());
    toSeal.add(chunk);
    changed(chunk);
  }

  public boolean isSealRequested(ChunkId chunk) {
    return toSeal.contains(chunk);
  }

  public NavigableMap<Long, PublishedReplica> ofDomain(DomainName domain) {
    return Collections.unmodifiableNavigableMap(
        byDomain.getOrDefault(domain, Collections.emptyNavigableMap()));
  }

  /** Returns the replica that clients may read; null if there is none, or its domain is deleted. */
  public PublishedReplica readable(ChunkId chunk, Predicate<DomainName> isDeleted) {
    PublishedReplica replica = get(chunk);
    return replica == null || isDeleted.test(replica.info().domain()) ? null : replica;
  }

  @Override
  public NavigableMap<ChunkId, PublishedReplica> ofDomains() {
    return Collections.unmodifiableNavigableMap(ofDomains);
  }

  @Override
  public Optional<PublishedReplica> replicaOf(ChunkId chunk) {
    return Optional.ofNullable(get(chunk));
  }
}
