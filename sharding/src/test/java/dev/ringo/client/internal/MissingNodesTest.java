package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.CoordinatedShutdown;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ringo.catalog.Catalog;
import dev.ringo.client.Codec;
import dev.ringo.client.CreateOptions;
import dev.ringo.client.CreateResult.Created;
import dev.ringo.client.Domain;
import dev.ringo.client.DomainEntry;
import dev.ringo.client.FailedResult;
import dev.ringo.client.Failure.Reason;
import dev.ringo.client.FetchResult;
import dev.ringo.client.GetOptions;
import dev.ringo.client.PutOptions;
import dev.ringo.client.PutResult;
import dev.ringo.client.PutResult.NotStored;
import dev.ringo.client.PutResult.Stored;
import dev.ringo.client.ReadException;
import dev.ringo.client.RingoClient;
import dev.ringo.client.ScanCursor;
import dev.ringo.client.Table;
import dev.ringo.client.TableOptions;
import dev.ringo.client.Value;
import dev.ringo.client.ValueResult;
import dev.ringo.client.ValuesResult;
import dev.ringo.client.ValuesResult.Failed;
import dev.ringo.client.ValuesResult.Found;
import dev.ringo.cluster.ClusterView;
import dev.ringo.cluster.MetadataLog;
import dev.ringo.cluster.MissingNode;
import dev.ringo.maintenance.proof.Proofs;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.NodeDirectory;
import dev.ringo.replica.ReplicaHost;
import dev.ringo.replica.ReplicaReader;
import dev.ringo.replication.ReplicaSet;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.NodeName;
import dev.ringo.ring.Ring;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The loss of nodes whose values no other node has. */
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
          "ringo.replication.forced-recovery-after",
          "3 s",
          "ringo.ring.rebalance-delay",
          "1 s",
          "ringo.replication.replace-after",
          "1 h");

  @TempDir private Path root;

  /**
   * Leaves a chunk with one of its three replicas, which is missing the key {@code two}. Member 3
   * has this replica. Returns the directory of a missing node that has the key.
   */
  private NodeDirectory loseMajority(LocalCluster cluster, CreateOptions options) throws Exception {
    Map<NodeId, NodeDirectory> nodes = new HashMap<>();
    for (int i = 0; i < 5; i++) {
      NodeDirectory node = NodeDirectory.create(root, NodeId.random());
      nodes.put(node.node(), node);
      cluster.join(node);
    }
    List<NodeId> holders = awaitFiveVoters(cluster).placement(CHUNK, 3);
    RingoClient client = cluster.client(0);
    await(client.create(DOMAIN, options));
    assertThat(await(client.put(DOMAIN, bytes("all"), bytes("v"), PUT.withAck(PutOptions.Ack.ALL))))
        .isInstanceOf(Stored.class);
    // Tells the replicas that the first entry is committed.
    assertThat(
            await(client.put(DOMAIN, bytes("next"), bytes("v"), PUT.withAck(PutOptions.Ack.ALL))))
        .isInstanceOf(Stored.class);
    cluster.crash(cluster.indexOf(holders.get(0)));
    Awaitility.await("a put without the first replica")
        .atMost(AWAIT_TIMEOUT)
        .until(() -> await(client.put(DOMAIN, bytes("two"), bytes("v"), KEYED)) instanceof Stored);
    cluster.crash(cluster.indexOf(holders.get(1)));
    cluster.crash(cluster.indexOf(holders.get(2)));
    cluster.join(nodes.get(holders.get(0)));
    // A put that was resent to the old chunk has an unknown outcome.
    Awaitility.await("the domain to continue")
        .atMost(AWAIT_TIMEOUT)
        .until(() -> await(client.put(DOMAIN, bytes("one"), bytes("v"), PUT)) instanceof Stored);
    return nodes.get(holders.get(1));
  }

  private static Ring awaitFiveVoters(LocalCluster cluster) {
    MetadataLog log = MetadataLog.get(cluster.system(0));
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(() -> log.status().filter(it -> it.voters().voters().size() == 5).isPresent());
    return Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(
            () -> ClusterView.get(cluster.system(0)).membership().ring(),
            it -> it.nodes().size() == 5);
  }

  /** The old disks may only be unmounted. */
  @Test
  void emptyDisksDoNotMakeSuchAValueAbsent(@TempDir Path empty) throws Exception {
    try (LocalCluster cluster = LocalCluster.start(0, 1, SOON)) {
      loseMajority(cluster, CreateOptions.within(AWAIT_TIMEOUT));
      for (String node : ClusterView.get(cluster.system(1)).missing()) {
        cluster.join(NodeDirectory.create(empty, NodeName.parse(node).id()));
      }
      assertWaitsForForget(cluster.client(1));
    }
  }

  /** A firewall can fake the exits. */
  @Test
  void provenExitsOfMostReplicasDoNotMakeAValueAbsent() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(5, 0, SOON)) {
      List<NodeId> lost = awaitFiveVoters(cluster).placement(CHUNK, 3).subList(0, 2);
      await(cluster.client(0).create(DOMAIN, CreateOptions.within(AWAIT_TIMEOUT)));
      await(
          cluster.client(0).put(DOMAIN, bytes("all"), bytes("v"), PUT.withAck(PutOptions.Ack.ALL)));
      for (NodeId node : lost) {
        cluster.suspend(cluster.indexOf(node), ReplicaHost.NAME);
      }
      lost.forEach(node -> cluster.crash(cluster.indexOf(node)));
      assertWaitsForForget(cluster.client(0));
    }
  }

  private static void assertWaitsForForget(RingoClient client) throws Exception {
    Awaitility.await("the tail to stay unresolved")
        .during(ONE_GET.multipliedBy(2))
        .atMost(AWAIT_TIMEOUT)
        .until(() -> get(client, "two").toString().contains("may have some"));
    List<String> lost = await(client.health(AWAIT_TIMEOUT)).forgettable();
    assertThat(await(client.forget(lost, AWAIT_TIMEOUT))).isTrue();
    Awaitility.await().atMost(AWAIT_TIMEOUT).until(() -> get(client, "two") instanceof Found);
  }

  private static ValuesResult<Value> get(RingoClient client, String key) throws Exception {
    return await(client.get(DOMAIN, bytes(key), GetOptions.within(ONE_GET)));
  }

  @Test
  void aValueThatOnlyMissingNodesHaveIsNotReportedAbsent() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(0, 1, SOON)) {
      NodeDirectory missing = loseMajority(cluster, CreateOptions.within(AWAIT_TIMEOUT));
      RingoClient client = cluster.client(0);
      GetOptions get = GetOptions.within(AWAIT_TIMEOUT);
      assertThat(((Found<Value>) await(client.get(DOMAIN, bytes("all"), get))).values()).hasSize(1);
      Failed<Value> absent = (Failed<Value>) get(client, "two");
      assertThat(absent.failure().reason()).isEqualTo(Reason.UNAVAILABLE);
      assertThat(absent.failure().message()).contains(missing.node().toString());
      assertThat(await(client.health(AWAIT_TIMEOUT)).unavailable()).isEqualTo(1);
      assertOnlyCertainAnswers(client);
      List<DomainEntry<String, String>> read = scanUntilTheGap(cluster);

      for (MissingNode node : await(client.health(AWAIT_TIMEOUT)).missingNodes()) {
        if (!node.name().contains(missing.node().toString())) {
          assertThat(await(client.forget(List.of(node.name()), AWAIT_TIMEOUT))).isTrue();
        }
      }
      // The node that is back cannot return its values while its replicas cannot be read.
      Runnable resume = cluster.suspend(cluster.join(missing), ReplicaReader.NAME);
      Awaitility.await("no node to be missing")
          .atMost(AWAIT_TIMEOUT)
          .until(() -> await(client.health(AWAIT_TIMEOUT)).missingNodes().isEmpty());
      ValuesResult<Value> none = new Found<>(List.of(), Optional.empty());
      assertThat(get(client, "two")).isNotEqualTo(none);
      resume.run();
      ValuesResult<Value> first =
          Awaitility.await("the value to be back")
              .atMost(AWAIT_TIMEOUT)
              .until(() -> get(client, "two"), Found.class::isInstance);
      assertThat(((Found<Value>) first).values()).hasSize(1);
      Awaitility.await("a key that nobody has to be absent")
          .atMost(AWAIT_TIMEOUT)
          .until(() -> get(client, "none"), none::equals);
      read.addAll(
          await(
              typed(client)
                  .entries(read.get(read.size() - 1).next())
                  .runWith(Sink.seq(), cluster.system(0))));
      assertThat(read).extracting(DomainEntry::key).startsWith("all", "next", "two", "one");
    }
  }

  private static Domain<String, String> typed(RingoClient client) {
    return client.domain(DOMAIN, Codec.utf8(), Codec.utf8());
  }

  /** The key {@code all} is before the unresolved tail, and {@code one} is after it. */
  private static void assertOnlyCertainAnswers(RingoClient client) throws Exception {
    GetOptions get = GetOptions.within(AWAIT_TIMEOUT);
    assertThat(((Found<String>) await(typed(client).get("all"))).incomplete()).isPresent();
    assertThat(await(typed(client).withPuts(PUT).putIfAbsent("all", "w")))
        .isEqualTo(ConditionalPuts.KEY_EXISTS);
    assertThat(await(typed(client).withPuts(PUT).putIfAbsent("two", "w")))
        .isInstanceOfSatisfying(
            NotStored.class, not -> assertThat(not.failure().message()).contains("may have some"));
    assertThat(await(client.getOne(DOMAIN, bytes("all"), get))).isInstanceOf(Found.class);
    assertThat(await(client.getLatest(DOMAIN, bytes("all"), get))).isInstanceOf(Failed.class);
    assertThat(await(client.getOne(DOMAIN, bytes("one"), get))).isInstanceOf(Failed.class);
    assertThat(await(client.getLatest(DOMAIN, bytes("one"), get))).isInstanceOf(Found.class);
    assertThat(await(typed(client).withGets(get.allowingPartial()).getOne("one")))
        .isEqualTo(new ValueResult.Found<>("v"));
  }

  private static List<DomainEntry<String, String>> scanUntilTheGap(LocalCluster cluster)
      throws Exception {
    Domain<String, String> domain = typed(cluster.client(0));
    List<DomainEntry<String, String>> read = new CopyOnWriteArrayList<>();
    for (Source<?, ?> stream :
        List.<Source<?, ?>>of(
            domain.entries().map(read::add),
            domain.follow(new ScanCursor(0, 99)),
            domain.values("all"),
            domain.keys())) {
      assertThatThrownBy(() -> await(stream.run(cluster.system(0))))
          .hasMessageContaining("may have more");
    }
    assertThat(read).extracting(DomainEntry::key).startsWith("all").doesNotContain("one");
    Domain<String, String> partial =
        domain.withGets(GetOptions.within(AWAIT_TIMEOUT).allowingPartial());
    for (Source<String, ?> keys :
        List.of(partial.entries().map(DomainEntry::key), partial.keys())) {
      assertThat(await(keys.runWith(Sink.seq(), cluster.system(0)))).contains("all", "one");
    }
    return read;
  }

  @Test
  void aReturningValueStaysFirstAndItsRetryIsStoredOnce() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(0, 1, SOON)) {
      NodeDirectory missing = loseMajority(cluster, CreateOptions.within(AWAIT_TIMEOUT));
      RingoClient client = cluster.client(0);
      PutOptions unused = PUT.withIdempotencyKey("new").withUnusedKey();
      Stored newer = (Stored) await(client.put(DOMAIN, bytes("two"), bytes("w"), unused));
      CompletionStage<PutResult> retry = client.put(DOMAIN, bytes("two"), bytes("v"), KEYED);
      assertThat(await(client.getOne(DOMAIN, bytes("two"), GetOptions.within(AWAIT_TIMEOUT))))
          .isInstanceOf(Failed.class);

      cluster.join(missing);
      Stored older = (Stored) await(retry);
      assertThat(older.chunk()).isEqualTo(CHUNK);
      Found<Value> all =
          (Found<Value>) await(client.get(DOMAIN, bytes("two"), GetOptions.within(AWAIT_TIMEOUT)));
      assertThat(all.values())
          .extracting(Value::entry)
          .containsExactly(older.entry(), newer.entry());
    }
  }

  @Test
  void sealingTheChunkDoesNotMakeSuchAValueAbsent() throws Exception {
    Map<String, Object> small = new HashMap<>(SOON);
    small.put("ringo.domain.chunk-size", 20_000);
    try (LocalCluster cluster = LocalCluster.start(0, 1, small)) {
      loseMajority(cluster, new CreateOptions(OptionalInt.empty(), true, false, AWAIT_TIMEOUT));
      RingoClient client = cluster.client(3);
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .until(() -> !await(client.health(AWAIT_TIMEOUT)).missingNodes().isEmpty());
      Awaitility.await("the chunk to be sealed")
          .atMost(AWAIT_TIMEOUT)
          .until(
              () ->
                  await(client.put(DOMAIN, bytes("filler"), new byte[15_000], PUT))
                          instanceof Stored stored
                      && !stored.chunk().equals(CHUNK));
      for (int i = 0; i < 3; i++) {
        assertThat(await(client.get(DOMAIN, bytes("two"), GetOptions.within(AWAIT_TIMEOUT))))
            .as("get " + i)
            .isInstanceOf(Failed.class);
      }
    }
  }

  @Test
  void aProofDoesNotSayThatSuchAValueIsAbsent() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(0, 1, SOON)) {
      NodeDirectory missing = loseMajority(cluster, CreateOptions.within(AWAIT_TIMEOUT));
      Proofs proofs = Proofs.get(cluster.system(0));
      Proofs.Result<?> some = await(proofs.ofKey(DOMAIN, bytes("all"), AWAIT_TIMEOUT));
      assertThat(some.proofs()).hasSize(1);
      assertThat(some.gaps()).singleElement().asString().contains(missing.node().toString());
      assertThat(await(proofs.gapsOf(DOMAIN, AWAIT_TIMEOUT))).isEqualTo(some.gaps());
      assertThatThrownBy(() -> await(proofs.ofKey(DOMAIN, bytes("two"), AWAIT_TIMEOUT)))
          .hasCauseInstanceOf(ReadException.class)
          .hasMessageContaining(missing.node().toString());
    }
  }

  @Test
  void aTableContinuesFromItsLastReplicaOnlyOnceAllLostNodesAreForgotten() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(5, 0, SOON)) {
      Ring ring = awaitFiveVoters(cluster);
      Function<DomainName, List<Integer>> holdersOf =
          it ->
              ring.placement(ChunkId.of(0, it), 3).stream().map(cluster::indexOf).sorted().toList();
      // Only the last member can crash together with another.
      DomainName prices =
          IntStream.range(0, 1000)
              .mapToObj(i -> DomainName.of("prices" + i))
              .filter(it -> holdersOf.apply(it).contains(4))
              .findFirst()
              .orElseThrow();
      List<Integer> holders = holdersOf.apply(prices);
      RingoClient client = cluster.client(0);
      Table<String, String> table =
          client.table(prices, Codec.utf8(), Codec.utf8()).withWriteTimeout(AWAIT_TIMEOUT);
      FailedResult.orThrow(
          await(table.create(TableOptions.within(AWAIT_TIMEOUT).withPartitions(1))));
      FailedResult.orThrow(await(table.put("k", "v")));

      // Otherwise the table could move off the nodes while they shut down.
      cluster.suspend(holders.get(1), ReplicaHost.NAME);
      cluster.suspend(holders.get(2), ReplicaHost.NAME);
      cluster.crash(holders.get(1), 1);
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .until(() -> await(client.health(AWAIT_TIMEOUT)).forgettable().size() == 2);
      List<String> lost = new ArrayList<>(await(client.health(AWAIT_TIMEOUT)).forgettable());
      assertThat(lost).hasSize(2);
      // If one crash is noticed first, the table drops that replica and no longer waits for it.
      ReplicaSet replicas =
          LocalReplicaInventory.get(cluster.system(holders.get(0)))
              .replicaOf(ChunkId.of(0, prices))
              .orElseThrow()
              .replicas();
      lost.sort(
          Comparator.comparing(
              name ->
                  replicas.members().stream()
                      .anyMatch(it -> it.node().equals(NodeName.parse(name).id()))));
      assertThat(await(client.forget(List.of(lost.get(0)), AWAIT_TIMEOUT))).isTrue();
      assertThat(await(table.withGets(GetOptions.within(ONE_GET)).fetch("k")))
          .isInstanceOf(FailedResult.class);
      assertThat(await(client.health(AWAIT_TIMEOUT)).outage().tables()).contains(prices);

      assertThat(await(client.forget(List.of(lost.get(1)), AWAIT_TIMEOUT))).isTrue();
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .untilAsserted(
              () -> assertThat(await(table.fetch("k"))).isInstanceOf(FetchResult.Present.class));
      FailedResult.orThrow(await(table.put("k", "w")));
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .until(() -> await(client.health(AWAIT_TIMEOUT)).unavailable() == 0);
    }
  }

  @Test
  void aNodeWhoseHandoverTimesOutIsMissing() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(3, 0, Map.of("ringo.leave.timeout", "1 s"))) {
      await(cluster.client(0).create(DOMAIN, CreateOptions.within(AWAIT_TIMEOUT).withReplicas(1)));
      assertThat(await(cluster.client(0).put(DOMAIN, bytes("k"), bytes("v"), PUT)))
          .isInstanceOf(Stored.class);
      int holder = cluster.onlyHolderOf(CHUNK);
      NodeName lost = ClusterView.get(cluster.system(holder)).self().orElseThrow();
      cluster.suspend(holder, ReplicaReader.NAME);
      cluster.suspend(holder, ReplicaHost.NAME);

      CoordinatedShutdown.get(cluster.system(holder)).runAll(CoordinatedShutdown.jvmExitReason());
      cluster.awaitTermination(holder);

      ClusterView view = ClusterView.get(cluster.system(0));
      Awaitility.await("the node to be removed")
          .atMost(AWAIT_TIMEOUT)
          .until(() -> !view.membership().stores().containsKey(lost.id()));
      assertThat(view.missing()).containsExactly(lost.toString());
    }
  }

  @Test
  void aReadThatNobodyCanAnswerNamesTheMissingNode() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(3, 0, Map.of())) {
      CreateOptions single = new CreateOptions(OptionalInt.of(1), false, false, AWAIT_TIMEOUT);
      assertThat(await(cluster.client(0).create(DOMAIN, single))).isInstanceOf(Created.class);
      assertThat(
              await(
                  cluster
                      .client(0)
                      .put(DOMAIN, bytes("k"), bytes("v"), PutOptions.within(AWAIT_TIMEOUT))))
          .isInstanceOf(Stored.class);
      for (int i = 0; i < 3; i++) {
        Catalog catalog = Catalog.get(cluster.system(i));
        Awaitility.await("every node to know of the domain")
            .atMost(AWAIT_TIMEOUT)
            .until(() -> catalog.findByChunk(CHUNK).isPresent());
      }
      int holder = cluster.onlyHolderOf(CHUNK);
      NodeName lost = ClusterView.get(cluster.system(holder)).self().orElseThrow();
      // A node that has only announced its handover is missing like any other.
      cluster.suspend(holder, ReplicaReader.NAME);
      ClusterView.get(cluster.system(holder)).leave();
      for (int i = 0; i < 3; i++) {
        ClusterView view = ClusterView.get(cluster.system(i));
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
                      .mapToObj(node -> LocalReplicaInventory.get(cluster.system(node)))
                      .anyMatch(replicas -> replicas.replicaOf(CHUNK).isPresent()));
      cluster.crash(holder);
      Awaitility.await("the node to be removed")
          .atMost(AWAIT_TIMEOUT)
          .until(() -> ClusterView.get(cluster.system(0)).membership().stores().size() == 2);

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
