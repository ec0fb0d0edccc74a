package dev.ringo.testkit.bench;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ringo.node.cli.CommandFailure;
import dev.ringo.testkit.harness.Directories;
import dev.ringo.testkit.harness.NodeSpec;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.ProcessNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "rebalance",
    description =
        "Starts three nodes on disk, adds one, and compares latency before, during and after the moves, at half of the peak load.")
final class RebalanceBench implements Runnable {

  private static final int VALUE_BYTES = 1_000;
  private static final int BULK_VALUE_BYTES = 100_000;
  private static final int KEYS = 1_000;
  private static final int MIN_REQUESTS = 100;
  private static final Duration PLAN_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration TIMEOUT = Duration.ofHours(1);

  private record Phase(Measurement puts, Measurement gets) {}

  @Option(
      names = "--megabytes",
      paramLabel = "MB",
      description = "Data to store before the join (${DEFAULT-VALUE}).")
  private int megabytes = 2_000;

  @Option(
      names = "--connections",
      paramLabel = "N",
      description = "Concurrent puts, and as many gets (${DEFAULT-VALUE}).")
  private int connections = 16;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      description = "Length of the warm-up, and of the phases without moves (${DEFAULT-VALUE}).")
  private int seconds = 60;

  @Mixin private Processes processes;

  @Override
  public void run() {
    if (megabytes < 1 || connections < 1 || seconds < 1) {
      throw CommandFailure.usage("--megabytes, --connections and --seconds must be at least 1");
    }
    Path data = newDirectory();
    try (ProcessHarness cluster = ProcessHarness.onLoopback(processes.logs())) {
      NodeSpec spec = processes.node().withData(data);
      cluster.start(Processes.NODES, spec);
      try (Peer bulk = HttpPeer.create(cluster, "bulk");
          Peer peer = HttpPeer.create(cluster, "load")) {
        new Load(bulk, BULK_VALUE_BYTES).preload(megabytes * 1_000_000L / BULK_VALUE_BYTES, 8);
        compare(cluster, spec, new Load(peer, VALUE_BYTES));
      }
    } finally {
      Directories.delete(data);
    }
  }

  private Path newDirectory() {
    try {
      return Files.createTempDirectory(Files.createDirectories(processes.logs()), "rebalance");
    } catch (IOException e) {
      throw CommandFailure.usage("--logs: " + e);
    }
  }

  private void compare(ProcessHarness cluster, NodeSpec spec, Load load) {
    load.preload(KEYS, connections);
    Phase peak = steady(Duration.ofSeconds(seconds), phase -> start(load, load, phase));
    System.out.printf(
        Locale.ROOT,
        "peak: %,.0f puts/s and %,.0f gets/s%n",
        peak.puts().rate(),
        peak.gets().rate());
    Function<Phase, CompletableFuture<Void>> halfLoad =
        phase ->
            start(load.atRate(peak.puts().rate() / 2), load.atRate(peak.gets().rate() / 2), phase);
    Phase before = steady(Duration.ZERO, halfLoad);
    ProcessNode first = cluster.nodes().get(0);
    cluster.start(spec);
    JsonNode planned = awaitPlan(first);
    long replicas = planned.path("leaving").asLong();
    // The rebalance delay would dilute the percentiles.
    awaitHealth(
        first,
        health ->
            health.path("catching_up").asLong() > 0
                || Stream.of("leaving", "misplaced_owners")
                    .anyMatch(count -> health.path(count).asLong() < planned.path(count).asLong()));
    long startNanos = System.nanoTime();
    Phase during = new Phase(Measurement.untimed(), Measurement.untimed());
    CompletableFuture<Void> running = halfLoad.apply(during);
    try {
      awaitHealth(
          first,
          health ->
              Stream.of("leaving", "catching_up", "misplaced_owners")
                  .allMatch(count -> health.path(count).asLong() == 0));
    } finally {
      during.puts().end();
      during.gets().end();
    }
    running.join();
    System.out.printf(
        Locale.ROOT,
        "at least %d replicas moved in %.0f s%n",
        replicas,
        (System.nanoTime() - startNanos) / 1e9);
    Phase after = steady(Duration.ZERO, halfLoad);
    report("put", before.puts(), during.puts(), after.puts());
    report("get", before.gets(), during.gets(), after.gets());
  }

  private Phase steady(Duration warmUp, Function<Phase, CompletableFuture<Void>> load) {
    Duration length = Duration.ofSeconds(seconds);
    Phase phase = new Phase(new Measurement(warmUp, length), new Measurement(warmUp, length));
    load.apply(phase).join();
    return phase;
  }

  private CompletableFuture<Void> start(Load writers, Load readers, Phase phase) {
    return CompletableFuture.allOf(
        inThread(() -> writers.puts(Load.newKeys(), connections, phase.puts())),
        inThread(() -> readers.gets(Load.randomKeys(KEYS), connections, phase.gets())));
  }

  private static CompletableFuture<Void> inThread(Runnable task) {
    return CompletableFuture.runAsync(task, work -> new Thread(work, "bench-load").start());
  }

  /** Returns the first report with replicas to move. Reports lag behind a join. */
  private static JsonNode awaitPlan(ProcessNode node) {
    long deadline = System.nanoTime() + PLAN_TIMEOUT.toNanos();
    JsonNode planned =
        awaitHealth(
            node,
            health -> health.path("leaving").asLong() > 0 || System.nanoTime() - deadline > 0);
    if (planned.path("leaving").asLong() == 0) {
      throw CommandFailure.failed("no replica has to move: raise --megabytes");
    }
    return planned;
  }

  /** Waits for a report from all four nodes that meets a condition. */
  private static JsonNode awaitHealth(ProcessNode node, Predicate<JsonNode> condition) {
    return Awaitility.await("the rebalance")
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(
            () -> node.get("/mon/ring/health"),
            health ->
                health.path("nodes").asInt() > Processes.NODES
                    && health.path("unreachable").isEmpty()
                    && condition.test(health));
  }

  private static void report(
      String request, Measurement before, Measurement during, Measurement after) {
    if (Stream.of(before, during, after).anyMatch(phase -> phase.successes() < MIN_REQUESTS)) {
      throw CommandFailure.failed(
          "too few " + request + "s succeeded for a p99: raise --megabytes or --seconds");
    }
    System.out.printf(
        Locale.ROOT,
        "%s p99: %s before, %s during (%.2f times, %,d requests), %s after; %d errors%n",
        request,
        before.at(99),
        during.at(99),
        during.micros(99) / before.micros(99),
        during.successes(),
        after.at(99),
        before.failures() + during.failures() + after.failures());
  }
}
