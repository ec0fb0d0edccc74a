package dev.ringo.monitoring;

import dev.ringo.metadata.view.MissingNode;
import dev.ringo.monitoring.NodeHealth.CatchUpProgress;
import dev.ringo.monitoring.ReplicaHealth.Flag;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replica.store.StoreHealth;
import dev.ringo.replication.ChunkState;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.Ring;
import dev.ringo.ring.StoreId;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;

/**
 * Running totals over the states of one node's replicas. A refresh visits only the replicas that
 * changed or are unsettled, and all of them after a change of the topology. Only {@link #changed}
 * is thread-safe.
 */
final class HealthAggregator {

  private final StoreId self;
  private final HealthSource source;
  private final Set<ChunkId> changed = new ConcurrentSkipListSet<>();
  private final Map<ChunkId, ReplicaHealth> replicas = new HashMap<>();

  /** The replicas whose contribution can change without a call of {@link #changed}. */
  private final Map<ChunkId, ReplicaHealth> unsettled = new LinkedHashMap<>();

  private final Map<ChunkId, Discrepancy.Kind> discrepancies = new HashMap<>();
  private final Map<Flag, Integer> counts = new EnumMap<>(Flag.class);

  private final RebuildMeter rebuild = new RebuildMeter();
  private final Map<DomainName, CountProgress> resizing = new HashMap<>();
  private final SizeTotals sizes;
  private final StallDetector stalls = new StallDetector();
  private RebuildProgress.Activity activity = RebuildProgress.Activity.IDLE;
  private Topology topology = new Topology(Ring.of(Map.of(), 1), Map.of());
  private long refreshedNanos;
  private long countsVersion;

  HealthAggregator(StoreId self, HealthSource source) {
    this.self = self;
    this.source = source;
    this.sizes = new SizeTotals(source::replicaOf);
  }

  /** Records that the source's state of a chunk has changed, other than by an ordinary append. */
  void changed(ChunkId chunk) {
    changed.add(chunk);
  }

  /** Like {@link #changed}, but keeps no mark for the chunks of other nodes. */
  void stateChanged(ChunkId chunk) {
    if (source.replicaOf(chunk).isPresent()
        || source.stateOf(chunk).filter(this::listsThisStore).isPresent()) {
      changed(chunk);
    }
  }

  private boolean listsThisStore(ChunkState state) {
    return state.replicas().stream().anyMatch(it -> it.storeId().equals(self));
  }

  /** Brings the totals up to date. */
  void refresh(Topology seen, long nowNanos) {
    // A stopping node no longer sees itself, but the others count on it while it answers them.
    Topology current =
        topology.reaches(self.node()) && !seen.reaches(self.node()) ? topology : seen;
    long version = source.countsVersion();
    boolean isSame = current.isSameAs(topology) && version == countsVersion;
    countsVersion = version;
    Set<ChunkId> due = new HashSet<>((isSame ? unsettled : replicas).keySet());
    topology = current;
    due.addAll(discrepancies.keySet());
    // A mark is removed before the state is read, so that no concurrent change is lost.
    for (ChunkId chunk : List.copyOf(changed)) {
      changed.remove(chunk);
      due.add(chunk);
    }
    due.forEach(this::update);
    refreshedNanos = nowNanos;
    sampleActivity(!isSame || !source.delay().isZero(), nowNanos);
  }

  /** A slow store follows out of sync and gets no moves, which is neither progress nor a stall. */
  private void sampleActivity(boolean restarts, long nowNanos) {
    Set<NodeId> slow = source.slowNodes();
    long tasks = rebuild.sample(nowNanos).replicas();
    long copied = 0;
    if (slow.isEmpty()) {
      tasks +=
          misplacedOwners()
              + count(Flag.UNDER_REPLICATED)
              + count(Flag.CATCHING_UP)
              + count(Flag.LEAVING);
    }
    if (!slow.contains(self.node())) {
      tasks += discrepancies.size();
      copied = source.transferSteps() + catchingUp().mapToLong(CatchUpProgress::has).sum();
    }
    activity = stalls.sample(tasks, copied, restarts, nowNanos);
  }

  private void update(ChunkId chunk) {
    // The image is read first, because a replica has all entries before it is listed.
    boolean isKnown = source.isKnown(chunk);
    Optional<ChunkState> state = source.stateOf(chunk);
    Optional<PublishedReplica> replica = source.replicaOf(chunk);
    Optional<ReplicaHealth> before = remove(chunk);
    Optional<ReplicaHealth> after =
        state.flatMap(it -> replica.map(found -> add(chunk, it, found, isKnown)));
    discrepancies.remove(chunk);
    state
        .flatMap(it -> discrepancyOf(chunk, it, replica))
        .ifPresent(kind -> discrepancies.put(chunk, kind));
    before
        .filter(health -> isKnown && health.is(Flag.REPRESENTATIVE))
        .ifPresent(health -> rebuild.completed(health.bytes() * rebuilt(health, after)));
  }

  private Optional<Discrepancy.Kind> discrepancyOf(
      ChunkId chunk, ChunkState state, Optional<PublishedReplica> found) {
    if (state.status() == ChunkState.Status.NEW || !listsThisStore(state)) {
      return Optional.empty();
    } else if (found.isEmpty() && source.mayBeUnread(chunk)) {
      // If it stays unreadable after the loss was accepted, the operator can still give it up.
      if (source.hasLostEvents(chunk) && state.status() == ChunkState.Status.ACTIVE) {
        return Optional.of(Discrepancy.Kind.TRUNCATED);
      }
      return Optional.of(
          source.cannotRecover(chunk) ? Discrepancy.Kind.UNREADABLE : Discrepancy.Kind.UNVERIFIED);
    } else if (found.isEmpty() || !state.contains(found.get().replica())) {
      return Optional.of(Discrepancy.Kind.MISSING);
    }
    PublishedReplica replica = found.get();
    boolean hasCommitted = replica.log().holds(state.committed());
    if (!state.inSync().contains(replica.replica())) {
      return Optional.of(Discrepancy.Kind.CLOSED).filter(any -> hasCommitted && replica.isClosed());
    }
    return hasCommitted
        ? Optional.of(Discrepancy.Kind.UNVERIFIED).filter(any -> source.isUnverified(replica))
        : Optional.of(Discrepancy.Kind.TRUNCATED);
  }

  /** Returns how many replicas of a chunk were completed. A node that returns completes none. */
  private static int rebuilt(ReplicaHealth before, Optional<ReplicaHealth> after) {
    if (after.isEmpty()) {
      // A leaving replica is dropped once all assigned nodes have theirs.
      return before.is(Flag.LEAVING) ? before.toRebuild() : 0;
    }
    return after.get().inSyncHash() == before.inSyncHash()
        ? 0
        : Math.max(0, before.toRebuild() - after.get().toRebuild());
  }

  private ReplicaHealth add(
      ChunkId chunk, ChunkState state, PublishedReplica replica, boolean isKnown) {
    ReplicaHealth health = ReplicaHealth.of(chunk, state, replica, topology, source);
    replicas.put(chunk, health);

    // A chunk that the catalog does not list may keep its state after a deletion or expiry.
    if (health.isUnsettled() || !isKnown) {
      unsettled.put(chunk, health);
    }
    if (health.is(Flag.REPRESENTATIVE)) {
      sizes.add(chunk, replica);
    }
    addToTotals(health, 1);
    return health;
  }

  private Optional<ReplicaHealth> remove(ChunkId chunk) {
    ReplicaHealth health = replicas.remove(chunk);
    if (health != null) {
      unsettled.remove(chunk);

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
      rebuild.addBacklog(sign * health.toRebuild(), health.bytes());
    }
  }

  private int count(Flag flag) {
    return counts.getOrDefault(flag, 0);
  }

  boolean isUnderReplicated() {
    return count(Flag.UNDER_REPLICATED) > 0;
  }

  SizeTotals sizes() {
    return sizes;
  }

  /** Returns the totals as of the last refresh, and the discrepancies of one domain or all. */
  NodeHealth toHealth(
      Optional<DomainName> domain,
      List<MissingNode> missingNodes,
      StoreHealth.Report disk,
      IndexProgress index) {
    return new NodeHealth(
        discrepancies.entrySet().stream()
            .filter(it -> domain.isEmpty() || domain.equals(domainOf(it.getKey())))
            .map(it -> new Discrepancy(it.getKey(), it.getValue()))
            .sorted(Comparator.comparing(Discrepancy::kind).thenComparing(Discrepancy::chunk))
            .limit(NodeHealth.MAX_DISCREPANCIES)
            .toList(),
        count(Flag.CATCHING_UP) + unread(),
        count(Flag.LEAVING),
        misplacedOwners(),
        unsettled.values().stream().mapToLong(health -> health.progress().behind()).sum(),
        furthestBehind(),
        missingNodes,
        disk,
        Map.of(),
        index,
        rebuild
            .sample(refreshedNanos)
            .with(CountProgress.sum(resizing.values().stream()), activity, source.delay()),
        Optional.empty(),
        List.of());
  }

  private Optional<DomainName> domainOf(ChunkId chunk) {
    return source.stateOf(chunk).map(state -> state.info().domain());
  }

  private int unread() {
    return (int)
        discrepancies.keySet().stream()
            .filter(chunk -> !replicas.containsKey(chunk) && source.mayBeUnread(chunk))
            .filter(chunk -> !source.cannotRecover(chunk))
            .count();
  }

  private int misplacedOwners() {
    Ring ring = topology.ring();
    return (int)
        source.owned().stream()
            .filter(chunk -> !ring.isEmpty() && !ring.ownerOf(chunk.shard()).equals(self.node()))
            .filter(replicas::containsKey)
            .count();
  }

  private Stream<CatchUpProgress> catchingUp() {
    return unsettled.values().stream()
        .filter(health -> health.is(Flag.CATCHING_UP))
        .map(ReplicaHealth::progress);
  }

  private List<CatchUpProgress> furthestBehind() {
    return catchingUp()
        .sorted(Comparator.comparingLong(CatchUpProgress::behind).reversed())
        .limit(NodeHealth.MAX_MOVING)
        .toList();
  }
}
