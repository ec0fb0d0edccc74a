package dev.ringo.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replication.PutCondition;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Competing conditional puts across seals, takeovers and network partitions. */
@Tag("system")
final class ConditionalWritersTest {

  private static Stream<SimulationReport> worlds(int count, Rules rules) {
    return LongStream.rangeClosed(1, count)
        .mapToObj(seed -> Simulation.runConditionalPuts(seed, rules, Trace.off()));
  }

  private static void assertTwoWin(Rules rules) {
    assertThat(
            worlds(1_000, rules)
                .filter(report -> report.failure().orElse("").startsWith("one conditional put"))
                .findFirst())
        .isPresent();
  }

  @Test
  void exactlyOneWriterWinsEachKey() {
    assertOneWins(24);
  }

  @Test
  @Tag("nightly")
  void exactlyOneWriterWinsEachKeyInManyWorlds() {
    assertOneWins(100);
  }

  private static void assertOneWins(int count) {
    List<SimulationReport> reports = worlds(count, Rules.PRODUCTION).toList();

    assertThat(reports).filteredOn(report -> report.failure().isPresent()).isEmpty();
    assertThat(reports)
        .filteredOn(report -> report.counters().of(Counter.CONDITIONAL_PUTS_WON) > 0)
        .filteredOn(report -> report.counters().of(Counter.CONDITIONAL_PUT_CONFLICTS) > 0)
        .hasSizeGreaterThan(count / 2);
  }

  @Test
  @Tag("nightly")
  void twoWinIfAReadStaysValidAfterTheSeal() {
    assertTwoWin(
        new Rules() {
          @Override
          public Optional<PutCondition> condition(PutCondition read, long chunk) {
            return Optional.of(read.chunk() == chunk ? read : new PutCondition(chunk, 1, true));
          }
        });
  }
}
