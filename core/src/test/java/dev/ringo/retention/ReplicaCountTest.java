package dev.ringo.retention;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.DomainName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ReplicaCountTest {

  private static final ChunkInfo CHUNK = new ChunkInfo(DomainName.of("d"), 0, 2, false, false, 1);
  private static final Instant END = Instant.ofEpochSecond(100);
  private static final Optional<Instant> BEFORE_END = Optional.of(END.minusSeconds(1));

  @Test
  void aLockForbidsOnlyADecrease() {
    for (PolicyChange lock : List.of(PolicyChange.complianceLock(END), PolicyChange.OBJECT_LOCK)) {
      RetentionPolicy locked = lock.applyTo(RetentionPolicy.NONE);
      assertThat(locked.checkReplicaCount(CHUNK, 2, BEFORE_END))
          .isIn(Decision.LOCKED, Decision.OBJECT_LOCK);
      assertThat(locked.checkReplicaCount(CHUNK, 4, Optional.empty())).isEqualTo(Decision.DONE);
    }
  }

  @Test
  void aComplianceLockEndsOnlyByAKnownTime() {
    RetentionPolicy locked = PolicyChange.complianceLock(END).applyTo(RetentionPolicy.NONE);
    assertThat(locked.checkReplicaCount(CHUNK, 2, Optional.empty()))
        .isEqualTo(Decision.UNAVAILABLE);
    assertThat(locked.checkReplicaCount(CHUNK, 2, Optional.of(END))).isEqualTo(Decision.DONE);
  }

  @Test
  void theHighestFormerCountIsKept() {
    ReplicaCount back = ReplicaCount.AS_CREATED.set(CHUNK, 5).set(CHUNK, 3);
    assertThat(back.of(CHUNK)).isEqualTo(3);
    assertThat(back.highestOf(CHUNK)).isEqualTo(5);
    assertThat(ReplicaCount.AS_CREATED.set(CHUNK, 3).changed()).isEmpty();
  }
}
