package dev.ringo.testkit.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.ringo.ring.NodeId;
import dev.ringo.testkit.harness.GatewayClient;
import dev.ringo.testkit.harness.NodeSpec;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.ProcessNode;
import dev.ringo.testkit.harness.RunLog;
import dev.ringo.testkit.history.DomainHistory;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * Nodes on disk whose logs, health and CPU throttling go into a timeline. A node's id repeats the
 * hex digit that is its name, so that all runs have the same ring.
 */
final class ObservedCluster implements AutoCloseable {

  static final List<String> NAMES = List.of("a", "b", "c", "d");
  private static final Duration TIMEOUT = Duration.ofMinutes(6);

  /** Health reports lag behind a change. */
  private static final Duration STABLE = Duration.ofSeconds(2);

  private final ProcessHarness harness;
  private final NodeSpec spec;
  private final CpuQuotas quotas;
  private final Timeline timeline;
  private final RunLog progress =
      new RunLog(new PrintWriter(System.err, true, StandardCharsets.UTF_8));
  private final List<ProcessNode> launched = new ArrayList<>();
  private final ScheduledExecutorService poller = Executors.newScheduledThreadPool(2);
  private volatile ProcessNode observer;
  private volatile JsonNode health = MissingNode.getInstance();

  ObservedCluster(Path logs, NodeSpec spec, CpuQuotas quotas, Timeline timeline) {
    this.harness = ProcessHarness.onLoopback(logs);
    this.spec = spec;
    this.quotas = quotas;
    this.timeline = timeline;
  }

  /** Starts three nodes without a cap, in turn, as the oldest one has the shard coordinator. */
  void start() {
    NAMES.subList(0, Processes.NODES).forEach(name -> launch(name).awaitReady(TIMEOUT));
    observer = launched.get(0);
    var unusedHealth = poller.scheduleWithFixedDelay(this::pollHealth, 0, 1, TimeUnit.SECONDS);
    var unusedQuotas =
        poller.scheduleWithFixedDelay(this::pollQuotas, 0, 50, TimeUnit.MILLISECONDS);
  }

  /** Starts a node under its cap, and waits until it serves. */
  void startCapped(String name) throws IOException {
    ProcessNode node = launch(name);
    quotas.cap(name, node.pid());
    node.awaitReady(TIMEOUT);
  }

  private ProcessNode launch(String name) {
    ProcessNode node = harness.launch(spec.withId(NodeId.parse(name.repeat(32))));
    launched.add(node);
    return node;
  }

  void capAll() throws IOException {
    for (ProcessNode node : nodes()) {
      quotas.cap(nameOf(node), node.pid());
    }
  }

  static String nameOf(ProcessNode node) {
    return node.id().toString().substring(0, 1);
  }

  /** Returns the running nodes, the oldest first. */
  List<ProcessNode> nodes() {
    return harness.nodes();
  }

  Path directoryOf(ProcessNode node) {
    return spec.data().orElseThrow().resolve(node.id().toString());
  }

  /** Creates a domain, and returns its owner if the reply names it. */
  Optional<NodeId> create(String domain) {
    return GatewayClient.of(harness, domain, new DomainHistory(), TIMEOUT).create();
  }

  ProcessNode leader() {
    return Awaitility.await("a metadata leader")
        .atMost(TIMEOUT)
        .until(() -> nodes().stream().filter(this::isLeader).findAny(), Optional::isPresent)
        .orElseThrow();
  }

  boolean isLeader(ProcessNode node) {
    return health.at("/metadata/leader").asText().contains(node.id().toString());
  }

  void observeThrough(ProcessNode node) {
    observer = node;
  }

  void begin(String phase) {
    timeline.begin(phase);
    note(phase);
  }

  void note(String text) {
    progress.info(text);
  }

  /** Waits until health is ok, nothing moves, and each node owns shards. */
  void awaitSettled() {
    Awaitility.await("a settled cluster")
        .atMost(TIMEOUT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(1))
        .during(STABLE)
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(
            () ->
                health.path("state").asText().equals("ok")
                    && health.path("nodes").asInt() == nodes().size()
                    && Stream.of("leaving", "catching_up", "misplaced_owners")
                        .allMatch(count -> health.path(count).asLong() == 0)
                    && !observer
                        .get("/mon/ring/nodes?detail")
                        .findValuesAsText("shards")
                        .contains("0"));
  }

  private void pollHealth() {
    JsonNode previous = health;
    try {
      health = observer.get("/mon/ring/health");
    } catch (IOException e) {
      health = MissingNode.getInstance();
    }
    for (String field :
        List.of("/metadata/leader", "/state", "/catching_up", "/misplaced_owners")) {
      if (!health.at(field).equals(previous.at(field))) {
        timeline.addEvent("health" + field + ": " + health.at(field).asText("unknown"));
      }
    }
  }

  private void pollQuotas() {
    try {
      timeline.addThrottling(quotas.throttledMillis());
    } catch (IOException e) {
      timeline.addEvent("throttling is unknown: " + e);
    }
  }

  @Override
  public void close() {
    poller.shutdown();
    try (harness) {
      launched.forEach(node -> timeline.addLog(nameOf(node), node.log()));
    }
  }
}
