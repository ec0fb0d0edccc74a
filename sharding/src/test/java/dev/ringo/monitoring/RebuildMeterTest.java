package dev.ringo.monitoring;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class RebuildMeterTest {
  private static final long CHUNK_BYTES = 1_000_000;

  private final RebuildMeter meter = new RebuildMeter();
  private long seconds;

  private Optional<Duration> timeLeftAfterASecond(int completed, long bytesEach) {
    meter.addBacklog(-completed, bytesEach);
    meter.completed(completed * bytesEach);
    return meter.sample(SECONDS.toNanos(++seconds)).timeLeft();
  }

  @Test
  void theWaitBeforeARebuildDoesNotLowerItsRate() {
    meter.addBacklog(600, CHUNK_BYTES);
    for (int i = 0; i < 300; i++) {
      assertThat(timeLeftAfterASecond(0, 0)).isEmpty();
    }
    assertThat(timeLeftAfterASecond(1, CHUNK_BYTES)).isEmpty();
    for (int i = 0; i < 3; i++) {
      assertThat(timeLeftAfterASecond(10, CHUNK_BYTES)).isEmpty();
    }
    assertThat(timeLeftAfterASecond(10, CHUNK_BYTES).orElseThrow().toSeconds()).isBetween(55L, 70L);
  }

  @Test
  void tinyReplicasGiveNoEstimateForLargeOnes() {
    meter.addBacklog(600, CHUNK_BYTES);
    meter.addBacklog(10, 100);
    for (int i = 0; i < 10; i++) {
      assertThat(timeLeftAfterASecond(1, 100)).isEmpty();
    }
  }

  @Test
  void theClusterHasARateOnceHalfOfItsBacklogHasOne() {
    RebuildProgress measured = new RebuildProgress(1, 100, 10);
    RebuildProgress starting = new RebuildProgress(1, 100, 0);
    assertThat(RebuildProgress.sum(List.of(measured, starting, starting)))
        .isEqualTo(new RebuildProgress(3, 300, 0));
    assertThat(RebuildProgress.sum(List.of(measured, measured, starting)))
        .isEqualTo(new RebuildProgress(3, 300, 20));
  }
}
