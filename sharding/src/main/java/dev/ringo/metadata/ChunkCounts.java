package dev.ringo.metadata;

import dev.ringo.metadata.image.DomainImage;
import dev.ringo.metadata.image.MetadataDelta;
import dev.ringo.metadata.image.MetadataImage;
import dev.ringo.replication.ChunkState;
import dev.ringo.replication.Coding;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.StoreId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pcollections.HashTreePSet;
import org.pcollections.PSet;

/**
 * Counts the chunks that domains and tables list, by their placement. Keeps no object per chunk.
 *
 * <p>Thread-safe. All methods but {@link #apply} hold this object's lock; hold it across several to
 * see the counts of one image.
 */
public final class ChunkCounts {

  /**
   * What a chunk's availability depends on. The stores are sorted.
   *
   * @param k the number of fragments that make a blob; 1 unless the chunk is coded
   * @param whole see {@link Coding#whole}
   */
  public record Placement(
      ChunkState.Status status,
      List<StoreId> inSync,
      List<StoreId> outOfSync,
      int replicaCount,
      int k,
      List<StoreId> whole) {

    public static Placement of(ChunkState state, int replicaCount) {
      return new Placement(
          state.status(),
          storesOf(state.inSync()),
          storesOf(state.outOfSync()),
          replicaCount,
          state.coding().map(Coding::k).orElse(1),
          state.coding().map(it -> storesOf(it.whole())).orElse(List.of()));
    }

    /** See {@link Coding#copies(int, int, int)}. */
    public int copies(List<StoreId> stores) {
      int wholes = whole.isEmpty() ? 0 : (int) stores.stream().filter(whole::contains).count();
      return Coding.copies(k, wholes, stores.size() - wholes);
    }

    private static List<StoreId> storesOf(List<ReplicaId> replicas) {
      StoreId[] stores = new StoreId[replicas.size()];
      Arrays.setAll(stores, i -> replicas.get(i).storeId());
      Arrays.sort(stores);
      return List.of(stores);
    }

    /** Returns all stores, those in sync first. */
    public List<StoreId> stores() {
      return outOfSync.isEmpty()
          ? inSync
          : Stream.concat(inSync.stream(), outOfSync.stream()).toList();
    }
  }

  /** The chunks with one placement. */
  private static final class Group {

    /** Unlike a {@link HashMap}, it has no object per entry. */
    final IdentityHashMap<DomainName, Integer> byDomain = new IdentityHashMap<>(1);

    long size;
    boolean isSelected;
  }

  /** The latest image, and the user-visible names that have changed since the last update. */
  private record Changes(MetadataImage image, PSet<DomainName> names, boolean isSnapshot) {
    static Changes none(MetadataImage image) {
      return new Changes(image, HashTreePSet.empty(), false);
    }
  }

  private final AtomicReference<Changes> pending =
      new AtomicReference<>(Changes.none(MetadataImage.EMPTY));
  private final Map<Placement, Group> groups = new HashMap<>();

  /** The internal names of the counted domains, each with the one instance that groups use. */
  private final Map<DomainName, DomainName> names = new HashMap<>();

  /** The domains that the current update has looked up. */
  private final Map<DomainName, Optional<DomainImage>> found = new HashMap<>();

  private final Map<DomainName, Long> stateless = new HashMap<>();
  private final Map<DomainName, Long> selected = new HashMap<>();

  /** The chunks with a state that no domain lists, mostly as they are being created. */
  private final Set<ChunkId> unlisted = new HashSet<>();

  private MetadataImage counted = MetadataImage.EMPTY;
  private long visits;

  /** Notes a change for the next {@link #update}. Never blocks. */
  public void apply(MetadataDelta delta) {
    List<DomainName> changed = delta.namesInRecords().toList();
    pending.updateAndGet(
        it ->
            new Changes(
                delta.after(),
                it.names.plusAll(changed),
                it.isSnapshot || delta.records().isEmpty()));
  }

  /** Visits the changed chunks, or all after a snapshot. Returns the image that is now counted. */
  public synchronized MetadataImage update() {
    Changes changes = pending.getAndUpdate(it -> Changes.none(it.image));
    MetadataImage before = changes.isSnapshot ? MetadataImage.EMPTY : counted;
    counted = changes.image;
    found.clear();
    if (changes.isSnapshot) {
      Stream.of(groups, names, stateless, selected).forEach(Map::clear);
      unlisted.clear();
      counted.domains().byName().values().forEach(it -> updateDomain(it.name(), before));
      counted.chunks().byId().forEach(this::addOrDefer);
      return counted;
    }
    changes.names.forEach(name -> updateDomain(name, before));
    // A domain may have come to list a chunk whose state has not changed.
    if (!changes.names.isEmpty()) {
      unlisted.removeIf(chunk -> addIfListed(before.chunks().find(chunk).orElseThrow()));
    }
    counted.chunks().changedSince(before.chunks()).forEach(chunk -> updateChunk(chunk, before));
    return counted;
  }

  private void updateDomain(DomainName name, MetadataImage before) {
    Optional<DomainImage> old = before.domains().holderOf(name).filter(DomainImage::isCreated);
    Optional<DomainImage> now = counted.domains().holderOf(name).filter(DomainImage::isCreated);
    if (old.isPresent()) {
      DomainName domain = names.get(old.get().name());
      Optional<Integer> count = counted.domains().find(domain).map(DomainImage::replicaCount);
      if (!count.equals(Optional.of(old.get().replicaCount()))) {
        regroup(domain, count);
      }
      addTo(stateless, domain, -old.get().liveChunks());
      if (count.isEmpty()) {
        names.remove(domain);
      }
    }
    if (now.isPresent()) {
      names.putIfAbsent(now.get().name(), now.get().name());
      addTo(stateless, now.get().name(), now.get().liveChunks());
    }
  }

  /** Moves a domain's chunks to the groups of another replica count; without one, removes them. */
  private void regroup(DomainName domain, Optional<Integer> replicaCount) {
    Map<Placement, Integer> own = new HashMap<>();
    groups.forEach(
        (placement, group) -> own.compute(placement, (key, none) -> group.byDomain.get(domain)));
    own.forEach(
        (it, chunks) -> {
          add(it, domain, -chunks);
          replicaCount.ifPresent(
              count ->
                  add(
                      new Placement(it.status, it.inSync, it.outOfSync, count, it.k, it.whole),
                      domain,
                      chunks));
        });
  }

  /** A record that expires a chunk also removes its state, so no expiry is missed. */
  private void updateChunk(ChunkId chunk, MetadataImage before) {
    if (!unlisted.remove(chunk)) {
      before.chunks().find(chunk).ifPresent(old -> add(old, -1));
    }
    counted.chunks().find(chunk).ifPresent(state -> addOrDefer(chunk, state));
  }

  private void addOrDefer(ChunkId chunk, ChunkState state) {
    if (!addIfListed(state)) {
      unlisted.add(chunk);
    }
  }

  private boolean addIfListed(ChunkState state) {
    visits++;
    boolean isListed = domainOf(state).filter(it -> it.lists(state.info())).isPresent();
    if (isListed) {
      add(state, 1);
    }
    return isListed;
  }

  private Optional<DomainImage> domainOf(ChunkState state) {
    return found.computeIfAbsent(state.info().domain(), counted.domains()::find);
  }

  private void add(ChunkState state, int chunks) {
    domainOf(state)
        .ifPresent(it -> add(Placement.of(state, it.replicaCount()), names.get(it.name()), chunks));
  }

  private void add(Placement placement, DomainName domain, int chunks) {
    Group group = groups.computeIfAbsent(placement, any -> new Group());
    group.byDomain.merge(domain, chunks, (a, b) -> a + b == 0 ? null : a + b);
    group.size += chunks;
    if (group.size == 0) {
      groups.remove(placement);
    }
    if (group.isSelected) {
      addTo(selected, domain, chunks);
    }
    addTo(stateless, domain, -chunks);
  }

  private static void addTo(Map<DomainName, Long> counts, DomainName domain, long chunks) {
    if (counts.merge(domain, chunks, Long::sum) == 0) {
      counts.remove(domain);
    }
  }

  /**
   * Passes each placement and its number of chunks to a predicate. Visits the domains of a
   * placement only if the answer differs from that of the last call.
   *
   * @return by internal name, the number of chunks whose placement was selected
   */
  public synchronized Map<DomainName, Long> select(BiPredicate<Placement, Long> predicate) {
    groups.forEach(
        (placement, group) -> {
          if (predicate.test(placement, group.size) != group.isSelected) {
            group.isSelected = !group.isSelected;
            int sign = group.isSelected ? 1 : -1;
            group.byDomain.forEach(
                (domain, chunks) -> addTo(selected, domain, (long) sign * chunks));
          }
        });
    return Map.copyOf(selected);
  }

  /** Returns, by internal name, the number of chunks whose placement passes a test. */
  public synchronized Map<DomainName, Long> count(Predicate<Placement> test) {
    Map<DomainName, Long> counts = new HashMap<>();
    groups.forEach(
        (placement, group) -> {
          if (test.test(placement)) {
            group.byDomain.forEach((domain, chunks) -> addTo(counts, domain, chunks));
          }
        });
    return counts;
  }

  /** Returns, by internal name, how many listed chunks have no state, as after a recovery. */
  public synchronized Map<DomainName, Long> stateless() {
    return Map.copyOf(stateless);
  }

  /** Updates the counts, and returns the internal names with a replica on a node. */
  public synchronized Set<DomainName> domainsOn(NodeId node) {
    update();
    Set<DomainName> domains = new HashSet<>();
    groups.forEach(
        (placement, group) -> {
          if (placement.stores().stream().anyMatch(it -> it.node().equals(node))) {
            domains.addAll(group.byDomain.keySet());
          }
        });
    return domains;
  }

  /** Updates the counts, and returns each k of the coded chunks with a replica on a node. */
  public synchronized Set<Integer> codesOn(NodeId node) {
    update();
    return groups.keySet().stream()
        .filter(it -> it.k > 1 && it.stores().stream().anyMatch(store -> store.node().equals(node)))
        .map(Placement::k)
        .collect(Collectors.toSet());
  }

  /** Returns how often a chunk's state was classified since the start. */
  public synchronized long visits() {
    return visits;
  }
}
