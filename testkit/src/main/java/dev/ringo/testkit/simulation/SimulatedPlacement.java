package dev.ringo.testkit.simulation;

import dev.ringo.replication.Ownership;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaReconciler;
import dev.ringo.replication.ReplicaSet;
import dev.ringo.ring.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * The simulated nodes, as the reconciler of an owner's replicas sees them. In production, the owner
 * knows them from the cluster's membership. The answers here are wrong as often as the rules allow.
 */
final class SimulatedPlacement implements ReplicaReconciler.Nodes {

  /** Time after which the other nodes forget an expelled node. */
  private static final int FORGET_AFTER_MILLIS = 200;

  private final World world;
  private final Chunk chunk;
  private final SimulatedOwner owner;
  private final ReplicaReconciler reconciler;

  /** The size of the smallest replica set with which this owner has served. */
  private int smallestSet = Integer.MAX_VALUE;

  SimulatedPlacement(World world, Chunk chunk, SimulatedOwner owner) {
    this.world = world;
    this.chunk = chunk;
    this.owner = owner;
    int maxLagTime = world.random.nextInt(1, 400);
    this.reconciler =
        new ReplicaReconciler(owner.ownership(), world.scenario.replicas() - 1, maxLagTime, this);
  }

  void tick() {
    ReplicaSet before = owner.ownership().replicas();
    boolean wasServing = owner.ownership().phase() == Ownership.Phase.SERVING;
    world.counts.ifPresent(
        counts ->
            owner.ownership().onReplicaCount(counts.viewOf(owner.node()).highestOf(chunk.info)));
    reconciler.tick();
    if (wasServing) {
      world.counts.ifPresent(counts -> checkRemoval(before, counts.count()));
    }
    if (owner.isServing() && isReckless()) {
      changeAtRandom();
    }
    ReplicaSet now = owner.ownership().replicas();
    if (!now.equals(before)) {
      world.counters.count(Counter.CHANGES_OF_REPLICAS);
      world.trace.log(() -> owner + " changes the replica set to " + now);
    }
  }

  /** Checks that an intact replica was removed only for a move, or for the count of a majority. */
  private void checkRemoval(ReplicaSet before, int count) {
    ReplicaSet now = owner.ownership().replicas();
    smallestSet = Math.min(smallestSet, before.members().size());
    boolean removedIntact =
        before.members().stream()
            .filter(replica -> !now.contains(replica) && !owner.ownership().isGone(replica))
            .anyMatch(
                replica -> Long.valueOf(replica.store()).equals(stores().get(replica.node())));
    Violation.unless(
        !removedIntact || now.members().size() >= Math.min(smallestSet, count),
        "no replica is removed on a stale count",
        now,
        count);
  }

  @Override
  public OptionalInt changedCount() {
    return world
        .counts
        .map(counts -> counts.viewOf(owner.node()).changed())
        .orElse(OptionalInt.empty());
  }

  @Override
  public boolean confirmCount(int count) {
    return world.counts.map(counts -> counts.confirm(owner.node(), count)).orElse(true);
  }

  /** Whether the reconciler has nothing to do. */
  boolean isSettled() {
    return reconciler.isSettled();
  }

  @Override
  public long now() {
    return world.timeline.now();
  }

  @Override
  public boolean isLost(ReplicaId replica) {
    Node node = world.nodeOf(replica);
    return !owner.node().isExpelled()
        && world.chance(30)
        && !node.isExpelled()
        && (node.isRetired() || node.store() != replica.store());
  }

  @Override
  public boolean isForgotten(ReplicaId replica) {
    Node node = world.nodeOf(replica);
    return !owner.node().isExpelled()
        && node.isExpelled()
        && node.expelledFor() > FORGET_AFTER_MILLIS;
  }

  @Override
  public boolean mayReturn(ReplicaId replica) {
    return world.hasLongPartitions && world.nodeOf(replica).isExpelled();
  }

  @Override
  public boolean isAway(ReplicaId replica) {
    return mayReturn(replica) && !owner.node().isExpelled();
  }

  @Override
  public int absentNodes() {
    return world.hasLongPartitions
        ? (int) world.nodes.stream().filter(Node::isExpelled).count()
        : 0;
  }

  @Override
  public boolean isUnreachable(ReplicaId replica) {
    Node node = world.nodeOf(replica);
    return !node.has(chunk, replica) || !world.areInContact(owner.node(), node);
  }

  /**
   * Whether the replica is certainly down, or a majority of the cluster is reachable without it.
   */
  @Override
  public boolean mayBeExcluded(ReplicaId replica) {
    Node node = world.nodeOf(replica);
    boolean ended = !node.isUp() || !node.has(chunk, replica);
    return (ended && world.network.areConnected(owner.node().index(), node.index()))
        || (world.reachesMajority(owner.node()) && (ended || world.chance(30)));
  }

  @Override
  public List<NodeId> placement() {
    Set<NodeId> members = stores().keySet();
    return chunk.preferredNodes().stream()
        .filter(members::contains)
        .limit(changedCount().orElse(world.scenario.replicas()))
        .toList();
  }

  @Override
  public Map<NodeId, Long> stores() {
    return world.stores();
  }

  @Override
  public boolean mayComeBack(ReplicaId replica) {
    return !world.isHealed() && !world.nodeOf(replica).isMember() && world.chance(50);
  }

  @Override
  public boolean mayMoveTo(NodeId node) {
    return world.isHealed() || world.chance(40);
  }

  @Override
  public void onMovesFinished() {
    // Replicas may move without a limit.
  }

  @Override
  public long newNumber() {
    return world.random.nextLong();
  }

  /** Whether to make a change that is safe but not useful. */
  private boolean isReckless() {
    return !world.isHealed() && world.chance(world.scenario.movesPercent() / 10);
  }

  private void changeAtRandom() {
    Ownership ownership = owner.ownership();
    ReplicaSet now = ownership.replicas();
    Optional<ReplicaId> learner =
        ownership.learners().keySet().stream()
            .filter(replica -> world.nodeOf(replica).holds(chunk, replica))
            .findFirst();
    Optional<ReplicaSet> next = learner.map(now::with);
    if (next.isEmpty() && now.members().size() > 1) {
      next = Optional.of(now.without(world.pick(now.members())));
    }
    next.filter(this::isServable).ifPresent(ownership::changeReplicaSet);
  }

  /**
   * Whether a replica set would remain available if the nodes that are away stayed away. Otherwise
   * the others would continue without this set, and without its owner.
   */
  private boolean isServable(ReplicaSet next) {
    long present =
        next.members().stream()
            .filter(
                replica ->
                    world.nodeOf(replica).isMember() && world.nodeOf(replica).has(chunk, replica))
            .count();
    return present >= (world.scenario.ofTables() ? next.majority() : 1);
  }
}
