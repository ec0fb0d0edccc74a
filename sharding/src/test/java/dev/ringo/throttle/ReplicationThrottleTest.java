package dev.ringo.throttle;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ReplicationThrottleTest {
  private static final long SECOND = 1_000_000_000;

  private final ReplicationThrottle throttle = new ReplicationThrottle(1000, 80);
  private final long now = System.nanoTime();

  @Test
  void allKindsOfRepairShareOneRate() {
    throttle.markUrgent(now);
    throttle.settle(throttle.tryReserveStep(now).orElseThrow(), 500, now);
    assertThat(throttle.tryReserve(1500, now)).isPresent();
    throttle.record(1000, now);

    assertThat(throttle.tryReserve(1000, now)).isEmpty();
    throttle.record(1000, now);
    assertThat(throttle.tryReserveStep(now + 2 * SECOND)).isEmpty();
    assertThat(throttle.tryReserveStep(now + 4 * SECOND)).isPresent();
  }

  @Test
  void aRepairDoesNotWaitForTheBytesOfAMove() {
    throttle.settle(throttle.tryReserveStep(now).orElseThrow(), 100_000, now);
    assertThat(throttle.tryReserveStep(now)).isEmpty();
    throttle.markUrgent(now);
    assertThat(throttle.tryReserveStep(now).orElseThrow().isRebalance()).isFalse();
  }

  @Test
  void exemptBytesDelayOthersOnlyBriefly() {
    for (int i = 0; i < 100; i++) {
      throttle.record(1000, now);
    }
    assertThat(throttle.tryReserve(1, now + 6 * SECOND)).isPresent();
  }
}
