package dev.ringo.metadata;

import dev.ringo.metadata.image.ChunkRecord;
import dev.ringo.metadata.image.DomainImage;
import dev.ringo.metadata.image.DomainRecord;
import dev.ringo.metadata.image.DomainsImage;
import dev.ringo.metadata.image.MetadataDelta;
import dev.ringo.metadata.image.MetadataRecord;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.retention.ReplicaCount;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.util.ArrayList;
import java.util.Collections;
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
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The domains in this member's metadata image, with an index by chunk. Thread-safe. */
class CatalogView {

  private final AtomicLong countsVersion = new AtomicLong();
  private final Map<ChunkId, DomainName> byChunk = new ConcurrentHashMap<>();
  private final List<Consumer<ChunkId>> chunkListeners = new ArrayList<>();
  private final List<Consumer<DomainName>> domainListeners = new CopyOnWriteArrayList<>();
  private final Map<String, DomainName> publicByName = new ConcurrentSkipListMap<>();
  private final Set<DomainName> withQuotas = ConcurrentHashMap.newKeySet();
  private final ChunkStates states = new ChunkStates();
  private volatile DomainsImage domains = DomainsImage.EMPTY;

  synchronized void apply(MetadataDelta delta) {
    DomainsImage before = domains;
    domains = delta.after().domains();
    delta
        .records()
        .map(records -> records.stream().flatMap(record -> namesIn(record, delta)))
        .orElseGet(() -> Stream.concat(namesIn(before), namesIn(domains)))
        .distinct()
        .forEach(name -> update(name, before, delta.records().isEmpty()));

    if (delta.records().isEmpty()) {
      countsVersion.incrementAndGet();
    }
    states.apply(delta);
  }

  public ChunkStates states() {
    return states;
  }

  /**
   * Returns the domain that a record may have changed. A chunk's record can add the chunk to it.
   */
  private static Stream<DomainName> namesIn(MetadataRecord record, MetadataDelta delta) {
    if (record instanceof ChunkRecord changed) {
      return delta.after().chunks().find(changed.chunk()).stream()
          .map(it -> it.info().domain().baseName())
          .filter(
              name ->
                  !delta
                      .before()
                      .domains()
                      .holderOf(name)
                      .equals(delta.after().domains().holderOf(name)));
    }
    return record instanceof DomainRecord changed
        ? Stream.of(changed.domain().baseName())
        : Stream.empty();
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
      old.ifPresent(it -> chunksOnlyIn(it, updated).forEach(this::unlist));
      updated.ifPresent(it -> chunksOnlyIn(it, old).forEach(chunk -> list(chunk, internalName)));
      if (!before.policy(internalName).replicas().equals(counts(internalName))) {
        countsVersion.incrementAndGet();
      }
      if (updated.filter(it -> it.policy().bucket().quota().isPresent()).isPresent()) {
        withQuotas.add(internalName);
      } else {
        withQuotas.remove(internalName);
      }
      domainListeners.forEach(listener -> listener.accept(internalName));
    }
  }

  /** Does not visit the range of chunks that both have. */
  private static Stream<ChunkId> chunksOnlyIn(DomainImage domain, Optional<DomainImage> other) {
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
        .mapToObj(number -> domain.first().at(number).id());
  }

  private void list(ChunkId chunk, DomainName domain) {
    byChunk.put(chunk, domain);
    chunkListeners.forEach(listener -> listener.accept(chunk));
  }

  private void unlist(ChunkId chunk) {
    byChunk.remove(chunk);
    chunkListeners.forEach(listener -> listener.accept(chunk));
  }

  /**
   * Calls a listener with a domain's internal name after its entry or retention policy has changed,
   * or it was deleted. The listener must not block.
   */
  public void subscribe(Consumer<DomainName> listener) {
    domainListeners.add(listener);
  }

  /**
   * Calls a listener for each of the {@link #chunks}, and then for each chunk that is added to them
   * or removed. The listener must not block.
   */
  public synchronized void subscribeToChunks(Consumer<ChunkId> listener) {
    chunkListeners.add(listener);
    byChunk.keySet().forEach(listener);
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
   * Returns a number that increases after any {@link #changedCount} has changed, or the whole image
   * was replaced.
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
    return Optional.ofNullable(byChunk.get(chunk)).flatMap(this::find);
  }

  /** Returns the chunks of all domains, as a view that follows changes. */
  public Set<ChunkId> chunks() {
    return Collections.unmodifiableSet(byChunk.keySet());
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

  /** Returns the internal names of the domains that have a quota. */
  public List<DomainName> withQuotas() {
    return List.copyOf(withQuotas);
  }

  /** Returns the sorted names of the buckets in which anybody may read something. */
  public List<DomainName> publicBuckets() {
    return List.copyOf(publicByName.values());
  }
}
