package dev.ringo.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.coding.Slot;
import dev.ringo.replication.ReplicaPlan.AddLearner;
import dev.ringo.replication.ReplicaPlan.Step;
import dev.ringo.ring.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Node i has slot i of a 4+2 code, and node 6 has none. Node 0 has returned with an empty disk. */
class SlotPlanTest {

  private static final int K = 4;
  private static final long NEW_STORE = 2;
  private static final Optional<Slot> LOST_SLOT = Optional.of(new Slot(K, 0));

  private static NodeId node(int index) {
    return Scripts.replica(index).node();
  }

  /** Takes a letter per node for its zone. */
  private static Optional<Step> nextStep(String zones, int... placement) {
    List<NodeId> nodes = IntStream.range(0, zones.length()).mapToObj(SlotPlanTest::node).toList();
    List<ReplicaId> replicas =
        IntStream.range(0, K + Slot.PARITY).mapToObj(i -> new ReplicaId(node(i), 1, i)).toList();
    Map<NodeId, Long> stores = new HashMap<>();
    nodes.forEach(it -> stores.put(it, 1L));
    stores.put(node(0), NEW_STORE);
    Set<ReplicaId> verified = Set.copyOf(replicas.subList(1, replicas.size()));
    return new SlotPlan(
            new ReplicaPlan.Current(replicas, verified, Set.of(), Set.of(), Set.of()),
            new Coding(K, List.of(), List.of()),
            IntStream.of(placement).mapToObj(SlotPlanTest::node).toList(),
            stores,
            it -> String.valueOf(zones.charAt(nodes.indexOf(it))))
        .next();
  }

  @Test
  void aLostSlotIsRepairedInItsZone() {
    assertThat(nextStep("aabbccc", 0, 1, 2, 3, 4, 5))
        .contains(new AddLearner(node(0), NEW_STORE, LOST_SLOT));
  }

  /** The zone of a forgotten node is unknown, so that zone may get two more slots meanwhile. */
  @Test
  void aLostSlotLeavesAZoneThatHasTwoOthers() {
    assertThat(nextStep("aaabbcc", 0, 1, 3, 4, 5, 6))
        .contains(new AddLearner(node(6), 1, LOST_SLOT));
  }
}
