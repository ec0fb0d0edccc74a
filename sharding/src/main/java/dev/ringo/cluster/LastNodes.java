package dev.ringo.cluster;

import dev.ringo.membership.KnownNode;
import dev.ringo.membership.KnownNodes;
import dev.ringo.membership.Voter;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Tracks the absent nodes that may have run after all present ones had stopped. Supports one writer
 * and many readers.
 */
final class LastNodes {

  /** The stores that have been up together with this member. */
  private final Set<Voter> seen = new HashSet<>();

  private volatile List<String> names = List.of();

  /** Records the departures that this member has seen. Call it only while this member is up. */
  KnownNodes witness(KnownNodes known, Membership now) {
    seen.retainAll(known.byStore().keySet());
    known.byStore().keySet().stream()
        .filter(store -> now.contains(store) && !now.joining().contains(store.node()))
        .forEach(seen::add);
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
            .filter(node -> !seen.contains(node.store()))
            .filter(node -> !now.contains(node.store()) || before.contains(node.name()))
            .map(KnownNode::name)
            .sorted()
            .toList();
  }

  List<String> names() {
    return names;
  }
}
