package dev.ringo.owner;

import akka.actor.typed.ActorSystem;
import dev.ringo.cluster.ClusterView;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import dev.ringo.store.LocalCopies;
import dev.ringo.store.ReplicaHost;
import dev.ringo.store.ReplicaHost.CopyList;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The comparison of this node's copies with those of the other nodes, after a start. The node's
 * directory may come from a backup or a snapshot of its machine: then its copies lack entries that
 * they acknowledged, which no owner would notice. Or the others went on without this node, and its
 * copies may hold entries that no other copy has. In both cases, the {@link PeriodicCopyCheck}
 * wakes the owners.
 *
 * <p>One thread at a time, which is blocked until the other nodes have answered.
 */
final class StartCheck {

  private static final Duration PATIENCE = Duration.ofSeconds(2);

  private final ClusterView view;
  private final LocalCopies local;
  private final Set<NodeId> checked = new HashSet<>();

  /** Whether all copies of this node were read from the disk. */
  private boolean isRead;

  StartCheck(ActorSystem<?> system) {
    view = ClusterView.get(system);
    local = LocalCopies.get(system);
  }

  /** Asks the nodes that have not answered yet. Must be called periodically, as others may join. */
  void look() {
    NodeId self = view.self().orElseThrow().id();
    Set<NodeId> onRing = view.membership().ring().hosts().keySet();
    isRead = isRead || (onRing.contains(self) && areAllRead(self));
    if (isRead && onRing.contains(self)) {
      List<NodeId> others =
          onRing.stream()
              .filter(node -> !node.equals(self))
              .filter(view.membership().reachable()::contains)
              .toList();
      others.stream()
          .filter(node -> !checked.contains(node) && isCompared(node, Optional.empty()))
          .forEach(checked::add);
      if (checked.containsAll(others)) {
        local.newer().areAllCompared();
      }
    }
  }

  private boolean areAllRead(NodeId self) {
    return view.<ReplicaHost.Command, Boolean>await(
            self, ReplicaHost.NAME, ReplicaHost.AreAllRead::new, PATIENCE)
        .orElse(false);
  }

  /** Compares the chunks after one with a node's copies. Returns false if the node is silent. */
  private boolean isCompared(NodeId node, Optional<ChunkId> after) {
    Optional<CopyList> page =
        view.await(
            node,
            ReplicaHost.NAME,
            replyTo -> new ReplicaHost.ListCopies(Optional.empty(), after, replyTo),
            PATIENCE);
    List<CopyList.Copy> copies = page.map(CopyList::copies).orElse(List.of());
    copies.forEach(this::compare);
    return page.isPresent()
        && (!page.get().more()
            || isCompared(node, Optional.of(copies.get(copies.size() - 1).info().id())));
  }

  private void compare(CopyList.Copy other) {
    ChunkId chunk = other.info().id();
    local
        .copyOf(chunk)
        .filter(
            copy ->
                local.newer().isMissedBy(copy, other.list()) || copy.log().last() < other.last())
        .ifPresent(copy -> local.doubted().add(chunk));
  }
}
