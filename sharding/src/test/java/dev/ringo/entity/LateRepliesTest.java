package dev.ringo.entity;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import dev.ringo.entity.ChunkOwner.Reconcile;
import dev.ringo.format.Frame;
import dev.ringo.replica.Replica;
import dev.ringo.replica.read.IdentitiesRequest;
import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.replica.read.TableReadRequest;
import dev.ringo.replica.read.TableValue;
import dev.ringo.replica.read.TableValues;
import dev.ringo.replication.Appender.Origin;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.Protocol.ClaimRefused;
import dev.ringo.replication.PutStatus;
import dev.ringo.storage.log.StoredLog.Identity;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Late replies that an owner receives from replicas. */
@Tag("system")
final class LateRepliesTest extends OwnerWithFakeReplicas {

  @BeforeEach
  void startOwner() {
    startOwner(INFO, "60 s", "2 s");
  }

  /** Reports a superfluous replica repeatedly, until an owner serves and drops it. */
  private void awaitServing() {
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(
            () -> {
              owner.tell(new Reconcile(INFO.id(), A, epoch(3), false));
              return done.contains("dropped A");
            });
  }

  /**
   * Lets the replica refuse its owner, in the name of a claimant that never completes its claim.
   */
  private void loseOwnership() {
    Epoch lost = lastClaim.claim().epoch();
    Epoch higher = new Epoch(lost.number() + 1, lost.claimant());
    ActorRef<ReplicaChild.Message> child = child();
    claims.clear();
    lastClaim.replyTo().tell(new Replica.ClaimReply(new ClaimRefused(lost, higher), replica));
    // The owner stops the child once it has processed the refusal.
    kit.createTestProbe().expectTerminated(child, AWAIT_TIMEOUT);
  }

  /** The replica follows a claimant that never completed its claim. */
  @Test
  void anOwnerSurvivesACloseRequestFromAReplicaThatRejectsIt() {
    awaitServing();

    owner.tell(new Reconcile(INFO.id(), B, epoch(9), true));
    TestProbe<PutReply> replies = kit.createTestProbe(PutReply.class);
    owner.tell(new PutBatch(1, INFO.id(), false, Origin.WRITER, frames("k", 1), replies.ref()));
    assertThat(replies.receiveMessage(AWAIT_TIMEOUT).statuses()).containsExactly(PutStatus.STORED);
  }

  @Test
  void entriesOfAnEarlierOwnershipAreNotAssumedStored() throws Exception {
    byte[] entry = frames("k", 1);
    Frame frame = Frame.at(entry, 0);
    TestProbe<PutReply> replies = kit.createTestProbe(PutReply.class);
    PutBatch put = new PutBatch(1, INFO.id(), false, Origin.WRITER, entry, replies.ref());
    identifiesImmediately = false;
    owner.tell(put);
    IdentitiesRequest before = identifies.poll(AWAIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    loseOwnership();
    owner.tell(put);
    Awaitility.await().atMost(AWAIT_TIMEOUT).until(() -> !claims.isEmpty());
    IdentitiesRequest now =
        Awaitility.await()
            .atMost(AWAIT_TIMEOUT)
            .until(identifies::poll, ask -> ask != null && ask.upTo() > before.upTo());

    // The entry was in the log then, and was removed before it was committed.
    identifiesImmediately = true;
    answer(before, List.of(new Identity(3, frame.id(), frame.contentHash(), Optional.empty())));
    answer(now, List.of());
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(
            () -> {
              for (IdentitiesRequest ask = identifies.poll();
                  ask != null;
                  ask = identifies.poll()) {
                answer(ask, List.of());
              }
              return done.contains("k0");
            });

    PutReply reply = replies.receiveMessage(AWAIT_TIMEOUT);
    assertThat(reply.statuses()).containsExactly(PutStatus.STORED);
    assertThat(done).containsExactly("k0");
  }

  /** Akka falsely reports the termination of a returned node's actors, until that node is Up. */
  @Test
  void aReplicaIsWatchedAgainAfterASpuriousTermination() {
    awaitServing();
    TestProbe<Replica.Append> reportedAsEnded = kit.createTestProbe();
    reportedAsEnded.stop();
    replica = reportedAsEnded.ref();
    loseOwnership();
    owner.tell(
        new PutBatch(
            1,
            INFO.id(),
            false,
            Origin.WRITER,
            frames("k", 1),
            kit.<PutReply>createTestProbe().ref()));

    // Each reported termination causes the next round of the claim.
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(() -> claims.stream().anyMatch(claim -> claim.round() > 3));
  }

  /** On a busy machine, each takeover takes longer than a request may wait for it. */
  @Test
  void aTakeoverOutlastsTheRequestThatStartedIt() throws Exception {
    kit.shutdownTestKit();
    startOwner(INFO, "10 ms", "2 s");
    BlockingQueue<Runnable> held = new LinkedBlockingQueue<>();
    claimAnswers = held::add;
    TestProbe<PutReply> replies = kit.createTestProbe(PutReply.class);
    PutBatch put = new PutBatch(1, INFO.id(), false, Origin.WRITER, frames("k", 1), replies.ref());

    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(
            () -> {
              owner.tell(put);
              PutStatus status = replies.receiveMessage(AWAIT_TIMEOUT).statuses()[0];
              held.forEach(Runnable::run);
              return status == PutStatus.STORED;
            });
  }

  /** The owner asks a full replica again and again whether it has capacity. */
  @Test
  void answersOfAFullReplicaDoNotKeepAnIdleOwnerAlive() {
    kit.shutdownTestKit();
    idleAfter = "2 s";
    isFull = true;
    startOwner(INFO, "60 s", "2 s");
    TestProbe<PutReply> replies = kit.createTestProbe(PutReply.class);
    owner.tell(new PutBatch(1, INFO.id(), false, Origin.WRITER, frames("k", 1), replies.ref()));

    assertThat(replies.receiveMessage(AWAIT_TIMEOUT).statuses()).containsExactly(PutStatus.FULL);
    shard.expectMessageClass(ClusterSharding.Passivate.class, AWAIT_TIMEOUT);
  }

  /** On a slow disk, each grant and append takes longer than an owner has for its first claim. */
  @Test
  void slowClaimsIncreaseTheTakeoverTimeout() {
    kit.shutdownTestKit();
    startOwner(INFO, "60 s", "100 ms");
    claimAnswers = CompletableFuture.delayedExecutor(450, TimeUnit.MILLISECONDS)::execute;
    appendAnswers = claimAnswers;
    TestProbe<PutReply> replies = kit.createTestProbe(PutReply.class);
    owner.tell(new PutBatch(1, INFO.id(), false, Origin.WRITER, frames("k", 1), replies.ref()));
    assertThat(replies.receiveMessage(AWAIT_TIMEOUT).statuses()).containsExactly(PutStatus.STORED);
  }

  private static void answer(TableReadRequest ask, long version) {
    List<TableValue> values = List.of(new TableValue(version, new byte[0]));
    ask.replyTo().tell(new TableValues(ask.request(), ReadStatus.OK, values));
  }

  @Test
  void aVersionReplyToAnEarlierOwnershipIsIgnored() throws Exception {
    kit.shutdownTestKit();
    startOwner(TABLE, "60 s", "2 s");
    TestProbe<TableWritten> replies = kit.createTestProbe(TableWritten.class);
    long[] onlyIfAbsent = {TableWrite.ABSENT};
    TableWrite write = new TableWrite(1, TABLE.id(), frames("k", 1), onlyIfAbsent, replies.ref());
    owner.tell(write);
    TableReadRequest before = reads.poll(AWAIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    loseOwnership();
    owner.tell(write);
    TableReadRequest now = reads.poll(AWAIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS);

    answer(before, 2);
    answer(now, 0);

    assertThat(replies.receiveMessage(AWAIT_TIMEOUT).statuses())
        .containsExactly(TableStatus.STORED);
    assertThat(done).containsExactly("k0");
  }
}
