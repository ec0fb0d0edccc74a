package dev.ringo.testkit.simulation;

import dev.ringo.replication.ChunkInfo;
import dev.ringo.retention.ReplicaCount;
import dev.ringo.retention.RetentionPolicy;
import java.util.HashMap;
import java.util.Map;

/**
 * Raises and lowers the replica count during the other faults. Nodes follow the metadata log
 * slowly, so owners often have a stale count.
 */
final class CountChanges {
  private final World world;
  private final ChunkInfo info;
  private final Map<Node, ReplicaCount> copies = new HashMap<>();
  private ReplicaCount committed = RetentionPolicy.NONE.replicas();

  CountChanges(World world) {
    this.world = world;
    this.info = world.chunks.get(0).info;
  }

  /** Returns the committed count. */
  int count() {
    return committed.of(info);
  }

  ReplicaCount viewOf(Node node) {
    return world.isHealed()
        ? committed
        : copies.getOrDefault(node, RetentionPolicy.NONE.replicas());
  }

  /** Syncs, and returns whether a count still applies. */
  boolean confirm(Node node, int count) {
    return !world.rules.countIsConfirmed()
        || ((world.isHealed() || sync(node)) && viewOf(node).of(info) == count);
  }

  void scheduleNext() {
    world.timeline.schedule(
        world.random.nextInt(1, 400),
        () -> "an operator acts",
        () -> {
          if (!world.isHealed()) {
            sync(world.pick(world.nodes));
            change(world.pick(world.nodes));
            scheduleNext();
          }
        });
  }

  private void change(Node node) {
    int count = world.random.nextInt(1, Math.min(5, world.nodes.size()) + 1);
    if (sync(node)) {
      committed = committed.set(info, count);
      copies.put(node, committed);
      world.counters.count(Counter.CHANGES_OF_COUNTS);
      world.trace.log(() -> node + " sets the replica count to " + count);
    }
  }

  private boolean sync(Node node) {
    long reached =
        world.nodes.stream()
            .filter(other -> other.equals(node) || world.areInContact(node, other))
            .count();
    boolean hasMajority = reached > world.nodes.size() / 2;
    if (hasMajority) {
      copies.put(node, committed);
    }
    return hasMajority;
  }
}
