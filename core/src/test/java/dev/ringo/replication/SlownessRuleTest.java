package dev.ringo.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.IntToLongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class SlownessRuleTest {
  private final List<SlownessRule> stores =
      Stream.generate(() -> new SlownessRule(100)).limit(5).toList();

  /** Returns the stores that were slow at any time. */
  private Set<Integer> run(int samples, IntToLongFunction latency) {
    Set<Integer> slow = new HashSet<>();
    for (int i = 0; i < samples * stores.size(); i++) {
      int number = i % stores.size();
      SlownessRule store = stores.get(number);
      store.observe(
          latency.applyAsLong(number),
          stores.stream().filter(it -> it != store).map(SlownessRule::averageLatency).toList());
      if (store.isSlow()) {
        slow.add(number);
      }
    }
    return slow;
  }

  @Test
  void aMinorityTurnsSlowAfterFiveSamplesAndRecoversAfterThirty() {
    assertThat(run(4, store -> store < 2 ? 500 : 5)).isEmpty();
    assertThat(run(1, store -> store < 2 ? 500 : 5)).containsExactly(0, 1);
    run(28, store -> 5);
    assertThat(run(1, store -> 5)).containsExactly(0, 1);
    assertThat(run(1, store -> 5)).isEmpty();
  }

  @Test
  void aMajorityIsNeverSlow() {
    assertThat(run(1_000, store -> store < 3 ? 5_000 : 5)).isEmpty();
  }

  @Test
  void aDiskBelowTheThresholdIsNeverSlow() {
    assertThat(run(1_000, store -> store == 0 ? 100 : 1)).isEmpty();
  }

  @Test
  void equallyErraticStoresAreNeverSlow() {
    Random random = new Random(1);
    assertThat(run(10_000, store -> (long) (500 * random.nextExponential()))).isEmpty();
  }
}
