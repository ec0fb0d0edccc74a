package dev.ringo.replica.blob;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import dev.ringo.format.BlobRef;
import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.replica.FaultyDisk;
import dev.ringo.replica.blob.BlobHost.Outcome;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.rpc.DataTransport;
import dev.ringo.storage.blob.BlobFiles;
import dev.ringo.storage.blob.IncomingBlob;
import dev.ringo.storage.blob.SpooledBlob;
import dev.ringo.storage.blob.StagedBlobs;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The work of an upload through node 1 to a replica on node 2. */
@Tag("system")
final class BlobPushTest extends NodesWithBlobs {
  private static final EntryId UPLOAD = new EntryId(7);

  private final FaultyDisk gatewayDisk = new FaultyDisk();
  private final FaultyDisk replicaDisk = new FaultyDisk();
  private final byte[] bytes = random(4 * BLOCK + 17);
  private BlobFiles gateway;
  private BlobFiles replica;
  private IncomingBlob upload;
  private int spooledBlocks;

  @BeforeEach
  void startUpload() throws IOException {
    gateway = start(1, gatewayDisk);
    replica = start(2, replicaDisk);
    BlobPusher pusher = new BlobPusher(DataTransport.get(testKit.system()), nodes);
    upload = gateway.receive(UPLOAD, pusher.push(UPLOAD, () -> List.of(node(2))));
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().atMost(LIMIT).until(condition);
  }

  private void sendBody() throws IOException {
    for (int from = 0; from < bytes.length; from += 10_000) {
      upload.add(ByteBuffer.wrap(bytes, from, Math.min(10_000, bytes.length - from)));
    }
  }

  /** The gateway reads each block once to push it, and again if it is pulled. */
  private long pulledBlocks() {
    return gatewayDisk.reads.get() - spooledBlocks;
  }

  private void stageBody() throws IOException {
    sendBody();
    await(() -> replicaDisk.writes.get() == 4);
  }

  private void assertIsPulled(BlobRef value, byte[] expected) throws IOException {
    spooledBlocks = value.blockCount();
    assertThat(pull(2, value, node(1))).isEqualTo(Outcome.COMPLETE);
    assertThat(Arrays.mismatch(Files.readAllBytes(path(replica, value)), expected)).isEqualTo(-1);
    assertThat(replica.incoming()).isEmptyDirectory();
    assertThat(replicaDisk.closes).hasValue(replicaDisk.opens.get());
  }

  @Test
  void eachNodeOpensOneFileAndNoBlockIsPulled() throws IOException {
    new BlobFiles(replica.incoming().getParent()).unchecked().setOpen(CHUNK, true, Runnable::run);
    stageBody();
    BlobRef value = upload.finish().value();
    assertThat(value.crc()).isEqualTo(Frame.crcOf(bytes));
    assertThat(replica.holds(CHUNK, value)).isFalse();

    assertIsPulled(value, bytes);
    assertThat(gatewayDisk.opens).hasValue(1);
    assertThat(gatewayDisk.reads).as("once to push each block").hasValue(value.blockCount());
    assertThat(replicaDisk.opens).hasValue(1);
    assertThat(replicaDisk.writes).hasValue(5);
    assertThat(replicaDisk.reads).hasValue(0);
    assertThat(replicaDisk.fileSyncs).hasValue(1);
    assertThat(replicaDisk.forced()).containsExactly(replica.directoryOf(CHUNK));
  }

  @Test
  void onlyAWrongBlockIsPulled() throws IOException {
    stageBody();
    replica.staged().write(UPLOAD, 2, new byte[BLOCK], Runnable::run);
    replica.staged().write(UPLOAD, 9, new byte[BLOCK], Runnable::run);

    assertIsPulled(upload.finish().value(), bytes);
    assertThat(pulledBlocks()).isEqualTo(1);
  }

  @Test
  void noStagedBlockCountsAfterAFailedSync() throws IOException {
    stageBody();
    replicaDisk.failsNextFileSync.set(true);
    for (int i = 0; i < 32; i++) {
      replica.staged().write(UPLOAD, 0, Arrays.copyOf(bytes, BLOCK), Runnable::run);
    }

    BlobRef value = upload.finish().value();
    Awaitility.await().atMost(LIMIT).untilFalse(replicaDisk.failsNextFileSync);
    assertThat(pull(2, value, node(1))).isEqualTo(Outcome.NO_SPACE);
    assertIsPulled(value, bytes);
    assertThat(pulledBlocks()).isEqualTo(5);
  }

  @Test
  void aNodeThatMissedThePushPullsAllBlocksFromOneOpenFile() throws IOException {
    var host = hosts.remove(node(2));
    sendBody();
    SpooledBlob spooled = upload.finish();
    hosts.put(node(2), host);
    Runnable close = gateway.keepOpen(spooled);

    assertIsPulled(spooled.value(), bytes);
    close.run();
    assertThat(pulledBlocks()).isEqualTo(5);
    assertThat(gatewayDisk.opens).as("to write and to read").hasValue(2);
    assertThat(gatewayDisk.closes).hasValue(2);
  }

  @Test
  void aStalledNodeGetsOneWindowAndPullsTheRest() throws IOException {
    TestProbe<BlobHost.Command> stalled = testKit.createTestProbe();
    ActorRef<BlobHost.Command> host = hosts.put(node(2), stalled.ref());
    byte[] large = random((BlobPusher.WINDOW + 3) * BLOCK);
    upload.add(ByteBuffer.wrap(large));
    stalled.ref().tell(BlobHost.ExpireUploads.INSTANCE);
    stalled.receiveSeveralMessages(BlobPusher.WINDOW, LIMIT).forEach(host::tell);
    stalled.expectMessage(LIMIT, BlobHost.ExpireUploads.INSTANCE);
    hosts.put(node(2), host);
    await(() -> replicaDisk.writes.get() == BlobPusher.WINDOW);

    assertIsPulled(upload.finish().value(), large);
    assertThat(pulledBlocks()).isEqualTo(3);
  }

  @Test
  void repliesReopenTheWindow() throws IOException {
    await(
        () -> {
          sendBody();
          return replicaDisk.writes.get() > BlobPusher.WINDOW;
        });
    upload.drop();
    await(replica.staged()::isEmpty);
  }

  @Test
  void aBrokenUploadLeavesNoFile() throws IOException {
    TestProbe<BlobHost.Command> link = testKit.createTestProbe();
    ActorRef<BlobHost.Command> host = hosts.put(node(2), link.ref());
    sendBody();
    upload.drop();
    link.receiveSeveralMessages(4, LIMIT).forEach(host::tell);
    host.tell(link.expectMessageClass(BlobHost.DiscardUpload.class, LIMIT));

    await(() -> replicaDisk.closes.get() == 1);
    assertThat(replica.incoming()).isEmptyDirectory();
    assertThat(gateway.incoming()).isEmptyDirectory();
    assertThat(replica.directoryOf(CHUNK)).doesNotExist();
  }

  @Test
  void theUploadOfALostGatewayExpires() throws IOException {
    stageBody();
    replica.staged().discardIdle(Runnable::run);
    assertThat(replica.incoming()).isNotEmptyDirectory();

    hosts.get(node(2)).tell(BlobHost.ExpireUploads.INSTANCE);
    await(replica.staged()::isEmpty);
    assertThat(replica.incoming()).isEmptyDirectory();
  }

  @Test
  void anErasureDeletesStagedBlocksWithoutFailingTheirUpload() throws IOException {
    stageBody();
    replica.eraseSpools((domain, entry) -> false);
    assertThat(replica.incoming()).isEmptyDirectory();

    assertIsPulled(upload.finish().value(), bytes);
  }

  @Test
  void openFilesAndQueuedBlocksAreBounded() throws IOException {
    for (int id = 0; id <= StagedBlobs.MAX_UPLOADS; id++) {
      replica.staged().write(new EntryId(id), 0, new byte[1], Runnable::run);
    }
    assertThat(replicaDisk.opens).hasValue(StagedBlobs.MAX_UPLOADS);

    List<Runnable> stalledDisk = new ArrayList<>();
    for (int id = 0; id < StagedBlobs.MAX_UPLOADS; id++) {
      replica.staged().write(new EntryId(id), 0, new byte[1], stalledDisk::add);
    }
    assertThat(stalledDisk).hasSize(StagedBlobs.MAX_QUEUED_BLOCKS);
    replica.eraseSpools((domain, entry) -> false);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anAbandonedBlobIsDeletedAfterItsPullUnlessAnEntryNeedsIt(boolean hasEntry)
      throws IOException {
    BlobRef value = receive(gateway, random(BLOCK)).value();
    TestProbe<BlobHost.Command> link = testKit.createTestProbe();
    ActorRef<BlobHost.Command> source = hosts.put(node(1), link.ref());
    TestProbe<BlobHost.Pulled> pulled = testKit.createTestProbe();
    ActorRef<BlobHost.Command> host = hosts.get(node(2));
    host.tell(
        new BlobHost.Pull(CHUNK, List.of(), value, List.of(node(1)), true, false, pulled.ref()));
    host.tell(
        new BlobHost.Pull(CHUNK, List.of(), value, List.of(), !hasEntry, false, pulled.ref()));
    host.tell(new BlobHost.Abandon(value.name()));
    source.tell(link.receiveMessage(LIMIT));

    assertThat(pulled.receiveMessage(LIMIT).outcome()).isEqualTo(Outcome.COMPLETE);
    assertThat(BlobFiles.blobsIn(replica.directoryOf(CHUNK))).hasSize(hasEntry ? 1 : 0);
  }

  @Test
  void aBlobIsNotSentAgainIfItsEntryGoesToTheNextChunk() throws IOException {
    stageBody();
    BlobRef value = upload.finish().value();
    ChunkId sealed = ChunkId.of(1, DomainName.of("d"));
    TestProbe<BlobHost.Pulled> pulled = testKit.createTestProbe();
    hosts
        .get(node(2))
        .tell(new BlobHost.Pull(sealed, List.of(), value, List.of(), true, false, pulled.ref()));
    pulled.receiveMessage(LIMIT);

    assertIsPulled(value, bytes);
    assertThat(replicaDisk.writes).hasValue(5);
  }
}
