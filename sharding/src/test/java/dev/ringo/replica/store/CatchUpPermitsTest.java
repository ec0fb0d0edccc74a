package dev.ringo.replica.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import org.junit.jupiter.api.Test;

final class CatchUpPermitsTest {

  private static final long MAX = 100;
  private static final long STALLED = CatchUpPermits.STALL_TIMEOUT.toNanos();

  private final CatchUpPermits turns = new CatchUpPermits();

  private static ChunkId chunk(int number) {
    return ChunkId.of(number, DomainName.of("d"));
  }

  @Test
  void chunksCatchUpConcurrentlyWhileTheirEntriesFit() {
    assertThat(turns.tryAcquire(chunk(0), 60, MAX, 0)).isTrue();
    assertThat(turns.tryAcquire(chunk(1), 60, MAX, 0)).isFalse();
    turns.advance(chunk(0), 60, 0);
    assertThat(turns.tryAcquire(chunk(2), 40, MAX, 0)).isTrue();
    turns.release(chunk(0));
    assertThat(turns.tryAcquire(chunk(1), 60, MAX, 0)).isTrue();
  }

  @Test
  void aChunkKeepsOthersWaitingOnlyWhileItAdvances() {
    assertThat(turns.tryAcquire(chunk(0), 500, MAX, 0)).isTrue();
    turns.advance(chunk(0), 500, STALLED - 1);
    assertThat(turns.tryAcquire(chunk(1), 500, MAX, STALLED)).isFalse();
    assertThat(turns.tryAcquire(chunk(1), 500, MAX, 2 * STALLED)).isTrue();
  }
}
