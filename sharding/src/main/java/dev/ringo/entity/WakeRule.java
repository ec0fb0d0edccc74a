package dev.ringo.entity;

import dev.ringo.cluster.ClusterView;
import dev.ringo.cluster.Membership;
import dev.ringo.replica.PublishedReplica;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ReconcileQueue.Need;
import dev.ringo.replication.ReconcileQueue.Role;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaPlan;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.StoreId;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides from one replica whether the owner of its chunk has something to do now. Pure.
 *
 * @param absence how long the store of a replica has been absent; zero if it is a member
 * @param isDead whether the process of a replica is known to have exited
 * @param awaitedStores the absent stores that may return
 * @param mayRebalance whether fully replicated chunks may move between nodes that are not leaving
 * @param replicaCount the number of replicas that the chunk of a replica should have
 */
record WakeRule(
    Membership membership,
    OwnerSettings.Reconciliation settings,
    Function<ReplicaId, Duration> absence,
    Predicate<ReplicaId> isDead,
    Set<StoreId> awaitedStores,
    boolean mayRebalance,
    ToIntFunction<PublishedReplica> replicaCount) {

  /**
   * Returns what the chunk needs; empty if nothing can be done until the replica or the cluster
   * changes, or until {@link #nextTimeout}.
   *
   * @param isStale whether the replica may be missing entries that it does not know of
   * @param mustClose whether the chunk must be closed even if it is not full
   */
  Optional<Need> needOf(PublishedReplica replica, boolean isStale, boolean mustClose) {
    List<ReplicaId> survivors =
        replica.replicas().members().stream().filter(this::isReachable).toList();
    int count = survivors.size();
    long bytes = replica.entries().entryBytes();
    if (isStale) {
      return Optional.of(new Need(Math.max(1, count - 1), Role.WITNESS, false, bytes));
    } else if (!replica.replicas().contains(replica.replica())) {
      // A learner usually has an owner already.
      boolean isLearner = replica.lag() > 0 || replica.log().last() == 0;
      return Optional.of(new Need(count, isLearner ? Role.BACKUP : Role.WITNESS, false, bytes));
    }
    boolean hasMajority = count >= replica.replicas().majority();
    if (!hasMajority && !replica.replicas().members().stream().allMatch(this::isReachableOrGone)) {
      return Optional.empty();
    } else if (!hasMajority && awaitsItsTail(replica)) {
      return Optional.empty();
    } else if (replica.lag() > 0) {
      return Optional.of(new Need(Math.max(1, count - 1), Role.WITNESS, false, bytes));
    } else if (mustClose
        || replica.isSealed() != replica.isClosed()
        || (replica.info().isTable() && replica.committed() == 0 && hasMajority)) {
      // These copy nothing, and must not wait for the end of a rebuild.
      return Optional.of(new Need(1, Role.PRIMARY, false, 0));
    }
    return placementNeedOf(replica, survivors, hasMajority);
  }

  /** Whether a chunk without a majority could only be suspended, which can wait for a client. */
  private boolean awaitsItsTail(PublishedReplica replica) {
    List<ReplicaId> members = replica.replicas().members();
    boolean hasAllEntries =
        replica.isClosed()
            || (replica.isSealed() && replica.seal() <= replica.committed())
            || (members.size() == 2 && awaitedStores.size() == 1);
    return !replica.info().isTable()
        && !hasAllEntries
        && members.stream()
            .anyMatch(one -> awaitedStores.contains(new StoreId(one.node(), one.store())));
  }

  private Optional<Need> placementNeedOf(
      PublishedReplica replica, List<ReplicaId> survivors, boolean hasMajority) {
    List<ReplicaId> members = replica.replicas().members();
    int factor = replicaCount.applyAsInt(replica);
    List<NodeId> placement =
        membership
            .ring()
            .placement(
                replica.info().id(),
                factor,
                replica.replicas().nodes(),
                node -> replica.isClosed());
    if (survivors.size() == members.size() && areOn(survivors, placement)) {
      // True of nearly all replicas, each time that the cluster changes.
      return Optional.empty();
    }
    Role role = isPrimary(replica.replica(), survivors, placement) ? Role.PRIMARY : Role.BACKUP;
    if (!hasMajority && !replica.isClosed() && mayBeForced(replica)) {
      // The chunk is unavailable until its forced recovery, which needs no spare node.
      return Optional.of(new Need(survivors.size(), role, false, replica.entries().entryBytes()));
    }
    // A forced recovery removes absent replicas without waiting for them any longer.
    Set<ReplicaId> awaited =
        members.stream()
            .filter(member -> hasMajority || isPresent(member))
            .filter(member -> settings.mayComeBack(member, membership, absence.apply(member)))
            .collect(Collectors.toSet());
    Optional<ReplicaPlan.Step> step =
        new ReplicaPlan(
                replica.replicas(),
                Map.of(),
                replica.committed(),
                placement,
                membership.stores(),
                Set.of(),
                awaited)
            .next();
    if (step.isEmpty() || lacksSpareNode(replica.info(), factor, survivors, placement)) {
      return Optional.empty();
    }
    boolean isMove =
        members.stream().filter(member -> isPresent(member) || awaited.contains(member)).count()
            >= factor;
    if (step.get() instanceof ReplicaPlan.AddLearner add) {
      boolean mayBegin = !isMove || mayRebalance || members.stream().anyMatch(this::isLeaving);
      if (!mayBegin || !membership.reachable().contains(add.node())) {
        return Optional.empty();
      }
    }
    return Optional.of(new Need(survivors.size(), role, isMove, replica.entries().entryBytes()));
  }

  private boolean mayBeForced(PublishedReplica replica) {
    return !replica.info().isTable()
        || replica.replicas().members().stream()
            .allMatch(one -> isPresent(one) || absence.apply(one).equals(ClusterView.FOREVER));
  }

  /**
   * Whether an owner could only remove lost replicas from the set, which would then have to be
   * copied again if their nodes return. A table needs the smaller majority, as its forced recovery
   * needs an operator.
   */
  private boolean lacksSpareNode(
      ChunkInfo chunk, int factor, List<ReplicaId> survivors, List<NodeId> placement) {
    return settings.onDisk()
        && !chunk.isTable()
        && placement.size() < factor
        && areOn(survivors, placement);
  }

  /** Whether there is one replica on each of the nodes, and no other. */
  private static boolean areOn(List<ReplicaId> replicas, List<NodeId> nodes) {
    return replicas.size() == nodes.size()
        && replicas.stream().map(ReplicaId::node).toList().containsAll(nodes);
  }

  /** Whether a replica is the survivor that the ring prefers, usually on the owner's node. */
  private static boolean isPrimary(
      ReplicaId replica, List<ReplicaId> survivors, List<NodeId> placement) {
    List<NodeId> holders = survivors.stream().map(ReplicaId::node).toList();
    return Stream.concat(placement.stream().filter(holders::contains), holders.stream())
        .findFirst()
        .equals(Optional.of(replica.node()));
  }

  /** Returns the time after which an absent member of the replica's set is treated differently. */
  Optional<Duration> nextTimeout(PublishedReplica replica) {
    return replica.replicas().members().stream()
        .filter(member -> !isPresent(member))
        .map(absence)
        .flatMap(
            absent ->
                Stream.of(settings.replaceAfter(), settings.forcedRecoveryAfter())
                    .map(timeout -> timeout.minus(absent)))
        .filter(remaining -> !remaining.isNegative())
        .min(Comparator.naturalOrder());
  }

  /**
   * Whether a replica may never learn that its last entries are committed, because the owner was
   * lost with its node, or because it is a table's replica and has restarted.
   */
  boolean mayMissCommit(PublishedReplica replica) {
    return !replica.isClosed()
        && replica.committed() < replica.log().last()
        && (replica.info().isTable()
            || (replica.ownersCommitted() > 0
                && !replica.replicas().members().stream().allMatch(this::isPresent)));
  }

  private boolean isPresent(ReplicaId replica) {
    return Long.valueOf(replica.store()).equals(membership.stores().get(replica.node()));
  }

  private boolean isReachable(ReplicaId replica) {
    return isPresent(replica) && membership.reachable().contains(replica.node());
  }

  private boolean isLeaving(ReplicaId replica) {
    return isPresent(replica)
        && !membership.joining().contains(replica.node())
        && !membership.ring().hosts().containsKey(replica.node());
  }

  /**
   * Whether a claim need not wait for a replica. A node with a new store answers for its old one.
   */
  private boolean isReachableOrGone(ReplicaId replica) {
    return membership.reachable().contains(replica.node())
        || (!settings.onDisk() && isDead.test(replica))
        || absence.apply(replica).compareTo(settings.forcedRecoveryAfter()) > 0;
  }
}
