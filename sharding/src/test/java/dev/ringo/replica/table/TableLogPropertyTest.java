package dev.ringo.replica.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/** All replicas of a log have the same state, however they were compacted. */
@Tag("system")
final class TableLogPropertyTest {

  private static final int STEPS = 300;

  @Property(tries = 300)
  void aReplicaAnswersAsIfItHadAllEntries(@ForAll long seed) {
    new TableHistory(seed, true).run(STEPS);
  }

  @Example
  void theHistoriesCoverCompactionAndCatchUp() {
    TableHistory history = new TableHistory(1, true);
    history.run(10 * STEPS);
    assertThat(history.compactions()).isGreaterThan(50);
    assertThat(history.compactedCatchUps()).isGreaterThan(20);
  }

  /** {@link TableHistory} checks each watcher whenever it has received all changes. */
  @Example
  void theHistoriesCoverWatchersWithAndWithoutResets() {
    TableHistory history = new TableHistory(2, true);
    history.run(10 * STEPS);
    List<TableWatcher> watchers = history.watchers();
    assertThat(watchers.stream().mapToInt(TableWatcher::resets).sum()).isGreaterThan(20);
    assertThat(watchers.stream().mapToInt(TableWatcher::timesCaughtUp).sum()).isGreaterThan(1_000);
    assertThat(watchers).anyMatch(watcher -> watcher.resets() == 0);
  }

  @Example
  void droppingTombstonesEarlyIsDetected() {
    assertThatThrownBy(
            () -> {
              for (int seed = 0; seed < 200; seed++) {
                new TableHistory(seed, false).run(STEPS);
              }
            })
        .isInstanceOf(AssertionError.class);
  }
}
