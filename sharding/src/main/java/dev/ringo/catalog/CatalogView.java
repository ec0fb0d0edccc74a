package dev.ringo.catalog;

import dev.ringo.replication.ChunkInfo;
import dev.ringo.retention.ReplicaCount;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The catalog as one node knows it, sorted by name. Thread-safe. */
class CatalogView {

  /** On a client member, the internal names of the {@link #displaced} domains that it has used. */
  private final Map<DomainName, DomainName> resolvedAliases = new ConcurrentHashMap<>();

  /**
   * The generations of each user-visible name, oldest first. There is only one, unless an earlier
   * one is pinned.
   */
  private final ConcurrentNavigableMap<String, List<CatalogEntry>> byName =
      new ConcurrentSkipListMap<>();

  /** The domains whose deletion does not apply, because it has not seen one of their pins. */
  private final Set<DomainName> survivors = ConcurrentHashMap.newKeySet();

  /** The internal names of the domains that the S3 API has created or changed. */
  private final Set<DomainName> buckets = ConcurrentHashMap.newKeySet();

  /** The replica counts that were changed after the creation, by internal name. */
  private final Map<DomainName, Integer> changedCounts = new ConcurrentHashMap<>();

  private final AtomicLong countsVersion = new AtomicLong();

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

  public boolean hasBuckets() {
    return !buckets.isEmpty();
  }

  /** Returns this member's view of the number of replicas that a chunk should have. */
  public int replicaCount(ChunkInfo chunk) {
    return changedCount(chunk.domain()).orElse(chunk.replicationFactor());
  }

  /** See {@link ReplicaCount#changed}. */
  public OptionalInt changedCount(DomainName internalName) {
    Integer count = changedCounts.get(internalName);
    return count == null ? OptionalInt.empty() : OptionalInt.of(count);
  }

  /** Returns the current and the former replica counts of a domain or table. */
  public ReplicaCount counts(DomainName internalName) {
    return new ReplicaCount(policy(internalName));
  }

  /** Returns a number that increases after any {@link #changedCount} has changed. */
  public long countsVersion() {
    return countsVersion.get();
  }

  private void updateCount(DomainName internalName) {
    OptionalInt count =
        isDeleted(internalName) ? OptionalInt.empty() : counts(internalName).changed();
    if (!count.equals(changedCount(internalName))) {
      count.ifPresentOrElse(
          it -> changedCounts.put(internalName, it), () -> changedCounts.remove(internalName));
      countsVersion.incrementAndGet();
    }
  }

  private void changed(DomainName internalName) {
    updateCount(internalName);
    if (policy(internalName).marksBucket() && !isDeleted(internalName)) {
      buckets.add(internalName);
    } else {
      buckets.remove(internalName);
    }
    domainListeners.forEach(listener -> listener.accept(internalName));
  }

  /** Adds an entry. Returns false if it is not new. */
  boolean learn(CatalogEntry entry) {
    return isNew(entry) && add(entry);
  }

  private boolean isNew(CatalogEntry entry) {
    DomainName name = entry.domain();
    boolean isKnown = find(name).filter(before -> before.merge(entry).equals(before)).isPresent();
    return !isKnown && !isDeleted(name) && (!hasSuccessor(name) || isPinned(name));
  }

  private List<CatalogEntry> generations(DomainName name) {
    return byName.getOrDefault(name.baseName().latin1(), List.of());
  }

  private boolean hasSuccessor(DomainName name) {
    return generations(name).stream().anyMatch(it -> it.domain().deletions() > name.deletions());
  }

  private boolean isPinned(DomainName name) {
    return policy(name).conflicts().isPinned();
  }

  private void replace(DomainName name, Optional<CatalogEntry> entry) {
    List<CatalogEntry> all =
        Stream.concat(
                generations(name).stream().filter(it -> !it.domain().equals(name)), entry.stream())
            .sorted(Comparator.comparingInt(it -> it.domain().deletions()))
            .toList();
    byName.compute(name.baseName().latin1(), (key, before) -> all.isEmpty() ? null : all);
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
    for (CatalogEntry before : generations(entry.domain())) {
      DomainName name = before.domain();
      boolean isEarlier = name.deletions() < entry.domain().deletions();
      if ((isEarlier && !isPinned(name)) || (before.table() && name.equals(entry.domain()))) {
        forget(name);
      }
    }
    policy.computeIfPresent(entry.domain(), (name, it) -> it.activatedFor(entry.creation()));
    long known = find(entry.domain()).map(CatalogEntry::chunks).orElse(0L);
    replace(entry.domain(), Optional.of(merged));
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

  /** Merges an update into a domain's retention policy, which may revoke or restore a deletion. */
  public synchronized void learn(DomainName internalName, RetentionPolicy update) {
    RetentionPolicy before = policy(internalName);
    RetentionPolicy both = before.merge(update);
    if (!both.equals(before) && (!isDeleted(internalName) || both.conflicts().wasEverPinned())) {
      RetentionPolicy merged =
          find(internalName).map(entry -> both.activatedFor(entry.creation())).orElse(both);
      policy.put(internalName, merged);
      if (internalName.deletions() < deletionsOf(internalName)) {
        applyTombstone(internalName);
      }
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
  synchronized void deleteUpTo(DomainName internalName) {
    if (internalName.deletions() > 0) {
      delete(internalName.after(internalName.deletions() - 1));
      survivorsOf(internalName)
          .filter(name -> name.deletions() < internalName.deletions())
          .forEach(name -> learn(name, policy(name).conflicts().unpin()));
    }
  }

  /** Records a tombstone. It has no effect on a domain while that is pinned. */
  synchronized void delete(DomainName internalName) {
    for (int before = deletionsOf(internalName); before <= internalName.deletions(); before++) {
      applyTombstone(internalName.after(before));
    }
  }

  private void applyTombstone(DomainName name) {
    boolean survives = isPinned(name);
    // Readers take no lock, and must never see a survivor as deleted.
    if (survives) {
      survivors.add(name);
    }
    deletions.merge(name.baseName(), name.deletions() + 1, Math::max);
    if (!survives) {
      survivors.remove(name);
      // Revoked pins are remembered, so that a stale policy cannot restore the domain.
      policy.computeIfPresent(name, (key, it) -> it.conflicts().wasEverPinned() ? it : null);
      forget(name);
    } else if (find(name).isEmpty()) {
      onRestored(name);
    }
    changed(name);
  }

  /** Called when a deleted domain turns out to be pinned. Its entry has to be learned again. */
  void onRestored(DomainName internalName) {}

  private Stream<DomainName> survivorsOf(DomainName name) {
    return survivors.stream().filter(survivor -> survivor.baseName().equals(name.baseName()));
  }

  /**
   * Returns the domains and tables that were created after a deletion that was then revoked. The
   * earlier one has the name, so they are available under an {@link #aliasOf alias}.
   */
  public List<DomainName> displaced() {
    return survivors.stream()
        .flatMap(survivor -> generations(survivor).stream())
        .map(CatalogEntry::domain)
        .filter(this::isDisplaced)
        .distinct()
        .toList();
  }

  boolean isDisplaced(DomainName internalName) {
    return survivorsOf(internalName).anyMatch(it -> it.deletions() < internalName.deletions());
  }

  /** Returns the user-visible names that have been deleted at least once. */
  List<DomainName> deletedNames() {
    return List.copyOf(deletions.keySet());
  }

  private int deletionsOf(DomainName name) {
    return deletions.getOrDefault(name.baseName(), 0);
  }

  private void forget(DomainName internalName) {
    find(internalName)
        .ifPresent(
            entry -> {
              replace(internalName, Optional.empty());
              LongStream.range(0, entry.chunks()).mapToObj(entry::chunk).forEach(this::unlist);
            });
  }

  public boolean isDeleted(DomainName internalName) {
    return internalName.deletions() < deletionsOf(internalName)
        && !survivors.contains(internalName);
  }

  /**
   * Returns the current internal name of a domain or table, whether or not it exists. The internal
   * name changes after each deletion. A client member may have to call {@link Catalog#resolveName}
   * first.
   */
  public DomainName current(DomainName visibleName) {
    return survivors.isEmpty() && resolvedAliases.isEmpty()
        ? oldestLive(visibleName)
        : resolveAlias(visibleName).orElseGet(() -> oldestLive(visibleName));
  }

  /** Like {@link #current}, without aliases. */
  DomainName oldestLive(DomainName name) {
    return isDeleted(name)
        ? survivorsOf(name)
            .min(Comparator.comparingInt(DomainName::deletions))
            .orElseGet(() -> name.after(deletionsOf(name)))
        : name;
  }

  private Optional<DomainName> resolveAlias(DomainName name) {
    return name.latin1().indexOf('~') < 0
        ? Optional.empty()
        : Optional.ofNullable(resolvedAliases.get(name))
            .or(() -> displaced().stream().filter(it -> aliasOf(it).equals(name)).findFirst());
  }

  /**
   * Returns the name of a {@link #displaced} domain: {@code NAME~DELETIONS}. If that is in use or
   * too long, it is {@code ID~DELETIONS}, with the id of the domain's first chunk.
   */
  public DomainName aliasOf(DomainName internalName) {
    String suffix = "~" + internalName.deletions();
    String alias = internalName.baseName().latin1() + suffix;
    boolean isUsable = alias.length() <= DomainName.MAX_BYTES && !byName.containsKey(alias);
    return new DomainName(isUsable ? alias : ChunkId.of(0, internalName) + suffix);
  }

  /** Records which displaced domain a name stands for, if any. For client members. */
  void learnAlias(DomainName name, Optional<DomainName> internalName) {
    resolvedAliases.compute(name, (key, before) -> internalName.orElse(null));
  }

  public Optional<CatalogEntry> find(DomainName domain) {
    for (CatalogEntry entry : generations(domain)) {
      if (entry.domain().equals(domain)) {
        return Optional.of(entry);
      }
    }
    return Optional.empty();
  }

  /** Finds the domain of a chunk. */
  public Optional<CatalogEntry> findByChunk(ChunkId chunk) {
    return Optional.ofNullable(byChunk.get(chunk)).flatMap(this::find);
  }

  /** Returns the chunks of all domains, as a view that follows changes. */
  public Set<ChunkId> chunks() {
    return Collections.unmodifiableSet(byChunk.keySet());
  }

  /**
   * Returns domains after a name, in the order of the names. A {@link #displaced} one follows the
   * domain that has its name.
   */
  public List<CatalogEntry> page(Optional<DomainName> after, int max) {
    return after
        .map(domain -> byName.tailMap(domain.baseName().latin1(), true))
        .orElse(byName)
        .values()
        .stream()
        .flatMap(List::stream)
        .map(it -> isDisplaced(it.domain()) ? it.withAlias(aliasOf(it.domain())) : it)
        .filter(entry -> after.map(name -> follows(entry, name)).orElse(true))
        .limit(max)
        .toList();
  }

  /** Like {@link #page}, with the current replica counts in place of those at creation. */
  List<CatalogEntry> listing(Optional<DomainName> after, int max) {
    return page(after, max).stream()
        .map(entry -> entry.withReplicas(replicaCount(entry.firstChunk())))
        .toList();
  }

  private static boolean follows(CatalogEntry entry, DomainName name) {
    return !entry.domain().baseName().equals(name.baseName())
        || (entry.alias().isPresent() && entry.domain().deletions() > name.deletions());
  }
}
