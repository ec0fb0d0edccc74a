package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import dev.ringo.client.RingoClient;
import dev.ringo.client.Table;
import dev.ringo.embedded.Services;
import dev.ringo.entity.CreateChunk;
import dev.ringo.entity.CreateChunk.CreateReply;
import dev.ringo.entity.CreateChunk.CreateStatus;
import dev.ringo.entity.Owners;
import dev.ringo.metadata.Catalog;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.CreateResult.Created;
import dev.ringo.model.CreateTableResult;
import dev.ringo.model.CreateTableResult.TableCreated;
import dev.ringo.model.CreateTableResult.TableExists;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult.Stored;
import dev.ringo.model.TableOptions;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.retention.Decision;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
final class TableCreationTest {

  private static final DomainName NAME = DomainName.of("half");
  private static final TableOptions FIVE =
      TableOptions.within(AWAIT_TIMEOUT).withPartitions(5).withReplicas(1);

  @AutoClose private static LocalCluster node;
  @AutoClose private static LocalCluster cluster;

  @BeforeAll
  static void start() {
    node = LocalCluster.start(1, 0, Map.of("ringo.domain.chunk-size", "1 KiB"));
    cluster = LocalCluster.start(3, 0, Map.of("ringo.table.partitions", 2));
  }

  @Test
  @Tag("nightly")
  void eachNodeCanOwnAPartitionByDefault() throws Exception {
    TableOptions usual = TableOptions.within(AWAIT_TIMEOUT).withReplicas(2);
    assertThat(create(cluster, NAME, usual)).isEqualTo(new TableCreated(3, 2));
  }

  @Test
  void ofIdenticalCreationsOnSeveralNodesOneCreatesTheTable() throws Exception {
    DomainName name = DomainName.of("triplets");
    CompletionStage<CreateTableResult> second =
        RingoClient.get(cluster.system(1)).table(name).create(FIVE);
    CompletionStage<CreateTableResult> third =
        RingoClient.get(cluster.system(2)).table(name).create(FIVE);
    assertThat(List.of(create(cluster, name, FIVE), await(second), await(third)))
        .containsExactlyInAnyOrder(
            new TableCreated(5, 1), new TableExists(5, 1), new TableExists(5, 1));
  }

  @Test
  void ofCreatorsWithDifferentDefaultsTheOneWhoseDefaultHoldsCreatesTheTable() throws Exception {
    for (int round = 0; round < 5; round++) {
      DomainName name = DomainName.of("defaults" + round);
      Duration hour = Duration.ofHours(1);
      Table<byte[], byte[]> table = RingoClient.get(cluster.system(1)).table(name);
      CompletionStage<CreateTableResult> other = table.create(FIVE.withDefaultTimeToLive(hour));
      List<CreateTableResult> results = List.of(create(cluster, name, FIVE), await(other));
      int winner = await(table.defaultTimeToLive()).orThrow().isPresent() ? 1 : 0;
      assertThat(results.get(winner)).isEqualTo(new TableCreated(5, 1));
      assertThat(results.get(1 - winner)).isEqualTo(new TableExists(5, 1));
    }
  }

  @Test
  void onlyTheRequestThatCreatedATableIsToldSoAlsoWhenItIsResent() throws Exception {
    ChunkInfo first = ChunkInfo.ofTable(DomainName.of("resent"), 0, 0, 1);
    await(catalog().beginCreation(first, List.of(), AWAIT_TIMEOUT));
    TestProbe<CreateReply> creator = TestProbe.create(node.system(0));
    TestProbe<CreateReply> other = TestProbe.create(node.system(0));
    assertThat(
            List.of(
                send(first, 1, creator),
                send(first, 1, other),
                send(first, 2, creator),
                send(first, 1, creator)))
        .containsExactly(
            CreateStatus.CREATED, CreateStatus.EXISTS, CreateStatus.EXISTS, CreateStatus.CREATED);
  }

  private static CreateStatus send(ChunkInfo info, long request, TestProbe<CreateReply> sender) {
    return sender.awaitAssert(
        AWAIT_TIMEOUT,
        () -> {
          Services.of(node.system(0)).owners().tell(new CreateChunk(request, info, sender.ref()));
          CreateStatus status = sender.receiveMessage(AWAIT_TIMEOUT).status();
          assertThat(status).isNotEqualTo(CreateStatus.UNAVAILABLE);
          return status;
        });
  }

  @Test
  void anInterruptedCreationIsCompletedByAnIdenticalOne() throws Exception {
    DomainName name = interruptedCreation("completed");
    assertThat(create(node, name, FIVE)).isEqualTo(new TableCreated(5, 1));
    assertThat(create(node, name, FIVE.withReplicas(2))).isEqualTo(new TableExists(5, 1));
  }

  @Test
  void anInterruptedCreationBlocksNoOtherTable() throws Exception {
    DomainName name = interruptedCreation("other-table");
    assertThat(create(node, name, FIVE.withPartitions(3))).isEqualTo(new TableCreated(3, 1));
    assertThat(create(node, name, FIVE)).isEqualTo(new TableExists(3, 1));
    awaitDropped(name);
  }

  @Test
  void aDeletionDropsThePartitionsOfAnInterruptedCreation() throws Exception {
    DomainName name = interruptedCreation("deleted");
    assertThat(await(catalog().delete(name, true, AWAIT_TIMEOUT)))
        .isEqualTo(Decision.NO_SUCH_DOMAIN);
    awaitDropped(name);
  }

  @Test
  void aCreatorThatLostTheNameCreatesNoPartition() throws Exception {
    DomainName name = interruptedCreation("contested");
    TestProbe<CreateReply> replies = TestProbe.create(node.system(0));
    for (int partition = 0; partition < 2; partition++) {
      Services.of(node.system(0))
          .owners()
          .tell(new CreateChunk(1, ChunkInfo.ofTable(name, partition, 0, 2), replies.ref()));
      assertThat(replies.receiveMessage(AWAIT_TIMEOUT).status())
          .isEqualTo(CreateStatus.UNAVAILABLE);
    }
    assertThat(create(node, name, FIVE)).isEqualTo(new TableCreated(5, 1));
  }

  @Test
  void oneOfTwoConcurrentCreatorsWins() throws Exception {
    DomainName name = DomainName.of("race");
    CompletionStage<CreateTableResult> other =
        RingoClient.get(node.system(0)).table(name).create(FIVE.withPartitions(3));
    assertThat(List.of(create(node, name, FIVE), await(other)))
        .isIn(
            List.of(new TableCreated(5, 1), new TableExists(5, 1)),
            List.of(new TableExists(3, 1), new TableCreated(3, 1)));
  }

  @Test
  void ofTwoIdenticalCreationsOnOneNodeOneFindsThatTheTableExists() throws Exception {
    DomainName name = DomainName.of("twins");
    CompletionStage<CreateTableResult> other =
        RingoClient.get(node.system(0)).table(name).create(FIVE);
    assertThat(List.of(create(node, name, FIVE), await(other)))
        .containsExactlyInAnyOrder(new TableCreated(5, 1), new TableExists(5, 1));
  }

  @Test
  void anInterruptedCreationBlocksNoDomain() throws Exception {
    DomainName name = interruptedCreation("domain");
    RingoClient client = RingoClient.get(node.system(0));
    assertThat(await(client.create(name, CreateOptions.within(AWAIT_TIMEOUT))))
        .isInstanceOf(Created.class);
    for (int i = 0; i < 10; i++) {
      byte[] value = new byte[400];
      assertThat(await(client.put(name, new byte[] {1}, value, PutOptions.within(AWAIT_TIMEOUT))))
          .isInstanceOf(Stored.class);
    }
  }

  /** Otherwise a table with other parameters could be mistaken for the requested one. */
  @Test
  void differentParametersGiveDifferentCreationIds() {
    Set<Long> numbers = new HashSet<>();
    int tables = 0;
    for (int partitions = 1; partitions <= TableOptions.MAX_PARTITIONS; partitions++) {
      for (int nrepl = 0; nrepl < 100; nrepl++, tables++) {
        numbers.add(ChunkInfo.ofTable(NAME, 0, nrepl, partitions).creation());
      }
      tables++;
      numbers.add(ChunkInfo.ofTable(NAME, 0, ChunkInfo.ALL, partitions).creation());
    }
    assertThat(numbers).hasSize(tables);
  }

  private static Catalog catalog() {
    return Services.of(node.system(0)).member().catalog();
  }

  private static void awaitDropped(DomainName name) {
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(() -> Services.of(node.system(0)).local().ofDomain(name).isEmpty());
  }

  private static DomainName interruptedCreation(String table) throws Exception {
    DomainName name = DomainName.of(table);
    ChunkInfo left = ChunkInfo.ofTable(name, 1, 0, 5);
    await(catalog().beginCreation(left.at(0), List.of(), AWAIT_TIMEOUT));
    TestProbe<CreateReply> replies = TestProbe.create(node.system(0));
    Owners domains = Services.of(node.system(0)).owners();
    replies.awaitAssert(
        AWAIT_TIMEOUT,
        () -> {
          domains.tell(new CreateChunk(1, left, replies.ref()));
          assertThat(replies.receiveMessage().status()).isEqualTo(CreateStatus.CREATED);
          return null;
        });
    return name;
  }

  private static CreateTableResult create(
      LocalCluster cluster, DomainName name, TableOptions options) throws Exception {
    return await(RingoClient.get(cluster.system(0)).table(name).create(options));
  }
}
