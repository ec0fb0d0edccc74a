package dev.ringo.catalog;

import dev.ringo.retention.RetentionPolicy;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** The catalog as one node knows it, sorted by name. Thread-safe. */
class CatalogView {

  /** Keyed by user-visible name. */
  private final ConcurrentNavigableMap<String, CatalogEntry> byName = new ConcurrentSkipListMap<>();

  private final Map<ChunkId, DomainName> byChunk = new ConcurrentHashMap<>();
  private final List<Consumer<ChunkId>> chunkListeners = new ArrayList<>();

  /** How many times each user-visible name has been deleted. */
  private final Map<DomainName, Integer> deletions = new ConcurrentHashMap<>();

  /** Keyed by internal name. */
  private final Map<DomainName, RetentionPolicy> policy = new ConcurrentHashMap<>();

  private final List<Consumer<DomainName>> domainListeners = new CopyOnWriteArrayList<>();

  /**
   * Calls a listener with a domain's internal name after its entry or retention policy has changed,
   * or it was deleted. The listener runs under the catalog's lock and must not block.
   */
  public void subscribe(Consumer<DomainName> listener) {
    domainListeners.add(listener);
  }

  private void changed(DomainName internalName) {
    domainListeners.forEach(listener -> listener.accept(internalName));
  }

  /** Adds an entry. Returns false if it is not new. */
  boolean learn(CatalogEntry entry) {
    return isNew(entry) && add(entry);
  }

  private boolean isNew(CatalogEntry entry) {
    CatalogEntry before = byName.get(entry.domain().baseName().latin1());
    boolean isStale =
        before != null
            && (before.domain().deletions() > entry.domain().deletions()
                || (before.domain().equals(entry.domain()) && before.merge(entry).equals(before)));
    return !isStale && !isDeleted(entry.domain());
  }

  /**
   * Updates both maps atomically, because a concurrent deletion would otherwise leak the domain's
   * chunks.
   */
  private synchronized boolean add(CatalogEntry entry) {
    if (!isNew(entry)) {
      return false;
    }
    CatalogEntry merged = find(entry.domain()).map(entry::merge).orElse(entry);
    // Forgets an earlier domain of this name, which was deleted, and a table with other partitions.
    Optional.ofNullable(byName.get(entry.domain().baseName().latin1()))
        .filter(before -> before.table() || !before.domain().equals(merged.domain()))
        .ifPresent(replaced -> forget(replaced.domain()));
    long known = find(entry.domain()).map(CatalogEntry::chunks).orElse(0L);
    byName.put(entry.domain().baseName().latin1(), merged);
    index(merged, LongStream.range(known, merged.chunks()));
    changed(entry.domain());
    return true;
  }

  private void index(CatalogEntry entry, LongStream chunks) {
    RetentionPolicy known = policy(entry.domain());
    chunks.forEach(
        chunk -> {
          if (known.isExpired(chunk)) {
            unlist(entry.chunk(chunk));
          } else if (chunk < entry.chunks()) {
            list(entry.chunk(chunk), entry.domain());
          }
        });
  }

  private void list(ChunkId chunk, DomainName domain) {
    if (byChunk.put(chunk, domain) == null) {
      chunkListeners.forEach(listener -> listener.accept(chunk));
    }
  }

  private void unlist(ChunkId chunk) {
    if (byChunk.remove(chunk) != null) {
      chunkListeners.forEach(listener -> listener.accept(chunk));
    }
  }

  /**
   * Calls a listener for each of the {@link #chunks}, and then for each chunk that is added to them
   * or removed. The listener runs under the catalog's lock and must not block.
   */
  public synchronized void subscribeToChunks(Consumer<ChunkId> listener) {
    chunkListeners.add(listener);
    byChunk.keySet().forEach(listener);
  }

  /** Merges an update into a domain's retention policy. */
  synchronized void learn(DomainName internalName, RetentionPolicy update) {
    RetentionPolicy before = policy(internalName);
    if (!isDeleted(internalName) && !before.merge(update).equals(before)) {
      RetentionPolicy merged = policy.merge(internalName, update, RetentionPolicy::merge);
      find(internalName)
          .ifPresent(
              entry ->
                  index(
                      entry,
                      LongStream.concat(
                          LongStream.range(before.first(), merged.first()),
                          merged.toggledChunks())));
      changed(internalName);
    }
  }

  /** Returns this member's view of a domain's retention policy. */
  public RetentionPolicy policy(DomainName internalName) {
    return policy.getOrDefault(internalName, RetentionPolicy.NONE);
  }

  /** Records a domain's internal name, which implies that all earlier generations were deleted. */
  void deleteUpTo(DomainName internalName) {
    if (internalName.deletions() > 0) {
      delete(internalName.after(internalName.deletions() - 1));
    }
  }

  /** Deletes a domain or table, and those that had its name before. */
  synchronized void delete(DomainName internalName) {
    for (int before = deletionsOf(internalName); before <= internalName.deletions(); before++) {
      DomainName name = internalName.after(before);
      deletions.put(internalName.baseName(), before + 1);
      policy.remove(name);
      forget(name);
      changed(name);
    }
  }

  private int deletionsOf(DomainName name) {
    return deletions.getOrDefault(name.baseName(), 0);
  }

  private void forget(DomainName internalName) {
    find(internalName)
        .ifPresent(
            entry -> {
              byName.remove(internalName.baseName().latin1(), entry);
              LongStream.range(0, entry.chunks()).mapToObj(entry::chunk).forEach(this::unlist);
            });
  }

  public boolean isDeleted(DomainName internalName) {
    return internalName.deletions() < deletionsOf(internalName);
  }

  /**
   * Returns the current internal name of a domain or table, whether or not it exists. The internal
   * name changes after each deletion. A client member may have to call {@link Catalog#resolveName}
   * first.
   */
  public DomainName current(DomainName visibleName) {
    return isDeleted(visibleName) ? visibleName.after(deletionsOf(visibleName)) : visibleName;
  }

  public Optional<CatalogEntry> find(DomainName domain) {
    return Optional.ofNullable(byName.get(domain.baseName().latin1()))
        .filter(entry -> entry.domain().equals(domain));
  }

  /** Finds the domain of a chunk. */
  public Optional<CatalogEntry> findByChunk(ChunkId chunk) {
    return Optional.ofNullable(byChunk.get(chunk)).flatMap(this::find);
  }

  /** Returns the chunks of all domains, as a view that follows changes. */
  public Set<ChunkId> chunks() {
    return Collections.unmodifiableSet(byChunk.keySet());
  }

  /** Returns domains after a name, in the order of the names. */
  public List<CatalogEntry> page(Optional<DomainName> after, int max) {
    return after
        .map(domain -> byName.tailMap(domain.baseName().latin1(), false))
        .orElse(byName)
        .values()
        .stream()
        .limit(max)
        .toList();
  }
}
