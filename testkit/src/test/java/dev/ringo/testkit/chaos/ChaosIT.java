package dev.ringo.testkit.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.node.Main;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** A short run of the command {@code ringo chaos}. */
@Tag("system")
final class ChaosIT {

  @Test
  void nothingIsLostInTwoMinutesOfFaults() {
    String logs = Path.of("target", "chaos").toString();
    StringWriter printed = new StringWriter();
    CommandLine command = Main.commandLine(new ChaosCommand());
    command.setOut(new PrintWriter(printed, true));
    command.setErr(new PrintWriter(printed, true));
    int exitCode =
        command.execute(
            "--tables",
            "--minutes",
            "2",
            "--seed",
            "1",
            "--rate",
            "20",
            "--every",
            "15",
            "--logs",
            logs,
            "--set",
            "ringo.domain.chunk-size=10KiB",
            // Other tests run at the same time.
            "--set",
            "akka.cluster.failure-detector.acceptable-heartbeat-pause=20s");
    assertThat(exitCode).as(printed.toString()).isZero();
    assertThat(printed.toString()).contains("all guarantees held");
    System.out.println(printed);
  }

  @Test
  void wrongUsageIsReported() {
    StringWriter printed = new StringWriter();
    CommandLine command = Main.commandLine(new ChaosCommand());
    command.setErr(new PrintWriter(printed, true));
    assertThat(command.execute("--rate", "0")).isEqualTo(2);
    assertThat(command.execute("--domains", "0")).isEqualTo(2);
    assertThat(command.execute("--tables", "--settle", "9")).isEqualTo(2);
    assertThat(printed.toString())
        .contains("--rate must be positive", "or 0 with --tables", "--settle must be at least 10");
  }
}
