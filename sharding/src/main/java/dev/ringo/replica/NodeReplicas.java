package dev.ringo.replica;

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

  @Override
  public PublishedReplica put(ChunkId chunk, PublishedReplica replica) {
    if (!replica.info().isTable()) {
      ofDomains.put(chunk, replica);
    }
    return super.put(chunk, replica);
  }

  @Override
  public PublishedReplica remove(Object chunk) {
    ofDomains.remove(chunk);
    return super.remove(chunk);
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
