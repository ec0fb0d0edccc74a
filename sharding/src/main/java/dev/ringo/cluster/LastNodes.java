package dev.ringo.cluster;

import akka.cluster.UniqueAddress;
import dev.ringo.membership.KnownNode;
import dev.ringo.membership.KnownNodes;
import dev.ringo.membership.StoreId;
import dev.ringo.ring.NodeId;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Tracks the absent nodes that may have run after all present ones had stopped. Supports one writer
 * and many readers.
 */
final class LastNodes {

  /** The last process of each store whose departure counts, provided that it has reported. */
  private final Map<StoreId, UniqueAddress> watched = new HashMap<>();

  /** The watched stores that have reported. */
  private final Set<StoreId> seen = new HashSet<>();

  private volatile List<String> names = List.of();

  /** The stores' processes that were up at the last observation. */
  private List<UniqueAddress> processes = List.of();

  /**
   * Notes which stores are members. Call it only while this member is up.
   *
   * @param hasReported whether a process has said if it is ahead, or need not. Its report may be
   *     handled after its departure
   */
  void observe(KnownNodes known, Membership now, Predicate<UniqueAddress> hasReported) {
    List<NodeId> up =
        now.stores().keySet().stream().filter(node -> !now.joining().contains(node)).toList();
    List<UniqueAddress> before = processes;
    processes = up.stream().map(now.addresses()::get).toList();
    if (Collections.disjoint(before, processes)) {
      // A client member has outlived all stores, and holds none of their fences.
      seen.clear();
      watched.clear();
    }
    seen.retainAll(known.byStore().keySet());
    watched.keySet().retainAll(known.byStore().keySet());
    for (Map.Entry<NodeId, Long> member : now.stores().entrySet()) {
      StoreId store = new StoreId(member.getKey(), member.getValue());
      // A failed attempt to join neither starts nor ends the wait for a store.
      if (up.contains(store.node())
          || known.notOutlived().map(KnownNode::store).noneMatch(store::equals)) {
        watched.put(store, now.addresses().get(store.node()));
      }
    }
    watched.keySet().stream().filter(it -> hasReported.test(watched.get(it))).forEach(seen::add);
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
