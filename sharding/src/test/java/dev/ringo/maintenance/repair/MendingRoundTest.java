package dev.ringo.maintenance.repair;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.storage.log.Damage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The order in which damaged places are repaired. */
final class MendingRoundTest {

  private static final long LAST = 100_000;

  private final Damage damage = new Damage();
  private final MendingRound round = new MendingRound();

  private Damage.Gap gap(long first) {
    return new Damage.Gap(first, first + 1, 0, 100, false);
  }

  @Test
  void eachPlaceIsTriedOnceAndThenTheCopyRests() {
    damage.found(7);
    damage.found(3);
    damage.found(LAST + 1);
    damage.found(gap(20));
    damage.found(gap(10));
    assertThat(round.nextEntry(damage, LAST)).contains(3L);
    round.failed(0);
    assertThat(round.nextEntry(damage, LAST)).contains(7L);
    round.mended(false);
    assertThat(round.nextEntry(damage, LAST)).isEmpty();
    assertThat(round.nextGap(damage, LAST)).contains(gap(10));
    round.mended(true);
    assertThat(round.nextGap(damage, LAST)).contains(gap(20));
    round.failed(0);
    assertThat(round.nextGap(damage, LAST)).isEmpty();
    assertThat(round.end(0)).isTrue();

    assertThat(round.rests(Duration.ofMillis(999).toNanos())).isTrue();
    assertThat(round.rests(Duration.ofSeconds(1).toNanos())).isFalse();
    assertThat(round.nextEntry(damage, LAST)).contains(3L);
  }

  @Test
  void itRestsLongerAfterEachRoundWithFailuresUpToAMinute() {
    damage.found(1);
    long now = 0;
    for (int seconds : new int[] {1, 2, 4, 8, 16, 32, 60, 60}) {
      round.nextEntry(damage, LAST);
      round.failed(now);
      assertThat(round.end(now)).isFalse();
      assertThat(round.pause()).isEqualTo(Duration.ofSeconds(seconds));
      now += Duration.ofSeconds(seconds).toNanos();
      assertThat(round.rests(now - 1)).isTrue();
      assertThat(round.rests(now)).isFalse();
    }
    round.nextEntry(damage, LAST);
    round.mended(false);
    round.end(now);
    assertThat(round.pause()).isZero();
  }

  /** Once, a copy with many damaged places kept the mender busy with the first ones. */
  @Test
  void othersHaveTheirTurnsBesideManyPlacesThatCannotBeMended() {
    for (long index = 1; index <= 10_000; index++) {
      damage.found(index);
    }
    List<Long> tried = new ArrayList<>();
    int rests = 0;
    long now = 0;
    Optional<Long> next = round.nextEntry(damage, LAST);
    while (next.isPresent()) {
      tried.add(next.get());
      round.failed(now);
      if (round.rests(now)) {
        rests++;
        now += Duration.ofSeconds(1).toNanos();
        assertThat(round.rests(now)).isFalse();
      }
      next = round.nextEntry(damage, LAST);
    }
    assertThat(tried).hasSize(10_000).doesNotHaveDuplicates();
    assertThat(rests).isEqualTo(100);
  }
}
