package dev.ringo.cluster;

import dev.ringo.membership.KnownNode;
import dev.ringo.membership.KnownNode.State;
import dev.ringo.membership.KnownNodes;
import dev.ringo.membership.StoreId;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.NodeName;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Derives the changes of the {@link KnownNodes} from one view of the membership. */
record NodeTracker(Membership membership) {

  /**
   * Adds the members that are up, and retires the stores that they replace.
   *
   * @param isSelf whether a node is this member. A view can be stale, so each node records only its
   *     own return
   * @param hasLostMemory whether an absent store has certainly ended with its process
   */
  KnownNodes track(KnownNodes before, Predicate<NodeId> isSelf, Predicate<StoreId> hasLostMemory) {
    List<KnownNode> serving = membership.ring().nodes().stream().map(this::describe).toList();
    KnownNodes known = before;
    for (KnownNode member : serving) {
      if (known.find(member.store()).isEmpty()
          || (isSelf.test(member.store().node()) && membership.reaches(member.store()))) {
        known = known.confirm(member);
      }
    }
    known = known.retireReplaced(serving, membership::contains);
    // A firewall can fake the proof of an exit, so a minority must not act on it.
    return known.hasMajority(membership::reaches, 0)
        ? known.mark(
            node -> node.state() == State.MEMBER && hasLostMemory.test(node.store()), State.DEAD)
        : known;
  }

  private KnownNode describe(NodeId node) {
    return KnownNode.joined(
        new StoreId(node, membership.stores().get(node)),
        new NodeName(node, membership.hosts().get(node)).toString(),
        ClusterView.hostPort(membership.addresses().get(node).address()));
  }

  /** Returns the absent stores. One that was missing stays so until its replicas can be read. */
  Stream<KnownNode> missing(KnownNodes known, Predicate<String> wasMissing) {
    return known
        .in(State.MEMBER, State.DEAD)
        .filter(
            node ->
                !membership.contains(node.store())
                    || (membership.joining().contains(node.store().node())
                        && wasMissing.test(node.name())));
  }
}
