package dev.ringo.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;
import java.time.Duration;
import java.time.Instant;
import dev.ringo.ring.NodeId;
import org.junit.jupiter.api.Test;
import java.util.List;
import dev.ringo.membership.Voter;
import java.util.Optional;
class ObjectLockPolicyTest {
private static final NodeId NODE = NodeId.parse("1".repeat(32));
private static final List<PolicyChange> ENABLE = List.of(PolicyChange.OBJECT_LOCK);
private static final List<PolicyChange> KEEP = List.of(PolicyChange.retentionTime(Duration.ofSeconds(1)));
private static final RetentionPolicy LOCKED = RetentionPolicy.NONE.conflicts().change(ENABLE, NODE);

@Test
void objectLockAndExpiryExcludeEachOther() {
assertEquals(Decision.OBJECT_LOCK, LOCKED.check(KEEP));
assertEquals(Decision.OBJECT_LOCK, LOCKED.check(List.of(PolicyChange.retentionBytes(1))));
assertEquals(Decision.OBJECT_LOCK, RetentionPolicy.NONE.with(KEEP).check(ENABLE));
assertEquals(Decision.DONE, LOCKED.check(List.of(PolicyChange.retentionBytes(0))));
}

@Test
void objectLockIsPermanentAndRevokesAConcurrentDeletion() {
assertTrue(LOCKED.with(List.of(new PolicyChange(PolicyChange.OBJECT_LOCK.rule(), 0))).hasObjectLock());
assertTrue(LOCKED.conflicts().isPinned());
}

@Test
void objectLockUndoesAConcurrentExpiryButNoEarlierOne() {
RetentionPolicy before = RetentionPolicy.NONE.with(List.of(PolicyChange.first(1)));
RetentionPolicy merged = before.with(ENABLE).merge(before.with(KEEP).with(List.of(PolicyChange.first(2))));

assertEquals(Optional.empty(), merged.retentionTime());
assertTrue(merged.protects(1, Instant.EPOCH, Instant.ofEpochSecond(100)));
assertFalse(merged.protects(0, Instant.EPOCH, Instant.ofEpochSecond(100)));
}

@Test
void onlyErasuresFromBeforeAReunionMayHaveMissedLocks() {
RetentionPolicy split = LOCKED.with(List.of(PolicyChange.decidedWithout(new Voter(NODE, 1)), PolicyChange.reunited(Instant.ofEpochSecond(100))));

assertFalse(LOCKED.conflicts().mayHaveMissedObjectLockAt(100));
assertTrue(split.conflicts().mayHaveMissedObjectLockAt(100));
assertFalse(split.conflicts().mayHaveMissedObjectLockAt(101));
}
}
