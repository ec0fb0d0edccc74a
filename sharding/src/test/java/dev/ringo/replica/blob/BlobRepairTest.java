package dev.ringo.replica.blob;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.stream.javadsl.Sink;
import akka.util.ByteString;
import dev.ringo.format.BlobRef;
import dev.ringo.format.EntryId;
import dev.ringo.replica.FaultyDisk;
import dev.ringo.replica.blob.BlobHost.BlockRead;
import dev.ringo.replica.blob.BlobHost.Check;
import dev.ringo.replica.blob.BlobHost.Outcome;
import dev.ringo.replica.blob.BlobHost.ReadBlock;
import dev.ringo.ring.NodeId;
import dev.ringo.rpc.DataTransport;
import dev.ringo.storage.blob.BlobFiles;
import dev.ringo.storage.blob.IncomingBlob;
import dev.ringo.storage.blob.SpooledBlob;
import dev.ringo.throttle.HedgeBudget;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The repair of damaged values, whose intact parts can be read meanwhile. */
@Tag("system")
final class BlobRepairTest extends NodesWithBlobs {

  private CompletionStage<ByteString> stream(
      BlobRef value, long from, long to, NodeId... replicas) {
    return new BlobReader(
            DataTransport.get(testKit.system()), nodes, new HedgeBudget(testKit.system()))
        .stream(CHUNK, value, List.of(replicas), List.of(replicas)::contains, from, to)
            .runWith(Sink.fold(ByteString.emptyByteString(), ByteString::concat), testKit.system());
  }

  private static ByteString end(CompletionStage<ByteString> stream) throws Exception {
    return stream.toCompletableFuture().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
  }

  /** Damages a block in the replica of a node. */
  private static void damage(BlobFiles files, BlobRef value, int block) throws IOException {
    byte[] bytes = Files.readAllBytes(path(files, value));
    bytes[block * BLOCK + 11] ^= 2;
    Files.write(path(files, value), bytes);
  }

  /** A scrub or a read found the entry before its erasure, which another node has yet to do. */
  @Test
  void anErasedValueIsNotRepaired() throws Exception {
    BlobFiles first = start(1);
    BlobFiles second = start(2);
    BlobRef value = receive(first, random(BLOCK)).value();
    assertThat(pull(2, value)).isEqualTo(Outcome.COMPLETE);

    second.delete(CHUNK, value.name());
    assertThat(check(2, value)).isEqualTo(BlobHost.State.INTACT);
    assertThat(path(second, value)).doesNotExist();
  }

  @Test
  void twoReplicasThatAreDamagedInDifferentBlocksRepairEachOther() throws Exception {
    byte[] bytes = random(6 * BLOCK);
    BlobFiles first = start(1);
    BlobFiles second = start(2);
    SpooledBlob spooled = receive(first, bytes);
    BlobRef value = spooled.value();
    assertThat(pull(1, value)).isEqualTo(Outcome.COMPLETE);
    assertThat(pull(2, value)).isEqualTo(Outcome.COMPLETE);
    spooled.delete();
    damage(first, value, 1);
    damage(second, value, 4);
    first.markPartial(CHUNK, value);
    second.markPartial(CHUNK, value);

    assertThat(end(stream(value, 0, value.length())).toArray()).isEqualTo(bytes);
    assertThat(check(1, value)).isEqualTo(BlobHost.State.REPAIRED);
    assertThat(check(2, value)).isEqualTo(BlobHost.State.REPAIRED);
    assertThat(Files.readAllBytes(path(first, value))).isEqualTo(bytes);
    assertThat(Files.readAllBytes(path(second, value))).isEqualTo(bytes);
  }

  @Test
  void anUnreadableBlockIsRepaired() throws Exception {
    byte[] bytes = random(3 * BLOCK);
    BlobFiles first = start(1);
    FaultyDisk disk = new FaultyDisk();
    BlobFiles second = start(2, disk);
    BlobRef value = receive(first, bytes).value();
    assertThat(pull(2, value)).isEqualTo(Outcome.COMPLETE);

    disk.refuseToRead(BLOCK);
    assertThat(check(2, value)).isEqualTo(BlobHost.State.REPAIRED);
    assertThat(Files.readAllBytes(path(second, value))).isEqualTo(bytes);
    assertThat(disk.isUnreadable(BLOCK)).isFalse();
    assertThat(check(2, value)).isEqualTo(BlobHost.State.INTACT);

    // If a file cannot be opened, its state is unknown, and it stays.
    disk.refuseToOpen(true);
    assertThat(check(2, value)).isEqualTo(BlobHost.State.DAMAGED);
    assertThat(second.holds(CHUNK, value)).isTrue();
    disk.refuseToOpen(false);
    assertThat(check(2, value)).isEqualTo(BlobHost.State.INTACT);
  }

  @Test
  void aReadTriggersRepairOfAnUnreadableBlob() throws Exception {
    byte[] bytes = random(2 * BLOCK);
    BlobFiles first = start(1);
    FaultyDisk disk = new FaultyDisk();
    BlobFiles second = start(2, disk);
    BlobRef value = receive(first, bytes).value();
    assertThat(pull(2, value)).isEqualTo(Outcome.COMPLETE);
    disk.refuseToRead(BLOCK);

    assertThat(end(stream(value, 0, value.length(), node(2))).toArray()).isEqualTo(bytes);
    testKit
        .createTestProbe()
        .awaitAssert(
            LIMIT,
            () -> {
              assertThat(disk.isUnreadable(BLOCK)).isFalse();
              assertThat(second.holds(CHUNK, value)).isTrue();
              return null;
            });
  }

  @Test
  void aValueThatTheDiskHasNoSpaceForIsNotBegun() throws Exception {
    FaultyDisk disk = new FaultyDisk();
    BlobFiles second = start(2, disk);
    BlobRef value = receive(start(1), random(3 * BLOCK)).value();
    disk.leave(RESERVE * 3 / 4 + 3 * BLOCK - 1);
    assertThat(pull(2, value)).isEqualTo(Outcome.NO_SPACE);
    assertThat(BlobFiles.blobsIn(second.directoryOf(CHUNK))).isEmpty();
    disk.leave(RESERVE * 3 / 4 + 3 * BLOCK);
    assertThat(pull(2, value)).isEqualTo(Outcome.COMPLETE);

    // The intact blocks are reused, and only the others need space.
    damage(second, value, 1);
    disk.leave(RESERVE * 3 / 4);
    assertThat(check(2, value)).isEqualTo(BlobHost.State.DAMAGED);
    BlobFiles.Block block = second.readBlock(CHUNK, List.of(), value.name(), 0, BLOCK);
    assertThat(block.bytes()).hasSize(BLOCK);
    assertThat(block.partial()).isTrue();
    disk.leave(RESERVE * 3 / 4 + BLOCK);
    assertThat(check(2, value)).isEqualTo(BlobHost.State.REPAIRED);
  }

  /** The logs of replicas need the rest of the disk. */
  @Test
  void valuesThatArriveTogetherLeaveTheReserveFree() throws Exception {
    FaultyDisk disk = new FaultyDisk();
    BlobFiles second = start(2, disk);
    BlobRef value = receive(start(1), random(3 * BLOCK)).value();
    disk.leave(RESERVE * 3 / 4 + 3 * BLOCK);
    disk.shareWith(2);
    assertThat(pull(2, value)).isEqualTo(Outcome.NO_SPACE);
    assertThat(BlobFiles.blobsIn(second.directoryOf(CHUNK))).isEmpty();

    IncomingBlob incoming = second.receive(new EntryId(8));
    disk.leave(RESERVE + BLOCK);
    incoming.add(ByteBuffer.allocate(BLOCK));
    disk.leave(RESERVE + BLOCK - 1);
    assertThatThrownBy(() -> incoming.add(ByteBuffer.allocate(BLOCK)))
        .isInstanceOf(IOException.class);
    incoming.drop();
  }

  @Test
  void theLastReplicaServesItsIntactBlocks() throws Exception {
    byte[] bytes = random(3 * BLOCK);
    BlobFiles only = start(1);
    SpooledBlob spooled = receive(only, bytes);
    BlobRef value = spooled.value();
    assertThat(pull(1, value)).isEqualTo(Outcome.COMPLETE);
    spooled.delete();
    damage(only, value, 1);
    assertThat(check(1, value)).isEqualTo(BlobHost.State.DAMAGED);

    assertThat(end(stream(value, 2 * BLOCK, 3 * BLOCK)).toArray())
        .isEqualTo(Arrays.copyOfRange(bytes, 2 * BLOCK, 3 * BLOCK));
    assertThatThrownBy(() -> end(stream(value, 0, value.length())))
        .hasRootCauseInstanceOf(IOException.class);
  }

  @Test
  void missingBlocksInAPartialFileAreNotDamage() throws Exception {
    BlobRef value = receive(start(1), random(BLOCK)).value();
    hosts.clear();
    TestProbe<BlobHost.Command> replica = testKit.createTestProbe();
    hosts.put(node(5), replica.ref());
    CompletionStage<ByteString> stream = stream(value, 0, value.length());
    for (boolean partial : new boolean[] {true, false}) {
      ReadBlock ask = (ReadBlock) replica.receiveMessage(LIMIT);
      ask.replyTo().tell(new BlockRead(ask.request(), new byte[BLOCK], partial));
    }
    assertThat(replica.receiveMessage(LIMIT)).isInstanceOf(Check.class);
    assertThatThrownBy(() -> end(stream)).hasRootCauseInstanceOf(IOException.class);
    replica.expectNoMessage();
  }
}
