package dev.ringo.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.Ownership;
import dev.ringo.replication.ReplicaSetAt;
import dev.ringo.replication.Rollover;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The order of a domain's entries while its newest chunk has no majority. */
@Tag("system")
final class LongPartitionsTest {

  private static Stream<SimulationReport> worlds(int count, Rules rules) {
    return LongStream.rangeClosed(1, count)
        .mapToObj(seed -> Simulation.runLongPartitions(seed, rules, Trace.off()));
  }

  private static void assertViolates(Rules rules, String invariant) {
    assertThat(
            worlds(1_000, rules)
                .filter(report -> report.failure().orElse("").startsWith(invariant))
                .findFirst())
        .isPresent();
  }

  @Test
  void mostDomainsContinueDuringThePartitionAndAllKeepTheirOrder() {
    List<SimulationReport> reports = worlds(100, Rules.PRODUCTION).toList();
    assertThat(reports).filteredOn(report -> report.failure().isPresent()).isEmpty();
    assertThat(reports)
        .filteredOn(report -> report.counters().of(Counter.ENTRIES_AFTER_UNRESOLVED_TAILS) > 0)
        .hasSizeGreaterThan(50);
  }

  @Test
  void aForcedRecoveryAfterATimeoutDisplacesAcknowledgedEntries() {
    Rules continuesInItsOwnLog =
        new Rules() {
          @Override
          public Ownership ownership(
              Epoch epoch, ChunkInfo info, ReplicaSetAt replicas, Ownership.Effects effects) {
            return new Ownership(epoch, info, replicas, effects) {
              @Override
              public boolean needsFence() {
                return false;
              }

              @Override
              protected boolean mayAbandon(boolean isOnlyAbsent) {
                return true;
              }
            };
          }
        };
    assertViolates(continuesInItsOwnLog, "an owner serves with all that was committed before");
  }

  @Test
  void withoutTheFenceNewEntriesGetAheadOfOlderOnes() {
    Rules ignoresFinalEpochs =
        new Rules() {
          @Override
          public Rollover rollover(
              Ownership ownership, Rollover.Timeouts timeouts, Rollover.Successor successor) {
            return new Rollover(ownership, timeouts, successor) {
              @Override
              protected boolean isFenced() {
                return false;
              }
            };
          }
        };
    assertViolates(ignoresFinalEpochs, "an entry follows those that were acknowledged before");
  }
}
