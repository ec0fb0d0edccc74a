package dev.ringo.replica.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import org.junit.jupiter.api.Test;

final class PartialReplicasTest {

  private static final long IDLE_TIMEOUT = PartialReplicas.IDLE_TIMEOUT.toNanos();

  private final PartialReplicas replicas = new PartialReplicas(100, 800);

  private static ChunkId chunk(int number) {
    return ChunkId.of(number, DomainName.of("d"));
  }

  @Test
  void onlyTheOldestReplicaGrowsBeyondTheSharedLimit() {
    assertThat(replicas.grow(chunk(0), 0, 60, 0)).isTrue();
    assertThat(replicas.grow(chunk(1), 0, 60, 0)).isTrue();
    assertThat(replicas.grow(chunk(2), 0, 60, 0)).isFalse();
    assertThat(replicas.grow(chunk(1), 60, 60, 0)).isFalse();
    assertThat(replicas.grow(chunk(0), 60, 500, 0)).isTrue();
    replicas.remove(chunk(0));
    assertThat(replicas.grow(chunk(1), 60, 500, 0)).isTrue();
    assertThat(replicas.grow(chunk(2), 0, 60, 0)).isTrue();
  }

  @Test
  void aReplicaWithAnUnresponsiveOwnerLosesPriority() {
    assertThat(replicas.grow(chunk(0), 0, 500, 0)).isTrue();
    assertThat(replicas.grow(chunk(1), 0, 500, IDLE_TIMEOUT - 1)).isFalse();
    assertThat(replicas.grow(chunk(1), 0, 500, IDLE_TIMEOUT)).isTrue();
    assertThat(replicas.grow(chunk(0), 500, 1, IDLE_TIMEOUT)).isFalse();
  }

  @Test
  void stalledReplicasTakeBoundedMemoryAndCanStillComplete() {
    replicas.addStalled(chunk(0), 500, 0);
    assertThat(replicas.grow(chunk(1), 0, 900, 0)).isTrue();
    assertThat(replicas.grow(chunk(2), 0, 1, IDLE_TIMEOUT)).isFalse();

    replicas.addStalled(chunk(3), 500, IDLE_TIMEOUT);
    assertThat(replicas.grow(chunk(1), 900, 1, IDLE_TIMEOUT)).isTrue();
    replicas.remove(chunk(1));
    replicas.remove(chunk(3));
    assertThat(replicas.grow(chunk(2), 0, 1, IDLE_TIMEOUT)).isTrue();
  }
}
