package dev.ringo.testkit.acceptance;

import dev.ringo.node.cli.ExitCode;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.Ring;
import dev.ringo.testkit.harness.GatewayClient;
import dev.ringo.testkit.harness.ProcessNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The scenarios, from the shortest to the longest. */
@SuppressWarnings("ImmutableEnumChecker") // The methods have no state.
enum Scenario {
  ONE_REPLICA(Scenario::oneReplica, "a domain on both of two nodes", "replication1"),
  ADD_REPLICA(
      Scenario::addReplica,
      "a second node gets a replica, and has all data when the first is killed",
      "addreplica"),
  ADD_OWNER(Scenario::addOwner, "a node joins that the ring makes the owner", "addowner"),
  EMPTY_OWNER(
      Scenario::emptyOwner, "gets while a new owner's replica is still catching up", "redirget"),
  RESTARTS(Scenario::restarts, "four nodes restarted one at a time under puts", "simcodeupdate"),
  REUNION(Scenario::reunion, "two divergent replicas merge and fill a chunk", "resyncfull"),
  DISTANT_OWNER(
      Scenario::distantOwner, "the owner returns after all its replicas have moved", "distantsync"),
  NEW_NODES(Scenario::newNodes, "ten nodes join ten others", "ring10", "ring_newnodes"),
  RANDOM_KILL(
      Scenario::randomKill, "ten of twenty nodes killed, one after the other", "ring_randomkill"),
  REPLICA_ON_EVERY_NODE(
      Scenario::replicaOnEveryNode, "a domain on all of twenty nodes", "replication50");

  /** The steps of a scenario, which throw if the cluster is not as expected. */
  private interface Steps {
    void run(ScenarioCluster stage) throws IOException;
  }

  private final Steps steps;
  private final String summary;
  private final List<String> originals;

  /** Creates a scenario. The last arguments are the original tests that it stands for. */
  Scenario(Steps steps, String summary, String... originals) {
    this.steps = steps;
    this.summary = summary;
    this.originals = List.of(originals);
  }

  /** Whether a name is that of the scenario or of one of its original tests. */
  boolean isCalled(String other) {
    return toString().equals(other) || originals.contains(other);
  }

  void run(ScenarioCluster stage) throws IOException {
    steps.run(stage);
  }

  String description() {
    return summary + " " + originals;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static void expect(boolean condition, String otherwise) {
    if (!condition) {
      throw new AssertionError(otherwise);
    }
  }

  private static void oneReplica(ScenarioCluster stage) throws IOException {
    stage.start(2);
    replicate(stage, 1, 100);
  }

  private static void replicaOnEveryNode(ScenarioCluster stage) throws IOException {
    stage.start(20);
    stage.awaitRing();
    replicate(stage, 19, 50);
  }

  private static void replicate(ScenarioCluster stage, int nrepl, int puts) throws IOException {
    TestDomain contents = stage.create("copied", nrepl);
    contents.put(puts, 100);
    stage.checkEachReplica(contents, nrepl + 1);
  }

  private static void addReplica(ScenarioCluster stage) throws IOException {
    ProcessNode first = stage.start(1).get(0);
    TestDomain contents = stage.create("add-replica", 1);
    contents.put(500, 200);
    stage.start(1);
    stage.checkEachReplica(contents, 2);
    first.kill();
    contents.check();
  }

  private static void addOwner(ScenarioCluster stage) throws IOException {
    stage.start(3);
    TestDomain contents = stage.create("add-owner", 2);
    contents.put(500, 200);
    NodeId owner = futureOwner(stage, contents);
    stage.start(owner);
    stage.awaitOwner(contents, owner);
    contents.put(500, 200);
    stage.checkEachReplica(contents, 3);
  }

  private static Ring ring(Stream<NodeId> nodes) {
    return Ring.of(nodes.collect(Collectors.toMap(node -> node, node -> "127.0.0.1")), 64);
  }

  private static ChunkId firstChunk(TestDomain contents) {
    return ChunkId.of(0, DomainName.of(contents.name()));
  }

  /** Returns an id with which a new node would own the domain's first chunk. */
  private static NodeId futureOwner(ScenarioCluster stage, TestDomain contents) {
    while (true) {
      NodeId node = stage.newId();
      Ring after = ring(Stream.concat(stage.ids(), Stream.of(node)));
      if (after.ownerOf(firstChunk(contents).shard()).equals(node)) {
        return node;
      }
    }
  }

  private static void emptyOwner(ScenarioCluster stage) throws IOException {
    stage.with("ringo.replication.catch-up-bytes-per-second=1MiB").start(3);
    TestDomain contents = stage.create("empty-owner", 2);
    contents.put(4_000, 4_000);
    NodeId owner = futureOwner(stage, contents);
    stage.start(owner);
    List<String> keys = contents.keys();
    GatewayClient client = contents.client();
    AtomicInteger gets = new AtomicInteger();
    AtomicInteger whileEmpty = new AtomicInteger();
    during(
        () -> contents.get(client, keys.get(gets.incrementAndGet() % keys.size())),
        () -> {
          ScenarioCluster.await(
              owner + " has its replica",
              () -> {
                int before = gets.get();
                boolean isCaughtUp = stage.holders(contents).contains(owner);
                whileEmpty.set(isCaughtUp ? whileEmpty.get() : before);
                return isCaughtUp;
              });
          stage.awaitOwner(contents, owner);
        });
    expect(
        whileEmpty.get() >= 100, "only " + whileEmpty + " gets while the replica was catching up");
    stage.awaitFullyReplicated(contents, 3);
    contents.check();
  }

  /** Repeats an operation while another one runs. */
  private static void during(Runnable operation, Runnable other) {
    AtomicBoolean end = new AtomicBoolean();
    CompletableFuture<Void> repeated =
        CompletableFuture.runAsync(
            () -> {
              while (!end.get()) {
                operation.run();
              }
            });
    try {
      other.run();
    } finally {
      end.set(true);
    }
    repeated.join();
  }

  private static void restarts(ScenarioCluster stage) throws IOException {
    List<NodeId> ids = stage.onDisk().start(4).stream().map(ProcessNode::id).toList();
    TestDomain contents = stage.create("restarts", 2);
    contents.put(100, 200);
    GatewayClient client = contents.client();
    during(
        () -> contents.put(client, "during-" + contents.entries() % 100, 200),
        () -> {
          for (NodeId id : ids) {
            long before = contents.entries();
            int exitCode = stage.node(id).terminate();
            expect(exitCode == ExitCode.OK, id + " ended with " + exitCode);
            stage.start(id);
            stage.awaitHealthy();
            expect(contents.entries() > before, "no put while " + id + " restarted");
          }
        });
    stage.checkEachReplica(contents, 3);
  }

  /**
   * Loses the only complete replica twice. Each time, the other one continues with different
   * contents.
   */
  private static void reunion(ScenarioCluster stage) throws IOException {
    // The third replica catches up so slowly that it cannot reunite the other two before that. A
    // chunk holds 140 to 150 values.
    stage
        .onDisk()
        .with(
            "ringo.domain.chunk-size=430KiB",
            "ringo.replication.forced-recovery-after=8s",
            "ringo.replication.catch-up-bytes-per-second=16KiB")
        .start(3);
    TestDomain contents = stage.create("reunion", 1);
    contents.put(100, 3_000);
    NodeId one = stage.awaitOwner(contents);
    stage.awaitFullyReplicated(contents, 2);
    NodeId other =
        stage.holders(contents).stream()
            .filter(node -> !node.equals(one))
            .findFirst()
            .orElseThrow();
    stage.node(other).kill();
    contents.put(30, 3_000);
    stage.node(one).kill();
    ProcessNode back = stage.start(other);
    contents.put(30, 3_000);
    expect(contents.countAt(back) < contents.entries(), "the replicas never differed");
    stage.start(one);
    expect(stage.awaitFullyReplicated(contents, 2) > 0, "no chunk is full");
    contents.check();
  }

  private static void distantOwner(ScenarioCluster stage) throws IOException {
    stage.onDisk().with("ringo.replication.replace-after=3s").start(4);
    TestDomain contents = stage.create("distant", 2);
    contents.put(500, 200);
    NodeId owner = stage.awaitOwner(contents);
    stage.awaitFullyReplicated(contents, 3);
    List<NodeId> others = newHolders(stage, contents, owner);
    stage.node(owner).kill();
    stage.start(others);
    contents.put(500, 200);
    stage.awaitFullyReplicated(contents, 3);
    expect(others.containsAll(stage.holders(contents)), "an old node has a replica");
    stage.start(owner);
    stage.awaitOwner(contents, owner);
    stage.checkEachReplica(contents, 3);
  }

  /** Returns new nodes that would hold all replicas of the first chunk if its owner were gone. */
  private static List<NodeId> newHolders(ScenarioCluster stage, TestDomain contents, NodeId owner) {
    ChunkId chunk = firstChunk(contents);
    while (true) {
      List<NodeId> more = Stream.generate(stage::newId).limit(10).toList();
      List<NodeId> all = new ArrayList<>(Stream.concat(stage.ids(), more.stream()).toList());
      boolean comesBack = ring(all.stream()).ownerOf(chunk.shard()).equals(owner);
      all.remove(owner);
      if (comesBack && more.containsAll(ring(all.stream()).placement(chunk, 3))) {
        return more;
      }
    }
  }

  private static void newNodes(ScenarioCluster stage) throws IOException {
    stage.start(10);
    stage.awaitRing();
    TestDomain contents = stage.create("new-nodes", 2);
    contents.put(500, 200);
    stage.start(10);
    stage.awaitRing();
    stage.awaitFullyReplicated(contents, 3);
    contents.check();
  }

  private static void randomKill(ScenarioCluster stage) throws IOException {
    stage.with("ringo.replication.replace-after=3s").start(20);
    stage.awaitRing();
    TestDomain contents = stage.create("random-kill", 2);
    contents.put(200, 200);
    for (int i = 0; i < 10; i++) {
      List<ProcessNode> nodes = stage.nodes();
      nodes.get(stage.random().nextInt(nodes.size())).kill();
      contents.put(20, 200);
      stage.awaitRing();
      stage.awaitFullyReplicated(contents, 3);
      contents.check();
    }
  }
}
