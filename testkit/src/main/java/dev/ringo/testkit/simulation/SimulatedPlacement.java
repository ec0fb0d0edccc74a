package dev.ringo.testkit.simulation;

import dev.ringo.replication.Copies;
import dev.ringo.replication.CopyKeeper;
import dev.ringo.replication.Ownership;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The simulated nodes, as the keeper of an owner's copies sees them. In production, the owner knows
 * them from the cluster's membership. The answers here are wrong as often as the rules allow.
 */
final class SimulatedPlacement implements CopyKeeper.Nodes {

  /** Time after which the other nodes give up an expelled one for good. */
  private static final int GIVEN_UP_MILLIS = 200;

  private final World world;
  private final Chunk chunk;
  private final SimulatedOwner owner;
  private final CopyKeeper keeper;

  SimulatedPlacement(World world, Chunk chunk, SimulatedOwner owner) {
    this.world = world;
    this.chunk = chunk;
    this.owner = owner;
    int stragglerAfter = world.random.nextInt(1, 400);
    this.keeper =
        new CopyKeeper(owner.ownership(), world.scenario.copies() - 1, stragglerAfter, this);
  }

  void tick() {
    Copies before = owner.ownership().copies();
    keeper.tick();
    if (owner.isServing() && isReckless()) {
      changeAtRandom();
    }
    Copies now = owner.ownership().copies();
    if (!now.equals(before)) {
      world.figures.count(Figure.CHANGES_OF_COPIES);
      world.trace.note(() -> owner + " changes the replica set to " + now);
    }
  }

  /** Whether the keeper has nothing to do. */
  boolean isSettled() {
    return keeper.isSettled();
  }

  @Override
  public long now() {
    return world.timeline.now();
  }

  @Override
  public boolean isLost(ReplicaId copy) {
    Node node = world.nodeOf(copy);
    return !owner.node().isExpelled()
        && world.chance(30)
        && !node.isExpelled()
        && (node.isRetired() || node.store() != copy.store());
  }

  @Override
  public boolean isGivenUp(ReplicaId copy) {
    Node node = world.nodeOf(copy);
    return !owner.node().isExpelled() && node.isExpelled() && node.expelledFor() > GIVEN_UP_MILLIS;
  }

  @Override
  public boolean isOutOfReach(ReplicaId copy) {
    Node node = world.nodeOf(copy);
    return !node.has(chunk, copy) || !world.areInContact(owner.node(), node);
  }

  /** Whether the copy has certainly ended, or most of the cluster can be reached without it. */
  @Override
  public boolean mayBeLeftOut(ReplicaId copy) {
    Node node = world.nodeOf(copy);
    boolean ended = !node.isUp() || !node.has(chunk, copy);
    return (ended && world.network.areConnected(owner.node().index(), node.index()))
        || (world.hearsMajority(owner.node()) && (ended || world.chance(30)));
  }

  @Override
  public List<NodeId> wanted() {
    Set<NodeId> members = stores().keySet();
    return chunk.wanted().stream().filter(members::contains).toList();
  }

  @Override
  public Map<NodeId, Long> stores() {
    return world.stores();
  }

  @Override
  public boolean mayComeBack(ReplicaId copy) {
    return !world.isHealed() && !world.nodeOf(copy).isMember() && world.chance(50);
  }

  @Override
  public boolean mayMoveTo(NodeId node) {
    return world.isHealed() || world.chance(40);
  }

  @Override
  public void movesEnd() {
    // Copies may move without a limit.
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
    Copies now = ownership.copies();
    Optional<ReplicaId> learner =
        ownership.learners().keySet().stream()
            .filter(copy -> world.nodeOf(copy).holds(chunk, copy))
            .findFirst();
    Optional<Copies> next = learner.map(now::with);
    if (next.isEmpty() && now.members().size() > 1) {
      next = Optional.of(now.without(world.pick(now.members())));
    }
    next.filter(this::isServable).ifPresent(ownership::changeCopies);
  }

  /**
   * Whether a list of copies would do if the nodes that are away stayed away. Otherwise the others
   * would go on without this list, and without its owner.
   */
  private boolean isServable(Copies next) {
    long there =
        next.members().stream()
            .filter(copy -> world.nodeOf(copy).isMember() && world.nodeOf(copy).has(chunk, copy))
            .count();
    return there >= (world.scenario.ofTables() ? next.majority() : 1);
  }
}
