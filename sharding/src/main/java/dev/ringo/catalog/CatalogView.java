package dev.ringo.catalog;

import dev.ringo.retention.DomainRules;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.LongStream;

/** The catalog as one node knows it, sorted by name. Thread-safe. */
class CatalogView {

  /** By the names that users gave. */
  private final ConcurrentNavigableMap<String, CatalogEntry> byName = new ConcurrentSkipListMap<>();

  private final Map<ChunkId, DomainName> byChunk = new ConcurrentHashMap<>();

  /** The number of deletions of each name that users gave. */
  private final Map<DomainName, Integer> deletions = new ConcurrentHashMap<>();

  /** By the names under which the domains are kept. */
  private final Map<DomainName, DomainRules> rules = new ConcurrentHashMap<>();

  /** Adds an entry. Returns false if it is not new. */
  boolean learn(CatalogEntry entry) {
    return isNew(entry) && add(entry);
  }

  private boolean isNew(CatalogEntry entry) {
    CatalogEntry before = byName.get(entry.domain().given().latin1());
    boolean isOld =
        before != null
            && (before.domain().deletions() > entry.domain().deletions()
                || (before.domain().equals(entry.domain()) && before.merge(entry).equals(before)));
    return !isOld && !isDeleted(entry.domain());
  }

  /** Changes both maps before another thread deletes the domain, which would leave its chunks. */
  private synchronized boolean add(CatalogEntry entry) {
    if (!isNew(entry)) {
      return false;
    }
    CatalogEntry now = find(entry.domain()).map(entry::merge).orElse(entry);
    // Forgets an earlier domain of this name, which was deleted, and a table with other partitions.
    Optional.ofNullable(byName.get(entry.domain().given().latin1()))
        .filter(before -> before.table() || !before.domain().equals(now.domain()))
        .ifPresent(replaced -> forget(replaced.domain()));
    long known = find(entry.domain()).map(CatalogEntry::chunks).orElse(0L);
    byName.put(entry.domain().given().latin1(), now);
    index(now, LongStream.range(known, now.chunks()));
    return true;
  }

  private void index(CatalogEntry entry, LongStream chunks) {
    DomainRules known = rules(entry.domain());
    chunks.forEach(
        chunk -> {
          if (known.isExpired(chunk)) {
            byChunk.remove(entry.chunk(chunk));
          } else if (chunk < entry.chunks()) {
            byChunk.put(entry.chunk(chunk), entry.domain());
          }
        });
  }

  /** Learns rules of a domain. */
  synchronized void learn(DomainName kept, DomainRules more) {
    DomainRules before = rules(kept);
    if (!isDeleted(kept) && !before.merge(more).equals(before)) {
      DomainRules now = rules.merge(kept, more, DomainRules::merge);
      find(kept)
          .ifPresent(
              entry ->
                  index(
                      entry,
                      LongStream.concat(
                          LongStream.range(before.first(), now.first()), now.decided())));
    }
  }

  /** Returns the rules of a domain as this member knows them. */
  public DomainRules rules(DomainName kept) {
    return rules.getOrDefault(kept, DomainRules.NONE);
  }

  /** Learns the name under which a domain is kept: domains under earlier names were deleted. */
  void deleteUpTo(DomainName kept) {
    if (kept.deletions() > 0) {
      delete(kept.after(kept.deletions() - 1));
    }
  }

  /** Deletes a domain or table, and those that had its name before. */
  synchronized void delete(DomainName kept) {
    for (int before = deletionsOf(kept); before <= kept.deletions(); before++) {
      DomainName name = kept.after(before);
      deletions.put(kept.given(), before + 1);
      rules.remove(name);
      forget(name);
    }
  }

  private int deletionsOf(DomainName name) {
    return deletions.getOrDefault(name.given(), 0);
  }

  private void forget(DomainName kept) {
    find(kept)
        .ifPresent(
            entry -> {
              byName.remove(kept.given().latin1(), entry);
              LongStream.range(0, entry.chunks()).mapToObj(entry::chunk).forEach(byChunk::remove);
            });
  }

  public boolean isDeleted(DomainName kept) {
    return kept.deletions() < deletionsOf(kept);
  }

  /**
   * Returns the name under which a domain or table is kept, or would be if there were one: another
   * one after each deletion. A member without the list may have to {@link Catalog#askForName}.
   */
  public DomainName current(DomainName given) {
    return isDeleted(given) ? given.after(deletionsOf(given)) : given;
  }

  public Optional<CatalogEntry> find(DomainName domain) {
    return Optional.ofNullable(byName.get(domain.given().latin1()))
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
  public List<CatalogEntry> page(Optional<DomainName> after, int most) {
    return after
        .map(domain -> byName.tailMap(domain.given().latin1(), false))
        .orElse(byName)
        .values()
        .stream()
        .limit(most)
        .toList();
  }
}
