package dev.ringo.testkit.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.node.Main;
import dev.ringo.testkit.harness.LoopDisks;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** A short run of the command {@code ringo chaos}. */
@Tag("system")
final class ChaosIT {

  @Test
  @Tag("nightly")
  void nothingIsLostInTwoMinutesOfFaults() {
    assertGuaranteesHold("chaos", "--tables --removals --minutes 2 --every 15");
  }

  @Test
  @Tag("nightly")
  void answersAreCompleteWhileKeyIndexesAreDamaged(@TempDir Path data) {
    String report =
        assertGuaranteesHold(
            "chaos-on-disk",
            "--removals --faults INDEX --nodes 4 --domains 1 --minutes 0.5 --every 5 --settle 0",
            "--min-faults=4",
            "--data",
            data.toString());
    assertThat(report).containsPattern("compressed replicas: [1-9]");
  }

  @Test
  @Tag("nightly")
  void nothingIsLostWhenAllNodesLosePowerUnderLoad(@TempDir Path data) throws IOException {
    LoopDisks.whyUnsupported(data).ifPresent(Assumptions::abort);
    String report =
        assertGuaranteesHold(
            "chaos-short",
            "--tables --s3 --faults POWER_CUT --nodes 3 --domains 2 --minutes 0.25 --every 7",
            "--min-faults=1",
            "--settle=10",
            "--data",
            data.toString());
    assertThat(report)
        .contains("power cuts discard unsynced writes", "POWER_CUT=")
        .containsPattern("[1-9]\\d* of a lock, [1-9]\\d* increments");
  }

  @Test
  @Tag("nightly")
  void nothingIsLostInPowerCutsAndFaultsOfTwoNodes(@TempDir Path data) {
    assertGuaranteesHold(
        "chaos-two-of-five",
        "--tables --s3 --at-once 2 --faults RESTART,STOP,PARTITION,POWER_CUT --minutes 5",
        "--data",
        data.toString());
  }

  @Test
  @Tag("nightly")
  void nothingIsLostInPowerCutsDuringCompactionErasureAndMoves(@TempDir Path data)
      throws IOException {
    LoopDisks.whyUnsupported(data).ifPresent(Assumptions::abort);
    String report =
        assertGuaranteesHold(
            "chaos-power-cuts",
            "--tables --s3 --removals --faults POWER_CUT,NODE_CUT,MOVE_CUT --nodes 3 --domains 1",
            "--min-faults=6",
            "--settle=10",
            "--set=ringo.compaction.delay=20s",
            "--set=ringo.table.compaction-threshold=4KiB",
            "--set=ringo.journal.commit-log-size=1MiB",
            "--data",
            data.toString());
    assertThat(report)
        .contains("power cuts discard unsynced writes", "POWER_CUT=", "NODE_CUT=", "MOVE_CUT=")
        .containsPattern("[1-9]\\d* multipart");
  }

  private static String assertGuaranteesHold(String name, String options, String... more) {
    List<String> arguments = new ArrayList<>(List.of(options.split(" ")));
    arguments.addAll(List.of(more));
    arguments.addAll(List.of("--seed=1", "--rate=20", "--logs=" + Path.of("target", name)));
    arguments.add("--set=ringo.domain.chunk-size=10KiB");
    // Other tests run at the same time.
    arguments.add("--set=akka.cluster.failure-detector.acceptable-heartbeat-pause=20s");
    StringWriter printed = new StringWriter();
    CommandLine command = Main.commandLine(new ChaosCommand());
    command.setOut(new PrintWriter(printed, true));
    command.setErr(new PrintWriter(printed, true));

    int exitCode = command.execute(arguments.toArray(String[]::new));

    assertThat(exitCode).as(printed.toString()).isZero();
    assertThat(printed.toString()).contains("verdict: all guarantees held");
    System.out.println(printed);
    return printed.toString();
  }

  @Test
  void wrongUsageIsReported() {
    StringWriter printed = new StringWriter();
    CommandLine command = Main.commandLine(new ChaosCommand());
    command.setErr(new PrintWriter(printed, true));
    assertThat(command.execute("--rate", "0")).isEqualTo(2);
    assertThat(command.execute("--domains", "0")).isEqualTo(2);
    assertThat(command.execute("--at-once", "2")).isEqualTo(2);
    assertThat(command.execute("--tables", "--settle", "9")).isEqualTo(2);
    assertThat(printed.toString())
        .contains("--rate must be positive", "or 0 with --tables", "--settle must be at least 10");
  }
}
