package dev.ringo.maintenance.repair;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.storage.log.Damage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The order in which damaged locations are repaired. */
final class RepairRoundTest {

  private static final long LAST = 100_000;

  private final Damage damage = new Damage();
  private final RepairRound round = new RepairRound();

  private Damage.Gap gap(long first) {
    return new Damage.Gap(first, first + 1, 0, 100, false);
  }

  @Test
  void eachLocationIsTriedOnceBeforeBackingOff() {
    damage.add(7);
    damage.add(3);
    damage.add(LAST + 1);
    damage.add(gap(20));
    damage.add(gap(10));
    assertThat(round.nextEntry(damage, LAST)).contains(3L);
    round.failed(0);
    assertThat(round.nextEntry(damage, LAST)).contains(7L);
    round.repaired(false);
    assertThat(round.nextEntry(damage, LAST)).isEmpty();
    assertThat(round.nextGap(damage, LAST)).contains(gap(10));
    round.repaired(true);
    assertThat(round.nextGap(damage, LAST)).contains(gap(20));
    round.failed(0);
    assertThat(round.nextGap(damage, LAST)).isEmpty();
    assertThat(round.end(0)).isTrue();

    assertThat(round.isBackingOff(Duration.ofMillis(999).toNanos())).isTrue();
    assertThat(round.isBackingOff(Duration.ofSeconds(1).toNanos())).isFalse();
    assertThat(round.nextEntry(damage, LAST)).contains(3L);
  }

  @Test
  void theBackoffGrowsAfterEachFailedRoundUpToAMinute() {
    damage.add(1);
    long now = 0;
    for (int seconds : new int[] {1, 2, 4, 8, 16, 32, 60, 60}) {
      round.nextEntry(damage, LAST);
      round.failed(now);
      assertThat(round.end(now)).isFalse();
      assertThat(round.backoff()).isEqualTo(Duration.ofSeconds(seconds));
      now += Duration.ofSeconds(seconds).toNanos();
      assertThat(round.isBackingOff(now - 1)).isTrue();
      assertThat(round.isBackingOff(now)).isFalse();
    }
    round.nextEntry(damage, LAST);
    round.repaired(false);
    round.end(now);
    assertThat(round.backoff()).isZero();
  }

  /**
   * Regression: a replica with many damaged locations kept the repairer busy with the first ones.
   */
  @Test
  void manyFailedRepairsDoNotStarveOtherReplicas() {
    for (long index = 1; index <= 10_000; index++) {
      damage.add(index);
    }
    List<Long> tried = new ArrayList<>();
    int rests = 0;
    long now = 0;
    Optional<Long> next = round.nextEntry(damage, LAST);
    while (next.isPresent()) {
      tried.add(next.get());
      round.failed(now);
      if (round.isBackingOff(now)) {
        rests++;
        now += Duration.ofSeconds(1).toNanos();
        assertThat(round.isBackingOff(now)).isFalse();
      }
      next = round.nextEntry(damage, LAST);
    }
    assertThat(tried).hasSize(10_000).doesNotHaveDuplicates();
    assertThat(rests).isEqualTo(100);
  }
}
