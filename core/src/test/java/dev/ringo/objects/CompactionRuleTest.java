package dev.ringo.objects;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

final class CompactionRuleTest {

  private static final long DELAY = 10;
  private static final CompactionRule RULE = new CompactionRule(Duration.ofNanos(DELAY), 1, false);

  private static long firstSeal(CompactionRule rule, LongUnaryOperator garbageAt) {
    GarbageGrowth growth = GarbageGrowth.NONE;
    long now = 0;
    do {
      now++;
      growth = growth.after(garbageAt.applyAsLong(now), now);
    } while (rule.awaitsBurst(growth, now) && now < 100 * DELAY);
    return now;
  }

  @Test
  void aSealWaitsForTheEndOfABurst() {
    assertThat(firstSeal(RULE, now -> 1000 * Math.min(now, 3 * DELAY)))
        .isBetween(3 * DELAY, 4 * DELAY);
  }

  @Test
  void endlessDeletionsDoNotPreventIt() {
    assertThat(firstSeal(RULE, now -> 1000 * now)).isLessThan(10 * DELAY);
  }

  @Test
  void aFullNodeDoesNotWait() {
    assertThat(firstSeal(RULE.urgent(RULE.delay()), now -> 1000 * now)).isEqualTo(1);
  }
}
