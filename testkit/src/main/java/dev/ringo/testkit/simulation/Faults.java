package dev.ringo.testkit.simulation;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Injects random faults until the world is healed. Never destroys more replicas than a chunk can
 * tolerate losing.
 */
final class Faults {

  private final World world;
  private int expulsions;

  Faults(World world) {
    this.world = world;
  }

  void scheduleNext() {
    world.timeline.schedule(
        world.random.nextInt(1, world.scenario.faultMillis()),
        () -> "fate",
        () -> {
          if (!world.isHealed()) {
            injectFault();
            scheduleNext();
          }
        });
  }

  private void injectFault() {
    Node node = world.pick(world.nodes);
    switch (world.random.nextInt(15)) {
      case 0, 1, 2 -> crash(node, false);
      case 3, 4 -> crash(node, true);
      case 5 -> isolate(node);
      case 6 -> partitionOneWay(node, world.pick(world.nodes));
      case 7 -> split();
      case 8, 9 -> startOwner(node);
      case 10 -> stopOwner();
      case 11 -> expel();
      case 12 -> world.pick(world.chunks).rebalance();
      case 13 -> abandon();
      default -> injectRareFault(node);
    }
  }

  private void injectRareFault(Node node) {
    if (world.chance(20)) {
      retire(node);
    } else if (world.nodes.stream().allMatch(other -> other.isRetired() || isAvailable(other))) {
      // While other nodes are away, a full one might have been the last with capacity for entries.
      trace("the store of " + node + " is full");
      node.full(true);
      scheduleRecovery(world.random.nextInt(50, 300), () -> node.full(false));
    }
  }

  private static boolean isAvailable(Node node) {
    return node.isMember() && node.isUp();
  }

  private void trace(String message) {
    world.trace.log(() -> message);
  }

  private void scheduleRecovery(int millis, Runnable action) {
    world.timeline.schedule(millis, () -> "a fault ends", action);
  }

  private boolean areExpendable(Set<Node> nodes) {
    return world.chunks.stream().allMatch(chunk -> chunk.survivesLossOf(nodes));
  }

  private void crash(Node node, boolean loseStore) {
    boolean loses = loseStore || !node.isDurable();
    // While other nodes are away, this may be the last one with acknowledged entries.
    boolean isMissed = loses || world.nodes.stream().anyMatch(Node::isExpelled);
    if (!node.isUp() || (isMissed && !areExpendable(Set.of(node)))) {
      return;
    }
    trace(node + " crashes" + (loses ? " and loses its store" : ""));
    world.counters.count(Counter.CRASHES);
    world.stopOwnersOn(node);
    node.crash(loses);
    if (loses) {
      world.counters.count(Counter.LOST_STORES);
      world.chunks.forEach(Chunk::checkHeld);
    }
    scheduleRecovery(world.random.nextInt(10, 600), () -> restart(node));
  }

  private void restart(Node node) {
    trace(node + " starts with store " + node.store());
    world.network.group(node.index(), 0);
    node.restart();
  }

  /**
   * Expels a minority of nodes, which are alive and connected with each other. The others forget
   * them. They learn of it some time later, and restart.
   */
  private void expel() {
    List<Node> members = world.nodes.stream().filter(Node::isMember).toList();
    Set<Node> victims = new LinkedHashSet<>();
    for (int count = world.random.nextInt(1, 3); count > 0; count--) {
      victims.add(world.pick(members));
    }
    boolean minority = 2L * victims.size() < members.stream().filter(Node::isUp).count();
    if (!minority || victims.stream().anyMatch(node -> !node.isUp()) || !areExpendable(victims)) {
      return;
    }
    boolean othersAreExcused =
        world.chunks.stream()
            .flatMap(chunk -> chunk.owners.stream())
            .filter(owner -> victims.contains(owner.node()))
            .anyMatch(owner -> owner.excuses(node -> !victims.contains(node)));
    if (!othersAreExcused) {
      trace(victims + " are expelled");
      // Nodes expelled now cannot reach those expelled earlier.
      expulsions++;
      victims.forEach(this::expel);
    }
  }

  /** Takes nodes down. The others forget them, and later they come back with new stores. */
  private void abandon() {
    Set<Node> victims = new LinkedHashSet<>();
    for (int count = world.random.nextInt(1, 3); count > 0; count--) {
      victims.add(world.pick(world.nodes));
    }
    boolean areEligible =
        victims.stream().allMatch(node -> node.isUp() && node.isMember() && node.isDurable());
    if (areEligible && areExpendable(victims)) {
      trace(victims + " go down and are forgotten");
      for (Node node : victims) {
        world.counters.count(Counter.ABANDONED_NODES);
        world.stopOwnersOn(node);
        node.crash(true);
        node.expel();
        scheduleRecovery(world.random.nextInt(200, 1_000), () -> restart(node));
      }
    }
  }

  private void expel(Node node) {
    world.counters.count(Counter.EXPELLED_NODES);
    world.network.group(node.index(), expulsions);
    node.expel();
    scheduleRecovery(world.random.nextInt(50, 800), () -> rejoin(node));
  }

  private void rejoin(Node node) {
    if (!node.isExpelled() || !node.isUp()) {
      return;
    }
    world.stopOwnersOn(node);
    node.crash(true);
    scheduleRecovery(world.random.nextInt(1, 300), () -> restart(node));
  }

  private void retire(Node node) {
    long others = world.nodes.stream().filter(other -> !other.isRetired()).count() - 1;
    if (others >= world.scenario.replicas() + 1
        && areExpendable(Set.of(node))
        && !node.isRetired()) {
      trace(node + " is permanently gone");
      world.counters.count(Counter.RETIRED_NODES);
      world.stopOwnersOn(node);
      node.retire();
      world.chunks.forEach(Chunk::checkHeld);
    }
  }

  private void isolate(Node node) {
    trace(node + " is isolated");
    for (Node other : world.nodes) {
      world.network.partition(node.index(), other.index());
      world.network.partition(other.index(), node.index());
    }
    healLater();
  }

  private void partitionOneWay(Node from, Node to) {
    trace("messages are dropped from " + from + " to " + to);
    world.network.partition(from.index(), to.index());
    healLater();
  }

  private void split() {
    int sides = world.random.nextInt(1, 1 << world.nodes.size());
    trace("the network is partitioned: " + Integer.toBinaryString(sides));
    for (Node from : world.nodes) {
      for (Node to : world.nodes) {
        if ((sides >> from.index() & 1) != (sides >> to.index() & 1)) {
          world.network.partition(from.index(), to.index());
        }
      }
    }
    healLater();
  }

  private void healLater() {
    world.counters.count(Counter.PARTITIONS);
    scheduleRecovery(world.random.nextInt(50, 500), world.network::restoreLinks);
  }

  private void startOwner(Node node) {
    if (node.isUp()) {
      SimulatedOwner.start(world, world.pick(world.chunks), node, world.chance(30));
    }
  }

  private void stopOwner() {
    Chunk chunk = world.pick(world.chunks);
    if (chunk.owners.isEmpty()) {
      return;
    }
    if (world.chance(30)) {
      world.pick(chunk.owners).failRandomChild();
    } else {
      world.pick(chunk.owners).stop("moved");
    }
  }
}
