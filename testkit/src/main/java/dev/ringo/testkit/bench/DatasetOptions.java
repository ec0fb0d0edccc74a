package dev.ringo.testkit.bench;

import dev.ringo.testkit.harness.NodeSpec;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options of benchmarks that run nodes on a {@link Dataset}. */
final class DatasetOptions {

  @Option(
      names = "--data",
      required = true,
      paramLabel = "DIR",
      description = "Directory for data and logs. It is kept, and a later run reuses the data.")
  Path directory;

  @Option(
      names = "--launcher",
      paramLabel = "FILE",
      description = "The script ringo of another build, to measure that build instead.")
  private Path launcher;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "Changes a setting of the nodes. May be repeated.")
  private List<String> settings = List.of();

  NodeSpec applyTo(NodeSpec base) {
    NodeSpec spec =
        base.withSettings(
            Stream.concat(base.settings().stream(), settings.stream()).toArray(String[]::new));
    return launcher == null ? spec : spec.withLauncher(launcher.toAbsolutePath());
  }
}
