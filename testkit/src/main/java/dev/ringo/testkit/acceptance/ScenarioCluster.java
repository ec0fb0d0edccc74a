package dev.ringo.testkit.acceptance;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ringo.ring.NodeId;
import dev.ringo.testkit.harness.NodeSpec;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.ProcessNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

final class ScenarioCluster implements AutoCloseable {

  /** Timeout of each wait, which allows for a busy machine. */
  static final Duration TIMEOUT = Duration.ofMinutes(3);

  private static final int START_PARALLELISM = 5;

  private final Path directory;
  private final Random random;
  private final ProcessHarness cluster;
  private NodeSpec spec = withTestSettings(NodeSpec.small("160m"));

  ScenarioCluster(Path directory, long seed) {
    this.directory = directory;
    this.random = new Random(seed);
    this.cluster = ProcessHarness.onLoopback(directory);
  }

  /** Changes the settings of nodes that are started later. */
  ScenarioCluster with(String... settings) {
    spec = withTestSettings(spec, settings);
    return this;
  }

  ScenarioCluster onDisk() {
    spec = spec.withData(directory.resolve("data"));
    return this;
  }

  /** Shortens the rebalance delay and relaxes timeouts, because many nodes share few CPUs. */
  private static NodeSpec withTestSettings(NodeSpec spec, String... settings) {
    return spec.withSettings(
        Stream.concat(
                Stream.of(
                    "ringo.ring.rebalance-delay=3s",
                    "akka.cluster.failure-detector.acceptable-heartbeat-pause=30s",
                    "ringo.node.join-timeout=2 minutes",
                    "ringo.node.start-timeout=150s"),
                Stream.of(settings))
            .toArray(String[]::new));
  }

  List<ProcessNode> start(int count) {
    return start(Stream.generate(this::newId).limit(count).toList());
  }

  List<ProcessNode> start(List<NodeId> ids) {
    List<ProcessNode> started = new ArrayList<>();
    for (int from = 0; from < ids.size(); from += START_PARALLELISM) {
      List<NodeId> next = ids.subList(from, Math.min(ids.size(), from + START_PARALLELISM));
      started.addAll(cluster.start(next.stream().map(spec::withId).toList()));
    }
    return started;
  }

  ProcessNode start(NodeId id) {
    return cluster.start(spec.withId(id));
  }

  NodeId newId() {
    return NodeId.parse(String.format("%016x%016x", random.nextLong(), random.nextLong()));
  }

  Random random() {
    return random;
  }

  List<ProcessNode> nodes() {
    return cluster.nodes();
  }

  ProcessNode node(NodeId id) {
    return nodes().stream().filter(node -> node.id().equals(id)).findFirst().orElseThrow();
  }

  Stream<NodeId> ids() {
    return nodes().stream().map(ProcessNode::id);
  }

  TestDomain create(String name, int nrepl) {
    return new TestDomain(cluster, name, nrepl);
  }

  static void await(String description, Callable<Boolean> condition) {
    Awaitility.await(description)
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(200))
        .ignoreExceptions()
        .until(condition);
  }

  private Map<String, List<JsonNode>> replicas(TestDomain domain) throws IOException {
    Map<String, List<JsonNode>> chunks = new TreeMap<>();
    String path = "/mon/domains/domain?detail&name=" + domain.name();
    for (JsonNode row : nodes().get(0).get(path)) {
      chunks.computeIfAbsent(row.path("id").asText(), first -> new ArrayList<>()).add(row);
    }
    return chunks;
  }

  private static NodeId parseNodeId(String name) {
    return NodeId.parse(name.substring(name.indexOf('-') + 1, name.indexOf('@')));
  }

  private List<JsonNode> firstChunk(TestDomain domain) throws IOException {
    return replicas(domain).values().iterator().next();
  }

  /** Returns the nodes with a complete replica of the first chunk. */
  List<NodeId> holders(TestDomain domain) throws IOException {
    return firstChunk(domain).stream()
        .filter(ScenarioCluster::isActive)
        .map(ScenarioCluster::nodeOf)
        .toList();
  }

  private static NodeId nodeOf(JsonNode row) {
    return parseNodeId(row.path("node").asText());
  }

  private static boolean isActive(JsonNode replica) {
    return replica.path("in_sync").asBoolean() && replica.path("assigned").asBoolean();
  }

  NodeId awaitOwner(TestDomain domain) {
    return awaitOwner("an owner of " + domain.name(), domain, replica -> true);
  }

  /** Waits until a node owns the only chunk. */
  void awaitOwner(TestDomain domain, NodeId node) {
    awaitOwner(
        node + " owns " + domain.name(),
        domain,
        replica -> replica.path("preferred_owner").asBoolean() && nodeOf(replica).equals(node));
  }

  /** Waits for an owner. Keeps sending requests, because a relocated owner starts on demand. */
  private NodeId awaitOwner(String description, TestDomain domain, Predicate<JsonNode> condition) {
    AtomicReference<NodeId> found = new AtomicReference<>();
    await(
        description,
        () -> {
          domain.get(domain.client(), domain.keys().get(0));
          firstChunk(domain).stream()
              .filter(replica -> replica.path("owner").asBoolean() && condition.test(replica))
              .forEach(replica -> found.set(nodeOf(replica)));
          return found.get() != null;
        });
    return found.get();
  }

  /**
   * Waits until each chunk has the given number of identical replicas. Returns the number of full
   * chunks.
   */
  long awaitFullyReplicated(TestDomain domain, int replicas) throws IOException {
    await(
        replicas + " complete replicas of " + domain.name(),
        () -> areFullyReplicated(replicas(domain).values(), replicas, domain.entries()));
    return replicas(domain).values().stream()
        .filter(chunk -> !chunk.get(0).path("open").asBoolean())
        .count();
  }

  private static boolean areFullyReplicated(
      Collection<List<JsonNode>> chunks, int replicas, long entries) {
    long sum = 0;
    for (List<JsonNode> chunk : chunks) {
      JsonNode first = chunk.get(0);
      boolean identical =
          chunk.stream()
              .allMatch(
                  replica ->
                      isActive(replica)
                          && replica.path("behind").asLong() == 0
                          && replica.path("num_entries").equals(first.path("num_entries"))
                          && replica.path("size").equals(first.path("size")));
      if (chunk.size() != replicas || !identical) {
        return false;
      }
      sum += first.path("num_entries").asLong();
    }
    return sum == entries;
  }

  /**
   * Waits until the replicas of the only chunk are complete, and reads each through its own node.
   */
  void checkEachReplica(TestDomain domain, int replicas) throws IOException {
    awaitFullyReplicated(domain, replicas);
    for (NodeId holder : holders(domain)) {
      domain.checkAt(node(holder));
    }
    domain.check();
  }

  /** Waits until every node reports the same ring. */
  void awaitRing() {
    List<NodeId> order =
        nodes().stream().map(ProcessNode::id).sorted(Comparator.naturalOrder()).toList();
    for (ProcessNode node : nodes()) {
      await(
          node + " knows the ring of " + order.size(),
          () -> isRing(node.get("/mon/ring/nodes"), order));
    }
  }

  private static boolean isRing(JsonNode rows, List<NodeId> order) {
    int size = order.size();
    boolean matches = rows.size() == size;
    for (int i = 0; matches && i < size; i++) {
      JsonNode row = rows.get(i);
      JsonNode neighbours = row.path("neighbors");
      matches =
          row.path("ok").asBoolean()
              && nodeOf(row).equals(order.get(i))
              && parseNodeId(neighbours.path(0).asText()).equals(order.get((i + size - 1) % size))
              && parseNodeId(neighbours.path(1).asText()).equals(order.get((i + 1) % size));
    }
    return matches;
  }

  /** Makes the cluster continue without the replicas of a killed node. */
  void forget(NodeId id) {
    ProcessNode other = nodes().get(0);
    await(
        id + " is forgotten",
        () -> {
          other.forget("ringo-" + id + "@" + other.gateway().getHost());
          return true;
        });
  }

  void awaitHealthy() {
    cluster.awaitHealthy();
  }

  @Override
  public void close() {
    cluster.close();
  }
}
