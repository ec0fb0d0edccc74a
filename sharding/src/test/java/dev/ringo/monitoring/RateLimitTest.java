package dev.ringo.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Limits for requests and bytes a second, at times that the tests choose. */
final class RateLimitTest {

  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private final long begin = System.nanoTime() + SECOND;

  @Test
  void aSecondsWorthMayBeUsedAtOnce() {
    RateLimit limit = new RateLimit(4);
    for (int i = 0; i < 4; i++) {
      assertThat(limit.pause(begin)).isZero();
      limit.use(1, begin);
    }
    assertThat(limit.pause(begin)).isEqualTo(1);
    assertThat(limit.pause(begin + SECOND / 4)).isZero();
  }

  @Test
  void whatWasUsedBeyondTheLimitHasToBeWaitedFor() {
    RateLimit limit = new RateLimit(1000);
    limit.use(60_500, begin);
    assertThat(limit.pause(begin)).isEqualTo(60);
    assertThat(limit.pause(begin + 59 * SECOND)).isEqualTo(1);
    assertThat(limit.pause(begin + 60 * SECOND)).isZero();
  }

  @Test
  void timeWithoutRequestsIsNotSavedUp() {
    RateLimit limit = new RateLimit(1);
    limit.use(2, begin + 3600 * SECOND);
    assertThat(limit.pause(begin + 3600 * SECOND)).isEqualTo(2);
  }

  /** Once, small entries used up as much of a limit as whole batches. */
  @Test
  void whatWasNotNeededCanBeUsedAgain() {
    RateLimit limit = new RateLimit(1000);
    limit.use(60_000, begin);
    limit.use(-60_000, begin);
    assertThat(limit.pause(begin)).isZero();
  }

  @Test
  void whatWasNeededBesidesIsOwed() {
    RateLimit limit = new RateLimit(1000);
    limit.use(60_000, begin);
    limit.use(60_000, begin);
    limit.use(-60_000, begin);
    assertThat(limit.pause(begin)).isEqualTo(60);
  }

  @Test
  void withoutALimitNobodyWaits() {
    RateLimit limit = new RateLimit(0);
    limit.use(Long.MAX_VALUE, begin);
    assertThat(limit.pause(begin)).isZero();
  }
}
