package dev.ringo.entity;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import dev.ringo.replica.read.ReplicaReader;
import dev.ringo.replication.Appender.Origin;
import dev.ringo.replication.ChildProtocol;
import dev.ringo.replication.ChildProtocol.ChildId;
import dev.ringo.replication.ChunkEnd;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.Protocol.Claim;
import dev.ringo.replication.PutStatus;
import dev.ringo.storage.log.Selection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** How the entity supervises its replica children. */
final class ReplicaChildTest extends OwnerWithFakeReplicas {

  private void put(String key) {
    TestProbe<PutReply> replies = kit.createTestProbe(PutReply.class);
    owner.tell(new PutBatch(1, INFO.id(), false, Origin.WRITER, frames(key, 1), replies.ref()));
    assertThat(replies.receiveMessage(AWAIT_TIMEOUT).statuses()).containsExactly(PutStatus.STORED);
  }

  /** Makes the child throw, and waits until the entity claims a higher epoch. */
  private void crashChild() {
    Claim before = lastClaim.claim();
    ActorRef<ReplicaChild.Message> child = child();
    child.tell(new ReplicaChild.FromOwner(new ChildProtocol.AppendBatch(null)));
    kit.createTestProbe().expectTerminated(child, AWAIT_TIMEOUT);
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(() -> lastClaim.claim().epoch().compareTo(before.epoch()) > 0);
  }

  @Test
  void aFailedChildIsReplacedInANewEpoch() {
    startOwner(INFO, "60 s", "60 s");
    put("a");
    ActorRef<ReplicaChild.Message> failed = child();

    crashChild();
    put("b");

    assertThat(child()).isNotEqualTo(failed);
    assertThat(done).containsExactly("a0", "b0");
  }

  @Test
  void onlyMessagesFromTheCurrentChildAreApplied() {
    startOwner(INFO, "60 s", "60 s");
    put("a");
    Claim first = lastClaim.claim();
    crashChild();
    put("b");
    Claim second = lastClaim.claim();
    ActorRef<ReplicaChild.Message> current = child();
    ChildProtocol.Report fenced = new ChildProtocol.Fenced(epoch(99));

    for (ChildId stale :
        List.of(
            new ChildId(first.epoch(), first.replica(), 1),
            new ChildId(first.epoch(), first.replica(), 2),
            new ChildId(second.epoch(), second.replica(), 1),
            new ChildId(second.epoch(), A, 2))) {
      owner.tell(new ChunkOwner.ChildReport(stale, fenced));
      owner.tell(new ChunkOwner.ChildTerminated(stale));
    }
    put("c");
    assertThat(lastClaim.claim().epoch()).isEqualTo(second.epoch());

    owner.tell(
        new ChunkOwner.ChildReport(new ChildId(second.epoch(), second.replica(), 2), fenced));
    kit.createTestProbe().expectTerminated(current, AWAIT_TIMEOUT);
  }

  @Test
  void aNewOwnerCreatesTheNextChunkIfTheOldOneFailedAfterTheSeal() throws InterruptedException {
    end = new ChunkEnd(3, 0);
    identifiesImmediately = false;
    startOwner(INFO, "60 s", "60 s");

    owner.tell(new ChunkOwner.Reconcile(INFO.id(), A, Epoch.NONE, false));

    assertThat(toOtherOwners.poll(AWAIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS))
        .isInstanceOfSatisfying(
            PrepareChunk.CreateNext.class, it -> assertThat(it.keys().mayHaveKeys()).isTrue());
  }

  @Test
  void aClosedChunkIsReadWithoutABarrierOrAConfirmation() {
    end = new ChunkEnd(2, 3);
    startOwner(INFO, "60 s", "60 s");
    TestProbe<ReplicaReader.ReadReply> replies = kit.createTestProbe();

    owner.tell(
        new ReplicaReader.Read(
            Optional.empty(), INFO.id(), Selection.ALL, 1, 0, 10, 1000, 0, 7, replies.ref()));

    assertThat(replies.receiveMessage(AWAIT_TIMEOUT))
        .isEqualTo(new ReplicaReader.ReadReply(7, ReplicaReader.ReadStatus.OK, List.of(), 0, 3, 2));
  }

  @Test
  void anIdleEntityPassivatesAfterAChildFailure() {
    idleAfter = "1 s";
    startOwner(INFO, "60 s", "60 s");
    put("a");
    crashChild();
    ActorRef<ReplicaChild.Message> child = child();

    shard.expectMessageClass(ClusterSharding.Passivate.class, AWAIT_TIMEOUT);
    owner.tell(ChunkOwner.Stop.INSTANCE);
    kit.createTestProbe().expectTerminated(child, AWAIT_TIMEOUT);
  }

  @Test
  void anOwnerWhoseReplicaCannotCatchUpPassivates() {
    idleAfter = "1 s";
    resendAfter = "2 ms";
    outOfSync = List.of(A);
    startOwner(INFO, "60 s", "60 s");
    put("a");

    shard.expectMessageClass(ClusterSharding.Passivate.class, AWAIT_TIMEOUT);
  }

  @Test
  void anOwnerWithoutALocalReplicaLeavesItsUnfinishedWorkToTheScheduler() {
    outOfSync = List.of(A);
    startOwner(INFO, "60 s", "60 s");
    put("a");

    kit.stop(owner, AWAIT_TIMEOUT);

    assertThat(local.suspect()).containsExactly(INFO.id());
  }
}
