package dev.ringo.monitoring;

import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.ring.DomainName;
import dev.ringo.storage.log.LocalLog;

/**
 * The entries of a domain, or the keys of a table, and their bytes, counting one replica of each
 * chunk.
 *
 * @param bytes of keys and values, without those that deleting objects cannot free
 * @param chunks number of chunks counted
 */
public record DomainSize(DomainName domain, long entries, long bytes, long chunks) {

  static DomainSize of(PublishedReplica replica) {
    LocalLog log = replica.entries();
    long bytes = Math.max(0, log.entryBytes() - log.bookkeepingBytes());
    return new DomainSize(replica.info().domain(), log.entries(), bytes, 1);
  }

  /** Adds other chunks of the same domain. */
  public DomainSize plus(DomainSize others) {
    return new DomainSize(
        domain, entries + others.entries, bytes + others.bytes, chunks + others.chunks);
  }

  DomainSize minus(DomainSize part) {
    return new DomainSize(domain, entries - part.entries, bytes - part.bytes, chunks - part.chunks);
  }
}
