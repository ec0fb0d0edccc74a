package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.LoggingTestKit;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import dev.ringo.client.Codec;
import dev.ringo.client.CreateOptions;
import dev.ringo.client.CreateResult.Created;
import dev.ringo.client.Domain;
import dev.ringo.client.DomainEntry;
import dev.ringo.client.GetOptions;
import dev.ringo.client.PutOptions;
import dev.ringo.client.PutResult.Stored;
import dev.ringo.client.ScanCursor;
import dev.ringo.client.Value;
import dev.ringo.client.ValueResult;
import dev.ringo.client.ValuesResult.Found;
import dev.ringo.cluster.ClusterView;
import dev.ringo.maintenance.proof.Proofs;
import dev.ringo.monitoring.ClusterHealth.State;
import dev.ringo.replica.NodeDirectory;
import dev.ringo.replica.ReplicaReader;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A replica that is missing a blob continues alone once the two replicas that have it are
 * forgotten. Then one of these returns. The first member of the cluster holds no replicas.
 */
@Tag("system")
final class ReturnedValuesTest {

  private static final PutOptions PUT = PutOptions.within(AWAIT_TIMEOUT);
  private static final GetOptions BRIEF_GET = GetOptions.within(Duration.ofSeconds(5));
  private static final DomainName DOMAIN = DomainName.of("long");
  private static final int SHORT = 200_000;

  @TempDir private Path root;

  @AutoClose
  private final LocalCluster cluster =
      LocalCluster.start(
          0,
          1,
          Map.of(
              "ringo.domain.chunk-size",
              5 * SHORT,
              "ringo.ring.rebalance-delay",
              "1 s",
              "akka.actor.testkit.typed.filter-leeway",
              "60 s"));

  private final byte[] value = new byte[400_000];
  private NodeDirectory returning;
  private int left;

  private void put(int member, String key, byte[] bytes) throws Exception {
    assertThat(await(cluster.client(member).put(DOMAIN, bytes(key), bytes, PUT)))
        .isInstanceOf(Stored.class);
  }

  @BeforeEach
  void loseMajority() throws Exception {
    new Random(1).nextBytes(value);
    returning = NodeDirectory.create(root, NodeId.random());
    NodeDirectory second = NodeDirectory.create(root, NodeId.random());
    NodeDirectory third = NodeDirectory.create(root, NodeId.random());
    for (NodeDirectory directory : List.of(returning, second, third)) {
      cluster.join(directory);
    }
    assertThat(await(cluster.client(0).create(DOMAIN, CreateOptions.within(AWAIT_TIMEOUT))))
        .isInstanceOf(Created.class);
    put(0, "before", bytes("v"));
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(
            () ->
                await(cluster.client(0).replicasOf(DOMAIN, AWAIT_TIMEOUT)).stream()
                        .filter(replica -> replica.entries() == 1)
                        .count()
                    == 3);
    cluster.crash(3);
    put(1, "long", value);
    cluster.crash(1, 1);
    left = cluster.join(third);
    cluster.forgetMissing(left, 2);
    // A put would seal the recovered chunk.
    Awaitility.await("the recovery")
        .atMost(AWAIT_TIMEOUT)
        .until(() -> !got("before", BRIEF_GET).isEmpty());
  }

  private List<Value> got(String key) throws Exception {
    return got(key, GetOptions.within(AWAIT_TIMEOUT));
  }

  private List<Value> got(String key, GetOptions options) throws Exception {
    return await(cluster.client(left).get(DOMAIN, bytes(key), options))
            instanceof Found<Value> found
        ? found.values()
        : List.of();
  }

  private void awaitValue() throws Exception {
    Awaitility.await("the value")
        .atMost(AWAIT_TIMEOUT)
        .until(() -> !got("long", BRIEF_GET).isEmpty());
    assertThat(got("before")).hasSize(1);
    Value found = got("long").get(0);
    ByteString read =
        await(
            cluster.client(left).stream(found, 0, found.length())
                .runWith(
                    Sink.fold(ByteString.emptyByteString(), ByteString::concat),
                    cluster.system(left)));
    assertThat(Arrays.equals(read.toArray(), value)).isTrue();
    assertThat(got("long")).hasSize(1);
  }

  @Test
  void itsBlobGoesIntoTheOpenChunk() throws Exception {
    // The log cannot be merged while it cannot be read.
    Runnable merge = cluster.suspend(cluster.join(returning), ReplicaReader.NAME);
    Awaitility.await("the returned replica")
        .atMost(AWAIT_TIMEOUT)
        .until(() -> await(cluster.client(left).replicasOf(DOMAIN, AWAIT_TIMEOUT)).size() == 2);
    // No replica flags this read, although the other side may have an earlier value.
    Awaitility.await("a refusal")
        .atMost(AWAIT_TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(await(cluster.client(left).getOne(DOMAIN, bytes("before"), BRIEF_GET)))
                    .asString()
                    .contains("just rejoined", returning.node().toString()));
    Proofs proofs = Proofs.get(cluster.system(left));
    assertThatThrownBy(() -> await(proofs.now(DOMAIN, BRIEF_GET.timeout())))
        .hasMessageContaining(returning.node().toString());
    merge.run();
    awaitValue();
    Awaitility.await("the end of the refusals")
        .atMost(AWAIT_TIMEOUT)
        .until(
            () -> await(cluster.client(left).getOne(DOMAIN, bytes("before"), BRIEF_GET)),
            Found.class::isInstance);
  }

  @Test
  void itsBlobGoesOutOfASealedChunkIntoTheNewestOne() throws Exception {
    for (int i = 0; i < 2; i++) {
      put(left, "k" + i, new byte[SHORT]);
    }
    // A reader that had passed many lost entries misses no new ones.
    Domain<String, byte[]> domain =
        cluster.client(left).domain(DOMAIN, Codec.utf8(), Codec.bytes());
    Source<String, ?> keys = domain.entries(new ScanCursor(0, 99)).map(DomainEntry::key);
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .ignoreExceptions()
        .until(
            () -> await(keys.runWith(Sink.seq(), cluster.system(left))),
            List.of("k0", "k1")::equals);
    cluster.join(returning);
    awaitValue();
    assertThat(got("long").get(0).blobLocation().orElseThrow().chunk())
        .isEqualTo(ChunkId.of(1, DOMAIN));
    for (int i = 0; i < 2; i++) {
      assertThat(got("k" + i)).hasSize(1);
    }
    put(left, "more", bytes("x"));

    // A later outage hides nothing, although the first chunk was recovered by force.
    int added = cluster.join(NodeDirectory.create(root, NodeId.random()));
    Awaitility.await("three replicas of both chunks")
        .atMost(AWAIT_TIMEOUT)
        .until(() -> await(cluster.client(left).health(AWAIT_TIMEOUT)).state() == State.OK);
    cluster.crash(added);
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(() -> !ClusterView.get(cluster.system(left)).missingNodes().isEmpty());
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(() -> await(domain.getOne("more")) instanceof ValueResult.Found);
  }

  @Test
  void anEntryWithALostBlobIsSkippedAndBlocksNothing() throws Exception {
    try (Stream<Path> files = Files.walk(returning.path())) {
      for (Path file : files.filter(ReturnedValuesTest::isValue).toList()) {
        Files.delete(file);
      }
    }
    LoggingTestKit.error("cannot be transferred to a majority of the replicas")
        .expect(
            cluster.system(left),
            () -> {
              cluster.join(returning);
              return null;
            });
    long start = System.nanoTime();
    put(left, "more", bytes("x"));
    assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(20));
    assertThat(got("more")).hasSize(1);
    assertThat(got("long", BRIEF_GET)).isEmpty();
  }

  private static boolean isValue(Path file) {
    return file.getFileName().toString().startsWith("value-");
  }
}
