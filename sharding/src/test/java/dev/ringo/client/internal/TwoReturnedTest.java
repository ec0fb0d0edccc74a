package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.DispatcherSelector;
import com.typesafe.config.ConfigFactory;
import dev.ringo.client.CreateOptions;
import dev.ringo.client.CreateResult.Created;
import dev.ringo.client.GetOptions;
import dev.ringo.client.PutOptions;
import dev.ringo.client.PutResult.Stored;
import dev.ringo.client.Value;
import dev.ringo.client.ValuesResult.Found;
import dev.ringo.cluster.ClusterView;
import dev.ringo.cluster.Membership;
import dev.ringo.cluster.NodeProfiles;
import dev.ringo.entity.Owners;
import dev.ringo.entity.PutBatch;
import dev.ringo.entity.PutReply;
import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.monitoring.ClusterHealth.State;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.NodeDirectory;
import dev.ringo.replication.Appender.Origin;
import dev.ringo.replication.LogPosition;
import dev.ringo.replication.PutStatus;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.Ring;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three replicas each continued alone for a while. Two of them return to the third. The disk of the
 * first stalls while the other merges its entries, so that those of the first arrive late.
 */
@Tag("system")
final class TwoReturnedTest {

  private static final Duration ONE_QUERY = Duration.ofSeconds(5);
  private static final DomainName DOMAIN = DomainName.of("twice");
  private static final ChunkId CHUNK = ChunkId.of(0, DOMAIN);
  private static final int DISK_THREADS = 64;

  /** The default of {@code ringo.ring.tokens}. */
  private static final int RING_TOKENS = 64;

  @TempDir private Path root;

  private final LocalCluster cluster =
      LocalCluster.start(0, 1, Map.of("ringo.ring.rebalance-delay", "1 s"));

  private void put(String key) throws Exception {
    PutOptions options = PutOptions.within(AWAIT_TIMEOUT);
    assertThat(await(cluster.client(0).put(DOMAIN, bytes(key), bytes("v"), options)))
        .isInstanceOf(Stored.class);
  }

  /** Appends to the recovered chunk as a merge does. A client's put would seal it. */
  private void merge(String key) {
    EntryId id = new EntryId((Instant.now().getEpochSecond() << Integer.SIZE) + key.hashCode());
    byte[] entry = Frame.encode(id, 0, bytes(key), bytes("v"));
    TestProbe<PutReply> replies = TestProbe.create(cluster.system(1));
    Awaitility.await("the entry " + key)
        .atMost(AWAIT_TIMEOUT)
        .untilAsserted(
            () -> {
              Owners.get(cluster.system(1))
                  .tell(new PutBatch(1, CHUNK, false, Origin.REPLICA, entry, replies.ref()));
              assertThat(replies.receiveMessage(ONE_QUERY).statuses()).contains(PutStatus.STORED);
            });
  }

  private int count(String key) throws Exception {
    GetOptions get = GetOptions.within(AWAIT_TIMEOUT);
    return await(cluster.client(0).get(DOMAIN, bytes(key), get)) instanceof Found<Value> found
        ? found.values().size()
        : 0;
  }

  private static NodeId ownersNode(List<NodeDirectory> nodes) {
    Map<NodeId, String> hosts =
        nodes.stream().collect(Collectors.toMap(NodeDirectory::node, node -> "localhost"));
    return Ring.of(hosts, RING_TOKENS).placement(CHUNK, 1).get(0);
  }

  /** Blocks all reads of a member's disk until the latch is released. */
  private CountDownLatch stall(int member) {
    CountDownLatch resume = new CountDownLatch(1);
    Executor store =
        cluster
            .system(member)
            .dispatchers()
            .lookup(DispatcherSelector.fromConfig("ringo.store.dispatcher"));
    for (int i = 0; i < DISK_THREADS; i++) {
      store.execute(
          () -> {
            try {
              resume.await();
            } catch (InterruptedException e) {
              Thread.currentThread().interrupt();
            }
          });
    }
    return resume;
  }

  private void forgetOthers() {
    // Gossip may already have told the node of one that was forgotten earlier.
    ClusterView view = ClusterView.get(cluster.system(1));
    Awaitility.await("the other nodes to be forgotten")
        .atMost(AWAIT_TIMEOUT)
        .untilAsserted(
            () -> {
              for (String node : view.missing()) {
                await(cluster.client(1).forget(node, AWAIT_TIMEOUT));
              }
              assertThat(view.knownNodes()).containsExactly(view.self().orElseThrow().id());
              assertThat(ClusterView.get(cluster.system(0)).known()).isEqualTo(view.known());
            });
  }

  /** Waits until the only replica continues alone, and returns the position from which it does. */
  private LogPosition continueAlone(String key) throws Exception {
    forgetOthers();
    merge(key);
    LogPosition forced =
        LocalReplicaInventory.get(cluster.system(1))
            .replicaOf(CHUNK)
            .orElseThrow()
            .replicaSetAt()
            .forced();
    cluster.crash(1);
    return forced;
  }

  private int join(NodeDirectory node, String capacity) {
    List<String> roles = new ArrayList<>(Membership.roles(node.node(), node.store(), "localhost"));
    roles.addAll(
        NodeProfiles.roles(
            ConfigFactory.parseMap(
                Map.of("ringo.store.zone", "", "ringo.store.capacity", capacity))));
    return cluster.join(node, Map.of("akka.cluster.roles", roles));
  }

  @Test
  void anOwnerMergesLogsAlthoughItsDiskIsTooSmallToBeAssignedAReplica() throws Exception {
    try (cluster) {
      List<NodeDirectory> nodes = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        nodes.add(NodeDirectory.create(root, NodeId.random()));
      }
      NodeId owner = ownersNode(nodes);
      nodes.sort(Comparator.comparing(node -> node.node().equals(owner)));
      join(nodes.get(0), "1000 TB");
      join(nodes.get(1), "1000 TB");
      await(cluster.client(0).create(DOMAIN, CreateOptions.within(AWAIT_TIMEOUT).withReplicas(2)));
      put("all");
      awaitPlaced();
      cluster.crash(2);
      LogPosition first = continueAlone("0");
      join(nodes.get(1), "1000 TB");
      int winner = continueAlone("1").compareTo(first) > 0 ? 1 : 0;
      join(nodes.get(winner), "1000 TB");
      forgetOthers();
      join(nodes.get(2), "1000 TB");
      LocalReplicaInventory small =
          LocalReplicaInventory.get(cluster.system(join(nodes.get(3), "1 GB")));
      awaitPlaced();

      join(nodes.get(1 - winner), "1000 TB");

      Awaitility.await("the entries of both logs")
          .atMost(AWAIT_TIMEOUT)
          .until(() -> count("0") == 1 && count("1") == 1);
      Awaitility.await("the owner to give up its replica")
          .atMost(AWAIT_TIMEOUT)
          .until(() -> small.replicaOf(CHUNK).isEmpty());
    }
  }

  private void awaitPlaced() {
    Awaitility.await("owners and replicas to be in place")
        .atMost(AWAIT_TIMEOUT)
        .until(
            () -> await(cluster.client(0).health(ONE_QUERY)),
            health -> health.state() == State.OK && !health.summary().contains("moving"));
  }

  @Test
  void theClusterIsHealthyOnlyAfterBothLogsAreMerged() throws Exception {
    try (cluster) {
      List<NodeDirectory> nodes = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        nodes.add(NodeDirectory.create(root, NodeId.random()));
        cluster.join(nodes.get(i));
      }
      assertThat(await(cluster.client(0).create(DOMAIN, CreateOptions.within(AWAIT_TIMEOUT))))
          .isInstanceOf(Created.class);
      put("all");
      Awaitility.await("three replicas of it")
          .atMost(AWAIT_TIMEOUT)
          .until(
              () ->
                  await(cluster.client(0).replicasOf(DOMAIN, ONE_QUERY)).stream()
                          .filter(replica -> replica.entries() == 1)
                          .count()
                      == 3);
      cluster.crash(2, 1);
      Map<LogPosition, Integer> alone = new TreeMap<>();
      alone.put(continueAlone("0"), 0);
      for (int i = 1; i < 3; i++) {
        cluster.join(nodes.get(i));
        alone.put(continueAlone("" + i), i);
      }

      // The replica with the highest epoch returns first, and its log is continued.
      List<Integer> returning = new ArrayList<>(alone.values());
      cluster.join(nodes.get(returning.remove(2)));
      // Otherwise it waits for the node that ran last, once gossip has told it of that one.
      forgetOthers();
      merge("more");
      // The owner moves to the node that the ring chooses, whose disk must not stall.
      returning.sort(
          Comparator.comparing(node -> nodes.get(node).node().equals(ownersNode(nodes))));
      int late = cluster.join(nodes.get(returning.get(0)));
      Awaitility.await("its replica")
          .atMost(AWAIT_TIMEOUT)
          .until(
              () -> LocalReplicaInventory.get(cluster.system(late)).replicaOf(CHUNK).isPresent());
      CountDownLatch resume = stall(late);
      try {
        cluster.join(nodes.get(returning.get(1)));
        Awaitility.await("entries of the other one")
            .atMost(AWAIT_TIMEOUT)
            .until(() -> count("" + returning.get(1)) == 1);
        assertThat(await(cluster.client(0).health(ONE_QUERY)).state())
            .isEqualTo(State.UNDER_REPLICATED);
      } finally {
        resume.countDown();
      }
      Awaitility.await("health")
          .atMost(AWAIT_TIMEOUT)
          .until(() -> await(cluster.client(0).health(ONE_QUERY)).state() == State.OK);
      for (String key : List.of("all", "0", "1", "2", "more")) {
        assertThat(count(key)).as(key).isEqualTo(1);
      }
    }
  }
}
