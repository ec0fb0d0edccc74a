package dev.ringo.cluster;

import akka.cluster.UniqueAddress;
import dev.ringo.membership.KnownNode;
import dev.ringo.membership.KnownNodes;
import dev.ringo.membership.Voter;
import dev.ringo.ring.NodeId;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Tracks the absent nodes that may have run after all present ones had stopped. Supports one writer
 * and many readers.
 */
final class LastNodes {

  /** The stores that have been up together with this member. */
  private final Set<Voter> seen = new HashSet<>();

  private volatile List<String> names = List.of();

  /** The stores' processes that were up at the last observation. */
  private List<UniqueAddress> processes = List.of();

  /**
   * Notes which stores are up. Call it only while this member is up.
   *
   * @param hasReported whether a node has said if it is ahead, or need not
   */
  void observe(KnownNodes known, Membership now, Predicate<NodeId> hasReported) {
    List<NodeId> up =
        now.stores().keySet().stream().filter(node -> !now.joining().contains(node)).toList();
    List<UniqueAddress> before = processes;
    processes = up.stream().map(now.addresses()::get).toList();
    if (Collections.disjoint(before, processes)) {
      // A client member has outlived all stores, and holds none of their fences.
      seen.clear();
    }
    seen.retainAll(known.byStore().keySet());
    up.stream()
        .filter(hasReported)
        .forEach(node -> seen.add(new Voter(node, now.stores().get(node))));
  }

  /** Records the departures that this member has seen. For stores only. */
  KnownNodes witness(KnownNodes known, Membership now) {
    return known.markOutlived(store -> seen.contains(store) && !now.contains(store));
  }

  /** Updates the names. A node that returns counts until it is up, when all owners know of it. */
  void update(KnownNodes known, Membership now) {
    // A member that has not joined cannot tell who is absent.
    if (now.stores().isEmpty()) {
      return;
    }
    List<String> before = seen.isEmpty() ? List.of() : names;
    names =
        known
            .notOutlived()
            .filter(node -> !seen.contains(node.store()) || isAheadAndNotUp(node, now))
            .filter(node -> !now.contains(node.store()) || before.contains(node.name()))
            .map(KnownNode::name)
            .sorted()
            .toList();
  }

  private static boolean isAheadAndNotUp(KnownNode node, Membership now) {
    return node.history().run().ahead()
        && (!now.contains(node.store()) || now.joining().contains(node.store().node()));
  }

  List<String> names() {
    return names;
  }
}
