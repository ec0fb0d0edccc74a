package dev.ringo.retention;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.RingPosition;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ReplicaCountTest {

  private static final ChunkInfo CHUNK = new ChunkInfo(DomainName.of("d"), 0, 2, false, false, 1);
  private static final NodeId A = new NodeId(new RingPosition(1, 1));
  private static final NodeId B = new NodeId(new RingPosition(2, 2));
  private static final Instant END = Instant.ofEpochSecond(100);
  private static final Optional<Instant> BEFORE_END = Optional.of(END.minusSeconds(1));
  private static final ReplicaCount THREE = new ReplicaCount(RetentionPolicy.NONE);

  private static ReplicaCount set(ReplicaCount seen, int count, NodeId node) {
    return new ReplicaCount(seen.set(CHUNK, count, node));
  }

  private static ReplicaCount lock(ReplicaCount seen, PolicyChange lock) {
    return new ReplicaCount(seen.policy().conflicts().change(List.of(lock), B));
  }

  private static ReplicaCount merge(ReplicaCount one, ReplicaCount other) {
    return new ReplicaCount(one.policy().merge(other.policy()));
  }

  @Test
  void theHighestConcurrentCountAppliesUntilAChangeHasSeenIt() {
    ReplicaCount both = merge(set(set(THREE, 2, A), 1, A), set(THREE, 4, B));
    assertThat(both.of(CHUNK)).isEqualTo(4);
    assertThat(merge(both, set(both, 2, A)).of(CHUNK)).isEqualTo(2);
  }

  @Test
  void aLockOverridesAConcurrentDecreaseButNotAnEarlierOne() {
    for (PolicyChange lock : List.of(PolicyChange.complianceLock(END), PolicyChange.OBJECT_LOCK)) {
      ReplicaCount raced = merge(set(THREE, 1, A), lock(THREE, lock));
      assertThat(raced.of(CHUNK)).isEqualTo(3);
      assertThat(raced.check(CHUNK, 2, BEFORE_END)).isIn(Decision.LOCKED, Decision.OBJECT_LOCK);
      assertThat(raced.check(CHUNK, 4, Optional.empty())).isEqualTo(Decision.DONE);
      assertThat(lock(set(THREE, 1, A), lock).of(CHUNK)).isEqualTo(1);
      assertThat(lock(THREE, lock).changed()).isEmpty();
    }
  }

  @Test
  void aComplianceLockEndsOnlyByAKnownTime() {
    ReplicaCount locked = lock(THREE, PolicyChange.complianceLock(END));
    assertThat(locked.check(CHUNK, 2, Optional.empty())).isEqualTo(Decision.UNAVAILABLE);
    assertThat(locked.check(CHUNK, 2, Optional.of(END))).isEqualTo(Decision.DONE);
    assertThat(set(locked, 2, A).of(CHUNK)).isEqualTo(2);
  }

  @Test
  void aDomainThatWasCreatedApartKeepsItsCount() {
    assertThat(merge(set(THREE, 1, A), new ReplicaCount(THREE.created(CHUNK, B))).of(CHUNK))
        .isEqualTo(3);
  }

  @Test
  void formerCountsBoundOnlyTheChunksThatMayHaveHadThem() {
    ReplicaCount back = set(set(set(THREE, 1, A), 5, A), 3, A);
    assertThat(back.of(CHUNK)).isEqualTo(3);
    assertThat(back.highestOf(CHUNK)).isEqualTo(5);
    assertThat(back.lowestOf(CHUNK.at(1))).isEqualTo(1);
    assertThat(back.lowestOf(CHUNK.at(2))).isEqualTo(3);
    assertThat(set(THREE, 3, A)).isEqualTo(THREE);
  }
}
