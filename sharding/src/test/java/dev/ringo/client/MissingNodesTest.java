package dev.ringo.client;

import static dev.ringo.client.LocalCluster.PATIENCE;
import static dev.ringo.client.LocalCluster.await;
import static dev.ringo.client.LocalCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.catalog.Catalog;
import dev.ringo.client.CreateResult.Created;
import dev.ringo.client.DeleteResult.Deleted;
import dev.ringo.client.EraseResult.Erased;
import dev.ringo.client.EraseResult.NotErased;
import dev.ringo.client.PutResult.Stored;
import dev.ringo.client.ValuesResult.Failed;
import dev.ringo.client.ValuesResult.Found;
import dev.ringo.cluster.ClusterView;
import dev.ringo.erase.Eraser;
import dev.ringo.request.Failure.Reason;
import dev.ringo.request.GetOptions;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.NodeName;
import dev.ringo.store.NodeDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The loss of nodes whose values no other node has. */
@Tag("system")
final class MissingNodesTest {

  private static final Duration ONE_GET = Duration.ofSeconds(3);
  private static final DomainName DOMAIN = DomainName.of("single");
  private static final ChunkId CHUNK = ChunkId.of(0, DOMAIN);

  @TempDir private Path root;

  @Test
  void aValueThatOnlyMissingNodesHaveIsNotSaidToBeAbsent() throws Exception {
    Map<String, Object> soon =
        Map.of("ringo.replication.forced-recovery-after", "3 s", "ringo.ring.settle-after", "1 s");
    try (LocalCluster cluster = LocalCluster.start(0, 1, soon)) {
      List<NodeDirectory> directories = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        directories.add(NodeDirectory.create(root, NodeId.random()));
      }
      directories.forEach(cluster::join);
      RingoClient client = cluster.client(0);
      PutOptions put = PutOptions.within(PATIENCE);
      GetOptions get = GetOptions.within(PATIENCE);
      await(client.create(DOMAIN, CreateOptions.within(PATIENCE)));
      assertThat(
              await(client.put(DOMAIN, bytes("all"), bytes("v"), put.withAck(PutOptions.Ack.ALL))))
          .isInstanceOf(Stored.class);
      cluster.crash(1);
      assertThat(await(client.put(DOMAIN, bytes("two"), bytes("v"), put)))
          .isInstanceOf(Stored.class);
      cluster.crash(1, 1);
      cluster.join(directories.get(0));
      assertThat(await(client.put(DOMAIN, bytes("one"), bytes("v"), put)))
          .isInstanceOf(Stored.class);

      assertThat(((Found<Value>) await(client.get(DOMAIN, bytes("all"), get))).values()).hasSize(1);
      Failed<Value> absent =
          (Failed<Value>) await(client.get(DOMAIN, bytes("two"), GetOptions.within(ONE_GET)));
      assertThat(absent.failure().reason()).isEqualTo(Reason.UNAVAILABLE);
      assertThat(absent.failure().message()).contains(directories.get(1).node().toString());
      assertThat(await(client.health(PATIENCE)).doubtful()).isEqualTo(1);

      cluster.join(directories.get(1));
      Awaitility.await("the value to be back")
          .atMost(PATIENCE)
          .until(
              () ->
                  await(client.get(DOMAIN, bytes("two"), GetOptions.within(ONE_GET)))
                          instanceof Found<Value> found
                      && found.values().size() == 1);
    }
  }

  /** A table is never continued without most of its copies, as domains are. */
  @Test
  void keysAreErasedAgainOnceTheLostTableOfErasuresIsDeleted() throws Exception {
    Map<String, Object> soon =
        Map.of("ringo.replication.forced-recovery-after", "3 s", "ringo.ring.settle-after", "1 s");
    try (LocalCluster cluster = LocalCluster.start(3, 0, soon)) {
      RingoClient client = cluster.client(0);
      await(client.create(DOMAIN, CreateOptions.within(PATIENCE)));
      assertThat(await(client.erase(DOMAIN, bytes("k"), PATIENCE))).isInstanceOf(Erased.class);
      cluster.crash(1, 1);
      cluster.join();
      cluster.join();
      assertThat(await(client.put(DOMAIN, bytes("k"), bytes("v"), PutOptions.within(PATIENCE))))
          .isInstanceOf(Stored.class);
      assertThat(await(client.erase(DOMAIN, bytes("k"), Duration.ofSeconds(10))))
          .isInstanceOf(NotErased.class);
      assertThat(await(client.health(PATIENCE)).unavailable()).isPositive();
      assertThat(await(client.deleteTable(Eraser.TABLE, PATIENCE))).isInstanceOf(Deleted.class);
      Awaitility.await()
          .atMost(PATIENCE)
          .untilAsserted(
              () ->
                  assertThat(await(client.erasures(PATIENCE)))
                      .singleElement()
                      .satisfies(report -> assertThat(report.done()).hasSize(3)));
      assertThat(await(client.erase(DOMAIN, bytes("k"), PATIENCE)))
          .isInstanceOfSatisfying(
              Erased.class, erased -> assertThat(erased.report().done()).hasSize(3));
      Awaitility.await()
          .atMost(PATIENCE)
          .until(() -> await(client.health(PATIENCE)).unavailable() == 0);
    }
  }

  @Test
  void aReadThatNobodyCanAnswerNamesTheMissingNode() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(3, 0, Map.of())) {
      CreateOptions single = new CreateOptions(OptionalInt.of(0), false, false, PATIENCE);
      assertThat(await(cluster.client(0).create(DOMAIN, single))).isInstanceOf(Created.class);
      assertThat(
              await(
                  cluster
                      .client(0)
                      .put(DOMAIN, bytes("k"), bytes("v"), PutOptions.within(PATIENCE))))
          .isInstanceOf(Stored.class);
      for (int i = 0; i < 3; i++) {
        Catalog catalog = Catalog.get(cluster.system(i));
        Awaitility.await("every node to know of the domain")
            .atMost(PATIENCE)
            .until(() -> catalog.findByChunk(CHUNK).isPresent());
      }
      int holder = cluster.onlyHolderOf(CHUNK);
      NodeName lost = ClusterView.get(cluster.system(holder)).self().orElseThrow();
      cluster.crash(holder);

      Awaitility.await("a refusal that names the node")
          .atMost(PATIENCE)
          .untilAsserted(
              () -> {
                Failed<Value> failed =
                    (Failed<Value>)
                        await(
                            cluster.client(0).get(DOMAIN, bytes("k"), GetOptions.within(ONE_GET)));
                assertThat(failed.failure().reason()).isEqualTo(Reason.UNAVAILABLE);
                assertThat(failed.failure().message()).contains(lost.toString());
              });
    }
  }
}
