package dev.ringo.throttle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PermitsTest {

  private static final long MAX = 100;
  private static final long STALLED = 30;

  private final Permits turns = new Permits(Duration.ofNanos(STALLED));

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

  @Test
  void aReleaseWakesTheFirstChunkThatStillWaits() {
    List<Integer> woken = new ArrayList<>();
    for (int number : List.of(0, 1, 2, 3, 0)) {
      assertThat(turns.acquireOrQueue(chunk(number), 1, 1, 0, () -> woken.add(number)))
          .isEqualTo(number == 0);
    }
    turns.release(chunk(1));
    turns.advance(chunk(0), 1, 0);
    assertThat(woken).isEmpty();
    turns.release(chunk(0));
    assertThat(woken).containsExactly(2);
  }
}
