package dev.ringo.replication;

import dev.ringo.ring.NodeId;
import dev.ringo.ring.StoreId;
import java.util.Comparator;
import java.util.Map;

/**
 * The identity of a replica: its node, the node's store id, and a number of the replica. A store
 * that lost its contents gets a new id, and a dropped replica never comes back under its number. So
 * a replica that forgot its epoch grants is never mistaken for the one that made them.
 *
 * @param number a random number, chosen by the owner that created the replica.
 */
public record ReplicaId(NodeId node, long store, long number) implements Comparable<ReplicaId> {

  private static final Comparator<ReplicaId> ORDER =
      Comparator.comparing(ReplicaId::node)
          .thenComparingLong(ReplicaId::store)
          .thenComparingLong(ReplicaId::number);

  public StoreId storeId() {
    return new StoreId(node, store);
  }

  /** Whether its store is among those of some nodes. */
  public boolean isIn(Map<NodeId, Long> stores) {
    Long id = stores.get(node);
    return id != null && id == store;
  }

  @Override
  public int compareTo(ReplicaId other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return node + "/" + Long.toHexString(store) + "/" + Long.toHexString(number);
  }
}
