package dev.ringo.entity;

import akka.actor.typed.ActorSystem;
import dev.ringo.cluster.ClusterView;
import dev.ringo.replica.PublishedCopy;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import dev.ringo.replica.LocalCopies;
import dev.ringo.replica.ReplicaHost;
import dev.ringo.replica.ReplicaHost.CopyList;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The comparison of this node's copies with those of the other nodes, after a start. The node's
 * directory may come from a backup or a snapshot of its machine: then its copies lack entries that
 * they acknowledged, which no owner would notice. Or the others went on without this node, and its
 * copies may hold entries that no other copy has. In both cases, the {@link PeriodicCopyCheck}
 * wakes the owners. A node with longer copies is asked again until the copies here have reached
 * them: their last entries may never be committed, and then they are cut off.
 *
 * <p>One thread at a time, which is blocked until the other nodes have answered.
 */
final class StartCheck {

  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(2);

  /** The number of calls of {@link #look} after which nodes with longer copies are asked again. */
  private static final int AGAIN_AFTER = 5;

  private final ClusterView view;
  private final LocalCopies local;
  private final Set<NodeId> checked = new HashSet<>();

  /** Whether all copies of this node were read from the disk. */
  private boolean isRead;

  private long looks;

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
      if (++looks % AGAIN_AFTER == 0) {
        doubtLonger(others);
      }
      others.stream()
          .filter(
              node ->
                  !checked.contains(node) && isCompared(node, Optional.empty(), new HashMap<>()))
          .forEach(checked::add);
      if (checked.containsAll(others)) {
        local.newer().areAllCompared();
      }
    }
  }

  /** Lets nodes with longer copies be asked again; forgets these copies while a node is away. */
  private void doubtLonger(List<NodeId> reachable) {
    checked.removeIf(local.longer()::areOn);
    local.longer().keepOnly(reachable);
  }

  private boolean areAllRead(NodeId self) {
    return view.<ReplicaHost.Command, Boolean>await(
            self, ReplicaHost.NAME, ReplicaHost.AreAllRead::new, REPLY_TIMEOUT)
        .orElse(false);
  }

  /**
   * Compares the chunks after one with a node's copies. Returns false if the node is silent.
   *
   * @param longer collects the last indexes of the node's longer copies
   */
  private boolean isCompared(NodeId node, Optional<ChunkId> after, Map<ChunkId, Long> longer) {
    Optional<CopyList> page =
        view.await(
            node,
            ReplicaHost.NAME,
            replyTo -> new ReplicaHost.ListCopies(Optional.empty(), after, replyTo),
            REPLY_TIMEOUT);
    if (page.isEmpty()) {
      return false;
    }
    List<CopyList.Copy> copies = page.get().copies();
    copies.forEach(
        other -> local.copyOf(other.info().id()).ifPresent(copy -> compare(copy, other, longer)));
    if (page.get().more()) {
      return isCompared(node, Optional.of(copies.get(copies.size() - 1).info().id()), longer);
    }
    local.longer().note(node, longer);
    return true;
  }

  private void compare(PublishedCopy copy, CopyList.Copy other, Map<ChunkId, Long> longer) {
    ChunkId chunk = copy.info().id();
    boolean isShorter = copy.log().last() < other.last();
    if (local.newer().isMissedBy(copy, other.list()) || isShorter) {
      local.doubted().add(chunk);
    }
    // The last entries of a copy with an older list do not belong to the log any more.
    if (isShorter && other.list().compareTo(copy.copiesAt()) >= 0) {
      longer.put(chunk, other.last());
    }
  }
}
