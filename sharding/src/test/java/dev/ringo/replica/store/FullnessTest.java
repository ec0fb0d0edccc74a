package dev.ringo.replica.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class FullnessTest {

  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  @Test
  void aDiskIsNearlyFullWhileTheLargestValueStillFits() {
    long mib = 1 << 20;
    assertThat(Fullness.threshold(1000 * mib, 64 * mib, 100 * mib)).isEqualTo(174 * mib + mib / 4);
    assertThat(Fullness.threshold(1000 * mib, 200 * mib, 100 * mib)).isEqualTo(310 * mib + mib / 4);
    assertThat(Fullness.threshold(16L << 40, 0, 1024 * mib))
        .isEqualTo((1024 + 2048) * mib + mib / 4);
  }

  @Test
  void aNodeThatFillsUpAgainIsAvoidedForLonger() {
    Fullness fullness = new Fullness();
    assertThat(fullness.update(true, false, 0)).isTrue();
    assertThat(fullness.update(false, true, 4 * SECOND)).isTrue();
    assertThat(fullness.update(false, true, 5 * SECOND)).isFalse();
    assertThat(fullness.update(true, false, 10 * SECOND)).isTrue();
    assertThat(fullness.update(false, true, 19 * SECOND)).isTrue();
    assertThat(fullness.update(false, false, 20 * SECOND)).isTrue();
    assertThat(fullness.update(false, true, 20 * SECOND)).isFalse();
  }
}
