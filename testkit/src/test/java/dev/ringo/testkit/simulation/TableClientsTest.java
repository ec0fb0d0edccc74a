package dev.ringo.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Times to live, locks and increments across takeovers, partitions and wrong clocks. */
@Tag("system")
final class TableClientsTest {

  private static Stream<SimulationReport> worlds(int count, Rules rules) {
    return LongStream.rangeClosed(1, count)
        .mapToObj(seed -> Simulation.runExpiry(seed, rules, Trace.off()));
  }

  @Test
  void keysLeaveInTimeLocksExcludeAndIncrementsCountOnce() {
    assertNoViolation(24);
  }

  @Test
  @Tag("nightly")
  void keysLocksAndIncrementsAreRightInManyWorlds() {
    assertNoViolation(60);
  }

  private static void assertNoViolation(int count) {
    List<SimulationReport> reports = worlds(count, Rules.PRODUCTION).toList();

    assertThat(reports).filteredOn(report -> report.failure().isPresent()).isEmpty();
    assertThat(reports)
        .filteredOn(report -> report.counters().of(Counter.TAKEOVERS) > 1)
        .filteredOn(report -> report.counters().of(Counter.CLOCK_STEPS) > 0)
        .filteredOn(report -> report.counters().of(Counter.KEYS_EXPIRED) > 0)
        .filteredOn(report -> report.counters().of(Counter.LOCKS_TAKEN) > 1)
        .filteredOn(report -> report.counters().of(Counter.INCREMENTS_ACKNOWLEDGED) > 1)
        .hasSizeGreaterThan(count / 2);
  }

  @ParameterizedTest
  @EnumSource(ExpiryBugs.class)
  @Tag("nightly")
  void anInjectedBugIsFound(ExpiryBugs bug) {
    long seed =
        worlds(2_000, bug)
            .filter(report -> report.failure().orElse("").startsWith(bug.invariant))
            .findFirst()
            .orElseThrow()
            .seed();

    assertThat(Simulation.runExpiry(seed, Rules.PRODUCTION, Trace.off()).failure()).isEmpty();
  }
}
