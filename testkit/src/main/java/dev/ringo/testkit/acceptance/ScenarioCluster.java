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

  /** Waits less for further nodes and longer for slow ones, as many nodes share few processors. */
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

  static void await(String what, Callable<Boolean> condition) {
    Awaitility.await(what)
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(200))
        .ignoreExceptions()
        .until(condition);
  }

  private Map<String, List<JsonNode>> replicas(TestDomain contents) throws IOException {
    Map<String, List<JsonNode>> chunks = new TreeMap<>();
    String path = "/mon/domains/domain?detail&name=" + contents.name();
    for (JsonNode row : nodes().get(0).get(path)) {
      chunks.computeIfAbsent(row.path("id").asText(), first -> new ArrayList<>()).add(row);
    }
    return chunks;
  }

  private static NodeId idIn(String name) {
    return NodeId.parse(name.substring(name.indexOf('-') + 1, name.indexOf('@')));
  }

  private List<JsonNode> firstChunk(TestDomain contents) throws IOException {
    return replicas(contents).values().iterator().next();
  }

  /** Returns the nodes with a complete replica of the first chunk. */
  List<NodeId> holders(TestDomain contents) throws IOException {
    return firstChunk(contents).stream()
        .filter(ScenarioCluster::isActive)
        .map(ScenarioCluster::nodeOf)
        .toList();
  }

  private static NodeId nodeOf(JsonNode row) {
    return idIn(row.path("node").asText());
  }

  private static boolean isActive(JsonNode replica) {
    return replica.path("voter").asBoolean() && replica.path("assigned").asBoolean();
  }

  NodeId awaitOwner(TestDomain contents) {
    return awaitOwner("an owner of " + contents.name(), contents, replica -> true);
  }

  /** Waits until a node owns the only chunk. */
  void awaitOwner(TestDomain contents, NodeId node) {
    awaitOwner(
        node + " owns " + contents.name(),
        contents,
        replica -> replica.path("preferred_owner").asBoolean() && nodeOf(replica).equals(node));
  }

  /** Waits for an owner. Sends requests meanwhile, with which an owner that moved starts. */
  private NodeId awaitOwner(String what, TestDomain contents, Predicate<JsonNode> isRight) {
    AtomicReference<NodeId> found = new AtomicReference<>();
    await(
        what,
        () -> {
          contents.get(contents.client(), contents.keys().get(0));
          firstChunk(contents).stream()
              .filter(replica -> replica.path("owner").asBoolean() && isRight.test(replica))
              .forEach(replica -> found.set(nodeOf(replica)));
          return found.get() != null;
        });
    return found.get();
  }

  /** Waits until each chunk has a number of equal replicas. Returns the number of full chunks. */
  long awaitFullyReplicated(TestDomain contents, int replicas) throws IOException {
    await(
        replicas + " complete replicas of " + contents.name(),
        () -> areFullyReplicated(replicas(contents).values(), replicas, contents.entries()));
    return replicas(contents).values().stream()
        .filter(chunk -> !chunk.get(0).path("open").asBoolean())
        .count();
  }

  private static boolean areFullyReplicated(
      Collection<List<JsonNode>> chunks, int replicas, long entries) {
    long sum = 0;
    for (List<JsonNode> chunk : chunks) {
      JsonNode first = chunk.get(0);
      boolean alike =
          chunk.stream()
              .allMatch(
                  replica ->
                      isActive(replica)
                          && replica.path("behind").asLong() == 0
                          && replica.path("num_entries").equals(first.path("num_entries"))
                          && replica.path("size").equals(first.path("size")));
      if (chunk.size() != replicas || !alike) {
        return false;
      }
      sum += first.path("num_entries").asLong();
    }
    return sum == entries;
  }

  /**
   * Waits until the replicas of the only chunk are complete, and reads each through its own node.
   */
  void checkEachReplica(TestDomain contents, int replicas) throws IOException {
    awaitFullyReplicated(contents, replicas);
    for (NodeId holder : holders(contents)) {
      contents.checkAt(node(holder));
    }
    contents.check();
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
    boolean right = rows.size() == size;
    for (int i = 0; right && i < size; i++) {
      JsonNode row = rows.get(i);
      JsonNode neighbours = row.path("neighbors");
      right =
          row.path("ok").asBoolean()
              && nodeOf(row).equals(order.get(i))
              && idIn(neighbours.path(0).asText()).equals(order.get((i + size - 1) % size))
              && idIn(neighbours.path(1).asText()).equals(order.get((i + 1) % size));
    }
    return right;
  }

  void awaitHealthy() {
    cluster.awaitHealthy();
  }

  @Override
  public void close() {
    cluster.close();
  }
}
