package dev.ringo.replica.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class DiskGrowthTest {

  private static final long MIB = 1024 * 1024;

  private final DiskGrowth growth = new DiskGrowth();
  private Instant now = Instant.EPOCH;

  private void pass(Duration time, long usedBytes) {
    now = now.plus(time);
    growth.sample(now, usedBytes);
  }

  private Optional<Double> daysUntilFull(long usedBytes, long roomBytes) {
    return new DiskForecast(roomBytes, growth.bytesPerDay(now, usedBytes)).daysUntilFull();
  }

  @Test
  void thereIsNoForecastInTheFirstHour() {
    assertThat(growth.bytesPerDay(now, 1)).isEmpty();
    pass(Duration.ZERO, 0);
    pass(Duration.ofMinutes(59), MIB);
    assertThat(growth.bytesPerDay(now, MIB)).isEmpty();
    pass(Duration.ofMinutes(1), MIB);
    assertThat(growth.bytesPerDay(now, MIB)).contains(24 * MIB);
    assertThat(daysUntilFull(MIB, 48 * MIB)).contains(2.0);
  }

  @Test
  void theLastDayCounts() {
    for (int hour = 0; hour <= 48; hour++) {
      pass(Duration.ofHours(1), Math.max(0, hour - 24) * MIB);
    }
    assertThat(growth.bytesPerDay(now, 24 * MIB)).contains(24 * MIB);
  }

  @Test
  void aDiskThatGetsEmptierIsNeverFull() {
    pass(Duration.ZERO, 10 * MIB);
    pass(Duration.ofHours(12), 5 * MIB);
    assertThat(growth.bytesPerDay(now, 5 * MIB)).contains(-10 * MIB);
    assertThat(daysUntilFull(5 * MIB, 1)).isEmpty();
  }
}
