package dev.ringo.throttle;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Limits for requests and bytes a second, at times that the tests choose. */
final class RateLimitTest {

  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private final long begin = System.nanoTime() + SECOND;

  @Test
  void aBurstOfOneSecondIsAllowed() {
    RateLimit limit = new RateLimit(4);
    for (int i = 0; i < 4; i++) {
      assertThat(limit.waitSeconds(begin)).isZero();
      limit.consume(1, begin);
    }
    assertThat(limit.waitSeconds(begin)).isEqualTo(1);
    assertThat(limit.waitSeconds(begin + SECOND / 4)).isZero();
  }

  @Test
  void excessUsageCausesAWait() {
    RateLimit limit = new RateLimit(1000);
    limit.consume(60_500, begin);
    assertThat(limit.waitSeconds(begin)).isEqualTo(60);
    assertThat(limit.waitSeconds(begin + 59 * SECOND)).isEqualTo(1);
    assertThat(limit.waitSeconds(begin + 60 * SECOND)).isZero();
  }

  @Test
  void idleTimeDoesNotAccumulateQuota() {
    RateLimit limit = new RateLimit(1);
    limit.consume(2, begin + 3600 * SECOND);
    assertThat(limit.waitSeconds(begin + 3600 * SECOND)).isEqualTo(2);
  }

  /** Regression: small entries used up as much of a limit as whole batches. */
  @Test
  void unusedQuotaIsRefunded() {
    RateLimit limit = new RateLimit(1000);
    limit.consume(60_000, begin);
    limit.consume(-60_000, begin);
    assertThat(limit.waitSeconds(begin)).isZero();
  }

  @Test
  void extraUsageIsCharged() {
    RateLimit limit = new RateLimit(1000);
    limit.consume(60_000, begin);
    limit.consume(60_000, begin);
    limit.consume(-60_000, begin);
    assertThat(limit.waitSeconds(begin)).isEqualTo(60);
  }

  @Test
  void withoutALimitNobodyWaits() {
    RateLimit limit = new RateLimit(0);
    limit.consume(Long.MAX_VALUE, begin);
    assertThat(limit.waitSeconds(begin)).isZero();
  }
}
