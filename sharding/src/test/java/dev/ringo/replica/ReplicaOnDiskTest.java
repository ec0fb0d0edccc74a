package dev.ringo.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import dev.ringo.format.BlobRef;
import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.format.ValueDigest;
import dev.ringo.format.file.ChunkFile;
import dev.ringo.format.file.Disk;
import dev.ringo.journal.FileJournal;
import dev.ringo.journal.StagedEvents;
import dev.ringo.replica.Replica.ClaimReply;
import dev.ringo.replica.host.ReplicaHost;
import dev.ringo.replica.host.ReplicaHost.ClaimReplica;
import dev.ringo.replica.host.ReplicaHost.DropReplica;
import dev.ringo.replica.read.ReplicaReader;
import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replica.store.StoreHealth;
import dev.ringo.replication.Batch;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.Protocol;
import dev.ringo.replication.Protocol.Claim;
import dev.ringo.replication.Protocol.ClaimRefused;
import dev.ringo.replication.Protocol.Granted;
import dev.ringo.replication.Protocol.ReplicaGone;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaLog;
import dev.ringo.storage.blob.BlobFiles;
import dev.ringo.storage.log.PersistedEvent;
import dev.ringo.storage.log.StoredLog;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The state of a node on disk after a restart. */
@Order(3)
@Tag("system")
final class ReplicaOnDiskTest extends ReplicaOnDisk {

  @Override
  public Map<String, String> settings() {
    return Map.of("akka.actor.testkit.typed.filter-leeway", "60s");
  }

  @Test
  void itRecoversItsStateAndContinues() {
    append(EPOCH, 0, entry("a", "1"), entry("b", "2"), entry("a", "3"));
    assertThat(valuesOf("a")).containsExactly("1", "3");

    restart();
    PublishedReplica answer = find().orElseThrow();
    assertThat(answer.replica()).isEqualTo(REPLICA);
    assertThat(answer.promised()).isEqualTo(EPOCH);
    assertThat(valuesOf("a")).containsExactly("1", "3");
    assertThat(claim(REPLICA, new Epoch(2, 9)).reply()).isInstanceOf(ClaimRefused.class);

    append(new Epoch(4, 7), 3, entry("a", "4"));
    restart();
    find();
    assertThat(valuesOf("a")).containsExactly("1", "3", "4");
    assertThat(published.get(CHUNK.id()).stored().entries()).isEqualTo(4);
  }

  @Test
  void itServesReadsAloneOnceItKnowsTheCommitIndex() {
    append(EPOCH, 0, entry("a", "1"), entry("a", "2"));
    assertThat(canServeWithoutOwner()).isFalse();
    tellCommitted(EPOCH, 2, 1);
    assertThat(read(Optional.empty(), "a").frames()).hasSize(1);

    restart();
    find();
    assertThat(canServeWithoutOwner()).isFalse();
    tellCommitted(new Epoch(4, 7), 2, 2);
    assertThat(read(Optional.empty(), "a").frames()).hasSize(2);
    assertThat(canServeWithoutOwner()).isTrue();
    metadata.put(FakeMetadata.active(CHUNK, EPOCH, List.of(), REPLICA));
    assertThat(canServeWithoutOwner()).as("out of sync").isFalse();
  }

  private ActorRef<ClaimReply> nobody() {
    return testKit.<ClaimReply>createTestProbe().ref();
  }

  @Test
  void aReplicaCanBeCreatedAfterAFailedFirstWrite() throws IOException {
    Path inTheWay = Files.createFile(directory.resolve(CHUNK.id().directoryName()));
    host.tell(new ClaimReplica(claimOf(CHUNK, REPLICA, EPOCH), nobody()));
    Awaitility.await()
        .atMost(LIMIT)
        .until(() -> FileJournal.writeFailure(testKit.system()).isPresent());
    Files.delete(inTheWay);

    Epoch next = new Epoch(4, 7);
    assertThat(find()).isEmpty();
    assertThat(claim(REPLICA, next).reply()).isInstanceOf(Granted.class);
    assertThat(FileJournal.writeFailure(testKit.system())).isEmpty();
  }

  /** Otherwise the node would not compare its other replicas with those of others. */
  @Test
  void aReplicaThatTheDiskCannotReadIsNotWaitedForAfterAStart() throws IOException {
    append(EPOCH, 0, entry("a", "1"));
    stop();
    Path data = directory.resolve(CHUNK.id().directoryName()).resolve("data");
    Files.delete(data);
    // Reading a directory as a file fails.
    Files.createDirectory(data);
    start();
    assertUnreadable();
  }

  @Test
  void entriesThatWereTruncatedStayTruncated() {
    append(EPOCH, 0, entry("a", "1"), entry("a", "never committed"), entry("a", "nor this"));
    append(new Epoch(4, 7), 1, entry("a", "2"));
    assertThat(valuesOf("a")).containsExactly("1", "2");

    restart();
    find();
    assertThat(valuesOf("a")).containsExactly("1", "2");
    assertThat(published.get(CHUNK.id()).stored().entries()).isEqualTo(2);
  }

  @Test
  void truncatedEntriesAreQuarantinedUntilTheirChunkIsRemoved() throws IOException {
    append(EPOCH, 0, entry("a", "committed"), entry("a", "in doubt"));
    append(new Epoch(4, 7), 1, entry("a", "2"));
    TailQuarantine.deleteRemoved(directory, chunk -> false);

    Path tail = directory.toFile().listFiles((in, name) -> name.startsWith("damaged."))[0].toPath();
    assertThat(Files.readString(tail.resolve("data"), StandardCharsets.ISO_8859_1))
        .contains("in doubt")
        .doesNotContain("committed");
    try (ChunkFile file = ChunkFile.read(tail, bytes -> {})) {
      assertThat(file.log().log().last()).isEqualTo(1);
    }
    assertThat(BlobFiles.hasQuarantinedReplica(data().getParent())).isFalse();
    TailQuarantine.deleteRemoved(directory, CHUNK::equals);
    assertThat(tail).doesNotExist();
  }

  @Test
  void aTailKeepsOnlyItsOwnLargeValuesUntilItsChunkIsRemoved() throws IOException {
    append(EPOCH, 0, entry("a", "1"));
    ValueDigest digest = new ValueDigest();
    digest.add(StandardCharsets.UTF_8.encode("large"));
    BlobRef blob = digest.describe(EntryId.at(1_000));
    files.link(
        files.fileOf(CHUNK.id(), blob.name()),
        Files.writeString(directory.resolve("upload"), "large"));
    assertThat(files.holds(CHUNK.id(), blob)).isTrue();
    Files.writeString(files.fileOf(CHUNK.id(), "value-1-00000002"), "orphan");
    ByteArrayOutputStream entry = new ByteArrayOutputStream();
    entry.writeBytes(blob.metadataFrame());
    entry.writeBytes(blob.frame(EntryId.at(1_000), new byte[] {'a'}));
    append(EPOCH, 1, entry.toByteArray());
    append(new Epoch(4, 7), 1, entry("a", "2"));

    files.deleteUnreferenced(CHUNK.id(), LocalReplicaInventory::blobNamesIn);
    assertThat(BlobFiles.blobsIn(data().getParent())).isEmpty();
    Path tail = directory.toFile().listFiles((in, name) -> name.startsWith("damaged."))[0].toPath();
    assertThat(tail.resolve(blob.name())).hasContent("large");

    TailQuarantine.deleteRemoved(directory, CHUNK::equals);
    assertThat(tail).doesNotExist();
  }

  @Test
  void aHalfWrittenTailIsDeletedAtTheNextStart() throws IOException {
    Path tail = Files.createDirectory(directory.resolve("damaged." + CHUNK.id() + ".1-tail"));
    Files.writeString(tail.resolve("data" + Disk.TEMP_SUFFIX), "secret");
    restart();
    find();
    assertThat(tail).isEmptyDirectory();
  }

  @Test
  void theLastCommitIsRememberedAfterARestart() {
    append(EPOCH, 0, entry("a", "1"), entry("a", "2"), entry("a", "in doubt"));
    tellCommitted(EPOCH, 3, 2);
    restart();

    assertThat(((Granted) claim(REPLICA, new Epoch(4, 7)).reply()).committed()).isEqualTo(2);
    assertThat(published.get(CHUNK.id()).everCommitted()).isEqualTo(2);
  }

  @Test
  void aDroppedReplicaIsNeverRecreatedAndAnotherOneIs() {
    append(EPOCH, 0, entry("a", "1"));
    host.tell(new DropReplica(REPLICA, CHUNK.id(), EPOCH));
    testKit
        .createTestProbe()
        .awaitAssert(
            LIMIT,
            () -> {
              assertThat(claim(REPLICA, new Epoch(4, 1)).reply()).isInstanceOf(ReplicaGone.class);
              return null;
            });

    restart();
    assertThat(claim(REPLICA, new Epoch(5, 1)).reply()).isInstanceOf(ReplicaGone.class);
    assertThat(find()).isEmpty();
    assertThat(claim(new Claim(new ReplicaId(NODE, 1, 2), new Epoch(2, 1), CHUNK, true)).reply())
        .isInstanceOf(ClaimRefused.class);
    assertThat(claim(new ReplicaId(NODE, 1, 2), new Epoch(5, 1)).reply())
        .isInstanceOf(Granted.class);
    assertThat(published.get(CHUNK.id()).log().last()).isZero();
  }

  @Test
  void aFailedDeletionIsRetriedSoThatTheReplicaCanBeReplaced() throws IOException {
    append(EPOCH, 0, entry("a", "1"));
    Path obstacle = directory.resolve("rdomain-" + CHUNK.id()).resolve("index");
    Files.createDirectories(obstacle.resolve("any"));
    host.tell(new DropReplica(REPLICA, CHUNK.id(), EPOCH));
    Awaitility.await()
        .atMost(LIMIT)
        .until(
            () ->
                jobs.statuses().stream()
                    .anyMatch(it -> it.name().equals("deletion") && it.failed() == 1));
    Files.delete(obstacle.resolve("any"));
    Files.delete(obstacle);

    assertThat(claim(new ReplicaId(NODE, 1, 2), new Epoch(5, 1)).reply())
        .isInstanceOf(Granted.class);
    assertThat(published.get(CHUNK.id()).log().last()).isZero();
  }

  @Test
  void aReplicaWhoseFilesWereLostIsNeverRecreatedAndAnotherOneIs() throws IOException {
    append(EPOCH, 0, entry("a", "1"));
    stop();
    Path lost = directory.resolve("rdomain-" + CHUNK.id());
    Files.delete(lost.resolve("data"));
    Files.delete(lost.resolve("info"));
    Files.delete(lost.resolve("heads"));
    Files.delete(lost);

    start();
    assertThat(claim(REPLICA, new Epoch(9, 1)).reply()).isInstanceOf(ReplicaGone.class);
    assertThat(claim(new ReplicaId(NODE, 1, 2), new Epoch(9, 1)).reply())
        .isInstanceOf(Granted.class);
  }

  @Test
  void aReplicaThatStoppedBeforeItClosedNeedsNoFurtherAppend() throws IOException {
    claim(REPLICA, EPOCH);
    List<Batch> end =
        List.of(
            new Batch(EPOCH, 1, 1, Batch.Kind.SEAL, Frame.control(Frame.SEAL, new byte[0])),
            new Batch(EPOCH, 2, 1, Batch.Kind.NEXT, Frame.control(Frame.NEXT, new byte[0])));
    StagedEvents staged = new StagedEvents(testKit.system(), CHUNK.id().directoryName());
    staged.append(new PersistedEvent(new ReplicaLog.Appended(0, end, 2)));
    staged.sync();
    staged.install().toCompletableFuture().join();
    restart();
    // An owner sends nothing to a replica that grants this commit index.
    assertThat(((Granted) claim(REPLICA, EPOCH).reply()).committed()).isEqualTo(2);
    claim(REPLICA, EPOCH);
    assertThat(published.get(CHUNK.id()).isClosed()).isTrue();
  }

  /** Damages several bytes of the event's trailer, which is needed to read the event. */
  @Test
  void aReplicaThatCannotBeReadIsLeftUntilItMayBeQuarantined() throws IOException {
    append(EPOCH, 0, entry("a", "the first"), entry("b", "the second"), entry("c", "the third"));
    for (int at = 16; at < 40; at += 5) {
      damage("the second", at);
    }
    start();
    TestProbe<Object> nothing = testKit.createTestProbe();
    host.tell(new ReplicaHost.FindReplica(CHUNK.id(), nothing.ref().narrow()));
    assertThat(claim(REPLICA, EPOCH).reply()).isInstanceOf(Protocol.ReplicaDamaged.class);
    nothing.expectNoMessage(Duration.ofMillis(300));

    Path replica = directory.resolve("rdomain-" + CHUNK.id());
    Path value = Files.writeString(replica.resolve("value-1-00000002"), "may be the last there is");
    host.tell(new ReplicaHost.QuarantineReplica(CHUNK.id()));
    Awaitility.await()
        .atMost(LIMIT)
        .until(() -> claim(REPLICA, new Epoch(9, 1)).reply() instanceof ReplicaGone);
    assertThat(directory.toFile().list()).anyMatch(name -> name.startsWith("damaged."));
    assertThat(replica.toFile().list()).containsExactly("value-1-00000002");
    assertThatThrownBy(() -> LocalReplicaInventory.blobNamesIn(replica))
        .hasMessageContaining("quarantined");

    // The first attempt to write the next replica fails.
    Path inTheWay = Files.createDirectories(replica.resolve("info").resolve("any"));
    ReplicaId next = new ReplicaId(NODE, 1, 2);
    host.tell(new ClaimReplica(claimOf(CHUNK, next, new Epoch(9, 1)), nobody()));
    Awaitility.await()
        .atMost(LIMIT)
        .until(() -> FileJournal.writeFailure(testKit.system()).isPresent());
    Files.delete(inTheWay);
    Files.delete(inTheWay.getParent());
    ReplicaId last = new ReplicaId(NODE, 1, 3);
    assertThat(claim(last, new Epoch(9, 2)).reply()).isInstanceOf(Granted.class);

    assertThat(value).hasContent("may be the last there is");
    assertThatThrownBy(() -> LocalReplicaInventory.blobNamesIn(replica))
        .hasMessageContaining("quarantined");
    restart();
    assertThat(find().orElseThrow().replica()).isEqualTo(last);
  }

  private Path data() {
    return directory.resolve(CHUNK.id().directoryName()).resolve("data");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 48})
  void aReplicaWithoutAnyReadableEventIsNotMistakenForAnEmptyOne(int from) throws IOException {
    append(EPOCH, 0, entry("a", "1"));
    Path value = Files.writeString(data().resolveSibling("value-1-00000002"), "the last one");
    stop();
    deleteSecondCopies();
    zero(data(), from, 4096);
    start();
    assertUnreadable();
    assertThat(value).exists();
  }

  @Test
  void theDamagedFileOfADroppedReplicaIsReplacedAfterItsQuarantine() throws IOException {
    append(EPOCH, 0, entry("a", "1"));
    // The node stops before it has deleted the directory.
    FileJournal.deleteUpTo(testKit.system(), CHUNK.id().directoryName(), Long.MAX_VALUE)
        .toCompletableFuture()
        .join();
    stop();
    deleteSecondCopies();
    zero(data(), 0, 4096);
    start();
    assertUnreadable();
    host.tell(new ReplicaHost.QuarantineReplica(CHUNK.id()));
    assertThat(find()).isEmpty();
    assertThat(claim(new ReplicaId(NODE, 1, 2), new Epoch(5, 1)).reply())
        .isInstanceOf(Granted.class);
  }

  @Test
  void aReplicaThatCannotBeReadAfterAFailedWriteDoesNotCountUntilItCan() throws IOException {
    append(EPOCH, 0, entry("a", "1"));
    restart();
    find();
    StoreHealth health = Standalone.of(testKit.system()).health();
    assertThat(health.unread(published::containsKey)).isEmpty();
    Path away = Files.move(data(), directory.resolve("away"));
    host.tell(new ClaimReplica(claimOf(CHUNK, REPLICA, new Epoch(4, 7)), nobody()));
    Awaitility.await().atMost(LIMIT).until(() -> health.unread(published::containsKey).size() == 1);
    assertThat(published).isEmpty();

    Files.move(away, data());
    assertThat(find()).isPresent();
    assertThat(valuesOf("a")).containsExactly("1");
    assertThat(health.unread(published::containsKey)).isEmpty();
  }

  @Test
  void aWrongByteInATrailerIsRepairedWhenARunningNodeReadsTheFileAgain() throws IOException {
    append(EPOCH, 0, entry("a", "1"));
    int first = (int) Files.size(data());
    append(EPOCH, 1, entry("a", "2"), entry("a", "3"));
    byte[] whole = Files.readAllBytes(data());
    // The last bytes of two trailers.
    zero(data(), first - 1, first);
    zero(data(), whole.length - 1, whole.length);
    StoredLog before = published.get(CHUNK.id()).stored();
    host.tell(new ReplicaHost.Reload(CHUNK.id()));
    Awaitility.await()
        .atMost(LIMIT)
        .until(() -> published.values().stream().anyMatch(replica -> replica.stored() != before));
    assertThat(valuesOf("a")).containsExactly("1", "2", "3");
    assertThat(data()).hasBinaryContent(whole);
  }

  @Test
  void aDamagedValueIsNotReturnedAndTheOthersAre() throws IOException {
    append(EPOCH, 0, entry("a", "the first"), entry("b", "the second"), entry("c", "the third"));
    damage("the second");

    start();
    find();
    assertThat(valuesOf("a")).containsExactly("the first");
    assertThat(read("b").status()).isEqualTo(ReadStatus.DAMAGED);
    assertThat(valuesOf("c")).containsExactly("the third");
    assertThat(published.get(CHUNK.id()).stored().isDamaged()).isTrue();
    append(new Epoch(4, 7), 3, entry("c", "the fourth"));
    assertThat(valuesOf("c")).containsExactly("the third", "the fourth");
  }

  @Test
  void anEntryWithALostKeyMayBelongToAnyKey() throws IOException {
    append(EPOCH, 0, entry("a", "the first"), entry("key of the second", "2"), entry("c", "3"));
    // The damage is in the header, whose CRC covers the length of the key.
    damage("key of the second", -5);

    start();
    assertThat(find()).isPresent();
    assertThat(published.get(CHUNK.id()).log().last()).isEqualTo(3);
    assertThat(read("a").status()).isEqualTo(ReadStatus.DAMAGED);
    assertThat(read("c").status()).isEqualTo(ReadStatus.DAMAGED);
    assertThat(published.get(CHUNK.id()).stored().read(3, 3, 1_000)).hasSize(1);
  }

  private List<Batch> fetch(long from) {
    PublishedReplica replica = published.get(CHUNK.id());
    return ReplicaReader.batches(
        replica, new ReplicaReader.Fetch(REPLICA, CHUNK.id(), from, 3, null));
  }

  /** The entry that blocks another replica's catch-up is reported until it is repaired. */
  @Test
  void itReportsTheEntryThatBlocksReplication() throws IOException {
    append(EPOCH, 0, entry("a", "the first"), entry("b", "the second"), entry("c", "the third"));
    Path data = directory.resolve("rdomain-" + CHUNK.id()).resolve("data");
    byte[] before = Files.readAllBytes(data);
    damage("the second");
    start();
    find();
    StoredLog log = published.get(CHUNK.id()).stored();
    assertThat(fetch(1)).extracting(Batch::last).containsExactly(1L);
    assertThat(log.blockedAt()).isZero();
    assertThat(fetch(2)).isEmpty();
    assertThat(log.blockedAt()).isEqualTo(2);
    assertThat(StoreHealth.blocked(published.values()))
        .containsExactly("chunk 0 of d cannot be replicated past entry 2, which is damaged");
    Files.write(data, before);
    log.check(2, 2);
    assertThat(log.blockedAt()).isZero();
    assertThat(StoreHealth.blocked(published.values())).isEmpty();
    assertThat(fetch(2)).extracting(Batch::last).containsExactly(3L);
  }
}
