package dev.ringo.metadata;

import dev.ringo.metadata.image.ChunksImage;
import dev.ringo.metadata.image.DomainImage;
import dev.ringo.metadata.image.DomainsImage;
import dev.ringo.metadata.image.MetadataDelta;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ChunkState;
import dev.ringo.retention.ReplicaCount;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The domains in this member's metadata image. Thread-safe. */
class CatalogView {

  private final AtomicLong countsVersion = new AtomicLong();

  /** The chunks that were listed without a state, as after a recovery. Some may have one by now. */
  private final Map<ChunkId, ChunkInfo> stateless = new ConcurrentHashMap<>();

  private final Map<String, DomainName> bucketsByName = new ConcurrentSkipListMap<>();
  private final ChunkCounts chunkCounts = new ChunkCounts();
  private final List<Consumer<DomainName>> domainListeners = new CopyOnWriteArrayList<>();
  private final Map<String, DomainName> publicByName = new ConcurrentSkipListMap<>();
  private final Set<DomainName> withQuotas = ConcurrentHashMap.newKeySet();
  private final Set<DomainName> withCoding = ConcurrentHashMap.newKeySet();
  private final Set<DomainName> standbys = ConcurrentHashMap.newKeySet();
  private final ChunkStates states = new ChunkStates();
  private volatile DomainsImage domains = DomainsImage.EMPTY;

  synchronized void apply(MetadataDelta delta) {
    DomainsImage before = domains;
    ChunksImage chunks = delta.after().chunks();
    boolean isSnapshot = delta.records().isEmpty();
    chunkCounts.apply(delta);
    domains = delta.after().domains();
    boolean isFirst = isSnapshot && states.image().bytes() == 0;
    // One pass over the states is much faster than a search for each.
    Map<DomainName, Long> withState = isFirst ? countListed(chunks) : Map.of();
    (isSnapshot ? Stream.concat(namesIn(before), namesIn(domains)) : delta.namesInRecords())
        .distinct()
        .forEach(
            name -> {
              domains.find(current(name)).stream()
                  .filter(it -> withState.getOrDefault(it.name(), 0L) < it.liveChunks())
                  .flatMap(it -> chunksOnlyIn(it, before.find(it.name())))
                  .forEach(chunk -> indexIfStateless(chunk, chunks));
              update(name, before, isSnapshot);
            });
    if (isSnapshot && !isFirst) {
      // Only a recovery takes the state from a chunk that stays listed.
      chunks
          .changedSince(states.image())
          .flatMap(chunk -> states.find(chunk).stream())
          .forEach(old -> indexIfStateless(old.info(), chunks));
    }
    if (isSnapshot) {
      countsVersion.incrementAndGet();
    }
    states.apply(delta);
  }

  public ChunkStates states() {
    return states;
  }

  public ChunkCounts chunkCounts() {
    return chunkCounts;
  }

  private static Stream<DomainName> namesIn(DomainsImage image) {
    return Stream.concat(image.byName().keySet().stream(), image.deletions().keySet().stream())
        .map(DomainName::new);
  }

  /**
   * Handles each generation of a name from the earlier image to the current one. A snapshot may
   * span any number of them, so it skips those that neither image has.
   */
  private void update(DomainName name, DomainsImage before, boolean isSnapshot) {
    if (policy(current(name)).marksBucket()) {
      bucketsByName.put(name.latin1(), current(name));
    } else {
      bucketsByName.remove(name.latin1());
    }
    if (policy(current(name)).bucket().rules().grants().isEmpty()) {
      publicByName.remove(name.latin1());
    } else {
      publicByName.put(name.latin1(), name);
    }
    int from = before.deletions().getOrDefault(name.latin1(), 0);
    int now = current(name).deletions();
    IntStream generations =
        isSnapshot
            ? IntStream.of(before.current(name).deletions(), now).distinct()
            : IntStream.rangeClosed(from, now);
    for (int generation : generations.toArray()) {
      DomainName internalName = name.after(generation);
      Optional<DomainImage> old = before.find(internalName);
      Optional<DomainImage> updated = domains.find(internalName);
      boolean isGone = old.isPresent() && updated.isEmpty();
      if (isGone) {
        stateless.values().removeIf(chunk -> chunk.domain().equals(internalName));
      }
      if ((isGone && !isDeleted(internalName))
          || !before.policy(internalName).replicas().equals(counts(internalName))) {
        countsVersion.incrementAndGet();
      }
      if (updated.filter(it -> it.policy().bucket().quota().isPresent()).isPresent()) {
        withQuotas.add(internalName);
      } else {
        withQuotas.remove(internalName);
      }
      if (policy(internalName).bucket().coding().isPresent()) {
        withCoding.add(internalName);
      } else {
        withCoding.remove(internalName);
      }
      if (policy(internalName).isStandby()) {
        standbys.add(internalName);
      } else {
        standbys.remove(internalName);
      }
      domainListeners.forEach(listener -> listener.accept(internalName));
    }
  }

  /** Does not visit the range of chunks that both have. */
  private static Stream<ChunkInfo> chunksOnlyIn(DomainImage domain, Optional<DomainImage> other) {
    RetentionPolicy policy = domain.policy();
    return other
        .filter(it -> it.first().equals(domain.first()))
        .map(
            it ->
                LongStream.concat(
                    policy
                        .live(0, Math.min(it.policy().first(), domain.chunks()))
                        .filter(it.policy()::isExpired),
                    policy.live(it.chunks(), domain.chunks())))
        .orElseGet(() -> policy.live(0, domain.chunks()))
        .mapToObj(domain.first()::at);
  }

  private Map<DomainName, Long> countListed(ChunksImage chunks) {
    Map<DomainName, Optional<DomainImage>> found = new HashMap<>();
    return chunks
        .infos()
        .filter(
            chunk ->
                found
                    .computeIfAbsent(chunk.domain(), domains::find)
                    .filter(it -> it.lists(chunk))
                    .isPresent())
        .collect(Collectors.groupingBy(ChunkInfo::domain, Collectors.counting()));
  }

  private void indexIfStateless(ChunkInfo chunk, ChunksImage chunks) {
    if (chunks.find(chunk.id()).isEmpty() && domains.lists(chunk)) {
      stateless.put(chunk.id(), chunk);
    }
  }

  /**
   * Calls a listener with a domain's internal name after its entry or retention policy has changed,
   * or it was deleted. The listener must not block.
   */
  public void subscribe(Consumer<DomainName> listener) {
    domainListeners.add(listener);
  }

  public DomainsImage image() {
    return domains;
  }

  /** Returns the number of replicas that a chunk should have. */
  public int replicaCount(ChunkInfo chunk) {
    return counts(chunk.domain()).of(chunk);
  }

  /** See {@link ReplicaCount#changed}. */
  public OptionalInt changedCount(DomainName internalName) {
    return counts(internalName).changed();
  }

  public ReplicaCount counts(DomainName internalName) {
    return policy(internalName).replicas();
  }

  /**
   * Returns a number that increases after any {@link #changedCount} has changed, or a domain or the
   * whole image was replaced.
   */
  public long countsVersion() {
    return countsVersion.get();
  }

  /** See {@link DomainsImage#policy}. */
  public RetentionPolicy policy(DomainName internalName) {
    return domains.policy(internalName);
  }

  public boolean isDeleted(DomainName internalName) {
    return domains.isDeleted(internalName);
  }

  /** Whether a chunk is permanently removed: its domain or table was deleted, or it has expired. */
  public boolean isRemoved(ChunkInfo chunk) {
    return policy(chunk.domain()).isExpired(chunk.number()) || isDeleted(chunk.domain());
  }

  /** See {@link DomainsImage#current}. */
  public DomainName current(DomainName visibleName) {
    return domains.current(visibleName);
  }

  public Optional<CatalogEntry> find(DomainName internalName) {
    return domains.find(internalName).map(CatalogEntry::of);
  }

  /** Finds the domain of a chunk. */
  public Optional<CatalogEntry> findByChunk(ChunkId chunk) {
    return states
        .find(chunk)
        .map(ChunkState::info)
        .or(() -> Optional.ofNullable(stateless.get(chunk)))
        .filter(domains::lists)
        .flatMap(it -> find(it.domain()));
  }

  /** Returns domains after a name, in the order of the names. */
  public List<CatalogEntry> page(Optional<DomainName> after, int max) {
    return domains
        .byName()
        .tailMap(after.map(name -> name.baseName().latin1()).orElse(""), false)
        .values()
        .stream()
        .filter(DomainImage::isCreated)
        .limit(max)
        .map(CatalogEntry::of)
        .toList();
  }

  /** Returns the internal names of the buckets, in the order of their names. */
  public Stream<DomainName> buckets() {
    return bucketsByName.values().stream();
  }

  /** Returns the internal names of the domains that have a quota. */
  public List<DomainName> withQuotas() {
    return List.copyOf(withQuotas);
  }

  /** Returns the internal names of the domains for which erasure coding was ever set. */
  public List<DomainName> withCoding() {
    return List.copyOf(withCoding);
  }

  /** Returns the internal names of the standbys. */
  public List<DomainName> standbys() {
    return List.copyOf(standbys);
  }

  /** Returns the sorted names of the buckets in which anybody may read something. */
  public List<DomainName> publicBuckets() {
    return List.copyOf(publicByName.values());
  }
}
