package dev.ringo.testkit.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class TrendTest {

  @Test
  void aSteadyLeakIsGrowth() {
    assertThat(Trend.of(100, 105, 110, 115, 120, 125, 130, 135, 140).grows(5)).isTrue();
  }

  @Test
  void warmUpAndPeaksAreNotGrowth() {
    assertThat(Trend.of(10, 40, 80, 100, 101, 99, 108, 100, 900).grows(5)).isFalse();
  }

  @Test
  void noiseInASmallCountIsNotGrowth() {
    Trend trend = Trend.of(10, 10, 10, 10, 15, 15);
    assertThat(trend.grows(5)).isFalse();
    assertThat(trend.grows(4)).isTrue();
  }
}
