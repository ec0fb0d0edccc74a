package dev.ringo.testkit.simulation;

import java.util.Comparator;
import java.util.List;

/**
 * Repeatedly separates two of the three replicas of the newest chunk from the cluster, link by
 * link, so that they may acknowledge entries without the third one first. The other nodes remove
 * them, but nobody forgets them. Owners move and nodes restart meanwhile.
 */
final class LongPartitions {

  private static final int NODES = 5;
  private static final int REPLICAS = 3;

  private final World world;

  LongPartitions(World world) {
    this.world = world;
  }

  /** Returns a world of five durable nodes, in which some chunks fill up during a partition. */
  static Scenario scenarioOf(Scenario drawn) {
    return new Scenario(
        NODES,
        drawn.ofTables() ? 1 : 3,
        REPLICAS,
        100,
        drawn.network(),
        drawn.persistMillis(),
        drawn.clients(),
        40,
        1,
        20,
        0,
        drawn.faultMillis(),
        2_000 + drawn.millis(),
        drawn.ofTables() ? 0 : 10 + drawn.faultMillis(),
        drawn.ofTables());
  }

  void scheduleNext() {
    world.after(50, 300, this::cutFirstLinks);
  }

  private void cutFirstLinks() {
    List<Chunk> created = world.chunks.stream().filter(Chunk::isCreated).toList();
    if (created.isEmpty()) {
      scheduleNext();
      return;
    }
    Chunk chunk = created.get(created.size() - 1);
    List<Node> members = chunk.state().replicas().stream().map(world::nodeOf).toList();
    // Other nodes stand in if the chunk is under-replicated.
    List<Node> holders = world.pick(world.nodes, NODES);
    holders.sort(Comparator.comparing(node -> !members.contains(node)));
    Node survivor = holders.get(0);
    List<Node> minority = holders.subList(1, REPLICAS);
    world.trace.log(() -> minority + " lose their links to " + survivor);
    for (Node node : minority) {
      world.network.partition(node.index(), survivor.index());
      world.network.partition(survivor.index(), node.index());
    }
    if (world.chance(30)) {
      chunk.rebalance();
    }
    world.after(1, world.chance(50) ? 2 : 400, () -> cutOff(minority, survivor));
  }

  private void cutOff(List<Node> minority, Node survivor) {
    world.trace.log(() -> minority + " are cut off and removed");
    world.counters.count(Counter.PARTITIONS);
    world.network.restoreLinks();
    for (Node node : minority) {
      node.cutOff(1);
    }
    world.after(1, 1_500, () -> world.stopOwnersOn(world.pick(world.nodes)));
    if (world.chance(50)) {
      world.after(1, 600, () -> restart(survivor));
    }
    world.after(
        600,
        2_000,
        () -> {
          restart(minority.get(0));
          world.after(
              1,
              400,
              () -> {
                restart(minority.get(1));
                scheduleNext();
              });
        });
  }

  private void restart(Node node) {
    node.crash(false);
    node.restart();
  }
}
