package dev.ringo.replication;

import static dev.ringo.replication.Scripts.A;
import static dev.ringo.replication.Scripts.B;
import static dev.ringo.replication.Scripts.C;
import static dev.ringo.replication.Scripts.D;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replication.ReplicaPlan.AddLearner;
import dev.ringo.replication.ReplicaPlan.Change;
import dev.ringo.replication.ReplicaPlan.DropLearner;
import dev.ringo.replication.ReplicaPlan.Step;
import dev.ringo.ring.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class ReplicaPlanTest {

  private static final long COMMITTED = 10;

  private static List<NodeId> nodes(ReplicaId... replicas) {
    return Stream.of(replicas).map(ReplicaId::node).toList();
  }

  private static Map<NodeId, Long> stores(ReplicaId... replicas) {
    return Stream.of(replicas).collect(Collectors.toMap(ReplicaId::node, ReplicaId::store));
  }

  private static ReplicaSet list(ReplicaId... replicas) {
    return new ReplicaSet(List.of(replicas));
  }

  private static ReplicaPlan plan(
      ReplicaSet replicas,
      Map<ReplicaId, Long> learners,
      List<NodeId> wanted,
      Map<NodeId, Long> stores,
      Set<ReplicaId> waitedFor) {
    return new ReplicaPlan(replicas, learners, COMMITTED, wanted, stores, Set.of(), waitedFor);
  }

  @Test
  void theReplicaOfANodeThatIsComingBackIsNoSurplus() {
    // The node is a member, but not on the ring yet.
    ReplicaPlan plan = plan(list(A, B, C), Map.of(), nodes(A, B), stores(A, B, C), Set.of(C));
    assertThat(plan.next()).isEmpty();
    assertThat(plan.isDone()).isFalse();
  }

  @Test
  void aLearnerIsKeptWhileItMayHaveTheLastCopy() {
    assertThat(plan(list(A), Map.of(B, 5L), nodes(B), stores(B, C), Set.of(A)).next()).isEmpty();
  }

  @Test
  void aCorrectPlacementIsUnchanged() {
    ReplicaPlan plan = plan(list(C, A, B), Map.of(), nodes(A, B, C), stores(A, B, C, D), Set.of());
    assertThat(plan.next()).isEmpty();
    assertThat(plan.isDone()).isTrue();
  }

  @Test
  void aNewReplicaIsALearnerBeforeItVotes() {
    Map<NodeId, Long> all = stores(A, B, C, D);
    assertThat(plan(list(A, B, C), Map.of(), nodes(A, B, D), all, Set.of()).next())
        .contains(new AddLearner(D.node(), D.store()));

    ReplicaPlan learning =
        plan(list(A, B, C), Map.of(D, COMMITTED - 1), nodes(A, B, D), all, Set.of());
    assertThat(learning.next()).isEmpty();
    assertThat(learning.isDone()).isFalse();
    assertThat(plan(list(A, B, C), Map.of(D, COMMITTED), nodes(A, B, D), all, Set.of()).next())
        .contains(new Change(list(A, B, C, D)));
    assertThat(plan(list(A, B, C, D), Map.of(), nodes(A, B, D), all, Set.of()).next())
        .contains(new Change(list(A, B, D)));
  }

  @Test
  void aReplicaWhoseNodeMayBeRestartingIsNotReplaced() {
    Map<NodeId, Long> without = stores(A, B, D);
    ReplicaPlan waiting = plan(list(A, B, C), Map.of(), nodes(A, B, D), without, Set.of(C));
    assertThat(waiting.next()).isEmpty();
    assertThat(waiting.isDone()).isFalse();
    assertThat(plan(list(A, B, C), Map.of(), nodes(A, B, D), without, Set.of()).next())
        .contains(new Change(list(A, B)));
  }

  /** Found by the simulation: only two replicas were left, one of them lost. */
  @Test
  void noReplicaIsRemovedWhileAnotherIsAwaited() {
    ReplicaPlan waiting = plan(list(A, B, C), Map.of(), nodes(A), stores(A, B), Set.of(C));
    assertThat(waiting.next()).isEmpty();
  }

  @Test
  void aNodeThatCameBackWithoutItsStoreGetsANewReplica() {
    Map<NodeId, Long> stores = new HashMap<>(stores(A, B, C));
    stores.put(C.node(), 77L);
    assertThat(plan(list(A, B, C), Map.of(), nodes(A, B, C), stores, Set.of()).next())
        .contains(new Change(list(A, B)));
    assertThat(plan(list(A, B), Map.of(), nodes(A, B, C), stores, Set.of()).next())
        .contains(new AddLearner(C.node(), 77));
  }

  @Test
  void theLastReplicaIsNeverRemoved() {
    assertThat(plan(list(A), Map.of(), nodes(), Map.of(), Set.of()).next()).isEmpty();
  }

  @Test
  void aLostOrUnneededLearnerIsDropped() {
    assertThat(
            plan(list(A, B, C), Map.of(D, 1L), nodes(A, B, C), stores(A, B, C, D), Set.of()).next())
        .contains(new DropLearner(D));
    assertThat(plan(list(A, B), Map.of(D, 1L), nodes(A, B, D), stores(A, B), Set.of()).next())
        .contains(new DropLearner(D));
  }

  /** The plan leads to the target placement step by step, and never reduces the live ones. */
  @Property(tries = 500)
  void itConvergesOneStepAtATime(@ForAll long seed) {
    Random random = new Random(seed);
    List<ReplicaId> all = new ArrayList<>();
    for (int i = 1; i <= 8; i++) {
      all.add(Scripts.replica(i));
    }
    Collections.shuffle(all, random);
    ReplicaSet replicas = new ReplicaSet(all.subList(0, 1 + random.nextInt(5)));
    Map<NodeId, Long> live = new HashMap<>();
    all.stream()
        .filter(replica -> random.nextInt(4) > 0)
        .forEach(c -> live.put(c.node(), c.store()));
    // Without a majority of live replicas, no change is possible except by a forced recovery.
    replicas.members().stream()
        .limit(replicas.majority())
        .forEach(replica -> live.put(replica.node(), replica.store()));
    List<NodeId> wanted = new ArrayList<>(live.keySet());
    Collections.shuffle(wanted, random);
    wanted = wanted.subList(0, Math.min(wanted.size(), 1 + random.nextInt(4)));

    Map<ReplicaId, Long> learners = new TreeMap<>();
    long fewest = Math.min(alive(replicas, live), wanted.size());
    for (int steps = 0; steps < 100; steps++) {
      ReplicaPlan plan = plan(replicas, learners, wanted, live, Set.of());
      Optional<Step> next = plan.next();
      if (next.isEmpty()) {
        learners.replaceAll((learner, match) -> COMMITTED);
      } else if (next.get() instanceof AddLearner add) {
        learners.put(new ReplicaId(add.node(), add.store(), 1), 0L);
      } else if (next.get() instanceof DropLearner drop) {
        learners.remove(drop.learner());
      } else if (next.get() instanceof Change change) {
        assertThat(change.next().isOneStepFrom(replicas)).isTrue();
        replicas = change.next();
        learners.keySet().removeAll(replicas.members());
        assertThat(alive(replicas, live)).isGreaterThanOrEqualTo(fewest);
      }
      if (plan.isDone()) {
        break;
      }
    }
    assertThat(replicas.members().stream().map(ReplicaId::node).collect(Collectors.toSet()))
        .isEqualTo(new HashSet<>(wanted));
  }

  private static long alive(ReplicaSet replicas, Map<NodeId, Long> live) {
    return replicas.members().stream().filter(replica -> live.containsKey(replica.node())).count();
  }
}
