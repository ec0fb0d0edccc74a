package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.client.RingoClient;
import dev.ringo.embedded.NodeDirectory;
import dev.ringo.embedded.Services;
import dev.ringo.format.Frame;
import dev.ringo.format.file.ChunkFile;
import dev.ringo.forms.Form;
import dev.ringo.model.ChunkStatus;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.CreateResult.Created;
import dev.ringo.model.GetOptions;
import dev.ringo.model.NodeStatus;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult.Stored;
import dev.ringo.model.Value;
import dev.ringo.model.ValuesResult.Found;
import dev.ringo.monitoring.ClusterHealth;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.request.RequestSender;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.NodeName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replicas that follow the ring when nodes join, leave and fail. */
@Tag("system")
@Tag(Form.TAG)
final class MovingReplicasTest {

  private static final Form FORM = Form.byDefault(Form.COMPRESSED);

  /** Timeout for a node that is not yet known to be missing. */
  private static final Duration ONE_QUERY = Duration.ofSeconds(5);

  private static final PutOptions PUT = PutOptions.within(AWAIT_TIMEOUT);
  private static final GetOptions GET = GetOptions.within(AWAIT_TIMEOUT);
  private static final Map<String, Object> SOON =
      Map.of("ringo.replication.replace-after", "1 s", "ringo.ring.rebalance-delay", "1 s");
  private static final int DOMAINS = 12;

  private static DomainName domain(int number) {
    return DomainName.of("d" + number);
  }

  private static void fill(RingoClient client) throws Exception {
    for (int i = 0; i < DOMAINS; i++) {
      assertThat(await(client.create(domain(i), CreateOptions.within(AWAIT_TIMEOUT))))
          .isInstanceOf(Created.class);
      for (int entry = 0; entry < 20; entry++) {
        assertThat(await(client.put(domain(i), bytes("k" + entry), bytes("v" + entry), PUT)))
            .isInstanceOf(Stored.class);
      }
    }
  }

  private static void checkAll(RingoClient client) throws Exception {
    for (int i = 0; i < DOMAINS; i++) {
      for (int entry = 0; entry < 20; entry++) {
        Found<Value> found = (Found<Value>) await(client.get(domain(i), bytes("k" + entry), GET));
        assertThat(found.values()).hasSize(1);
        assertThat(found.values().get(0).bytes()).isEqualTo(bytes("v" + entry));
      }
    }
  }

  /**
   * Whether each domain has exactly this number of replicas, all complete and on the right nodes.
   */
  private static boolean isBalanced(RingoClient client, int replicas) throws Exception {
    for (int i = 0; i < DOMAINS; i++) {
      List<ChunkStatus> found = await(client.replicasOf(domain(i), Duration.ofSeconds(10)));
      boolean inOrder =
          found.size() == replicas
              && found.stream()
                  .allMatch(
                      replica ->
                          replica.state().counts()
                              && replica.assigned()
                              && replica.state().list().size() == replicas
                              && replica.targetReplicas() == replicas
                              && replica.entries() == 20);
      if (!inOrder) {
        return false;
      }
    }
    return true;
  }

  private static boolean areOwnersBalanced(RingoClient client) throws Exception {
    for (int i = 0; i < DOMAINS; i++) {
      // A get wakes an owner that stopped because its shard moved.
      await(client.get(domain(i), bytes("k0"), GET));
      List<ChunkStatus> found = await(client.replicasOf(domain(i), Duration.ofSeconds(10)));
      if (found.stream().noneMatch(replica -> replica.owner() && replica.preferredOwner())
          || found.stream().anyMatch(replica -> replica.owner() && !replica.preferredOwner())) {
        return false;
      }
    }
    return true;
  }

  private static void awaitBalanced(RingoClient client, int replicas) {
    Awaitility.await("replicas where the ring wants them")
        .atMost(AWAIT_TIMEOUT)
        .until(() -> isBalanced(client, replicas));
  }

  @Test
  void lostReplicasOfIdleDomainsAreReplaced() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(4, 0, SOON)) {
      fill(cluster.client(0));
      awaitBalanced(cluster.client(0), 3);
      cluster.crash(3);
      awaitBalanced(cluster.client(0), 3);
      checkAll(cluster.client(1));
      cluster.awaitVoters();
      // With this crash, two nodes are lost. The first three replicas could tolerate only one loss.
      cluster.crash(2);
      awaitBalanced(cluster.client(0), 2);
      checkAll(cluster.client(1));
    }
  }

  @Test
  void aNodeThatJoinsGetsItsShareOfReplicasAndOwners() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(3, 0, SOON)) {
      fill(cluster.client(0));
      awaitBalanced(cluster.client(0), 3);
      int late = cluster.join();
      awaitBalanced(cluster.client(0), 3);
      checkAll(cluster.client(late));
      // A new node gets its replicas first, and its shards one rebalance delay later.
      Awaitility.await("the new node to own shards")
          .atMost(AWAIT_TIMEOUT)
          .until(() -> statusOf(cluster, late).shards() > 0);
      Awaitility.await("owners where the ring wants them")
          .atMost(AWAIT_TIMEOUT)
          .until(() -> areOwnersBalanced(cluster.client(0)));
      NodeStatus joined = statusOf(cluster, late);
      assertThat(joined.onRing()).isTrue();
      assertThat(joined.shards()).isPositive();
      assertThat(joined.stats().orElseThrow().replicas()).isPositive();
      checkAll(cluster.client(0));
    }
  }

  private static NodeStatus statusOf(LocalCluster cluster, int member) throws Exception {
    return await(cluster.client(0).nodes(AWAIT_TIMEOUT)).stream()
        .filter(node -> cluster.indexOf(node.node().id()) == member)
        .findFirst()
        .orElseThrow();
  }

  private static NodeStatus leavingNode(RingoClient client) {
    return Awaitility.await("a node that is off the ring")
        .pollInterval(20, TimeUnit.MILLISECONDS)
        .atMost(AWAIT_TIMEOUT)
        .until(
            () ->
                await(client.nodes(ONE_QUERY)).stream().filter(node -> !node.onRing()).findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  @Test
  void aNodeThatLeavesHandsItsReplicasOverFirst() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(4, 0, SOON)) {
      fill(cluster.client(0));
      awaitBalanced(cluster.client(0), 3);
      RingoClient leaving = cluster.client(3);
      leaving.leave();
      NodeStatus seen = leavingNode(cluster.client(0));
      assertThat(seen.shards()).isZero();
      // The node can still be asked by its full name.
      assertThat(NodeName.parse(seen.node().toString())).isEqualTo(seen.node());
      Awaitility.await("its replicas to be handed over")
          .atMost(AWAIT_TIMEOUT)
          .until(() -> leaving.leaveStatus().replicas() == 0);
      cluster.awaitTermination(3);
      awaitBalanced(cluster.client(0), 3);
      Awaitility.await("the node to be retired")
          .atMost(AWAIT_TIMEOUT)
          .until(
              () ->
                  Services.of(cluster.system(0)).member().view().image().stores().size() == 3
                      && Services.of(cluster.system(0)).member().view().missing().isEmpty());
      checkAll(cluster.client(1));
    }
  }

  @Test
  @Tag("nightly")
  void nodesInMemoryThatAllLeaveKeepTheirReplicasUntilAnotherJoins() throws Exception {
    Map<String, Object> settings = new HashMap<>(SOON);
    settings.put("ringo.leave.timeout", "1 ms");
    try (LocalCluster cluster = LocalCluster.start(2, 0, settings)) {
      fill(cluster.client(0));
      cluster.client(0).leave();
      cluster.client(1).leave();
      Awaitility.await("a node to wait for a successor")
          .atMost(AWAIT_TIMEOUT)
          .until(() -> cluster.client(1).leaveStatus().waitingFor().toString().contains("to join"));
      cluster.joinAsSuccessor();
      cluster.awaitTermination(1);
      cluster.awaitTermination(0);
      checkAll(cluster.client(0));
    }
  }

  /** The new node's memory holds five indexes, but not the beginnings of all twenty. */
  @Test
  @Tag("nightly")
  void anEmptyNodeCatchesUpAlthoughFewIndexesFitIntoMemory(@TempDir Path root) throws Exception {
    Map<String, Object> settings =
        Map.of(
            "ringo.domain.chunk-size", "384 KiB",
            "ringo.replication.catch-up-bytes-per-second", "1 MiB");
    try (LocalCluster cluster = LocalCluster.start(0, 1, settings)) {
      cluster.join(NodeDirectory.create(root, NodeId.random()));
      cluster.join(NodeDirectory.create(root, NodeId.random()));
      RingoClient client = cluster.client(0);
      assertThat(
              await(client.create(domain(0), CreateOptions.within(AWAIT_TIMEOUT).withReplicas(3))))
          .isInstanceOf(Created.class);
      Awaitility.await("twenty closed chunks")
          .atMost(AWAIT_TIMEOUT)
          .pollInterval(Duration.ofMillis(1))
          .until(
              () -> {
                await(
                    RequestSender.all(
                        Stream.generate(() -> client.put(domain(0), bytes("k"), new byte[7], PUT))
                            .limit(500)
                            .toList()));
                return Services.of(cluster.system(1))
                    .local()
                    .replicaOf(ChunkId.of(20, domain(0)))
                    .isPresent();
              });
      NodeId added = NodeId.random();
      cluster.join(NodeDirectory.create(root, added), Map.of("ringo.memory.max-bytes", "2560 KiB"));
      Awaitility.await("three replicas of all chunks")
          .atMost(AWAIT_TIMEOUT)
          .until(() -> await(client.health(AWAIT_TIMEOUT)).state() == ClusterHealth.State.OK);

      // Appends would have left the entries of all chunks in the commit log.
      Path node = root.resolve(added.toString());
      long logged = framesIn(node.resolve("commit-0")) + framesIn(node.resolve("commit-1"));
      long perChunk = framesIn(ChunkFile.of(node, domain(0), 0).resolve("data"));
      assertThat(logged).isBetween(1L, 3 * perChunk);
    }
  }

  /** At the repair rate, each of the four nodes could send only its first chunk in time. */
  @Test
  @Tag("nightly")
  void rebalancingHasItsOwnRateLimit(@TempDir Path root) throws Exception {
    try (LocalCluster cluster = withSealedChunks(root, 3, "catch-up-bytes-per-second")) {
      awaitTenSealedChunks(cluster, cluster.join(NodeDirectory.create(root, NodeId.random())));
    }
  }

  /** The chunks of a full node would otherwise wait for the permits of these moves. */
  @Test
  @Tag("nightly")
  void rebalancingSpeedsUpWhileANodeIsFull(@TempDir Path root) throws Exception {
    try (LocalCluster cluster = withSealedChunks(root, 3, "rebalance-bytes-per-second")) {
      int added = cluster.join(NodeDirectory.create(root, NodeId.random()));
      cluster.join(
          NodeDirectory.create(root, NodeId.random()),
          Map.of("ringo.store.min-free-space", "1 PiB"));
      awaitTenSealedChunks(cluster, added);
    }
  }

  private static void awaitTenSealedChunks(LocalCluster cluster, int node) {
    LocalReplicaInventory replicas = Services.of(cluster.system(node)).local();
    Awaitility.await("ten sealed chunks on the new node")
        .atMost(AWAIT_TIMEOUT)
        .until(
            () ->
                replicas.after(Optional.empty()).stream().filter(PublishedReplica::isClosed).count()
                    >= 10);
  }

  /** At the rebalance rate, each chunk would take hours. */
  @Test
  @Tag("nightly")
  void handoversAndRepairsIgnoreTheRebalanceRateLimit(@TempDir Path root) throws Exception {
    try (LocalCluster cluster = withSealedChunks(root, 5, "rebalance-bytes-per-second")) {
      RingoClient client = cluster.client(0);
      cluster.client(5).leave();
      cluster.awaitTermination(5);
      cluster.crash(4);
      cluster.forgetMissing(0, 1);
      Awaitility.await("three replicas of all chunks")
          .atMost(AWAIT_TIMEOUT)
          .until(() -> await(client.health(AWAIT_TIMEOUT)).state() == ClusterHealth.State.OK);
    }
  }

  /** Starts a client and nodes on disk with one rate limit of a byte per second, and fills them. */
  private static LocalCluster withSealedChunks(Path root, int nodes, String slowLimit)
      throws Exception {
    Map<String, Object> settings = FORM.settings(SOON);
    settings.put("ringo.domain.chunk-size", "16 KiB");
    settings.put("ringo.replication." + slowLimit, "1 B");
    // The repair of an excluded replica would never end.
    settings.put("ringo.replication.max-replica-lag", "1 m");
    LocalCluster cluster = LocalCluster.start(0, 1, settings);
    for (int i = 0; i < nodes; i++) {
      cluster.join(NodeDirectory.create(root, NodeId.random()));
    }
    DomainName name = cluster.create("sealed", CreateOptions.within(AWAIT_TIMEOUT).withReplicas(3));
    for (int i = 0; i < 60; i++) {
      assertThat(await(cluster.client(0).put(name, bytes("k"), new byte[10_000], PUT)))
          .isInstanceOf(Stored.class);
    }
    FORM.awaitClosed(name, root);
    return cluster;
  }

  private static long framesIn(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    return IntStream.rangeClosed(0, bytes.length - Frame.MAGIC_BYTES)
        .filter(offset -> Frame.hasMagicAt(bytes, offset))
        .count();
  }

  /** Within the budget, the replica would take an hour to catch up. */
  @Test
  @Tag("nightly")
  void aReplicaThatPutsWaitForIsNotThrottled(@TempDir Path root) throws Exception {
    Map<String, Object> settings = Map.of("ringo.replication.catch-up-bytes-per-second", "1 KiB");
    try (LocalCluster cluster = LocalCluster.start(0, 1, settings)) {
      NodeDirectory behind = NodeDirectory.create(root, NodeId.random());
      cluster.join(NodeDirectory.create(root, NodeId.random()));
      cluster.join(NodeDirectory.create(root, NodeId.random()));
      cluster.join(behind);
      RingoClient client = cluster.client(0);
      assertThat(
              await(client.create(domain(0), CreateOptions.within(AWAIT_TIMEOUT).withReplicas(3))))
          .isInstanceOf(Created.class);
      Awaitility.await("three replicas")
          .atMost(AWAIT_TIMEOUT)
          .until(() -> await(client.health(AWAIT_TIMEOUT)).state() == ClusterHealth.State.OK);
      cluster.crash(3);
      await(
          RequestSender.all(
              Stream.generate(() -> client.put(domain(0), bytes("k"), new byte[4000], PUT))
                  .limit(1000)
                  .toList()));
      cluster.join(behind);
      cluster.crash(2);
      assertThat(await(client.put(domain(0), bytes("k"), bytes("v"), PUT)))
          .isInstanceOf(Stored.class);
    }
  }
}
