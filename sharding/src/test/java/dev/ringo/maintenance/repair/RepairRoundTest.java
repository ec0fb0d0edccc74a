package dev.ringo.maintenance.repair;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.storage.log.Damage;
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
  void eachLocationIsTriedOnce() {
    damage.add(7);
    damage.add(3);
    damage.add(LAST + 1);
    damage.add(gap(20));
    damage.add(gap(10));
    assertThat(round.nextEntry(damage, LAST)).contains(3L);
    round.failed("first");
    assertThat(round.nextEntry(damage, LAST)).contains(7L);
    round.repaired(false);
    assertThat(round.nextEntry(damage, LAST)).isEmpty();
    assertThat(round.nextGap(damage, LAST)).contains(gap(10));
    round.repaired(true);
    assertThat(round.nextGap(damage, LAST)).contains(gap(20));
    round.failed("second");
    assertThat(round.nextGap(damage, LAST)).isEmpty();
    assertThat(round.needsReload()).isTrue();
    assertThat(round.failure()).contains("first");
  }
}
