package dev.ringo.catalog;

import akka.cluster.ddata.Key;
import dev.ringo.ring.DomainName;
import java.util.HashMap;
import java.util.Map;

/**
 * Catalog entries that wait for the replicator. They are coalesced, so that its mailbox has at most
 * one update per bucket however many domains and chunks are published. Thread-safe.
 */
final class PendingEntries {

  private final Map<Key<Bucket>, Map<DomainName, CatalogEntry>> byBucket = new HashMap<>();

  /** Adds an entry. Returns true if the caller has to request an update of the bucket. */
  synchronized boolean add(Key<Bucket> key, CatalogEntry entry) {
    boolean isFirst = !byBucket.containsKey(key);
    byBucket
        .computeIfAbsent(key, any -> new HashMap<>())
        .merge(entry.domain(), entry, CatalogEntry::merge);
    return isFirst;
  }

  /** Returns a bucket with its pending entries. To be called once for each requested update. */
  synchronized Bucket drainInto(Key<Bucket> key, Bucket bucket) {
    Bucket updated = bucket;
    for (CatalogEntry entry : byBucket.remove(key).values()) {
      updated = updated.with(entry);
    }
    return updated;
  }
}
