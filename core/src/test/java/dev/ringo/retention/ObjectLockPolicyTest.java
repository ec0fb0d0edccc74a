package dev.ringo.retention;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class ObjectLockPolicyTest {
  private static final NodeId NODE = NodeId.parse("1".repeat(32));
  private static final List<PolicyChange> ENABLE = List.of(PolicyChange.OBJECT_LOCK);
  private static final List<PolicyChange> KEEP =
      List.of(PolicyChange.retentionTime(Duration.ofSeconds(1)));
  private static final RetentionPolicy LOCKED =
      RetentionPolicy.NONE.conflicts().change(ENABLE, NODE);

  @Test
  void objectLockAndExpiryExcludeEachOther() {
    assertThat(LOCKED.check(KEEP)).isEqualTo(Decision.OBJECT_LOCK);
    assertThat(LOCKED.check(List.of(PolicyChange.retentionBytes(1))))
        .isEqualTo(Decision.OBJECT_LOCK);
    assertThat(RetentionPolicy.NONE.with(KEEP).check(ENABLE)).isEqualTo(Decision.OBJECT_LOCK);
    assertThat(LOCKED.check(List.of(PolicyChange.retentionBytes(0)))).isEqualTo(Decision.DONE);
  }

  @Test
  void objectLockIsPermanentAndRevokesAConcurrentDeletion() {
    assertThat(
            LOCKED
                .with(List.of(new PolicyChange(PolicyChange.OBJECT_LOCK.rule(), 0)))
                .hasObjectLock())
        .isTrue();
    assertThat(LOCKED.conflicts().isPinned()).isTrue();
  }

  @Test
  void objectLockUndoesAConcurrentExpiryButNoEarlierOne() {
    RetentionPolicy before = RetentionPolicy.NONE.with(List.of(PolicyChange.first(1)));
    RetentionPolicy merged =
        before.with(ENABLE).merge(before.with(KEEP).with(List.of(PolicyChange.first(2))));

    assertThat(merged.retentionTime()).isEmpty();
    assertThat(merged.protects(1, Instant.EPOCH, Instant.ofEpochSecond(100))).isTrue();
    assertThat(merged.protects(0, Instant.EPOCH, Instant.ofEpochSecond(100))).isFalse();
  }
}
