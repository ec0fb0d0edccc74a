package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ringo.bucket.Buckets;
import dev.ringo.client.Domain;
import dev.ringo.client.RingoClient;
import dev.ringo.embedded.MemberServices;
import dev.ringo.embedded.NodeDirectory;
import dev.ringo.embedded.Services;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.CatalogEntry;
import dev.ringo.model.ChunkStatus;
import dev.ringo.model.Codec;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.CreateResult;
import dev.ringo.model.CreateResult.AlreadyExists;
import dev.ringo.model.CreateResult.Created;
import dev.ringo.model.FailedResult;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.GetOptions;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult;
import dev.ringo.model.PutResult.NotStored;
import dev.ringo.model.ReadException;
import dev.ringo.model.Value;
import dev.ringo.model.ValueResult;
import dev.ringo.model.ValuesResult;
import dev.ringo.model.ValuesResult.Failed;
import dev.ringo.monitoring.HealthHost;
import dev.ringo.monitoring.LoadHost;
import dev.ringo.monitoring.LoadSpan;
import dev.ringo.objects.Bucket;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ReplicaId;
import dev.ringo.request.RequestSender;
import dev.ringo.retention.PolicyChange;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The catalog, which includes domains whose replicas are all lost. */
@Tag("system")
final class CatalogTest {

  private static final Duration BRIEF = Duration.ofSeconds(2);
  private static final CreateOptions CREATE = CreateOptions.within(AWAIT_TIMEOUT);
  private static final DomainName DOMAIN = DomainName.of("events");

  private static List<String> names(RingoClient client) throws Exception {
    return await(client.domains(Optional.empty(), 100, AWAIT_TIMEOUT)).stream()
        .map(domain -> domain.domain().toString())
        .toList();
  }

  private static void awaitList(RingoClient client, String... names) {
    Awaitility.await().atMost(AWAIT_TIMEOUT).until(() -> names(client).equals(List.of(names)));
  }

  @Test
  @Tag("nightly")
  void everyMemberListsTheDomainsAlsoOneThatJoinsLater() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(2, 1, Map.of())) {
      await(cluster.client(0).create(DomainName.of("b"), CREATE));
      await(cluster.client(1).create(DomainName.of("a"), CREATE.withReplicas(1)));
      for (int i = 0; i < 3; i++) {
        awaitList(cluster.client(i), "a", "b");
      }
      int late = cluster.join();
      awaitList(cluster.client(late), "a", "b");
      CatalogEntry first =
          await(cluster.client(late).domains(Optional.empty(), 1, AWAIT_TIMEOUT)).get(0);
      assertThat(first)
          .isEqualTo(
              new CatalogEntry(
                  DomainName.of("a"), 0, false, false, first.creation(), 1, false, false));
      await(cluster.client(late).create(DomainName.of("c"), CREATE));
      awaitList(cluster.client(0), "a", "b", "c");
      Optional<DomainName> after = Optional.of(DomainName.of("b"));
      // The list on a node may be out of date for a moment.
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .until(() -> await(cluster.client(late).domains(after, 100, AWAIT_TIMEOUT)).size() == 1);
    }
  }

  @Test
  void aDomainWithoutReplicasIsUnavailableAndNeverRecreated() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(4, 1, Map.of())) {
      await(cluster.client(0).create(DOMAIN, CREATE.withReplicas(1)));
      for (int i = 0; i < 4; i++) {
        Catalog catalog = Services.of(cluster.system(i)).member().catalog();
        Awaitility.await().atMost(AWAIT_TIMEOUT).until(() -> catalog.find(DOMAIN).isPresent());
      }
      ChunkStatus replica = await(cluster.client(0).replicasOf(DOMAIN, AWAIT_TIMEOUT)).get(0);
      cluster.crash(cluster.indexOf(replica.node().id()));
      for (int member : new int[] {0, 3}) {
        RingoClient client = cluster.client(member);
        assertThat(await(client.create(DOMAIN, CREATE))).isInstanceOf(AlreadyExists.class);
        Awaitility.await()
            .atMost(AWAIT_TIMEOUT)
            .until(() -> reasonOfPut(client).equals(Optional.of(Reason.UNAVAILABLE)));
        Awaitility.await()
            .atMost(AWAIT_TIMEOUT)
            .until(() -> reasonOfGet(client, GetOptions.within(BRIEF)) == Reason.UNAVAILABLE);
        GetOptions any = GetOptions.within(BRIEF).withRead(GetOptions.Read.ANY);
        assertThat(reasonOfGet(client, any)).isEqualTo(Reason.UNAVAILABLE);
        assertThat(await(client.create(DOMAIN, CREATE))).isInstanceOf(AlreadyExists.class);
        assertThat(names(client)).containsExactly("events");
        assertThat(await(client.replicasOf(DOMAIN, AWAIT_TIMEOUT))).isEmpty();
      }
      GetOptions any = GetOptions.within(AWAIT_TIMEOUT).withRead(GetOptions.Read.ANY);
      DomainName missing = DomainName.of("missing");
      Failed<Value> get = (Failed<Value>) await(cluster.client(3).get(missing, bytes("k"), any));
      assertThat(get.failure().reason()).isEqualTo(Reason.NO_SUCH_DOMAIN);
    }
  }

  /** Returns empty if the put was in flight when it timed out. */
  private static Optional<Reason> reasonOfPut(RingoClient client) throws Exception {
    PutResult result = await(client.put(DOMAIN, bytes("k"), bytes("v"), PutOptions.within(BRIEF)));
    return result instanceof NotStored not ? Optional.of(not.failure().reason()) : Optional.empty();
  }

  private static Reason reasonOfGet(RingoClient client, GetOptions options) throws Exception {
    return ((Failed<Value>) await(client.get(DOMAIN, bytes("k"), options))).failure().reason();
  }

  @Test
  void theNextCreatorCompletesAnInterruptedCreation() throws Exception {
    LocalCluster cluster = LocalCluster.shared();
    DomainName name = DomainName.of("interrupted");
    ChunkInfo first = new ChunkInfo(name, 0, 0, false, false, 7);
    Catalog catalog = Services.of(cluster.system(0)).member().catalog();
    await(
        catalog.beginCreation(first, List.of(PolicyChange.hold(bytes("k"), true)), AWAIT_TIMEOUT));
    assertThat(catalog.find(name)).isEmpty();

    CreateOptions same = CREATE.withReplicas(1).withPolicy(PolicyChange.hold(bytes("k"), true));
    assertThat(await(cluster.client(0).create(name, same))).isInstanceOf(AlreadyExists.class);

    assertThat(catalog.find(name).map(CatalogEntry::firstChunk)).contains(first);
    assertThat(catalog.policy(name).holds()).hasSize(1);
    assertThat(
            await(
                cluster
                    .client(1)
                    .put(name, bytes("k"), bytes("v"), PutOptions.within(AWAIT_TIMEOUT))))
        .isInstanceOf(PutResult.Stored.class);
  }

  @Test
  void creatorsWithOtherOptionsAbortAnInterruptedCreation() throws Exception {
    LocalCluster cluster = LocalCluster.shared();
    DomainName name = DomainName.of("abandoned");
    Catalog catalog = Services.of(cluster.system(0)).member().catalog();
    ChunkInfo first = new ChunkInfo(name, 0, 0, false, false, 7);
    await(catalog.beginCreation(first, List.of(PolicyChange.retentionBytes(1)), AWAIT_TIMEOUT));

    List<CreateResult> results =
        await(
            RequestSender.all(
                Stream.of(0, 1, 0, 1).map(i -> cluster.client(i).create(name, CREATE)).toList()));

    assertThat(results).filteredOn(Created.class::isInstance).hasSize(1);
    assertThat(results).filteredOn(AlreadyExists.class::isInstance).hasSize(3);
    assertThat(catalog.policy(catalog.current(name)).withoutCompression())
        .isEqualTo(RetentionPolicy.NONE);
    // The first creator, had it only been slow, would not wait for its timeout.
    long deadline = System.nanoTime() + 2 * AWAIT_TIMEOUT.toNanos();
    assertThat(await(Services.of(cluster.system(0)).requests().create(first, deadline))).isEmpty();
  }

  @Test
  void aChangeOfADeletedBucketLeavesItsSuccessorAlone() throws Exception {
    LocalCluster cluster = LocalCluster.shared();
    DomainName name = cluster.create("succeeded", CREATE);
    Buckets buckets = Services.of(cluster.system(0)).objects().within(AWAIT_TIMEOUT).buckets();
    Bucket deleted = await(buckets.find(name));
    await(cluster.client(0).delete(name, AWAIT_TIMEOUT));
    await(cluster.client(0).create(name, CREATE));

    assertThatThrownBy(() -> await(buckets.change(deleted, List.of(PolicyChange.OBJECT_LOCK))))
        .hasCauseInstanceOf(ReadException.class);
    assertThat(await(buckets.find(name)).policy().withoutCompression())
        .isEqualTo(RetentionPolicy.NONE);
  }

  @Test
  void nothingIsRemovedUnderAnOutdatedPolicy() throws Exception {
    LocalCluster cluster = LocalCluster.shared();
    DomainName name =
        cluster.create("extended", CREATE.withPolicy(PolicyChange.retentionBytes(1 << 20)));
    Catalog catalog = Services.of(cluster.system(0)).member().catalog();
    await(catalog.sync(AWAIT_TIMEOUT));
    RetentionPolicy seen = catalog.policy(name);
    Awaitility.await().atMost(AWAIT_TIMEOUT).until(() -> await(catalog.mayRemoveUnder(name, seen)));

    await(
        cluster
            .client(1)
            .changePolicy(name, List.of(PolicyChange.retentionBytes(1 << 30)), AWAIT_TIMEOUT));

    assertThat(await(catalog.mayRemoveUnder(name, seen))).isFalse();
  }

  /** Two replicas of chunk 0 were replaced while they were away, and return after the power cut. */
  @Test
  void anotherMajorityKnowsThatADomainHasContinued(@TempDir Path root) throws Exception {
    List<NodeDirectory> nodes = new ArrayList<>();
    ChunkId first = ChunkId.of(0, DOMAIN);
    try (LocalCluster cluster =
        LocalCluster.start(0, 0, Map.of("ringo.replication.max-replica-lag", "1 m"))) {
      for (int i = 0; i < 5; i++) {
        nodes.add(NodeDirectory.create(root, NodeId.random()));
        cluster.join(nodes.get(i));
      }
      cluster.create("events", CREATE);
      put(cluster.client(0), "old");
      List<NodeId> holders = cluster.awaitPlaced(first);
      nodes.sort(Comparator.comparing(node -> holders.contains(node.node())));
      nodes.subList(3, 5).forEach(node -> cluster.crash(cluster.indexOf(node.node())));
      put(cluster.client(0), "continued");
      List<NodeId> running = nodes.subList(0, 3).stream().map(NodeDirectory::node).toList();
      Awaitility.await("three new replicas")
          .atMost(AWAIT_TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(cluster.states(0).all().values())
                      .allSatisfy(
                          state ->
                              assertThat(state.inSync())
                                  .extracting(ReplicaId::node)
                                  .hasSameElementsAs(running)));
    }

    try (LocalCluster cluster = LocalCluster.start(0, 0, Map.of())) {
      Stream.of(3, 4, 0).map(nodes::get).forEach(cluster::join);
      RingoClient client = cluster.client(0);
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .until(() -> await(Services.of(cluster.system(0)).member().catalog().sync()));
      Domain<String, String> domain =
          client
              .domain(DOMAIN, Codec.utf8(), Codec.utf8())
              .withGets(GetOptions.within(AWAIT_TIMEOUT));
      assertThat(await(domain.getLatest("k"))).isEqualTo(new ValueResult.Found<>("continued"));
      put(client, "new");

      DomainName other = DomainName.of("other");
      assertThat(FailedResult.isNoSuchDomain(await(client.domain(other).get(bytes("k"))))).isTrue();
      assertThat(await(client.create(other, CREATE.withReplicas(1)))).isInstanceOf(Created.class);

      cluster.join(nodes.get(1));
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(await(domain.get("k")))
                      .isEqualTo(
                          new ValuesResult.Found<>(
                              List.of("old", "continued", "new"), Optional.empty())));
    }
  }

  private static void put(RingoClient client, String value) throws Exception {
    PutOptions options = PutOptions.within(AWAIT_TIMEOUT);
    FailedResult.orThrow(await(client.put(DOMAIN, bytes("k"), bytes(value), options)));
  }

  @Test
  @Tag("nightly")
  void aDomainExistsRightAfterATakeover() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(4, 0, Map.of())) {
      Created created = (Created) await(cluster.client(0).create(DOMAIN, CREATE));
      cluster.awaitPlaced(ChunkId.of(0, DOMAIN));
      cluster.crash(cluster.indexOf(created.owner().id()));
      for (int i = 0; i < 3; i++) {
        assertThat(await(cluster.client(i).create(DOMAIN, CREATE)))
            .isInstanceOf(AlreadyExists.class);
      }
      // The owner may have been on a node without a replica, and a lost replica is soon replaced.
      assertThat(await(cluster.client(0).replicasOf(DOMAIN, AWAIT_TIMEOUT))).hasSizeBetween(2, 3);
    }
  }

  @Test
  @Tag("nightly")
  void aRequestEndsWhenItsNodeIsRemoved() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(3, 0, Map.of())) {
      NodeId node = Services.of(cluster.system(2)).member().view().ownNode().orElseThrow();
      var reply =
          Services.of(cluster.system(0))
              .member()
              .rpc()
              .ask(node, "silent", replyTo -> "request", Duration.ofHours(1));

      cluster.crash(2);

      assertThat(await(reply)).isEmpty();
    }
  }

  @Test
  @Tag("nightly")
  void aNodeStillAnswersAfterMessagesThatItCouldNotHandle() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1, 1, Map.of())) {
      cluster.create("events", CREATE);
      MemberServices node = Services.of(cluster.system(0)).member();
      for (String actor : List.of(HealthHost.NAME, LoadHost.NAME)) {
        node.rpc().tell(node.view().self().orElseThrow().id(), actor, "no request");
      }
      RingoClient member = cluster.client(1);
      assertThat(await(member.health(AWAIT_TIMEOUT)).unreachable()).isEmpty();
      assertThat(await(member.load(LoadSpan.SHORT, 1, AWAIT_TIMEOUT)).get(0).report()).isPresent();
      assertThat(names(member)).containsExactly("events");
      assertThatIllegalArgumentException()
          .isThrownBy(() -> member.domains(Optional.empty(), -1, AWAIT_TIMEOUT));
    }
  }
}
