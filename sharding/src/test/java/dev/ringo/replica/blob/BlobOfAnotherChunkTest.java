package dev.ringo.replica.blob;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import dev.ringo.format.BlobRef;
import dev.ringo.replica.blob.BlobHost.BlockRead;
import dev.ringo.replica.blob.BlobHost.Outcome;
import dev.ringo.replica.blob.BlobHost.Pull;
import dev.ringo.replica.blob.BlobHost.Pulled;
import dev.ringo.replica.blob.BlobHost.ReadBlock;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.storage.blob.BlobFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Values for one chunk that are in the directory of another one. */
final class BlobOfAnotherChunkTest extends NodesWithBlobs {

  private static final ChunkId OLD = ChunkId.of(0, DomainName.of("d"));
  private static final ChunkId NEW = ChunkId.of(1, DomainName.of("d"));

  private final byte[] bytes = random(5 * BLOCK + 3);

  /** Creates a value that only the replica of the old chunk has. */
  private BlobRef inOldChunk(BlobFiles files) throws IOException {
    BlobRef value = receive(files, bytes).value();
    Files.createDirectories(files.directoryOf(OLD));
    Files.move(files.incoming(value.name()), files.fileOf(OLD, value.name()));
    return value;
  }

  private TestProbe<Pulled> pull(NodeId node, ChunkId chunk, List<ChunkId> also, BlobRef value)
      throws IOException {
    TestProbe<Pulled> pulled = testKit.createTestProbe();
    hosts.get(node).tell(new Pull(chunk, also, value, List.of(node(1)), false, true, pulled.ref()));
    return pulled;
  }

  private Outcome outcome(NodeId node, BlobRef value) throws IOException {
    return pull(node, NEW, List.of(OLD), value).receiveMessage(LIMIT).outcome();
  }

  private static Object fileKey(BlobFiles files, ChunkId chunk, BlobRef value) throws IOException {
    return Files.getAttribute(files.fileOf(chunk, value.name()), "unix:ino");
  }

  @Test
  void aNodeLinksABlobOfTheOtherChunk() throws IOException {
    BlobFiles files = start(1);
    BlobRef value = inOldChunk(files);
    assertThat(outcome(node(1), value)).isEqualTo(Outcome.COMPLETE);
    assertThat(fileKey(files, NEW, value)).isEqualTo(fileKey(files, OLD, value));
    files.erase(OLD);
    assertThat(Files.readAllBytes(files.fileOf(NEW, value.name()))).isEqualTo(bytes);
  }

  @Test
  void aNodeServesABlobOfTheOtherChunk() throws IOException {
    BlobFiles first = start(1);
    BlobFiles second = start(2);
    BlobRef value = inOldChunk(first);
    assertThat(outcome(node(2), value)).isEqualTo(Outcome.COMPLETE);
    assertThat(Files.readAllBytes(second.fileOf(NEW, value.name()))).isEqualTo(bytes);
  }

  @Test
  void aDamagedBlobIsNotLinkedAndOnlyItsIntactBlocksAreUsed() throws IOException {
    BlobFiles first = start(1);
    BlobFiles second = start(2);
    BlobRef value = inOldChunk(first);
    Files.createDirectories(second.directoryOf(OLD));
    byte[] wrong = bytes.clone();
    wrong[2 * BLOCK] ^= 1;
    Files.write(second.fileOf(OLD, value.name()), bytes);
    Files.write(first.fileOf(OLD, value.name()), wrong);
    assertThat(outcome(node(1), value)).isEqualTo(Outcome.COMPLETE);
    assertThat(Files.readAllBytes(first.fileOf(NEW, value.name()))).isEqualTo(bytes);
  }

  @Test
  void aBlobBeingPulledForTheOtherChunkIsNotPulledTwice() throws IOException {
    BlobFiles second = start(2);
    BlobRef value = receive(second, bytes).value();
    Files.delete(second.incoming(value.name()));
    TestProbe<BlobHost.Command> source = testKit.createTestProbe();
    hosts.put(node(1), source.ref());
    TestProbe<Pulled> old = pull(node(2), OLD, List.of(), value);
    ReadBlock ask = (ReadBlock) source.receiveMessage(LIMIT);
    TestProbe<Pulled> next = pull(node(2), NEW, List.of(OLD), value);
    for (int block = 0; block < value.blockCount(); block++) {
      assertThat(ask.chunk()).isEqualTo(OLD);
      byte[] answer = Arrays.copyOfRange(bytes, (int) ask.from(), (int) ask.from() + ask.length());
      ask.replyTo().tell(new BlockRead(ask.request(), answer, false));
      if (block < value.blockCount() - 1) {
        ask = (ReadBlock) source.receiveMessage(LIMIT);
      }
    }
    assertThat(old.receiveMessage(LIMIT).outcome()).isEqualTo(Outcome.COMPLETE);
    assertThat(next.receiveMessage(LIMIT).outcome()).isEqualTo(Outcome.COMPLETE);
    source.expectNoMessage(Duration.ofMillis(1));
    assertThat(fileKey(second, NEW, value)).isEqualTo(fileKey(second, OLD, value));
  }
}
