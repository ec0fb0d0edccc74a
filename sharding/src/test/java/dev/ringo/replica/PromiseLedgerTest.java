package dev.ringo.replica;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.CoordinatedShutdown;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.javadsl.Adapter;
import akka.persistence.JournalProtocol;
import akka.persistence.Persistence;
import com.typesafe.config.ConfigFactory;
import dev.ringo.journal.FileJournal;
import dev.ringo.maintenance.repair.ScrubSettings;
import dev.ringo.maintenance.repair.Scrubber;
import dev.ringo.replica.memory.Promises;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Epoch;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node shuts down if its reservations and epoch grants are damaged. */
@Tag("system")
final class PromiseLedgerTest extends ReplicaOnDisk {

  @Override
  public Map<String, String> settings() {
    return Map.of("ringo.journal.open-files", "1");
  }

  private Path promises() {
    return directory.resolve(PromiseLedger.ID);
  }

  private void promiseTwice() {
    ask(Optional.of(new Epoch(5, 1)));
    ask(Optional.of(new Epoch(6, 1)));
  }

  /** Damages more of the first event's trailer than can be repaired. */
  private void damage() throws IOException {
    zero(promises().resolve("data"), 60, 90);
  }

  private List<Path> snapshots() throws IOException {
    try (Stream<Path> files = Files.list(promises())) {
      return files.filter(path -> path.getFileName().toString().startsWith("snapshot-")).toList();
    }
  }

  private void awaitShutdown() {
    Awaitility.await()
        .atMost(LIMIT)
        .untilAsserted(
            () ->
                assertThat(CoordinatedShutdown.get(testKit.system()).getShutdownReason())
                    .hasValueSatisfying(
                        reason ->
                            assertThat(reason.toString())
                                .contains(promises() + " cannot be read")
                                .contains("start the node with an empty one")));
  }

  /** If the node were a member, the cluster could not create any chunk. */
  @Test
  void aNodeThatCannotReadItsPromisesShutsDown() throws IOException {
    promiseTwice();
    stop();
    deleteCommitLog();
    damage();
    start();
    awaitShutdown();
  }

  @Test
  void aNodeWithoutAnyReadablePromiseShutsDown() throws IOException {
    promiseTwice();
    stop();
    deleteCommitLog();
    zero(promises().resolve("data"), 0, 4096);
    start();
    awaitShutdown();
  }

  @Test
  void detectedDamageIsRepairedBeforeTheNextStart() throws IOException {
    promiseTwice();
    damage();
    ScrubSettings settings = new ScrubSettings(Duration.ofDays(7), 1_000_000);
    Scrubber.start(testKit.system(), new NodeReplicas(), Optional.empty(), settings, host);
    Awaitility.await().atMost(LIMIT).until(() -> !snapshots().isEmpty());
    Awaitility.await().atMost(LIMIT).until(() -> Files.exists(promises().resolve("end")));
    stop();
    deleteCommitLog();
    start();
    assertThat(ask(Optional.empty()).promised()).isEqualTo(new Epoch(6, 1));
  }

  @Test
  void aDamagedFirstFrameIsRepairedBeforeTheNextStart() throws IOException {
    promiseTwice();
    zero(promises().resolve("data"), 0, 90);
    ScrubSettings settings = new ScrubSettings(Duration.ofDays(7), 1_000_000);
    Scrubber.start(testKit.system(), new NodeReplicas(), Optional.empty(), settings, host);
    Awaitility.await().atMost(LIMIT).until(() -> Files.exists(promises().resolve("end")));
    // A claim is answered only after its promise is on the disk.
    claim(REPLICA, new Epoch(7, 1));
    stop();
    deleteCommitLog();
    start();
    assertThat(ask(Optional.empty()).promised()).isEqualTo(new Epoch(6, 1));
  }

  /** All promises in a damaged file may have been forgotten since. */
  @Test
  void theFileIsRewrittenAlsoWithoutPromises() {
    host.tell(ReplicaHost.PromisesDamaged.INSTANCE);
    Awaitility.await().atMost(LIMIT).ignoreExceptions().until(() -> !snapshots().isEmpty());
    restart();
    assertThat(ask(Optional.empty()).promised()).isEqualTo(Epoch.NONE);
  }

  /** Only the snapshot had the promises of the deleted events. */
  @Test
  void aNodeMissingTheSnapshotOfDeletedPromisesShutsDown() {
    promiseTwice();
    akka.actor.ActorSystem system = Adapter.toClassic(testKit.system());
    TestProbe<Object> done = testKit.createTestProbe();
    Persistence.get(system)
        .journalFor(FileJournal.ID, ConfigFactory.empty())
        .tell(
            new JournalProtocol.DeleteMessagesTo(
                PromiseLedger.ID, 1, Adapter.toClassic(done.ref())),
            akka.actor.ActorRef.noSender());
    done.receiveMessage(LIMIT);
    restart();
    awaitShutdown();
  }

  @Test
  void aNodeWhoseLedgerIsMissingShutsDown() throws IOException {
    promiseTwice();
    stop();
    Files.delete(directory.resolve(PromiseLedger.ID).resolve("data"));
    start();
    awaitShutdown();
  }

  /** Writes to the directory fail while it is away, as on a full disk. */
  @Test
  void aNodeContinuesWithItsPromisesAfterAWriteThatFailed() throws IOException {
    promiseTwice();
    // The journal may keep one file open: from now on that of the replica.
    claim(REPLICA, new Epoch(7, 1));
    Path away = directory.resolve("away");
    Files.move(promises(), away);
    DomainName other = DomainName.of("other");
    ChunkId chunk = new ChunkInfo(other, 0, 2, false, false, 1).id();
    TestProbe<ReplicaHost.FindReplicaReply> answers = testKit.createTestProbe();
    host.tell(new ReplicaHost.FindReplica(chunk, 1, Optional.of(EPOCH), answers.ref()));
    Awaitility.await()
        .atMost(LIMIT)
        .until(() -> FileJournal.writeFailure(testKit.system()).isPresent());
    Files.move(away, promises());

    assertThat(answers.receiveMessage(LIMIT).answer().promised()).isEqualTo(EPOCH);
    assertThat(CoordinatedShutdown.get(testKit.system()).getShutdownReason()).isEmpty();
  }

  @Test
  void aPromiseAcknowledgedEarlyIsStillPersisted() {
    TestProbe<PromiseLedger.Command> ledger = testKit.createTestProbe();
    PromiseStore keeper = new PromiseStore(new Promises(), Optional.of(ledger.ref()));
    long first = keeper.promise(new Promises.Reserved(CHUNK.id(), EPOCH), () -> {});
    ledger.expectMessageClass(PromiseLedger.Persist.class);
    Promises.Reserved late = new Promises.Reserved(ChunkId.of(0, DomainName.of("late")), EPOCH);
    List<String> steps = new ArrayList<>();
    long second = keeper.promise(late, () -> steps.add("answered"));
    keeper.continueWithoutWaiting(second);
    keeper.onLedgerReply(new PromiseLedger.Persisted(first));
    ledger.expectMessage(new PromiseLedger.Persist(Map.of(second, late)));
    keeper.onLedgerReply(new PromiseLedger.Persisted(second));
    assertThat(steps).containsExactly("answered");
    ledger.expectNoMessage();
  }

  /** No chunk could be created in the whole cluster while one node had a disk like this. */
  @Test
  void aNodeWhoseDiskCannotBeWrittenDoesNotPreventCreations() throws IOException {
    promiseTwice();
    claim(REPLICA, new Epoch(7, 1));
    Path away = directory.resolve("away");
    Files.move(promises(), away);
    ChunkId chunk = ChunkId.of(0, DomainName.of("other"));
    TestProbe<ReplicaHost.FindReplicaReply> answers = testKit.createTestProbe();
    host.tell(new ReplicaHost.FindReplica(chunk, 1, Optional.of(EPOCH), answers.ref()));
    // A resent request is neither written nor answered again while its promise waits for the disk.
    host.tell(new ReplicaHost.FindReplica(chunk, 1, Optional.of(EPOCH), answers.ref()));
    ChunkId third = ChunkId.of(0, DomainName.of("third"));
    host.tell(new ReplicaHost.FindReplica(third, 2, Optional.of(EPOCH), answers.ref()));
    assertThat(answers.receiveSeveralMessages(2, LIMIT))
        .allSatisfy(answered -> assertThat(answered.answer().promised()).isEqualTo(EPOCH))
        .extracting(ReplicaHost.FindReplicaReply::survey)
        .containsExactlyInAnyOrder(1L, 2L);
    assertThat(FileJournal.writeFailure(testKit.system())).isPresent();
    Files.move(away, promises());
  }
}
