package dev.ringo.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.metadata.image.ChunkRecord;
import dev.ringo.metadata.image.MetadataImage;
import dev.ringo.metadata.image.MetadataRecord;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ChunkState;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Changes of the replica count among all other simulated faults. */
@Tag("system")
final class CountChangesTest {

  private static Stream<SimulationReport> worlds(int count, Rules rules) {
    return LongStream.rangeClosed(1, count)
        .mapToObj(seed -> Simulation.runCountChanges(seed, rules, Trace.off()));
  }

  private static void assertViolates(Rules rules, String invariant) {
    assertThat(
            worlds(1_000, rules)
                .filter(report -> report.failure().orElse("").startsWith(invariant))
                .findFirst())
        .isPresent();
  }

  @Test
  void everyChunkReachesTheLastCountWithAllItsEntries() {
    assertCountsAreReached(24);
  }

  @Test
  @Tag("nightly")
  void everyChunkReachesTheLastCountInManyWorlds() {
    assertCountsAreReached(100);
  }

  private static void assertCountsAreReached(int count) {
    List<SimulationReport> reports = worlds(count, Rules.PRODUCTION).toList();
    assertThat(reports).filteredOn(report -> report.failure().isPresent()).isEmpty();
    assertThat(reports)
        .filteredOn(report -> report.counters().of(Counter.CHANGES_OF_COUNTS) > 1)
        .hasSizeGreaterThan(reports.size() / 2);
  }

  @Test
  @Tag("nightly")
  void anOwnerThatTrustsItsOwnCountRemovesWantedReplicas() {
    assertViolates(
        new Rules() {
          @Override
          public Optional<MetadataImage> apply(
              MetadataRecord record, MetadataImage image, long offset) {
            if (record instanceof ChunkRecord.ChangeReplicas proposal) {
              ChunkState.Change stale = proposal.change();
              ChunkInfo info = image.chunks().find(proposal.chunk()).orElseThrow().info();
              int count = image.domains().policy(info.domain()).replicas().of(info);
              return new ChunkRecord.ChangeReplicas(
                      proposal.chunk(),
                      new ChunkState.Change(
                          stale.epoch(),
                          stale.version(),
                          stale.inSync(),
                          stale.outOfSync(),
                          stale.committed(),
                          count))
                  .applyTo(image, offset);
            }
            return record.applyTo(image, offset);
          }
        },
        "no replica is removed on a stale count");
  }
}
