package dev.ringo.monitoring;

import dev.ringo.cluster.Membership;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.Ring;
import java.util.HashMap;
import java.util.Map;

/**
 * The part of the membership on which the health of every replica depends.
 *
 * @param reachableStores the store ids of the reachable nodes
 */
record Topology(Ring ring, Map<NodeId, Long> reachableStores) {

  static Topology of(Membership membership) {
    Map<NodeId, Long> stores = new HashMap<>(membership.stores());
    stores.keySet().retainAll(membership.reachable());
    return new Topology(membership.ring(), stores);
  }

  boolean reaches(ReplicaId replica) {
    return Long.valueOf(replica.store()).equals(reachableStores.get(replica.node()));
  }

  boolean reaches(NodeId node) {
    return reachableStores.containsKey(node);
  }

  boolean isSameAs(Topology other) {
    return ring.profiles().equals(other.ring.profiles())
        && reachableStores.equals(other.reachableStores);
  }
}
