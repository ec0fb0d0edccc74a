package dev.ringo.entity;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorRef;
import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.typed.Cluster;
import dev.ringo.client.internal.LocalCluster;
import dev.ringo.embedded.Services;
import dev.ringo.metadata.view.Announcements;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import scala.collection.immutable.IndexedSeq;
import scala.concurrent.Await;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;

/** The move of shards, which are all on one node when another one joins. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("system")
final class RingAllocationTest {

  private static final int MAX_MOVES = 3;
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final List<String> SHARDS =
      IntStream.range(0, ChunkId.SHARDS).mapToObj(Integer::toString).toList();

  @AutoClose private static LocalCluster cluster;

  private final ActorSystem<Void> here = cluster.system(0);
  private final ActorSystem<Void> there = cluster.system(1);
  private final ClusterView view = Services.of(here).member().view();
  private final List<Announcements.ShardMoved> announced = new ArrayList<>();
  private final RingAllocation allocation =
      new RingAllocation(
          view,
          Services.of(here).member().connectivity(),
          Cluster.get(here).selfMember().address(),
          MAX_MOVES,
          announced::add);
  private final ActorRef regionHere = regionAt(Cluster.get(here).selfMember().address() + "");
  private final ActorRef regionThere = regionAt(Cluster.get(there).selfMember().address() + "");

  @BeforeAll
  static void start() {
    cluster = LocalCluster.start(2, 0, Map.of("ringo.ring.rebalance-delay", "1 ms"));
  }

  private ActorRef regionAt(String address) {
    ExtendedActorSystem system = (ExtendedActorSystem) Adapter.toClassic(here);
    return system.provider().resolveActorRef(address + "/system/sharding/domain");
  }

  private static IndexedSeq<String> seq(List<String> shards) {
    return CollectionConverters.asScala(shards).toIndexedSeq();
  }

  private static <T> T await(Future<T> future) throws Exception {
    return Await.result(future, scala.concurrent.duration.Duration.fromNanos(LIMIT.toNanos()));
  }

  private Map<ActorRef, IndexedSeq<String>> allHere() {
    Map<ActorRef, IndexedSeq<String>> current = new HashMap<>();
    current.put(regionHere, seq(SHARDS));
    current.put(regionThere, seq(List.of()));
    return current;
  }

  private NodeId assignedTo(String shard) {
    return view.membership().ring().ownerOf(Integer.parseInt(shard));
  }

  /** Returns the first moves. Early answers are empty, as each call only asks the nodes. */
  private Set<String> firstMovesFrom(Map<ActorRef, IndexedSeq<String>> current) {
    return Awaitility.await("shards to be moved")
        .atMost(LIMIT)
        .until(() -> await(allocation.rebalance(current, Set.of())), moves -> !moves.isEmpty());
  }

  @Test
  void aShardIsAllocatedByTheRing() throws Exception {
    NodeId node = Services.of(there).member().view().self().orElseThrow().id();
    for (String shard : SHARDS.subList(0, 50)) {
      ActorRef region = await(allocation.allocateShard(regionHere, shard, allHere()));
      assertThat(region).isEqualTo(assignedTo(shard).equals(node) ? regionThere : regionHere);
    }
  }

  @Test
  void movesAreLimitedAndCountUntilReallocation() throws Exception {
    NodeId node = Services.of(there).member().view().self().orElseThrow().id();
    Set<String> moves = firstMovesFrom(allHere());
    assertThat(moves).hasSize(MAX_MOVES).allMatch(shard -> assignedTo(shard).equals(node));
    assertThat(await(allocation.rebalance(allHere(), moves))).isEmpty();
    // Their old region has released them, and no other one has them yet.
    assertThat(await(allocation.rebalance(allHere(), Set.of()))).isEmpty();

    Map<ActorRef, IndexedSeq<String>> moved = new HashMap<>();
    moved.put(regionHere, seq(SHARDS.stream().filter(shard -> !moves.contains(shard)).toList()));
    moved.put(regionThere, seq(List.copyOf(moves)));
    assertThat(firstMovesFrom(moved)).hasSize(MAX_MOVES).doesNotContainAnyElementsOf(moves);
  }

  @Test
  void onlyAShardThatHadARegionIsAnnounced() throws Exception {
    await(allocation.allocateShard(regionHere, "1", allHere()));
    String shard = firstMovesFrom(allHere()).iterator().next();
    assertThat(announced).isEmpty();
    await(allocation.allocateShard(regionHere, shard, allHere()));
    assertThat(announced)
        .containsExactly(
            new Announcements.ShardMoved(
                Integer.parseInt(shard), Cluster.get(here).selfMember().address()));
  }

  /** Runs last, because it changes the ring. */
  @Test
  @Order(Integer.MAX_VALUE)
  void shardsOfALeavingNodeMoveInLargerBatches() throws Exception {
    NodeId leaving = view.self().orElseThrow().id();
    Services.of(here).member().announcements().leave();
    Awaitility.await("the node to leave the ring")
        .atMost(LIMIT)
        .until(() -> !view.membership().ring().hosts().containsKey(leaving));

    Set<String> moves = firstMovesFrom(allHere());
    assertThat(moves).hasSize(8);
    assertThat(await(allocation.rebalance(allHere(), moves))).isEmpty();
  }

  @Test
  void nothingMovesWhileARegionIsOnANodeThatIsNoMember() throws Exception {
    Map<ActorRef, IndexedSeq<String>> current = allHere();
    current.put(regionAt("akka://ringo@127.0.0.1:1"), seq(List.of()));
    assertThat(await(allocation.rebalance(current, Set.of()))).isEmpty();
    // The replies were not missing: with only the members, the same allocation moves some shards.
    assertThat(firstMovesFrom(allHere())).isNotEmpty();
  }
}
