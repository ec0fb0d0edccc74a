package dev.ringo.testkit.chaos;

import dev.ringo.node.cli.ExitCode;
import dev.ringo.ring.NodeId;
import dev.ringo.testkit.harness.NodeSpec;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.ProcessNode;
import dev.ringo.testkit.harness.RunLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * The nodes of a run. A node that exits on its own is restarted. Unless the cluster had removed the
 * node, its exit counts as a problem.
 */
final class Fleet {

  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(10);

  private final ProcessHarness cluster;
  private final NodeSpec spec;
  private final Random random;
  private final long settleNanos;
  private final RunLog log;
  private final List<ProcessNode> nodes = new ArrayList<>();
  private final List<NodeId> missing = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();

  /** The time from which another node may fail; empty while a node is down. */
  private OptionalLong settledAt = OptionalLong.of(System.nanoTime());

  /**
   * Creates a fleet.
   *
   * @param settle how long a restarted or replacement node still counts as down while its replicas
   *     catch up
   */
  Fleet(ProcessHarness cluster, NodeSpec spec, Random random, Duration settle, RunLog log) {
    this.cluster = cluster;
    this.spec = spec;
    this.random = random;
    this.settleNanos = settle.toNanos();
    this.log = log;
  }

  void start(int count) {
    List<NodeSpec> specs = IntStream.range(0, count).mapToObj(i -> spec.withId(newId())).toList();
    nodes.addAll(cluster.start(specs));
    nodes.forEach(node -> log.info("started " + node));
  }

  private NodeId newId() {
    return NodeId.parse(
        String.format(Locale.ROOT, "%016x%016x", random.nextLong(), random.nextLong()));
  }

  /** Returns the nodes that have not been killed, including suspended ones. */
  List<ProcessNode> nodes() {
    return List.copyOf(nodes);
  }

  /** Whether a fault may begin. Ringo does not promise to survive more than one at a time. */
  boolean isSettled() {
    return settledAt.isPresent() && System.nanoTime() - settledAt.getAsLong() >= 0;
  }

  void markDown() {
    settledAt = OptionalLong.empty();
  }

  /** Records that a node or its replacement is serving again. */
  void markUp() {
    settledAt = OptionalLong.of(System.nanoTime() + settleNanos);
  }

  ProcessNode any() {
    return nodes.get(random.nextInt(nodes.size()));
  }

  void kill(ProcessNode node) {
    nodes.remove(node);
    markDown();
    node.kill();
  }

  void leave(ProcessNode node) {
    nodes.remove(node);
    markDown();
    int code = node.terminate();
    if (code != ExitCode.OK) {
      problem("node " + node.id() + " was asked to leave and exited with " + code);
    }
  }

  void replace() {
    if (startNew()) {
      markUp();
    }
  }

  boolean startNew() {
    return start(newId());
  }

  /** Restarts a node with its former id. */
  void restart(NodeId id) {
    markDown();
    if (start(id)) {
      markUp();
    }
  }

  private boolean start(NodeId id) {
    try {
      ProcessNode node = cluster.start(spec.withId(id));
      nodes.add(node);
      log.info("started " + node);
      return true;
    } catch (IllegalStateException e) {
      problem("node " + id + " could not be started: " + e.getMessage());
      missing.add(id);
      return false;
    }
  }

  /** Restarts the nodes that have terminated by themselves, or that could not be started before. */
  void revive() {
    for (ProcessNode node : nodes()) {
      if (!node.isAlive()) {
        nodes.remove(node);
        missing.add(node.id());
        int code = node.awaitExit(EXIT_TIMEOUT);
        String exitMessage = "node " + node.id() + " exited with " + code;
        if (code == ExitCode.DOWNED) {
          log.info(exitMessage + ": the others had removed it");
        } else {
          problem(exitMessage + ", see " + node.logFile());
        }
      }
    }
    List<NodeId> toRestart = List.copyOf(missing);
    missing.clear();
    toRestart.forEach(this::restart);
  }

  private void problem(String description) {
    problems.add(description);
    log.info("PROBLEM: " + description);
  }

  List<String> problems() {
    return List.copyOf(problems);
  }
}
