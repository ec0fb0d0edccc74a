package dev.ringo.testkit.copies;

import dev.ringo.forms.Form;
import dev.ringo.testkit.RingoCluster;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Plays {@link WorstDay} for some seeds: {@code -Dringo.test.seeds} of them, from {@code
 * -Dringo.test.seed} on. A seed gives the same choices, but the timing of a command's requests
 * varies.
 */
@Tag("system")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag(Form.TAG)
final class WorstDayIT {

  private static final Form FORM = Form.byDefault(Form.PLAIN);
  @AutoClose private static RingoCluster source;
  @AutoClose private static RingoCluster standby;

  @BeforeAll
  static void start() {
    source =
        RingoCluster.startOnDisk(
            1,
            FORM.settings(
                "ringo.domain.chunk-size=64KiB",
                "ringo.value.inline-max=8KiB",
                "ringo.compaction.delay=1s",
                "ringo.compaction.seal-garbage=1KiB"));
    // In memory, a store can be full without root.
    standby = RingoCluster.start(1, "ringo.memory.max-bytes=6MiB");
  }

  static LongStream seeds() {
    long first = Long.getLong("ringo.test.seed", 1);
    return LongStream.range(first, first + Long.getLong("ringo.test.seeds", 3));
  }

  static LongStream laterSeeds() {
    return seeds().skip(1);
  }

  @Test
  void aCommandThatSucceedsHasMadeATrueCopy(@TempDir Path directory) throws Throwable {
    play(seeds().findFirst().orElseThrow(), directory, WorstDay::play);
  }

  @ParameterizedTest(name = "seed {0}", allowZeroInvocations = true)
  @MethodSource("laterSeeds")
  @Tag("nightly")
  void copiesAreTrueOnOtherDays(long seed, @TempDir Path directory) throws Throwable {
    play(seed, directory, WorstDay::play);
  }

  /** Runs first, as the standby frees the memory of other days some time after their end. */
  @Test
  @Order(1)
  void aFullStandbyGetsDeletionsAndErasures(@TempDir Path directory) throws Throwable {
    play(0, directory, WorstDay::playFullStandby);
  }

  private static void play(long seed, Path directory, ThrowingConsumer<WorstDay> steps)
      throws Throwable {
    WorstDay day =
        new WorstDay(
            seed,
            new Site(source.node(0).gateway()),
            new Site(standby.node(0).gateway()),
            directory);
    try {
      steps.accept(day);
    } catch (AssertionError e) {
      throw new AssertionError("seed " + seed + ": " + e.getMessage() + "\n" + day.log(), e);
    } finally {
      day.cleanUp();
    }
  }
}
