package dev.ringo.retention;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ObjectLockPolicyTest {

  private static final List<PolicyChange> ENABLE = List.of(PolicyChange.OBJECT_LOCK);
  private static final List<PolicyChange> KEEP =
      List.of(PolicyChange.retentionTime(Duration.ofSeconds(1)));
  private static final RetentionPolicy LOCKED = RetentionPolicy.NONE.with(ENABLE);

  @Test
  void objectLockAndExpiryExcludeEachOther() {
    assertThat(LOCKED.check(KEEP)).isEqualTo(Decision.OBJECT_LOCK);
    assertThat(LOCKED.check(List.of(PolicyChange.retentionBytes(1))))
        .isEqualTo(Decision.OBJECT_LOCK);
    assertThat(RetentionPolicy.NONE.with(KEEP).check(ENABLE)).isEqualTo(Decision.OBJECT_LOCK);
    assertThat(LOCKED.check(List.of(PolicyChange.retentionBytes(0)))).isEqualTo(Decision.DONE);
  }
}
