package dev.ringo.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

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
    assertThat(
            firstBroken(
                rules, seed -> Simulation.runWith(world -> where(rules, world), seed, rules)))
        .isPresent();
  }

  /**
   * Makes a node more likely to restart between two messages of a creation, to expose one of the
   * injected bugs.
   */
  private static Scenario where(BrokenRules rules, Scenario world) {
    return switch (rules) {
      case THE_PROMISE_TO_A_CREATOR_IS_FORGOTTEN -> raceToCreate(world);
      case EVERY_OWNER_OF_A_SEALED_CHUNK_PERMITS_A_CREATION -> earlyRollover(world, 1);
      default -> world;
    };
  }

  @Test
  void theNextChunkIsCreatedOnceWhateverFailsDuringTheRollover() {
    assertThat(
            LongStream.rangeClosed(1, 600)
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

  private static Scenario raceToCreate(Scenario world) {
    return new Scenario(
        world.nodes(),
        1,
        1,
        100,
        world.network(),
        world.persistMillis(),
        1,
        40,
        10,
        300,
        world.movesPercent(),
        12,
        400,
        0,
        false);
  }

  /**
   * Returns the first world with a violated invariant. A world that does not settle is not enough.
   */
  private static Optional<SimulationReport> firstBroken(
      BrokenRules rules, LongFunction<SimulationReport> simulation) {
    return LongStream.range(rules.firstSeed(), rules.firstSeed() + SEEDS_UNTIL_FOUND)
        .mapToObj(simulation)
        .filter(
            report ->
                report.failure().filter(what -> !what.startsWith("a healed world")).isPresent())
        .findFirst();
  }

  @ParameterizedTest
  @EnumSource(StorageFaults.Kind.class)
  void aStorageFaultLosesEntriesIfReplicasTrustTheirDisks(StorageFaults.Kind kind) {
    Rules trusting =
        new Rules() {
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
  void aFailureReportsHowToReproduceIt() {
    BrokenRules rules = BrokenRules.ONE_REPLICA_IS_ENOUGH_TO_COMMIT;
    SimulationReport broken =
        firstBroken(rules, seed -> Simulation.run(seed, rules, Trace.off())).orElseThrow();
    List<String> trace = new ArrayList<>();
    SimulationReport again = Simulation.run(broken.seed(), rules, Trace.to(trace::add));
    assertThat(again.failure()).isEqualTo(broken.failure());
    assertThat(broken.toString())
        .contains("seed " + broken.seed() + " broke at")
        .contains("./ringo simulate --seeds 1 --seed " + broken.seed() + " --trace");
    assertThat(trace.get(trace.size() - 1)).contains("BROKEN: ");
  }
}
