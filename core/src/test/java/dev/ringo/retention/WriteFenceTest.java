package dev.ringo.retention;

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
assertFalse(isClosed(RetentionPolicy.NONE));
assertTrue(isClosed(proposeOpening(CLOSED, ONE)));
assertFalse(isClosed(proposeOpening(CLOSED, ONE).conflicts().confirm()));
}

@Test
void anOpenedFenceRevokesItsDeletionEvenIfItIsClosedAgain() {
RetentionPolicy first = close(new WriteFence(CLOSED).open(ONE));
RetentionPolicy second = close(new WriteFence(first).open(ONE));

assertTrue(isClosed(second));
assertTrue(new WriteFence(first).hasOpenedIn(second));
assertTrue(second.merge(first.conflicts().unpin()).conflicts().isPinned());
assertFalse(second.conflicts().unpin().conflicts().isPinned());
}

@Test
void pinsThatDeletionsMayRevokeDoNotOpenTheFence() {
RetentionPolicy one = close(proposeOpening(CLOSED, ONE));
RetentionPolicy two = close(proposeOpening(CLOSED, TWO));

assertTrue(isClosed(one.merge(two).conflicts().confirm()));
assertTrue(isClosed(one.conflicts().unpin().merge(two.conflicts().unpin())));
}
}
