package dev.ringo.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.membership.KnownNode.State;
import dev.ringo.ring.NodeId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class KnownNodesTest {

  private static final KnownNode A = node(1, 1, "a:1");
  private static final KnownNode B = node(2, 1, "b:1");
  private static final KnownNode C = node(3, 1, "c:1");
  private static final KnownNodes ALL = KnownNodes.NONE.merge(List.of(A, B, C));
  private static final KnownNodes ALONE = ALL.mark(node -> !node.equals(A), State.FORGOTTEN);

  private static KnownNode node(int id, long store, String address) {
    return KnownNode.joined(
        new StoreId(NodeId.parse("%032x".formatted(id)), store), "n" + id, address);
  }

  @Test
  void oneOfThreeHasAMajorityOnlyOnceBothOthersAreForgotten() {
    assertThat(ALL.hasMajority(A.store()::equals, 0)).isFalse();
    assertThat(ALL.mark(B::equals, State.FORGOTTEN).hasMajority(A.store()::equals, 0)).isFalse();
    assertThat(ALONE.hasMajority(A.store()::equals, 0)).isTrue();
    assertThat(ALONE.hasMajority(A.store()::equals, 1)).isFalse();
  }

  @Test
  void anOlderSetDoesNotUndoForgetting() {
    assertThat(ALONE.merge(ALL.all())).isEqualTo(ALONE).isEqualTo(ALL.merge(ALONE.all()));
  }

  @Test
  void aForgottenNodeThatReturnsIsAMemberAgainAndCanBeForgottenAgain() {
    KnownNodes back = ALONE.confirm(B).merge(ALONE.all());
    assertThat(back.addressesOf(State.FORGOTTEN)).containsExactly("c:1");
    assertThat(back.forgetVersion()).isEqualTo(ALONE.forgetVersion()).isPositive();
    assertThat(back.mark(node -> node.store().equals(B.store()), State.FORGOTTEN).forgetVersion())
        .isGreaterThan(back.forgetVersion());
  }

  private static Roster remove(Roster before, long process, KnownNode remaining) {
    return before.after(new Change(new TreeSet<>(Set.of(remaining.store())), Set.of(process)));
  }

  @Test
  void aSplitIsMarkedOnceAndSurvivesOtherChanges() {
    Roster left = remove(remove(Roster.NONE, 2, A), 9, A);
    Roster right = remove(remove(Roster.NONE, 1, B), 9, B);
    assertThat(left.hasDivergedFrom(right)).isTrue();

    KnownNodes split = ALL.markSplit(left, right);
    assertThat(split.markSplit(right, left).merge(ALL.all())).isEqualTo(split);
    assertThat(split.merge(ALL.mark(B::equals, State.DEAD).all()).confirm(B).all())
        .extracting(KnownNode::isUnmerged)
        .containsExactly(true, true, false);
    assertThat(split.forgetVersion()).isZero();
    assertThat(split.divergenceVersion())
        .isPositive()
        .isLessThan(split.markSplit(remove(left, 3, A), remove(left, 4, B)).divergenceVersion());
  }

  @Test
  void aSplitEndsWithItsOwnMergeOrWhenItsStoresAreForgotten() {
    Roster left = remove(Roster.NONE, 2, A);
    Roster right = remove(Roster.NONE, 1, B);
    KnownNodes split = ALL.markSplit(left, right);
    List<KnownNode> compared = split.unmerged();

    assertThat(split.markMerged(compared).merge(compared).markSplit(left, right).unmerged())
        .isEmpty();
    assertThat(split.markSplit(remove(left, 3, A), right).markMerged(compared).unmerged())
        .hasSize(2);
    assertThat(split.mark(node -> true, State.DEAD).unmerged()).hasSize(2);
    assertThat(split.mark(node -> true, State.FORGOTTEN).unmerged()).isEmpty();
  }

  @Test
  void aStoreThatWaitedOrRestartedHasNotDiverged() {
    Roster old = Roster.NONE;
    for (long process = 1; process < 1_100; process++) {
      Roster next = remove(old, process, A);
      assertThat(old.hasDivergedFrom(next)).isFalse();
      assertThat(next.hasDivergedFrom(old)).isFalse();
      old = next;
    }
    Roster restarted = old.after(new Change(new TreeSet<>(Set.of(B.store())), Set.of()));
    assertThat(restarted.hasDivergedFrom(remove(old, 0, A))).isFalse();
  }

  @Test
  void onlyANewStoreReplacesAnAbsentOne() {
    assertThat(retiredBy(node(2, 2, "d:1"))).containsExactly(B.store());
    assertThat(retiredBy(node(4, 1, "b:1"))).containsExactly(B.store());
    assertThat(retiredBy(node(1, 1, "b:1"))).isEmpty();
  }

  private static Stream<StoreId> retiredBy(KnownNode member) {
    return ALL.confirm(member)
        .retireReplaced(List.of(member), member.store()::equals)
        .in(State.RETIRED)
        .map(KnownNode::store);
  }

  @Test
  void onlyTheLatestFormerMembersAreKept() {
    KnownNodes known = ALONE;
    for (int i = 0; i < KnownNodes.MAX_FORMER; i++) {
      KnownNode next = node(10 + i, 1, "x:" + i);
      known = known.confirm(next).mark(next::equals, State.RETIRED);
    }
    assertThat(known.all()).hasSize(KnownNodes.MAX_FORMER + 1).contains(A);
    assertThat(known.in(State.FORGOTTEN)).isEmpty();
  }

  /** Returns the set after a store has started with it, and saved a stamp. */
  private static KnownNodes start(KnownNodes disk, KnownNode node, long millis) {
    StoreHistory.Run run = disk.find(node.store()).orElseThrow().history().run().restart();
    return disk.merge(List.of(disk.stamp(node.store(), run, millis)));
  }

  @Test
  void aDepartureCountsOnlyUntilTheStoreRunsAgain() {
    KnownNodes running = start(ALL, C, 10);
    KnownNodes witness = running.markOutlived(C.store()::equals);
    assertThat(running.notOutlived()).extracting(KnownNode::name).containsExactly("n3");
    assertThat(running.merge(witness.all()).notOutlived()).isEmpty();
    assertThat(witness.merge(start(running, C, 5).all()).notOutlived()).hasSize(1);
    assertThat(running.mark(any -> true, State.FORGOTTEN).notOutlived()).isEmpty();
  }

  @Test
  void aPeerDetectsARollbackAndAwaitsTheAbsentReplica() {
    List<StoreId> replicas = List.of(A.store(), B.store(), C.store());
    Predicate<StoreId> withoutC = store -> !store.equals(C.store());
    KnownNodes snapshot = start(start(ALL, C, 10), A, 10);
    KnownNodes peer = start(snapshot, A, 20);
    assertThat(start(peer, A, 5).merge(snapshot.all()).rollbackVersion()).isZero();

    KnownNodes detected = peer.merge(start(snapshot, A, 30).all());
    assertThat(detected).isEqualTo(start(snapshot, A, 30).merge(peer.all()));
    assertThat(detected.awaitedAfterRollback(replicas, withoutC)).hasSize(1);
    assertThat(detected.awaitedAfterRollback(replicas.subList(1, 3), withoutC)).isEmpty();
    assertThat(start(detected, A, 40).awaitedAfterRollback(replicas, withoutC)).hasSize(1);
    assertThat(start(detected, C, 40).awaitedAfterRollback(replicas, withoutC)).isEmpty();
  }

  @Test
  void aRollbackIsDetectedAlthoughTheClockWasRolledBackToo() {
    KnownNodes snapshot = start(ALL, A, 10);
    KnownNodes restored = start(snapshot, A, 11);
    StoreHistory.Run run = restored.find(A.store()).orElseThrow().history().run();
    KnownNodes merged = restored.merge(start(start(snapshot, A, 20), A, 30).all());
    assertThat(merged.needsStamp(A.store(), run)).isTrue();
    assertThat(merged.stamp(A.store(), run, 12).history().isRolledBack()).isTrue();
  }
}
