package dev.ringo.entity;

import static dev.ringo.entity.ClosedReplicas.STORE;
import static dev.ringo.entity.ClosedReplicas.chunks;
import static dev.ringo.entity.ClosedReplicas.node;
import static dev.ringo.entity.ClosedReplicas.replica;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.cluster.Membership;
import dev.ringo.replica.PublishedReplica;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ReconcileQueue.Need;
import dev.ringo.replication.ReconcileQueue.Role;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.Ring;
import dev.ringo.ring.StoreId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class WakeRuleTest {

  private static final int CHUNKS = 2000;
  private static final OwnerSettings.Reconciliation ON_DISK =
      new OwnerSettings.Reconciliation(
          Duration.ofMinutes(5),
          Duration.ofSeconds(2),
          Duration.ofMinutes(1),
          Duration.ofSeconds(1),
          true);

  private static Membership membership(int nodes) {
    Map<NodeId, String> hosts = new HashMap<>();
    Map<NodeId, Long> stores = new HashMap<>();
    for (int i = 1; i <= nodes; i++) {
      hosts.put(node(i), "host" + i);
      stores.put(node(i), STORE);
    }
    return new Membership(
        Ring.of(hosts, 8), Map.of(), hosts, stores, Set.of(), hosts.keySet(), true);
  }

  private static WakeRule rule(int nodes, int absentSeconds, boolean mayRebalance, int... awaited) {
    Membership membership = membership(nodes);
    Predicate<ReplicaId> isDead = replica -> !membership.stores().containsKey(replica.node());
    return new WakeRule(
        membership,
        ON_DISK,
        replica -> Duration.ofSeconds(isDead.test(replica) ? absentSeconds : 0),
        isDead,
        IntStream.of(awaited)
            .mapToObj(i -> new StoreId(node(i), STORE))
            .collect(Collectors.toSet()),
        mayRebalance,
        replica -> replica.info().replicationFactor());
  }

  /** Returns what the surviving holders find, for each chunk that was placed on some nodes. */
  private static List<List<Need>> needs(int nodesBefore, WakeRule rule) {
    Ring before = membership(nodesBefore).ring();
    return chunks(CHUNKS)
        .map(
            chunk -> {
              List<NodeId> holders = before.placement(chunk.id(), 3);
              return holders.stream()
                  .filter(rule.membership().reachable()::contains)
                  .flatMap(
                      node -> rule.needOf(replica(chunk, node, holders, 9), false, false).stream())
                  .toList();
            })
        .filter(needs -> !needs.isEmpty())
        .toList();
  }

  @Test
  void noOwnerIsWokenWhileANodeMayComeBack() {
    assertThat(needs(5, rule(4, 299, false))).isEmpty();
  }

  @Test
  void noOwnerIsWokenWithoutASpareNode() {
    assertThat(needs(3, rule(2, 301, true))).isEmpty();
  }

  @Test
  void oneHolderWakesTheOwnerOfEachChunkOfALostNode() {
    Ring before = membership(5).ring();
    long affected =
        chunks(CHUNKS).filter(it -> before.placement(it.id(), 3).contains(node(5))).count();
    assertThat(needs(5, rule(4, 301, false)))
        .hasSize((int) affected)
        .allSatisfy(
            needs ->
                assertThat(needs)
                    .containsExactlyInAnyOrder(
                        new Need(2, Role.PRIMARY, false, 0), new Need(2, Role.BACKUP, false, 0)));
  }

  @Test
  void aLastReplicaWakesItsOwnerAsSoonAsAForcedRecoveryIsAllowed() {
    assertThat(needs(5, rule(3, 59, false))).isEmpty();
    assertThat(needs(5, rule(3, 61, false)))
        .containsOnly(List.of(new Need(1, Role.PRIMARY, false, 0)));
  }

  @Test
  void chunksMoveToANewNodeOnlyWhenRebalancingIsAllowed() {
    assertThat(needs(4, rule(5, 0, false))).isEmpty();
    assertThat(needs(4, rule(5, 0, true))).isNotEmpty().allMatch(needs -> needs.get(0).isMove());
  }

  @Test
  void aChunkIsExaminedAgainAtEachTimeoutOfItsAbsentNode() {
    PublishedReplica replica =
        replica(chunks(1).toList().get(0), node(1), List.of(node(1), node(2), node(5)), 9);
    assertThat(rule(5, 0, true).nextTimeout(replica)).isEmpty();
    assertThat(rule(4, 10, true).nextTimeout(replica)).contains(Duration.ofSeconds(50));
    assertThat(rule(4, 100, true).nextTimeout(replica)).contains(Duration.ofSeconds(200));
    assertThat(rule(4, 301, true).nextTimeout(replica)).isEmpty();
  }

  @Test
  void onlyAnOpenChunkGetsAForcedRecoveryWithoutASpareNode() {
    for (List<NodeId> holders :
        List.of(List.of(node(1), node(2)), List.of(node(1), node(2), node(3)))) {
      PublishedReplica closed = replica(chunks(1).toList().get(0), node(1), holders, 9);

      assertThat(rule(1, 59, false).needOf(open(closed), false, false)).isEmpty();
      assertThat(rule(1, 61, false).needOf(open(closed), false, false))
          .contains(new Need(1, Role.PRIMARY, false, 0));
      assertThat(rule(1, 61, false).needOf(closed, false, false)).isEmpty();
    }
    PublishedReplica recovered = replica(chunks(1).toList().get(0), node(1), List.of(node(1)), 9);
    assertThat(rule(1, 61, false).needOf(open(recovered), false, false)).isEmpty();
  }

  @Test
  void anIdleOpenChunkWaitsForReplicasThatMayHaveMoreEntries() {
    ChunkInfo chunk = chunks(1).toList().get(0);
    PublishedReplica ofThree = replica(chunk, node(1), List.of(node(1), node(4), node(5)), 9);
    PublishedReplica ofTwo = replica(chunk, node(1), List.of(node(1), node(5)), 9);
    assertThat(rule(3, 61, false, 5).needOf(open(ofThree), false, true)).isEmpty();
    assertThat(rule(3, 61, false, 5).needOf(ofThree, false, false)).isPresent();
    assertThat(rule(3, 61, false, 5).needOf(open(ofTwo), false, false)).isPresent();
  }

  private static PublishedReplica open(PublishedReplica closed) {
    return new PublishedReplica(
        closed.replica(),
        closed.info(),
        closed.replicaSetAt(),
        closed.promised(),
        closed.log(),
        closed.committed(),
        closed.committed(),
        0,
        false,
        0,
        closed.entries());
  }
}
