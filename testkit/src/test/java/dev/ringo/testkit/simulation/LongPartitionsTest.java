package dev.ringo.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two of three replicas are partitioned away, and return. */
@Tag("system")
final class LongPartitionsTest {
  @Test
  void mostChunksContinueFromOneReplicaAndNoneNeedsAnOperator() {
    assertChunksContinue(24);
  }

  @Test
  @Tag("nightly")
  void noChunkNeedsAnOperatorInManyWorlds() {
    assertChunksContinue(100);
  }

  private static void assertChunksContinue(int seeds) {
    List<SimulationReport> reports =
        LongStream.rangeClosed(1, seeds)
            .mapToObj(seed -> Simulation.runLongPartitions(seed, Rules.PRODUCTION, Trace.off()))
            .toList();

    assertThat(reports).filteredOn(report -> report.failure().isPresent()).isEmpty();
    assertThat(reports).allMatch(report -> report.counters().of(Counter.ACCEPTED_LOSSES) == 0);
    assertThat(reports)
        .filteredOn(report -> report.counters().of(Counter.LONE_SURVIVORS) > 0)
        .hasSizeGreaterThan(seeds / 2);
  }
}
