package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import akka.stream.javadsl.Sink;
import dev.ringo.client.RingoClient;
import dev.ringo.embedded.NodeDirectory;
import dev.ringo.model.ChunkStatus;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.PolicyResult;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult.Stored;
import dev.ringo.retention.PolicyChange;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Domains with size-based retention. */
@Tag("system")
final class SizeRetentionTest {

  private static final Map<String, Object> SETTINGS =
      Map.of(
          "ringo.domain.chunk-size",
          100_000,
          "ringo.replication.replace-after",
          "1 s",
          "ringo.ring.rebalance-delay",
          "1 s");

  private static final int VALUES = 160;
  private static final int VALUE_BYTES = 10_000;
  private static final long KEPT = 2_000_000;
  private static final int MEGABYTE = 1_000_000;

  @TempDir private Path root;

  /** Whether all entries have this number of replicas, which know of each other. */
  private static boolean hasReplicas(RingoClient client, DomainName domain, int replicas)
      throws Exception {
    // The call waits for a node whose crash is not known yet.
    List<ChunkStatus> found = await(client.replicasOf(domain, Duration.ofSeconds(5)));
    return found.stream().mapToLong(ChunkStatus::entries).sum() == (long) replicas * VALUES
        && found.stream().allMatch(replica -> replica.state().list().size() == replicas);
  }

  private static void put(RingoClient client, DomainName domain, int key, int length)
      throws Exception {
    PutOptions options = PutOptions.within(AWAIT_TIMEOUT);
    assertThat(await(client.put(domain, bytes("key" + key), new byte[length], options)))
        .isInstanceOf(Stored.class);
  }

  private static long expired(RingoClient client, DomainName domain) throws Exception {
    PolicyResult rules = await(client.changePolicy(domain, List.of(), AWAIT_TIMEOUT));
    return ((PolicyResult.Found) rules).policy().first();
  }

  @Test
  void replicasThatComeBackDoNotMakeADomainTooLarge() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(0, 1, SETTINGS)) {
      // The replicas on the node with the lowest id represent their chunks.
      List<NodeId> ids = Stream.generate(NodeId::random).limit(3).sorted().toList();
      NodeDirectory first = NodeDirectory.create(root, ids.get(0));
      cluster.join(first);
      cluster.join(NodeDirectory.create(root, ids.get(1)));
      cluster.join(NodeDirectory.create(root, ids.get(2)));
      RingoClient client = cluster.client(0);
      DomainName domain =
          cluster.create("fits", CreateOptions.within(AWAIT_TIMEOUT).withReplicas(3));
      await(client.changePolicy(domain, List.of(PolicyChange.retentionBytes(KEPT)), AWAIT_TIMEOUT));
      for (int i = 0; i < VALUES; i++) {
        put(client, domain, i, VALUE_BYTES);
      }
      cluster.crash(cluster.indexOf(first.node()));
      // Without a spare node, only a lower count removes the absent replicas of closed chunks.
      await(client.setReplicaCount(domain, 2, AWAIT_TIMEOUT));
      Awaitility.await().atMost(AWAIT_TIMEOUT).until(() -> hasReplicas(client, domain, 2));

      await(client.setReplicaCount(domain, 3, AWAIT_TIMEOUT));
      cluster.join(first);
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .until(() -> expired(client, domain) > 0 || hasReplicas(client, domain, 3));
      assertThat(expired(client, domain)).isZero();
    }
  }

  @Test
  @Tag("nightly")
  void theNewestValuesStayInASmallDomain() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1, 0, Map.of())) {
      RingoClient client = cluster.client(0);
      DomainName domain =
          cluster.create("small", CreateOptions.within(AWAIT_TIMEOUT).withReplicas(1));
      await(
          client.changePolicy(
              domain, List.of(PolicyChange.retentionBytes(10 * MEGABYTE)), AWAIT_TIMEOUT));
      for (int i = 0; i < 17; i++) {
        put(client, domain, i, MEGABYTE);
      }
      // The first chunk is full now.
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .pollInterval(Duration.ofSeconds(1))
          .until(
              () -> {
                put(client, domain, 17, MEGABYTE);
                return expired(client, domain) > 0;
              });
      assertThat(await(client.domain(domain).entries().runWith(Sink.seq(), cluster.system(0))))
          .hasSizeGreaterThanOrEqualTo(5);
    }
  }
}
