package dev.ringo.testkit.simulation;

import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaReconciler;
import dev.ringo.ring.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The cluster of a {@link RecoveryWorld}, as one node sees it. Absent nodes look dead. */
record RecoveryView(RecoveryWorld world, RecoveryNode self) implements ReplicaReconciler.Nodes {

  @Override
  public long now() {
    return world.timeline.now();
  }

  @Override
  public boolean isLost(ReplicaId replica) {
    return false;
  }

  @Override
  public boolean isForgotten(ReplicaId replica) {
    return isUnreachable(replica);
  }

  @Override
  public boolean isDeclaredLost(ReplicaId replica) {
    return isUnreachable(replica) && world.node(replica.node()).wasForgotten;
  }

  @Override
  public boolean isUnreachable(ReplicaId replica) {
    return world.node(replica.node()).side != self.side;
  }

  @Override
  public boolean mayBeExcluded(ReplicaId replica) {
    return true;
  }

  @Override
  public boolean mayReturn(ReplicaId replica) {
    return !isDeclaredLost(replica);
  }

  @Override
  public boolean isAway(ReplicaId replica) {
    return isUnreachable(replica);
  }

  @Override
  public int absentNodes() {
    return (int)
        world.nodes.stream()
            .filter(node -> node.side != self.side && node.log.exists() && !node.wasForgotten)
            .count();
  }

  @Override
  public List<NodeId> placement() {
    return world.placement(self.side).stream().map(node -> node.id).toList();
  }

  @Override
  public Map<NodeId, Long> stores() {
    Map<NodeId, Long> stores = new TreeMap<>();
    world.on(self.side).forEach(node -> stores.put(node.id, RecoveryNode.STORE));
    return stores;
  }

  @Override
  public boolean mayComeBack(ReplicaId replica) {
    return world.waitsForAbsentNodes && isUnreachable(replica) && !isDeclaredLost(replica);
  }

  @Override
  public boolean mayMoveTo(NodeId node) {
    return true;
  }

  @Override
  public void onMovesFinished() {
    // Moves need no permit here.
  }

  @Override
  public long newNumber() {
    return world.random.nextLong();
  }
}
