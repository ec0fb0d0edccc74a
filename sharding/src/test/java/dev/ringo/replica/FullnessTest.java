package dev.ringo.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class FullnessTest {

  private static final long SECOND = Duration.ofSeconds(1).toNanos();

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
