package dev.ringo.replication;

import dev.ringo.format.coding.Slot;
import dev.ringo.replication.ReplicaPlan.Step;
import dev.ringo.ring.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The {@link ReplicaPlan} of a coded chunk. Conversion, repair and moves are the same step: a
 * learner is created for a slot, and its admission removes the slot's previous replica.
 *
 * <pre>
 *   a slot has no replica, or a lost one   -> create a learner for it on a wanted node
 *   no slot is vacant                      -> likewise for the replicas on other nodes
 * </pre>
 *
 * <p>A zone never gets a third slot, counting absent replicas and learners. So it does not matter
 * which of them return or finish. Pure and immutable.
 *
 * @param placement the nodes that the ring assigns to the slots; fewer if it has no place for all
 * @param stores store ids of the member nodes
 * @param zones see {@link dev.ringo.ring.NodeProfile#failureDomain}; also for absent nodes. A node
 *     gets no slot while its zone is empty
 */
public record SlotPlan(
    ReplicaPlan.Current current,
    Coding coding,
    List<NodeId> placement,
    Map<NodeId, Long> stores,
    Function<NodeId, String> zones) {

  /** Returns the next step; empty if there is nothing to do, or nothing can be done now. */
  public Optional<Step> next() {
    return current.verified().isEmpty()
        ? Optional.empty()
        : dropLearner().or(this::removeGone).or(this::addLearner);
  }

  private boolean isLost(ReplicaId replica) {
    return !replica.isIn(stores) || current.gone().contains(replica);
  }

  private Optional<ReplicaId> holderOf(Slot slot) {
    return current.replicas().stream().filter(it -> coding.slotOf(it).equals(slot)).findAny();
  }

  /**
   * Returns the slots that need a new replica. Only a single lost one may wait for its node. A
   * fragment is worth as much as a whole replica only beside k - 1 others, and replaces none
   * before.
   */
  private List<Slot> wanted() {
    List<Slot> all = Slot.allOf(coding.k());
    List<Slot> vacant =
        all.stream().filter(slot -> holderOf(slot).map(this::isLost).orElse(true)).toList();
    if (vacant.isEmpty()) {
      return all.stream()
          .filter(slot -> !placement.contains(holderOf(slot).orElseThrow().node()))
          .toList();
    } else if (vacant.size() == 1
        && holderOf(vacant.get(0)).filter(current.restarting()::contains).isPresent()) {
      return List.of();
    }
    long fragments = all.stream().filter(slot -> !vacant.contains(slot) && !isWhole(slot)).count();
    return vacant.stream().filter(slot -> !isWhole(slot) || fragments >= coding.k() - 1).toList();
  }

  private Optional<Step> dropLearner() {
    return current.learners().stream()
        .filter(
            it ->
                isLost(it)
                    || !placement.contains(it.node())
                    || !wanted().contains(coding.slotOf(it)))
        .min(ReplicaId::compareTo)
        .map(ReplicaPlan.DropLearner::new);
  }

  private Optional<Step> removeGone() {
    return Optional.of(
            current.replicas().stream()
                .filter(it -> it.isIn(stores) && current.gone().contains(it))
                .toList())
        .filter(gone -> !gone.isEmpty())
        .map(ReplicaPlan.Remove::new);
  }

  private Optional<Step> addLearner() {
    if (!coding.isEnough(current.verified(), current.replicas())) {
      return Optional.empty();
    }
    List<Slot> learning = current.learners().stream().map(coding::slotOf).toList();
    return assign(wanted().stream().filter(slot -> !learning.contains(slot)).toList());
  }

  private boolean isWhole(Slot slot) {
    return holderOf(slot).filter(coding.whole()::contains).isPresent();
  }

  private Optional<Step> assign(List<Slot> slots) {
    return placement.stream()
        .filter(node -> stores.containsKey(node) && !zones.apply(node).isEmpty())
        .filter(node -> all().noneMatch(it -> it.node().equals(node) && !isLost(it)))
        .<Step>flatMap(
            node ->
                slotFor(node, slots).stream()
                    .map(it -> new ReplicaPlan.AddLearner(node, stores.get(node), Optional.of(it))))
        .findFirst();
  }

  /**
   * Prefers a slot that the node's zone has already, which leaves room for another. A zone can list
   * too many if a forgotten node has returned to it, and then gets none.
   */
  private Optional<Slot> slotFor(NodeId node, List<Slot> slots) {
    List<Slot> inZone =
        all()
            .filter(it -> zones.apply(it.node()).equals(zones.apply(node)))
            .map(coding::slotOf)
            .distinct()
            .toList();
    if (inZone.size() > Slot.PARITY) {
      return Optional.empty();
    }
    return slots.stream()
        .filter(inZone::contains)
        .findFirst()
        .or(() -> slots.stream().filter(any -> inZone.size() < Slot.PARITY).findFirst());
  }

  private Stream<ReplicaId> all() {
    return Stream.concat(current.replicas().stream(), current.learners().stream());
  }
}
