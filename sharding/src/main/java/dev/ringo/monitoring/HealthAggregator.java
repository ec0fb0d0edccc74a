package dev.ringo.monitoring;

import dev.ringo.cluster.ClusterView;
import dev.ringo.cluster.MissingNode;
import dev.ringo.monitoring.NodeHealth.CatchUpProgress;
import dev.ringo.monitoring.ReplicaHealth.Flag;
import dev.ringo.replica.PublishedReplica;
import dev.ringo.replica.StoreHealth;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.Ring;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Running totals over the states of one node's replicas. A refresh visits only the replicas that
 * changed or are unsettled, and all of them after a change of the topology. Only {@link #changed}
 * is thread-safe.
 */
final class HealthAggregator {

  private final NodeId self;
  private final HealthSource source;
  private final Set<ChunkId> changed = new ConcurrentSkipListSet<>();
  private final Map<ChunkId, ReplicaHealth> replicas = new HashMap<>();

  /** The replicas whose contribution can change without a call of {@link #changed}. */
  private final Map<ChunkId, ReplicaHealth> unsettled = new LinkedHashMap<>();

  private final Map<ChunkId, ReplicaHealth> unavailable = new HashMap<>();
  private final Map<Flag, Integer> counts = new EnumMap<>(Flag.class);

  /** The number of represented chunks for each replication factor. */
  private final NavigableMap<Integer, Integer> targets = new TreeMap<>();

  /** The number of represented chunks that have no majority without a zone. */
  private final Map<String, Integer> criticalZones = new HashMap<>();

  private final ChunkPresence presence = new ChunkPresence();
  private final Set<ChunkId> incomplete = new HashSet<>();

  /** Holds the incomplete chunks, so that those of several nodes can be counted once. */
  private final ChunkPresence incompleteIds = new ChunkPresence();

  private final RebuildMeter rebuild = new RebuildMeter();
  private final Map<DomainName, CountProgress> resizing = new HashMap<>();
  private final SizeTotals sizes;
  private Topology topology = new Topology(Ring.of(Map.of(), 1), Map.of());
  private Set<ChunkId> unread = Set.of();
  private Set<ChunkId> behind = Set.of();
  private long refreshedNanos;
  private long countsVersion;

  HealthAggregator(NodeId self, HealthSource source) {
    this.self = self;
    this.source = source;
    this.sizes = new SizeTotals(source::replicaOf);
  }

  /** Records that the source's state of a chunk has changed, other than by an ordinary append. */
  void changed(ChunkId chunk) {
    changed.add(chunk);
  }

  /** Brings the totals up to date. */
  void refresh(Topology seen, long nowNanos) {
    // A stopping node no longer sees itself, but the others count on it while it answers them.
    Topology current = topology.reaches(self) && !seen.reaches(self) ? topology : seen;
    long version = source.countsVersion();
    boolean isSame = current.isSameAs(topology) && version == countsVersion;
    countsVersion = version;
    Set<ChunkId> due = new HashSet<>((isSame ? unsettled : replicas).keySet());
    topology = current;
    due.addAll(unread);
    unread = source.unread();
    due.addAll(unread);
    due.addAll(behind);
    behind = Set.copyOf(source.behind());
    due.addAll(behind);
    // A mark is removed before the state is read, so that no concurrent change is lost.
    for (ChunkId chunk : List.copyOf(changed)) {
      changed.remove(chunk);
      due.add(chunk);
    }
    due.forEach(this::update);
    refreshedNanos = nowNanos;
    rebuild.sample(nowNanos);
  }

  private void update(ChunkId chunk) {
    // The catalog is read first, because a new chunk has replicas before it is listed.
    boolean isKnown = source.isKnown(chunk);
    Optional<ReplicaHealth> before = remove(chunk);
    Optional<ReplicaHealth> after =
        source.replicaOf(chunk).map(replica -> add(chunk, replica, isKnown));
    boolean isUseful = after.filter(health -> health.is(Flag.USEFUL)).isPresent();
    presence.update(chunk, isKnown, isUseful || unread.contains(chunk));
    updateIncomplete(chunk, isKnown, after);
    before
        .filter(health -> isKnown && health.is(Flag.REPRESENTATIVE))
        .ifPresent(health -> rebuild.completed(health.bytes() * rebuilt(health, after)));
  }

  private void updateIncomplete(ChunkId chunk, boolean isKnown, Optional<ReplicaHealth> replica) {
    boolean isIncomplete =
        unread.contains(chunk)
            || (isKnown && behind.contains(chunk))
            || replica
                .filter(it -> it.is(Flag.UNDER_REPLICATED) || it.is(Flag.INCOMPLETE))
                .isPresent();
    incompleteIds.update(chunk, isKnown, isIncomplete);
    if (isIncomplete) {
      incomplete.add(chunk);
    } else {
      incomplete.remove(chunk);
    }
  }

  /** Returns how many replicas of a chunk were completed. A node that returns completes none. */
  private static int rebuilt(ReplicaHealth before, Optional<ReplicaHealth> after) {
    if (after.isEmpty()) {
      // A leaving replica is dropped once all assigned nodes have theirs.
      return before.is(Flag.LEAVING) ? before.toRebuild() : 0;
    }
    return after.get().replicas().equals(before.replicas())
        ? 0
        : Math.max(0, before.toRebuild() - after.get().toRebuild());
  }

  private ReplicaHealth add(ChunkId chunk, PublishedReplica replica, boolean isKnown) {
    ReplicaHealth health = ReplicaHealth.of(chunk, replica, topology, source);
    replicas.put(chunk, health);
    if (health.is(Flag.UNAVAILABLE)) {
      unavailable.put(chunk, health);
    }
    // The catalog does not announce the deletion or expiry of a chunk that it does not list.
    if (health.isUnsettled() || !isKnown) {
      unsettled.put(chunk, health);
    }
    if (health.is(Flag.REPRESENTATIVE) && !source.isExpired(replica.info())) {
      sizes.add(chunk, replica);
    }
    addToTotals(health, 1);
    return health;
  }

  private Optional<ReplicaHealth> remove(ChunkId chunk) {
    ReplicaHealth health = replicas.remove(chunk);
    if (health != null) {
      unsettled.remove(chunk);
      unavailable.remove(chunk);
      sizes.remove(chunk, health.info());
      addToTotals(health, -1);
    }
    return Optional.ofNullable(health);
  }

  private void addToTotals(ReplicaHealth health, int sign) {
    health.flags().forEach(flag -> counts.merge(flag, sign, Integer::sum));
    if (health.is(Flag.RESIZING)) {
      DomainName domain = health.info().domain();
      CountProgress share = new CountProgress(domain, health.targetReplicas(), sign);
      if (resizing.merge(domain, share, CountProgress::plus).chunksLeft() == 0) {
        resizing.remove(domain);
      }
    }
    if (health.is(Flag.REPRESENTATIVE)) {
      targets.merge(health.targetReplicas(), sign, Integer::sum);
      targets.remove(health.targetReplicas(), 0);
      for (String zone : health.criticalZones()) {
        criticalZones.merge(zone, sign, Integer::sum);
        criticalZones.remove(zone, 0);
      }
      rebuild.addBacklog(sign * health.toRebuild(), health.bytes());
    }
  }

  private int count(Flag flag) {
    return counts.getOrDefault(flag, 0);
  }

  Outage outage(ClusterView view) {
    return Outage.of(unavailable.values(), List.copyOf(criticalZones.keySet()), view, topology);
  }

  SizeTotals sizes() {
    return sizes;
  }

  /** Returns the totals as of the last refresh. */
  NodeHealth toHealth(
      List<MissingNode> missingNodes, StoreHealth.Report disk, IndexProgress index) {
    return new NodeHealth(
        presence.known(),
        count(Flag.REPRESENTATIVE),
        incomplete.size(),
        count(Flag.UNAVAILABLE),
        targets.isEmpty() ? 0 : targets.lastKey(),
        count(Flag.CATCHING_UP) + unread.size(),
        count(Flag.LEAVING),
        misplacedOwners(),
        unsettled.values().stream().mapToLong(health -> health.progress().behind()).sum(),
        furthestBehind(),
        missingNodes,
        disk,
        Map.of(),
        presence.report(refreshedNanos),
        incomplete.isEmpty() ? AbsentChunks.NONE : incompleteIds.snapshot(),
        Outage.NONE,
        index,
        rebuild.sample(refreshedNanos).with(CountProgress.sum(resizing.values().stream())),
        Optional.empty());
  }

  private int misplacedOwners() {
    Ring ring = topology.ring();
    return (int)
        source.owned().stream()
            .filter(chunk -> !ring.isEmpty() && !ring.ownerOf(chunk.shard()).equals(self))
            .filter(replicas::containsKey)
            .count();
  }

  private List<CatchUpProgress> furthestBehind() {
    return unsettled.values().stream()
        .filter(health -> health.is(Flag.CATCHING_UP))
        .map(ReplicaHealth::progress)
        .sorted(Comparator.comparingLong(CatchUpProgress::behind).reversed())
        .limit(NodeHealth.MAX_MOVING)
        .toList();
  }
}
