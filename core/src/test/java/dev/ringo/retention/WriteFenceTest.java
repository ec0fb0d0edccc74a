package dev.ringo.retention;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.ring.NodeId;
import org.junit.jupiter.api.Test;

class WriteFenceTest {
  private static final NodeId ONE = NodeId.parse("1".repeat(32));
  private static final NodeId TWO = NodeId.parse("2".repeat(32));
  private static final RetentionPolicy CLOSED = close(RetentionPolicy.NONE);

  private static RetentionPolicy close(RetentionPolicy policy) {
    return new WriteFence(policy).close();
  }

  private static RetentionPolicy proposeOpening(RetentionPolicy policy, NodeId node) {
    return policy.conflicts().propose(before -> new WriteFence(before).open(node));
  }

  private static boolean isClosed(RetentionPolicy policy) {
    return new WriteFence(policy).isClosed();
  }

  @Test
  void onlyAConfirmedPinOpensTheFence() {
    assertThat(isClosed(RetentionPolicy.NONE)).isFalse();
    assertThat(isClosed(proposeOpening(CLOSED, ONE))).isTrue();
    assertThat(isClosed(proposeOpening(CLOSED, ONE).conflicts().confirm())).isFalse();
  }

  @Test
  void anOpenedFenceRevokesItsDeletionEvenIfItIsClosedAgain() {
    RetentionPolicy first = close(new WriteFence(CLOSED).open(ONE));
    RetentionPolicy second = close(new WriteFence(first).open(ONE));

    assertThat(isClosed(second)).isTrue();
    assertThat(new WriteFence(first).hasOpenedIn(second)).isTrue();
    assertThat(second.merge(first.conflicts().unpin()).conflicts().isPinned()).isTrue();
    assertThat(second.conflicts().unpin().conflicts().isPinned()).isFalse();
  }

  @Test
  void pinsThatDeletionsMayRevokeDoNotOpenTheFence() {
    RetentionPolicy one = close(proposeOpening(CLOSED, ONE));
    RetentionPolicy two = close(proposeOpening(CLOSED, TWO));

    assertThat(isClosed(one.merge(two).conflicts().confirm())).isTrue();
    assertThat(isClosed(one.conflicts().unpin().merge(two.conflicts().unpin()))).isTrue();
  }
}
