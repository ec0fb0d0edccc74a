package dev.ringo.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.membership.KnownNode.State;
import dev.ringo.ring.NodeId;
import java.util.List;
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
        new Voter(NodeId.parse("%032x".formatted(id)), store), "n" + id, address);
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

  @Test
  void onlyANewStoreReplacesAnAbsentOne() {
    assertThat(retiredBy(node(2, 2, "d:1"))).containsExactly(B.store());
    assertThat(retiredBy(node(4, 1, "b:1"))).containsExactly(B.store());
    assertThat(retiredBy(node(1, 1, "b:1"))).isEmpty();
  }

  private static Stream<Voter> retiredBy(KnownNode member) {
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
}
