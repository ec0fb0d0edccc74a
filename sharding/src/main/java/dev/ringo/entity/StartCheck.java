package dev.ringo.entity;

import akka.actor.typed.ActorSystem;
import dev.ringo.cluster.ClusterView;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.PublishedReplica;
import dev.ringo.replica.ReplicaHost;
import dev.ringo.replica.ReplicaHost.ReplicaList;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Compares this node's replicas with those of the other nodes at startup. The node's directory may
 * come from a backup or a snapshot of its machine: then its replicas are missing entries that they
 * acknowledged, which no owner would notice. Or the others continued without this node, and its
 * replicas may hold entries that no other replica has. In both cases, the {@link
 * PeriodicReplicaCheck} wakes the owners. A node with longer replicas is asked again until the
 * local replicas have caught up: their last entries may never be committed, and then they are
 * truncated.
 *
 * <p>Not thread-safe. Blocks until the other nodes have replied.
 */
final class StartCheck {

  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(2);

  /**
   * The number of calls of {@link #check} after which nodes with longer replicas are asked again.
   */
  private static final int RECHECK_EVERY = 5;

  private final ClusterView view;
  private final LocalReplicaInventory local;
  private final Set<NodeId> checked = new HashSet<>();

  /** Whether all replicas of this node were read from the disk. */
  private boolean isLoaded;

  private long checks;

  StartCheck(ActorSystem<?> system) {
    view = ClusterView.get(system);
    local = LocalReplicaInventory.get(system);
  }

  /** Asks the nodes that have not answered yet. Must be called periodically, as others may join. */
  void check() {
    NodeId self = view.self().orElseThrow().id();
    Set<NodeId> onRing = view.membership().ring().hosts().keySet();
    isLoaded = isLoaded || (onRing.contains(self) && areAllLoaded(self));
    if (isLoaded && onRing.contains(self)) {
      List<NodeId> others =
          onRing.stream()
              .filter(node -> !node.equals(self))
              .filter(view.membership().reachable()::contains)
              .toList();
      if (++checks % RECHECK_EVERY == 0) {
        recheckLonger(others);
      }
      others.stream()
          .filter(
              node ->
                  !checked.contains(node) && compareWith(node, Optional.empty(), new HashMap<>()))
          .forEach(checked::add);
      if (checked.containsAll(others)) {
        local.newer().markAllCompared();
      }
    }
  }

  /**
   * Schedules another check of nodes with longer replicas, and forgets those of unreachable nodes.
   */
  private void recheckLonger(List<NodeId> reachable) {
    checked.removeIf(local.longer()::areOn);
    local.longer().retainOnly(reachable);
  }

  private boolean areAllLoaded(NodeId self) {
    return view.<ReplicaHost.Command, Boolean>await(
            self, ReplicaHost.NAME, ReplicaHost.AreAllLoaded::new, REPLY_TIMEOUT)
        .orElse(false);
  }

  /**
   * Compares the chunks after the given one with a node's replicas. Returns false if the node does
   * not respond.
   *
   * @param longer collects the last indexes of the node's longer replicas
   */
  private boolean compareWith(NodeId node, Optional<ChunkId> after, Map<ChunkId, Long> longer) {
    Optional<ReplicaList> page =
        view.await(
            node,
            ReplicaHost.NAME,
            replyTo -> new ReplicaHost.ListReplicas(Optional.empty(), after, replyTo),
            REPLY_TIMEOUT);
    if (page.isEmpty()) {
      return false;
    }
    List<ReplicaList.ReplicaStatus> replicas = page.get().replicas();
    replicas.forEach(
        other ->
            local
                .replicaOf(other.info().id())
                .ifPresent(replica -> compare(replica, other, longer)));
    if (page.get().more()) {
      return compareWith(node, Optional.of(replicas.get(replicas.size() - 1).info().id()), longer);
    }
    local.longer().update(node, longer);
    return true;
  }

  private void compare(
      PublishedReplica replica, ReplicaList.ReplicaStatus other, Map<ChunkId, Long> longer) {
    ChunkId chunk = replica.info().id();
    boolean isShorter = replica.log().last() < other.last();
    if (local.newer().isMissedBy(replica, other.list()) || isShorter) {
      local.suspect().add(chunk);
    }
    // The last entries of a replica with an older replica set do not belong to the log any more.
    if (isShorter && other.list().compareTo(replica.replicaSetAt()) >= 0) {
      longer.put(chunk, other.last());
    }
  }
}
