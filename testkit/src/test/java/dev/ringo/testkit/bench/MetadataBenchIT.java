package dev.ringo.testkit.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.node.Main;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("nightly")
final class MetadataBenchIT {

  @Test
  void everyStepFinishesWithAFigure() {
    StringWriter output = new StringWriter();
    int exitCode =
        Main.commandLine(new BenchCommand())
            .setOut(new PrintWriter(output))
            .execute(
                "metadata",
                "--chunks=2000",
                "--seconds=1",
                "--timeout=120",
                "--heap=256m",
                "--jvm-option=-XX:TieredStopAtLevel=1",
                "--logs=target/metadata-bench");

    assertThat(output.toString().lines())
        .hasSize(17)
        .allMatch(it -> it.matches(".* [\\d,]+ (ms|MB)"));
    assertThat(exitCode).isZero();
  }
}
