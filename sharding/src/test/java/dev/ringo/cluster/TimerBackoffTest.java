package dev.ringo.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class TimerBackoffTest {
  private static final long MILLI = 1_000_000;

  private final TimerBackoff backoff = new TimerBackoff();
  private long now;

  private void fire(int times, long lateMillis) {
    for (int i = 0; i < times; i++) {
      now += (100 + lateMillis) * MILLI;
      backoff.record(now - lateMillis * MILLI, now);
    }
  }

  private long millisFor(long delayMillis) {
    return backoff.apply(delayMillis * MILLI) / MILLI;
  }

  @Test
  void shortTimersSlowDownOnlyWhileTheNodeIsStarved() {
    fire(200, 5);
    assertThat(millisFor(200)).isEqualTo(200);

    fire(200, 40);
    assertThat(millisFor(200)).isBetween(750L, 800L);
    assertThat(millisFor(500)).isEqualTo(1000);
    assertThat(millisFor(10)).isEqualTo(10);
    assertThat(millisFor(3000)).isEqualTo(3000);

    fire(50, 0);
    assertThat(millisFor(200)).isEqualTo(200);
  }

  @Test
  void onePauseIsNotStarvationHoweverManyTimersItDelays() {
    for (long due = 0; due < 1000; due++) {
      backoff.record(due * MILLI, 5000 * MILLI);
    }
    assertThat(millisFor(200)).isEqualTo(200);
  }
}
