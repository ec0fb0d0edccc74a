package dev.ringo.testkit.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ringo.testkit.harness.NodeSpec;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.ProcessNode;
import dev.ringo.testkit.harness.SystemCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Mirrors all domains and buckets to a standby of one node with the command line. The mirror must
 * outlast all faults, and in the end both sides must be equal.
 */
final class MirrorWorkload extends Workload {

  private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(10);
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private final URI source;
  private final Path directory;
  private final ProcessHarness site;
  private final List<Double> lagSeconds = new CopyOnWriteArrayList<>();
  private ProcessNode standby;
  private Optional<Process> mirror = Optional.empty();

  MirrorWorkload(ChaosOptions options, URI source) {
    super(options);
    this.source = source;
    this.directory = options.logs.resolve("standby");
    this.site = ProcessHarness.onLoopback(directory);
  }

  @Override
  boolean needsUpgrade() {
    return true;
  }

  @Override
  void start() {
    try {
      Files.createDirectories(directory);
      standby =
          site.start(NodeSpec.small("768m").withSettings(options.settings).withData(directory));
      Process process =
          command().redirectErrorStream(true).redirectOutput(log("mirror").toFile()).start();
      mirror = Optional.of(process);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    run(1, SAMPLE_INTERVAL, client -> () -> lag().ifPresent(lagSeconds::add));
  }

  private ProcessBuilder command(String... flags) {
    List<String> arguments =
        new ArrayList<>(List.of("mirror", "--url=" + source, "--to=" + standby.gateway()));
    arguments.addAll(List.of(flags));
    return NodeSpec.SMALL.program(arguments);
  }

  private Path log(String name) {
    return directory.resolve(name + ".log");
  }

  private Optional<Double> lag() {
    try {
      JsonNode lag = standby.get("/mon/ring/health").path("standby").path("lag_seconds");
      return Optional.of(lag).filter(JsonNode::isNumber).map(JsonNode::asDouble);
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Whether the running mirror copies all that was written until now. */
  private boolean becomesLevel() {
    long start = System.nanoTime();
    try {
      Awaitility.await()
          .atMost(TIMEOUT)
          .pollInterval(Duration.ofSeconds(1))
          .until(() -> lag().filter(it -> it < (System.nanoTime() - start) / 1e9).isPresent());
      return true;
    } catch (ConditionTimeoutException e) {
      return false;
    }
  }

  @Override
  Findings check() {
    Optional<String> problem = problem();
    mirror.ifPresent(Process::destroy);
    String result = problem.map(it -> "PROBLEM: " + it).orElse("standby: equal to its source");
    return new Findings("\nload:    " + this + "\n" + result, problem.isEmpty());
  }

  private Optional<String> problem() {
    if (!becomesLevel()) {
      return Optional.of("the standby does not become level, see " + log("mirror"));
    }
    return SystemCommand.succeeds(command("--check"), log("check"), TIMEOUT)
        ? Optional.empty()
        : Optional.of("the standby differs from its source, see " + log("check"));
  }

  @Override
  public void close() {
    mirror.ifPresent(Process::destroyForcibly);
    site.close();
  }

  @Override
  public String toString() {
    List<Double> sorted = lagSeconds.stream().sorted().toList();
    return sorted.isEmpty()
        ? "mirror: not level yet"
        : String.format(
            "mirror: a median lag of %.1f s, at most %.1f s, in %,d samples",
            sorted.get(sorted.size() / 2), sorted.get(sorted.size() - 1), sorted.size());
  }
}
