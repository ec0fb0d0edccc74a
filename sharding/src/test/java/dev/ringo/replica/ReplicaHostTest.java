package dev.ringo.replica;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.PoisonPill;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Adapter;
import dev.ringo.replica.Replica.ClaimReply;
import dev.ringo.replica.ReplicaHost.ClaimReplica;
import dev.ringo.replica.ReplicaHost.DropReplica;
import dev.ringo.replica.memory.NodeMemory;
import dev.ringo.replica.memory.Promises;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.Protocol.Claim;
import dev.ringo.replication.Protocol.Granted;
import dev.ringo.replication.Protocol.ReplicaGone;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaSet;
import dev.ringo.replication.ReplicaSetAt;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.RingPosition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class ReplicaHostTest {

  private static final NodeId NODE = new NodeId(new RingPosition(1, 0));
  private static final NodeStore STORE = new NodeStore(NODE, 1, false);
  private static final Duration LIMIT = Duration.ofMinutes(3);

  @AutoClose("shutdownTestKit")
  private final ActorTestKit testkit = ActorTestKit.create();

  private final NodeReplicas published = new NodeReplicas();
  private final Set<ChunkId> doubted = ConcurrentHashMap.newKeySet();
  private final ActorRef<ReplicaHost.Command> host =
      testkit.spawn(
          ReplicaHost.create(
              new NodeResources(
                  STORE, published, new StorageLimit(1_000_000, false), Optional.empty()),
              Set.of(),
              doubted,
              chunk -> false));
  private final TestProbe<ClaimReply> replies = testkit.createTestProbe();

  private static ChunkInfo chunk(int number) {
    return new ChunkInfo(DomainName.of("d" + number), 0, 2, false, false, 1);
  }

  private static ReplicaId replica(long number) {
    return new ReplicaId(NODE, 1, number);
  }

  private static Epoch epoch(long number) {
    return new Epoch(number, 7);
  }

  private ClaimReply claim(ChunkInfo chunk, long replica, long epoch) {
    ReplicaSet replicas = new ReplicaSet(List.of(replica(replica)));
    Claim claim =
        new Claim(
            replica(replica), epoch(epoch), chunk, ReplicaSetAt.first(epoch(epoch), replicas));
    host.tell(new ClaimReplica(claim, replies.ref()));
    return replies.receiveMessage(LIMIT);
  }

  private void drop(ChunkInfo chunk, long replica, long epoch) {
    host.tell(new DropReplica(replica(replica), chunk.id(), epoch(epoch)));
  }

  /**
   * Regression: every drop was attributed to the last chunk, which could then never get a replica
   * again.
   */
  @Test
  void concurrentlyDroppedReplicasCanBeReplaced() {
    List<ChunkInfo> chunks = IntStream.range(0, 20).mapToObj(ReplicaHostTest::chunk).toList();
    chunks.forEach(chunk -> assertThat(claim(chunk, 1, 1).reply()).isInstanceOf(Granted.class));
    chunks.forEach(chunk -> drop(chunk, 1, 1));
    Awaitility.await().atMost(LIMIT).until(published::isEmpty);

    for (ChunkInfo chunk : chunks) {
      TestProbe<ClaimReply> probe = testkit.createTestProbe();
      ReplicaSet replicas = new ReplicaSet(List.of(replica(2)));
      Claim claim = new Claim(replica(2), epoch(2), chunk, ReplicaSetAt.first(epoch(2), replicas));
      // A claim gets no reply while the old replica is being deleted.
      Awaitility.await()
          .atMost(LIMIT)
          .until(
              () -> {
                host.tell(new ClaimReplica(claim, probe.ref()));
                return published.containsKey(chunk.id());
              });
      assertThat(published.get(chunk.id()).replica()).isEqualTo(replica(2));
      assertThat(published.get(chunk.id()).log().last()).isZero();
      assertThat(claim(chunk, 1, 3).reply()).isInstanceOf(ReplicaGone.class);
    }
  }

  @Test
  void aFailedReplicaRestartsFromItsJournal() {
    ChunkInfo chunk = chunk(200);
    claim(chunk, 1, 1);
    TestProbe<ReplicaHost.FindReplicaReply> answers = testkit.createTestProbe();
    PublishedReplica before = published.get(chunk.id());
    akka.actor.ActorSystem system = Adapter.toClassic(testkit.system());
    system
        .actorSelection(host.path().child(chunk.id().toString()))
        .tell(PoisonPill.getInstance(), akka.actor.ActorRef.noSender());
    Awaitility.await()
        .atMost(LIMIT)
        .until(
            () -> published.containsKey(chunk.id()) && !published.get(chunk.id()).equals(before));

    host.tell(new ReplicaHost.FindReplica(chunk.id(), 1, Optional.empty(), answers.ref()));
    assertThat(answers.receiveMessage(LIMIT).answer().found()).isPresent();
    assertThat(claim(chunk, 1, 2).reply()).isInstanceOf(Granted.class);
  }

  /** All owners would otherwise be offered the lost replica again, which no claim may create. */
  @Test
  void aChunkCanBeCreatedAfterItsNodeStoppedWhileItMadeTheFirstReplica() {
    ChunkInfo chunk = chunk(300);
    NodeMemory.get(testkit.system()).promises().apply(new Promises.Made(chunk.id(), replica(0)));
    TestProbe<ReplicaHost.FindReplicaReply> answers = testkit.createTestProbe();
    // The node finds at the first request that the replica is lost, and answers the second one.
    host.tell(new ReplicaHost.FindReplica(chunk.id(), 1, Optional.of(epoch(1)), answers.ref()));
    host.tell(new ReplicaHost.FindReplica(chunk.id(), 2, Optional.of(epoch(2)), answers.ref()));
    ReplicaId offered = answers.receiveMessage(LIMIT).answer().replica();
    assertThat(claim(chunk, offered.number(), 2).reply()).isInstanceOf(Granted.class);
    assertThat(claim(chunk, 0, 3).reply()).isInstanceOf(ReplicaGone.class);
  }

  @Test
  void anUnexpectedReplicaIsMarkedSuspect() {
    ChunkInfo chunk = chunk(100);
    claim(chunk, 1, 1);
    ReplicaSet replicas = new ReplicaSet(List.of(replica(2)));
    Claim claim = new Claim(replica(2), epoch(2), chunk, ReplicaSetAt.first(epoch(2), replicas));
    host.tell(new ClaimReplica(claim, replies.ref()));
    Awaitility.await().atMost(LIMIT).until(() -> doubted.contains(chunk.id()));
    assertThat(published.get(chunk.id()).replica()).isEqualTo(replica(1));
  }
}
