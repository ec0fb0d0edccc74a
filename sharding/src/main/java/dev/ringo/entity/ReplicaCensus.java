package dev.ringo.entity;

import dev.ringo.entity.InventoryDiff.RemoteReplica;
import dev.ringo.ring.NodeId;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;

/**
 * The replicas that the nodes have of one chunk. Pure.
 *
 * @param stores the store ids of the nodes that count; replicas on other nodes are ignored
 * @param replicas the replica of each node that has replied with one
 * @param isAnswered whether all reachable nodes have replied
 */
record ReplicaCensus(
    Map<NodeId, Long> stores, Map<NodeId, RemoteReplica> replicas, boolean isAnswered) {

  private Optional<RemoteReplica> newest() {
    return replicas.values().stream()
        .max(
            Comparator.comparing(RemoteReplica::replicaSet).thenComparingLong(RemoteReplica::last));
  }

  /** Returns the last index of the longest log with the newest replica set. */
  long last() {
    return newest().map(RemoteReplica::last).orElse(0L);
  }

  /**
   * Whether every member of the newest replica set has that set, and the entries up to an index or
   * to the end of the log.
   */
  boolean isReplicatedUpTo(long index) {
    return isAnswered && newest().stream().allMatch(newest -> haveAllReached(newest, index));
  }

  private boolean haveAllReached(RemoteReplica newest, long index) {
    return stores.keySet().stream()
        .filter(node -> newest.lists(node, stores.get(node)))
        .map(replicas::get)
        .allMatch(
            replica ->
                replica != null
                    && replica.replicaSet().compareTo(newest.replicaSet()) == 0
                    && replica.last() >= Math.min(index, newest.last()));
  }
}
