package dev.ringo.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.metadata.image.ClusterRecord;
import dev.ringo.metadata.image.MetadataImage;
import dev.ringo.metadata.image.MetadataRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("system")
class SimulationTest {

  private static final long SEEDS = 2_000;

  /** The rarest injected bug takes a few hundred seeds to find. */
  private static final long SEEDS_UNTIL_FOUND = 8_000;

  @Test
  void noInvariantIsViolatedInTheFirstWorlds() {
    assertThat(firstWorlds(200)).filteredOn(report -> report.failure().isPresent()).isEmpty();
  }

  @Test
  @Tag("nightly")
  void noInvariantIsViolatedInAnyOfManyWorlds() {
    List<SimulationReport> reports = firstWorlds(SEEDS);
    assertThat(reports).filteredOn(report -> report.failure().isPresent()).isEmpty();

    Counters all = new Counters();
    reports.forEach(report -> all.addAll(report.counters()));
    assertThat(Counter.values()).allSatisfy(figure -> assertThat(all.of(figure)).isPositive());
    assertThat(all.of(Counter.ENTRIES_ACKNOWLEDGED)).isGreaterThan(10 * SEEDS);
  }

  private static List<SimulationReport> firstWorlds(long seeds) {
    return LongStream.rangeClosed(1, seeds)
        .parallel()
        .mapToObj(seed -> Simulation.run(seed, Rules.PRODUCTION, Trace.off()))
        .toList();
  }

  @ParameterizedTest
  @EnumSource(BrokenRules.class)
  @Tag("nightly")
  void aBrokenRuleIsFound(BrokenRules rules) {
    long seed = firstBroken(rules).seed();

    assertThat(Simulation.run(seed, Rules.PRODUCTION, Trace.off()).failure()).isEmpty();
  }

  /** In these worlds, an unclean election keeps writes that a lost epoch had replaced. */
  @ParameterizedTest
  @ValueSource(longs = {35721, 48965, 58499, 64659, 66444})
  void aRevivedTableWriteHasAVersionOfItsOwn(long seed) {
    SimulationReport report = Simulation.run(seed, Rules.PRODUCTION, Trace.off());
    assertThat(report.failure()).isEmpty();
    assertThat(report.counters().of(Counter.UNCLEAN_ELECTIONS)).isPositive();
  }

  @Test
  void aHealthyChunkWritesNoRecordAfterItsCreation() {
    assertThat(LongStream.rangeClosed(1, 30).mapToObj(Simulation::runHealthy))
        .allSatisfy(
            report -> {
              assertThat(report.failure()).isEmpty();
              assertThat(report.counters().of(Counter.ENTRIES_ACKNOWLEDGED)).isPositive();
              assertThat(report.counters().of(Counter.TAKEOVERS)).isOne();
              assertThat(report.counters().of(Counter.CHANGES_OF_REPLICAS)).isOne();
            });
  }

  @Test
  void theNextChunkIsCreatedOnceWhateverFailsDuringTheRollover() {
    assertRollovers(90);
  }

  @Test
  @Tag("nightly")
  void theNextChunkIsCreatedOnceInManyWorlds() {
    assertRollovers(600);
  }

  private static void assertRollovers(int seeds) {
    assertThat(
            LongStream.rangeClosed(1, seeds)
                .parallel()
                .mapToObj(
                    seed ->
                        Simulation.runWith(
                            world -> earlyRollover(world, 1 + (int) (seed % 3)),
                            seed,
                            Rules.PRODUCTION)))
        .filteredOn(report -> report.failure().isPresent())
        .isEmpty();
  }

  /** Returns a world whose first chunk is full while faults are frequent. */
  static Scenario earlyRollover(Scenario world, int replicas) {
    return new Scenario(
        world.nodes(),
        2,
        replicas,
        world.durablePercent(),
        world.network(),
        world.persistMillis(),
        1,
        40,
        1,
        20,
        world.movesPercent(),
        60,
        1_200,
        3,
        false);
  }

  /**
   * Returns the first world with a violated invariant. An exception, or a world that does not
   * settle, is not enough.
   */
  private static SimulationReport firstBroken(BrokenRules rules) {
    return LongStream.rangeClosed(1, SEEDS_UNTIL_FOUND)
        .mapToObj(seed -> Simulation.run(seed, rules, Trace.off()))
        .filter(
            report ->
                report
                    .failure()
                    .filter(what -> !what.matches("(a healed world|java).*"))
                    .isPresent())
        .findFirst()
        .orElseThrow();
  }

  @ParameterizedTest
  @EnumSource(StorageFaults.Kind.class)
  @Tag("nightly")
  void aStorageFaultLosesEntriesIfReplicasTrustTheirDisks(StorageFaults.Kind kind) {
    Rules trusting =
        new Rules() {
          @Override
          public Optional<MetadataImage> apply(
              MetadataRecord record, MetadataImage image, long offset) {
            return record
                .applyTo(image, offset)
                .map(next -> record instanceof ClusterRecord ? next.with(image.chunks()) : next);
          }

          @Override
          public boolean keepsHighWaterMarks() {
            return false;
          }

          @Override
          public boolean keepsOutvotedEntries() {
            return false;
          }
        };

    long broken =
        LongStream.rangeClosed(1, 200)
            .filter(
                seed ->
                    Simulation.runStorageFault(kind, seed, trusting, Trace.off())
                        .failure()
                        .filter(what -> what.matches(".*(committed|never discarded).*"))
                        .isPresent())
            .findFirst()
            .orElseThrow();

    assertThat(Simulation.runStorageFault(kind, broken, Rules.PRODUCTION, Trace.off()).failure())
        .isEmpty();
  }

  @Test
  void theSameSeedGivesTheSameSteps() {
    List<String> first = new ArrayList<>();
    List<String> second = new ArrayList<>();
    Simulation.run(7, Rules.PRODUCTION, Trace.to(first::add));
    SimulationReport report = Simulation.run(7, Rules.PRODUCTION, Trace.to(second::add));
    assertThat(second).isEqualTo(first);
    assertThat(first).hasSizeGreaterThan((int) report.counters().of(Counter.STEPS));
  }

  @Test
  @Tag("nightly")
  void aFailureReportsHowToReproduceIt() {
    BrokenRules rules = BrokenRules.A_MAJORITY_COMMITS;
    SimulationReport broken = firstBroken(rules);
    List<String> trace = new ArrayList<>();
    SimulationReport again = Simulation.run(broken.seed(), rules, Trace.to(trace::add));
    assertThat(again.failure()).isEqualTo(broken.failure());
    assertThat(broken.toString())
        .contains("seed " + broken.seed() + " broke at")
        .contains("./ringo simulate --seeds 1 --seed " + broken.seed() + " --trace");
    assertThat(trace.get(trace.size() - 1)).contains("BROKEN: ");
  }
}
