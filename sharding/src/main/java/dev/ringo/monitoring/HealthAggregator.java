package dev.ringo.monitoring;

import dev.ringo.cluster.MissingNode;
import dev.ringo.monitoring.NodeHealth.CatchUpProgress;
import dev.ringo.replica.PublishedReplica;
import dev.ringo.replica.StoreHealth;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaSet;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.Ring;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.Predicate;

/** Aggregates the states of one node's replicas. */
final class HealthAggregator {

  private static final Comparator<CatchUpProgress> BY_LAG =
      Comparator.comparingLong(CatchUpProgress::behind);

  private final NodeId self;
  private final Ring ring;
  private final Predicate<ReplicaId> isReachable;
  private final Set<ChunkId> owned;
  private final long known;
  private final BitSet absent;
  private final BitSet held = new BitSet();
  private final Predicate<PublishedReplica> isLagging;
  private final Predicate<PublishedReplica> mayBeAbandoned;
  private final PriorityQueue<CatchUpProgress> moving = new PriorityQueue<>(BY_LAG);
  private int chunks;
  private int incomplete;
  private int unavailable;
  private int forced;
  private int targetReplicas;
  private int catchingUp;
  private int leaving;
  private int misplacedOwners;
  private long behind;

  /**
   * Creates an empty aggregate.
   *
   * @param known the chunks in the catalog, which are read now: a new chunk has replicas before the
   *     catalog lists it
   * @param isReachable whether a replica can be reached
   * @param owned chunks whose owners run on this node
   * @param isLagging whether a replica has lagged for longer than replication normally takes
   * @param mayBeAbandoned whether the other replicas may have continued without a replica
   */
  HealthAggregator(
      NodeId self,
      Ring ring,
      Set<ChunkId> known,
      Predicate<ReplicaId> isReachable,
      Set<ChunkId> owned,
      Predicate<PublishedReplica> isLagging,
      Predicate<PublishedReplica> mayBeAbandoned) {
    this.self = self;
    this.ring = ring;
    this.known = known.size();
    this.absent = AbsentChunks.bitsOf(known);
    this.isReachable = isReachable;
    this.owned = owned;
    this.isLagging = isLagging;
    this.mayBeAbandoned = mayBeAbandoned;
  }

  void add(PublishedReplica replica) {
    ChunkId chunk = replica.info().id();
    boolean wanted = ring.placement(chunk, replica.info().replicationFactor()).contains(self);
    boolean isMember = replica.replicas().contains(replica.replica());
    if (representsChunk(replica, isReachable)) {
      countChunk(replica);
    }
    // A replica that is catching up is useless without a source replica.
    if (isMember || replica.replicas().members().stream().anyMatch(isReachable)) {
      held.set(AbsentChunks.bitOf(chunk));
    }
    boolean lagging = isLagging.test(replica);
    behind += replica.lag();
    if (isMember && (lagging || mayBeAbandoned.test(replica))) {
      incomplete++;
    }
    if (!wanted) {
      leaving++;
    } else if (!isMember || lagging) {
      countCatchingUp(replica);
    }
    if (owned.contains(chunk) && !ring.isEmpty() && !ring.ownerOf(chunk.shard()).equals(self)) {
      misplacedOwners++;
    }
  }

  /** Adds replicas that exist on this node and were not read yet, perhaps as the disk fails. */
  void addUnread(Set<ChunkId> replicas) {
    incomplete += replicas.size();
    catchingUp += replicas.size();
    held.or(AbsentChunks.bitsOf(replicas));
  }

  /**
   * Whether a replica represents its chunk in the totals, as the first reachable one. A node that
   * is shutting down sees no members, so its replicas represent nothing.
   */
  static boolean representsChunk(PublishedReplica replica, Predicate<ReplicaId> isReachable) {
    return replica.replicas().members().stream()
        .filter(isReachable)
        .min(Comparator.naturalOrder())
        .filter(replica.replica()::equals)
        .isPresent();
  }

  private void countChunk(PublishedReplica replica) {
    ReplicaSet replicas = replica.replicas();
    boolean isEverywhere = replica.info().replicationFactor() == ChunkInfo.ALL;
    int wanted = isEverywhere ? ring.nodes().size() : replica.info().replicationFactor();
    long reachable = replicas.members().stream().filter(isReachable).count();
    chunks++;
    targetReplicas = Math.max(targetReplicas, wanted);
    if (reachable < wanted) {
      incomplete++;
    }
    if (replica.hadForcedRecovery()) {
      forced++;
    }
    if (reachable < replicas.majority() && !replica.isClosed()) {
      unavailable++;
    }
  }

  private void countCatchingUp(PublishedReplica replica) {
    catchingUp++;
    moving.add(new CatchUpProgress(replica.info(), replica.log().last(), replica.lag()));
    if (moving.size() > NodeHealth.MAX_MOVING) {
      moving.poll();
    }
  }

  /**
   * Returns the chunks of which this node has a useful replica, as bits of {@link AbsentChunks}.
   */
  BitSet held() {
    return held;
  }

  /**
   * Counts the chunks of the previous aggregate as present. Otherwise a single replica that moves
   * between the reports of two nodes could be absent in both, on the client's second check as well.
   */
  void addHeldBefore(BitSet before) {
    absent.andNot(before);
  }

  NodeHealth toHealth(List<MissingNode> missingNodes, StoreHealth.Report disk) {
    absent.andNot(held);
    List<CatchUpProgress> worst = moving.stream().sorted(BY_LAG.reversed()).toList();
    return new NodeHealth(
        known,
        chunks,
        incomplete,
        unavailable,
        forced,
        targetReplicas,
        catchingUp,
        leaving,
        misplacedOwners,
        behind,
        worst,
        missingNodes,
        disk,
        Map.of(),
        OutdatedReplicas.NONE,
        AbsentChunks.of(absent));
  }
}
