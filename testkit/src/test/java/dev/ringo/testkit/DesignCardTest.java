package dev.ringo.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.serialization.SerializationExtension;
import akka.serialization.jackson.JacksonCborSerializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ringo.client.Domain;
import dev.ringo.embedded.Services;
import dev.ringo.model.ChunkStatus;
import dev.ringo.model.Codec;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.CreateResult.Created;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult;
import dev.ringo.model.PutResult.Stored;
import dev.ringo.model.ValuesResult.Found;
import dev.ringo.replica.memory.NodeMemory;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.rpc.ControlMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks each point of the design card in {@code docs/design/code.md} on a running cluster. */
@Tag("system")
final class DesignCardTest {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int NODES = 3;

  /** Precedes the name of each actor in {@code ActorSystem.printTree}. */
  private static final String ARROW = "-> ";

  @AutoClose private static RingoCluster cluster;

  @BeforeAll
  static void start() {
    cluster =
        RingoCluster.start(
            NODES,
            "ringo.domain.chunk-size=64KiB",
            "ringo.domain.rollover-timeout=20s",
            "ringo.ring.rebalance-delay=100ms",
            "ringo.http.timeout.create=60s",
            "ringo.http.timeout.put=60s");
    cluster.awaitHealthy();
  }

  @Test
  void theProjectHasTheRequiredLayout() {
    assertThat(List.of("node", "http", "sharding", "testkit", "."))
        .allSatisfy(module -> assertThat(Path.of("..", module, "pom.xml")).isRegularFile());
    assertThat(Path.of("../docs")).isNotEmptyDirectory();
    assertThat(Path.of("../README.md")).isNotEmptyFile();
  }

  @Test
  void nodesFormATypedClusterAndSerializeWithJackson() throws IOException {
    eventually(
        () ->
            assertThat(Cluster.get(cluster.system(0)).state().getMembers())
                .extracting(Member::status)
                .hasSize(NODES)
                .containsOnly(MemberStatus.up()));
    assertThat(SerializationExtension.get(cluster.system(0)).serializerFor(ControlMessage.class))
        .isInstanceOf(JacksonCborSerializer.class);
  }

  @Test
  void aDomainIsAShardedEntityWithOneChildPerReplica() {
    put(create("tree"), "value");
    ChunkId chunk = chunk("tree", 0);
    eventually(
        () -> {
          List<ChunkStatus> replicas =
              await(cluster.client(0).replicasOf(chunk, TIMEOUT)).replicas();
          assertThat(replicas).extracting(ChunkStatus::entries).containsExactly(1L, 1L, 1L);
          List<String> tree = entityTree(hostOf(chunk), chunk);
          assertThat(tree).filteredOn(line -> line.contains(ARROW + "replica-")).hasSize(NODES);
          for (ChunkStatus replica : replicas) {
            String child = "replica-" + replica.node().id().toString().substring(0, 8);
            assertThat(tree).anyMatch(line -> line.contains(child));
          }
          System.out.println("Actors under /system/sharding/domain/" + chunk.shard());
          tree.forEach(System.out::println);
        });
  }

  @Test
  void replicasPersistToTheInMemoryJournal() {
    put(create("journal"), "value");
    eventually(
        () ->
            assertThat(nodes())
                .hasSize(NODES)
                .allSatisfy(
                    node ->
                        assertThat(NodeMemory.get(node.system()).chunks())
                            .extracting(ChunkInfo::id)
                            .contains(chunk("journal", 0))));
  }

  @Test
  void aDomainThatOutgrowsItsChunkGetsAnotherEntity() {
    Domain<String, String> domain = create("large");
    IntStream.range(0, 3).forEach(i -> put(domain, "x".repeat(40_000)));
    ChunkId second = chunk("large", 1);
    eventually(
        () ->
            assertThat(entityTree(hostOf(second), second))
                .anyMatch(line -> line.contains(ARROW + "replica-")));
  }

  @Test
  void entitiesRebalanceWhenANodeJoinsAndLeaves() {
    // With 48 domains, the odds that the fourth node gets none are about 1 in a million.
    List<String> names = IntStream.range(0, 48).mapToObj(i -> "moving-" + i).toList();
    names.forEach(name -> put(create(name, 1), name));

    LocalNode added = cluster.node(cluster.add());
    String moved =
        Awaitility.await()
            .atMost(TIMEOUT)
            .until(
                () -> names.stream().filter(name -> isAssigned(name, added)).findAny(),
                Optional::isPresent)
            .orElseThrow();
    eventually(
        () -> {
          assertThat(await(domain(moved).put("wake", "up"))).isInstanceOf(Stored.class);
          assertThat(hostOf(chunk(moved, 0))).isEqualTo(added);
        });

    String member = "/cluster/members/" + added.address();
    eventually(
        () ->
            assertThat(RawHttp.send(cluster.node(0), "DELETE", member, "").body())
                .contains("Leaving " + added.address()));
    added.awaitTermination(TIMEOUT);
    cluster.awaitHealthy();

    put(domain(moved), "after");
    eventually(() -> assertThat(hostOf(chunk(moved, 0))).isNotEqualTo(added));
    assertThat(((Found<String>) await(domain(moved).get("key"))).values())
        .containsExactly(moved, "after");
  }

  @Test
  void theGatewayServesTheOriginalPaths() {
    assertThat(RawHttp.send(cluster.node(0), "POST", "/mon/data/web?create", "").body())
        .startsWith("[\"ok\"");
    assertThat(RawHttp.send(cluster.node(1), "POST", "/mon/data/web/key", "value").body())
        .startsWith("[\"ok\"");
    assertThat(RawHttp.get(cluster.node(2), "/mon/data/web/key?single")).isEqualTo("value");
    eventually(() -> assertThat(json(cluster.node(0), "/mon/ring/nodes")).hasSize(NODES));
  }

  @Test
  void theGatewayServesAkkasManagementEndpoints() {
    put(create("managed"), "value");
    ChunkId chunk = chunk("managed", 0);
    LocalNode node = cluster.node(0);
    eventually(
        () -> {
          assertThat(json(node, "/cluster/members").get("members")).hasSize(NODES);
          assertThat(RawHttp.get(node, "/cluster/members/" + cluster.node(1).address()))
              .contains(cluster.node(1).id().toString());
          assertThat(json(hostOf(chunk), "/cluster/shards/domain").findValuesAsText("shardId"))
              .contains(Integer.toString(chunk.shard()));
        });
    assertThat(RawHttp.send(node, "HEAD", "/cluster/domain-events", "").headers().map())
        .containsEntry("content-type", List.of("text/event-stream"));
  }

  @Test
  void anActorAppendsImmutableValuesWithTheJavaClient() {
    Domain<String, String> domain = create("actor");
    TestProbe<PutResult> results = TestProbe.create(cluster.system(0));
    Behavior<String> writer =
        Behaviors.receiveMessage(
            value -> {
              domain.put("key", value).thenAccept(results.ref()::tell);
              return Behaviors.same();
            });
    ActorRef<String> actor = cluster.system(0).systemActorOf(writer, "writer", Props.empty());

    for (String value : List.of("first", "second")) {
      actor.tell(value);
      results.expectMessageClass(Stored.class, TIMEOUT);
    }

    assertThat(((Found<String>) await(domain.get("key"))).values())
        .containsExactly("first", "second");
  }

  private static boolean isAssigned(String domain, LocalNode node) {
    var ring = Services.of(cluster.system(0)).member().view().membership().ring();
    return ring.ownerOf(chunk(domain, 0).shard()).equals(node.id());
  }

  /** Returns the only node on which Cluster Sharding runs the entity of a chunk. */
  private static LocalNode hostOf(ChunkId chunk) {
    List<LocalNode> hosts = nodes().filter(node -> !entityTree(node, chunk).isEmpty()).toList();
    assertThat(hosts).as("nodes that run %s", chunk).hasSize(1);
    return hosts.get(0);
  }

  /** Returns a line for the entity of a chunk and for each descendant, if it runs on a node. */
  private static List<String> entityTree(LocalNode node, ChunkId chunk) {
    List<String> tree = node.system().printTree().lines().toList();
    for (String name : List.of("sharding", "domain", "" + chunk.shard(), chunk.toString())) {
      tree = subtree(tree, name);
    }
    return tree;
  }

  private static List<String> subtree(List<String> tree, String name) {
    List<String> rest =
        tree.stream().dropWhile(line -> !line.contains(ARROW + name + " ")).toList();
    Stream<String> descendants =
        rest.stream().skip(1).takeWhile(line -> line.indexOf(ARROW) > rest.get(0).indexOf(ARROW));
    return Stream.concat(rest.stream().limit(1), descendants).toList();
  }

  private static Stream<LocalNode> nodes() {
    return IntStream.range(0, cluster.size()).mapToObj(cluster::node).filter(LocalNode::isAlive);
  }

  private static ChunkId chunk(String domain, long number) {
    return ChunkId.of(number, DomainName.of(domain));
  }

  private static Domain<String, String> domain(String name) {
    return cluster
        .client(0)
        .domain(name, Codec.utf8(), Codec.utf8())
        .withPuts(PutOptions.within(TIMEOUT));
  }

  private static Domain<String, String> create(String name) {
    return create(name, NODES);
  }

  private static Domain<String, String> create(String name, int replicas) {
    CreateOptions options = CreateOptions.within(TIMEOUT).withReplicas(replicas);
    assertThat(await(cluster.client(0).create(DomainName.of(name), options)))
        .isInstanceOf(Created.class);
    return domain(name);
  }

  private static void put(Domain<String, String> domain, String value) {
    assertThat(await(domain.put("key", value))).isInstanceOf(Stored.class);
  }

  private static JsonNode json(LocalNode node, String target) throws IOException {
    return JSON.readTree(RawHttp.get(node, target));
  }

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
  }

  private static void eventually(ThrowingRunnable assertion) {
    Awaitility.await().atMost(TIMEOUT).untilAsserted(assertion);
  }
}
