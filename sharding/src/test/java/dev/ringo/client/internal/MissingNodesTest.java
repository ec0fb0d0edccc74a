package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import akka.actor.CoordinatedShutdown;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ringo.client.Domain;
import dev.ringo.client.RingoClient;
import dev.ringo.client.Table;
import dev.ringo.embedded.NodeDirectory;
import dev.ringo.embedded.Services;
import dev.ringo.maintenance.proof.Proofs;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.model.Codec;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.CreateResult.Created;
import dev.ringo.model.DomainEntry;
import dev.ringo.model.FailedResult;
import dev.ringo.model.Failure;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.FetchResult;
import dev.ringo.model.GetOptions;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult;
import dev.ringo.model.PutResult.Stored;
import dev.ringo.model.ReadException;
import dev.ringo.model.TableOptions;
import dev.ringo.model.Value;
import dev.ringo.model.ValuesResult;
import dev.ringo.model.ValuesResult.Failed;
import dev.ringo.model.ValuesResult.Found;
import dev.ringo.model.WriteResult;
import dev.ringo.replica.host.ReplicaHost;
import dev.ringo.replica.read.ReplicaReader;
import dev.ringo.request.write.ConditionalPuts;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.NodeName;
import dev.ringo.ring.Ring;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** The loss of most or all replicas of a chunk. */
@Tag("system")
@Order(3)
final class MissingNodesTest {

  private static final Duration ONE_GET = Duration.ofSeconds(3);
  private static final DomainName DOMAIN = DomainName.of("single");
  private static final ChunkId CHUNK = ChunkId.of(0, DOMAIN);

  private static final PutOptions PUT = PutOptions.within(AWAIT_TIMEOUT);
  private static final PutOptions KEYED = PUT.withIdempotencyKey("two");
  private static final Map<String, Object> SOON =
      Map.of(
          "ringo.ring.rebalance-delay",
          "1 s",
          "ringo.replication.replace-after",
          "1 h",
          "ringo.replication.max-replica-lag",
          "1 m");

  @TempDir private Path root;

  /**
   * Leaves a chunk with one of its three replicas, which is out of sync and lacks the key {@code
   * two}. Returns the directory of a missing node that has the key.
   */
  private NodeDirectory loseInSyncReplicas(LocalCluster cluster) throws Exception {
    Map<NodeId, NodeDirectory> nodes = joinFive(cluster);
    RingoClient client = cluster.client(0);
    await(client.create(DOMAIN, CreateOptions.within(AWAIT_TIMEOUT)));
    assertThat(await(client.put(DOMAIN, bytes("all"), bytes("v"), PUT.withAck(PutOptions.Ack.ALL))))
        .isInstanceOf(Stored.class);
    List<NodeId> holders = cluster.awaitPlaced(CHUNK);
    cluster.crash(cluster.indexOf(holders.get(0)));
    Awaitility.await("a put without the first replica")
        .atMost(AWAIT_TIMEOUT)
        .until(() -> await(client.put(DOMAIN, bytes("two"), bytes("v"), KEYED)) instanceof Stored);
    crashTogether(cluster, holders.subList(1, 3));
    cluster.join(nodes.get(holders.get(0)));
    return nodes.get(holders.get(1));
  }

  private Map<NodeId, NodeDirectory> joinFive(LocalCluster cluster) throws Exception {
    Map<NodeId, NodeDirectory> nodes = new HashMap<>();
    for (int i = 0; i < 5; i++) {
      NodeDirectory node = NodeDirectory.create(root, NodeId.random());
      nodes.put(node.node(), node);
      cluster.join(node);
    }
    awaitFiveVoters(cluster);
    return nodes;
  }

  /** No replica can be copied from the nodes between their crashes. */
  private static void crashTogether(LocalCluster cluster, List<NodeId> nodes) throws Exception {
    for (NodeId node : nodes) {
      cluster.suspend(cluster.indexOf(node), ReplicaHost.NAME);
      cluster.suspend(cluster.indexOf(node), ReplicaReader.NAME);
    }
    nodes.forEach(node -> cluster.crash(cluster.indexOf(node)));
  }

  private static Ring awaitFiveVoters(LocalCluster cluster) {
    MetadataLog log = MetadataLog.get(cluster.system(0));
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(() -> log.status().filter(it -> it.voters().voters().size() == 5).isPresent());
    return Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(
            () -> Services.of(cluster.system(0)).member().view().membership().ring(),
            it -> it.nodes().size() == 5);
  }

  /** The old disks may only be unmounted. */
  @Test
  @Tag("nightly")
  void emptyDisksDoNotMakeSuchAValueAbsent(@TempDir Path empty) throws Exception {
    try (LocalCluster cluster = LocalCluster.start(0, 1, SOON)) {
      loseInSyncReplicas(cluster);
      for (String node : Services.of(cluster.system(1)).member().view().missing()) {
        cluster.join(NodeDirectory.create(empty, NodeName.parse(node).id()));
      }
      assertWaitsForForget(cluster.client(1));
    }
  }

  private static void assertWaitsForForget(RingoClient client) throws Exception {
    Awaitility.await("the chunk to stay offline")
        .during(ONE_GET.multipliedBy(2))
        .atMost(AWAIT_TIMEOUT)
        .until(() -> get(client, "two").toString().contains("is offline"));
    List<String> lost = await(client.health(AWAIT_TIMEOUT)).forgettable();
    assertThat(await(client.forget(lost, AWAIT_TIMEOUT))).isTrue();
    Awaitility.await().atMost(AWAIT_TIMEOUT).until(() -> get(client, "two") instanceof Found);
  }

  private static ValuesResult<Value> get(RingoClient client, String key) throws Exception {
    return await(client.get(DOMAIN, bytes(key), GetOptions.within(ONE_GET)));
  }

  private static Domain<String, String> typed(RingoClient client) {
    return client
        .domain(DOMAIN, Codec.utf8(), Codec.utf8())
        .withPuts(PUT)
        .withGets(GetOptions.within(AWAIT_TIMEOUT));
  }

  private static <T> List<T> all(LocalCluster cluster, Source<T, ?> stream) throws Exception {
    return await(stream.runWith(Sink.seq(), cluster.system(0)));
  }

  @Test
  void anOutOfSyncSurvivorAnswersNothingUntilAnInSyncReplicaReturns() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(0, 1, SOON)) {
      NodeDirectory missing = loseInSyncReplicas(cluster);
      RingoClient client = cluster.client(3);
      GetOptions get = GetOptions.within(ONE_GET);
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .untilAsserted(() -> assertThat(get(client, "two")).asString().contains("is offline"));

      List<CompletionStage<?>> reads =
          List.of(
              client.get(DOMAIN, bytes("all"), get),
              client.getFirst(DOMAIN, bytes("two"), get),
              client.getLatest(DOMAIN, bytes("all"), get),
              client.get(DOMAIN, bytes("two"), get.withRead(GetOptions.Read.ANY)),
              client.get(DOMAIN, bytes("two"), get.allowingPartial()),
              client.put(DOMAIN, bytes("two"), bytes("w"), PutOptions.within(ONE_GET).ifAbsent()));
      List<CompletionStage<?>> streams =
          List.of(
              typed(client).withGets(get).entries().run(cluster.system(3)),
              typed(client).withGets(get).keys().run(cluster.system(3)));
      for (CompletionStage<?> read : reads) {
        Failure failure = ((FailedResult) await(read)).failure();
        assertThat(failure.reason()).isEqualTo(Reason.UNAVAILABLE);
        assertThat(failure.message()).contains("is offline", missing.node().toString());
      }
      for (CompletionStage<?> stream : streams) {
        assertThatThrownBy(() -> await(stream))
            .hasCauseInstanceOf(ReadException.class)
            .hasMessageContaining(missing.node().toString());
      }

      assertThat(
              awaitFailure(
                  () ->
                      await(
                          Services.of(cluster.system(3))
                              .proofs()
                              .ofKey(DOMAIN, bytes("two"), ONE_GET)),
                  missing.node().toString()))
          .hasCauseInstanceOf(ReadException.class);

      CompletionStage<PutResult> retry = client.put(DOMAIN, bytes("two"), bytes("v"), KEYED);
      CompletionStage<PutResult> newer = typed(client).put("two", "w");
      cluster.join(missing);
      assertThat(await(retry)).isInstanceOf(Stored.class);
      assertThat(await(newer)).isInstanceOf(Stored.class);
      assertThat(all(cluster, typed(client).values("two"))).containsExactly("v", "w");
      assertThat(all(cluster, typed(client).values("none"))).isEmpty();
      assertThat(all(cluster, typed(client).entries()))
          .extracting(DomainEntry::key)
          .containsExactly("all", "two", "two");
    }
  }

  @Test
  void everythingContinuesFromTheLastInSyncReplica() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(0, 1, SOON)) {
      joinFive(cluster);
      Ring ring = Services.of(cluster.system(0)).member().view().membership().ring();
      List<NodeId> lost = ring.placement(CHUNK, 2);
      DomainName prices =
          IntStream.range(0, 1000)
              .mapToObj(i -> DomainName.of("prices" + i))
              .filter(it -> ring.placement(ChunkId.of(0, it), 3).containsAll(lost))
              .findFirst()
              .orElseThrow();
      RingoClient client = cluster.client(cluster.indexOf(ring.placement(CHUNK, 5).get(4)));
      Table<byte[], byte[]> table = cluster.table(0, prices);
      FailedResult.orThrow(
          await(table.create(TableOptions.within(AWAIT_TIMEOUT).withPartitions(1))));
      long version = ((WriteResult.Written) await(table.put(bytes("k"), bytes("v")))).version();
      await(client.create(DOMAIN, CreateOptions.within(AWAIT_TIMEOUT)));
      Domain<String, String> domain = typed(client);
      String large = "x".repeat(600_000);
      FailedResult.orThrow(await(domain.put("large", large)));
      FailedResult.orThrow(await(domain.put("k", "v")));
      awaitThreeInSync(cluster, List.of());

      crashTogether(cluster, lost);

      FailedResult.orThrow(await(domain.put("large", large + "y")));
      assertThat(all(cluster, domain.values("large"))).containsExactly(large, large + "y");
      assertThat(all(cluster, domain.values("none"))).isEmpty();
      assertThat(await(domain.putIfAbsent("k", "w"))).isEqualTo(ConditionalPuts.KEY_EXISTS);
      assertThat(await(domain.putIfAbsent("new", "w"))).isInstanceOf(Stored.class);
      assertThat(
              ((Found<Value>)
                      await(client.getLatest(DOMAIN, bytes("k"), GetOptions.within(AWAIT_TIMEOUT))))
                  .values())
          .hasSize(1);
      assertThat(all(cluster, domain.keys())).containsExactly("k", "large", "new");
      assertThat(all(cluster, domain.entries()))
          .extracting(DomainEntry::key)
          .containsExactly("large", "k", "large", "new");
      Proofs.Result<?> proven =
          await(Services.of(cluster.system(0)).proofs().ofKey(DOMAIN, bytes("new"), AWAIT_TIMEOUT));
      assertThat(proven.proofs()).hasSize(1);
      assertThat(proven.gaps()).isEmpty();
      FailedResult.orThrow(await(client.erase(DOMAIN, bytes("k"), AWAIT_TIMEOUT)));
      assertThat(all(cluster, domain.values("k"))).isEmpty();
      assertThat(await(table.fetch(bytes("k")))).isInstanceOf(FetchResult.Present.class);
      assertThat(await(table.compareAndSet(bytes("k"), version, bytes("w"))))
          .isInstanceOf(WriteResult.Written.class);
      awaitThreeInSync(cluster, lost);
    }
  }

  private static void awaitThreeInSync(LocalCluster cluster, List<NodeId> lost) {
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(cluster.states(0).all().values())
                    .allSatisfy(
                        state ->
                            assertThat(state.inSync())
                                .filteredOn(replica -> !lost.contains(replica.node()))
                                .hasSize(3)));
  }

  @Test
  void onlyPartialReadsSkipAnOfflineSealedChunk() throws Exception {
    try (LocalCluster cluster =
        LocalCluster.start(3, 1, Map.of("ringo.domain.chunk-size", 2_000))) {
      Ring ring = Services.of(cluster.system(3)).member().view().membership().ring();
      DomainName name =
          IntStream.range(0, 1000)
              .mapToObj(i -> DomainName.of("d" + i))
              .filter(
                  it ->
                      !ring.placement(ChunkId.of(0, it), 1)
                          .equals(ring.placement(ChunkId.of(1, it), 1)))
              .findFirst()
              .orElseThrow();
      await(cluster.client(3).create(name, CreateOptions.within(AWAIT_TIMEOUT).withReplicas(1)));
      Domain<String, String> domain =
          cluster.client(3).domain(name, Codec.utf8(), Codec.utf8()).withPuts(PUT);
      FailedResult.orThrow(await(domain.put("old", "x".repeat(2_000))));
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .until(() -> cluster.states(3).find(ChunkId.of(1, name)).isPresent());
      FailedResult.orThrow(await(domain.put("new", "v")));
      cluster.onlyHolderOf(ChunkId.of(1, name));
      cluster.crash(cluster.onlyHolderOf(ChunkId.of(0, name)));

      Domain<String, String> partial =
          domain.withGets(GetOptions.within(AWAIT_TIMEOUT).allowingPartial());
      assertThat(all(cluster, partial.entries().map(DomainEntry::key))).containsExactly("new");
      assertThat(all(cluster, partial.keys())).containsExactly("new");
      assertThat(all(cluster, partial.values("new"))).containsExactly("v");
      Domain<String, String> whole = domain.withGets(GetOptions.within(Duration.ofSeconds(1)));
      for (Source<?, ?> stream :
          List.<Source<?, ?>>of(
              partial.values("old"), whole.values("new"), whole.keys(), whole.entries())) {
        awaitFailure(() -> all(cluster, stream), "is offline");
      }
    }
  }

  /** Every attempt must fail. On a busy machine, a short one may time out before it learns why. */
  private static Throwable awaitFailure(Executable request, String reason) {
    return Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(
            () -> assertThrows(ExecutionException.class, request),
            it -> it.getMessage().contains(reason));
  }

  @Test
  @Tag("nightly")
  void aNodeWhoseHandoverTimesOutIsMissing() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(3, 0, Map.of("ringo.leave.timeout", "1 s"))) {
      await(cluster.client(0).create(DOMAIN, CreateOptions.within(AWAIT_TIMEOUT).withReplicas(1)));
      assertThat(await(cluster.client(0).put(DOMAIN, bytes("k"), bytes("v"), PUT)))
          .isInstanceOf(Stored.class);
      int holder = cluster.onlyHolderOf(CHUNK);
      NodeName lost = Services.of(cluster.system(holder)).member().view().self().orElseThrow();
      cluster.suspend(holder, ReplicaReader.NAME);
      cluster.suspend(holder, ReplicaHost.NAME);

      CoordinatedShutdown.get(cluster.system(holder)).runAll(CoordinatedShutdown.jvmExitReason());
      cluster.awaitTermination(holder);

      ClusterView view = Services.of(cluster.system(0)).member().view();
      Awaitility.await("the node to be removed")
          .atMost(AWAIT_TIMEOUT)
          .until(() -> !view.membership().stores().containsKey(lost.id()));
      assertThat(view.missing()).containsExactly(lost.toString());
    }
  }

  @Test
  void aReadThatNobodyCanAnswerNamesTheMissingNode() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(3, 0, Map.of())) {
      CreateOptions single = new CreateOptions(OptionalInt.of(1), false, AWAIT_TIMEOUT);
      assertThat(await(cluster.client(0).create(DOMAIN, single))).isInstanceOf(Created.class);
      assertThat(
              await(
                  cluster
                      .client(0)
                      .put(DOMAIN, bytes("k"), bytes("v"), PutOptions.within(AWAIT_TIMEOUT))))
          .isInstanceOf(Stored.class);
      for (int i = 0; i < 3; i++) {
        Catalog catalog = Services.of(cluster.system(i)).member().catalog();
        Awaitility.await("every node to know of the domain")
            .atMost(AWAIT_TIMEOUT)
            .until(() -> catalog.findByChunk(CHUNK).isPresent());
      }
      int holder = cluster.onlyHolderOf(CHUNK);
      NodeName lost = Services.of(cluster.system(holder)).member().view().self().orElseThrow();
      // A node that has only announced its handover is missing like any other.
      cluster.suspend(holder, ReplicaReader.NAME);
      Services.of(cluster.system(holder)).member().announcements().leave();
      for (int i = 0; i < 3; i++) {
        ClusterView view = Services.of(cluster.system(i)).member().view();
        Awaitility.await("every node to know of the handover")
            .atMost(AWAIT_TIMEOUT)
            .until(() -> !view.membership().ring().nodes().contains(lost.id()));
      }
      // The empty replica that the handover creates must not stand in for the lost one.
      Awaitility.await("a learner")
          .atMost(AWAIT_TIMEOUT)
          .until(
              () ->
                  IntStream.range(0, 3)
                      .filter(node -> node != holder)
                      .mapToObj(node -> Services.of(cluster.system(node)).local())
                      .anyMatch(replicas -> replicas.replicaOf(CHUNK).isPresent()));
      cluster.crash(holder);
      Awaitility.await("the node to be removed")
          .atMost(AWAIT_TIMEOUT)
          .until(
              () ->
                  Services.of(cluster.system(0)).member().view().membership().stores().size() == 2);

      Awaitility.await("a refusal that names the node")
          .atMost(AWAIT_TIMEOUT)
          .untilAsserted(
              () -> {
                ValuesResult<Value> result = get(cluster.client(0), "k");
                if (!(result instanceof Failed<Value> failed)) {
                  throw new IllegalStateException("the get was answered: " + result);
                }
                assertThat(failed.failure().reason()).isEqualTo(Reason.UNAVAILABLE);
                assertThat(failed.failure().message()).contains(lost.toString());
              });

      assertThat(await(cluster.client(0).forget(List.of(lost.toString()), AWAIT_TIMEOUT))).isTrue();
      Awaitility.await("the learner to continue")
          .atMost(AWAIT_TIMEOUT)
          .until(() -> get(cluster.client(0), "k") instanceof Found);
    }
  }
}
