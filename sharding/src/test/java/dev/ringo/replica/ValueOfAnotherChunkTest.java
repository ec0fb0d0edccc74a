package dev.ringo.replica;

import dev.ringo.storage.blob.ValueFiles;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import dev.ringo.format.ExternalValue;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.replica.ValueHost.BlockRead;
import dev.ringo.replica.ValueHost.Outcome;
import dev.ringo.replica.ValueHost.Pull;
import dev.ringo.replica.ValueHost.Pulled;
import dev.ringo.replica.ValueHost.ReadBlock;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Values for one chunk that are in the directory of another one. */
final class ValueOfAnotherChunkTest extends NodesWithValues {

  private static final ChunkId OLD = ChunkId.of(0, DomainName.of("d"));
  private static final ChunkId NEW = ChunkId.of(1, DomainName.of("d"));

  private final byte[] bytes = random(5 * BLOCK + 3);

  /** Creates a value that only the copy of the old chunk has. */
  private ExternalValue inOldChunk(ValueFiles files) throws IOException {
    ExternalValue value = receive(files, bytes).value();
    Files.createDirectories(files.directoryOf(OLD));
    Files.move(files.incoming(value.name()), files.fileOf(OLD, value.name()));
    return value;
  }

  private TestProbe<Pulled> pull(
      NodeId node, ChunkId chunk, List<ChunkId> also, ExternalValue value) throws IOException {
    TestProbe<Pulled> pulled = testKit.createTestProbe();
    hosts.get(node).tell(new Pull(chunk, also, value, List.of(node(1)), false, pulled.ref()));
    return pulled;
  }

  private Outcome outcome(NodeId node, ExternalValue value) throws IOException {
    return pull(node, NEW, List.of(OLD), value).receiveMessage(LIMIT).outcome();
  }

  private static Object fileKey(ValueFiles files, ChunkId chunk, ExternalValue value)
      throws IOException {
    return Files.getAttribute(files.fileOf(chunk, value.name()), "unix:ino");
  }

  @Test
  void aNodeLinksWhatItsCopyOfTheOtherChunkHas() throws IOException {
    ValueFiles files = start(1);
    ExternalValue value = inOldChunk(files);
    assertThat(outcome(node(1), value)).isEqualTo(Outcome.WHOLE);
    assertThat(fileKey(files, NEW, value)).isEqualTo(fileKey(files, OLD, value));
    files.erase(OLD);
    assertThat(Files.readAllBytes(files.fileOf(NEW, value.name()))).isEqualTo(bytes);
  }

  @Test
  void aNodeGivesWhatItsCopyOfTheOtherChunkHas() throws IOException {
    ValueFiles first = start(1);
    ValueFiles second = start(2);
    ExternalValue value = inOldChunk(first);
    assertThat(outcome(node(2), value)).isEqualTo(Outcome.WHOLE);
    assertThat(Files.readAllBytes(second.fileOf(NEW, value.name()))).isEqualTo(bytes);
  }

  @Test
  void whatIsDamagedThereIsNotLinkedAndOnlyItsGoodBlocksAreTaken() throws IOException {
    ValueFiles first = start(1);
    ValueFiles second = start(2);
    ExternalValue value = inOldChunk(first);
    Files.createDirectories(second.directoryOf(OLD));
    byte[] wrong = bytes.clone();
    wrong[2 * BLOCK] ^= 1;
    Files.write(second.fileOf(OLD, value.name()), bytes);
    Files.write(first.fileOf(OLD, value.name()), wrong);
    assertThat(outcome(node(1), value)).isEqualTo(Outcome.WHOLE);
    assertThat(Files.readAllBytes(first.fileOf(NEW, value.name()))).isEqualTo(bytes);
  }

  @Test
  void whatIsPulledForTheOtherChunkIsNotPulledTwice() throws IOException {
    ValueFiles second = start(2);
    ExternalValue value = receive(second, bytes).value();
    Files.delete(second.incoming(value.name()));
    TestProbe<ValueHost.Command> source = testKit.createTestProbe();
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
    assertThat(old.receiveMessage(LIMIT).outcome()).isEqualTo(Outcome.WHOLE);
    assertThat(next.receiveMessage(LIMIT).outcome()).isEqualTo(Outcome.WHOLE);
    source.expectNoMessage(Duration.ofMillis(1));
    assertThat(fileKey(second, NEW, value)).isEqualTo(fileKey(second, OLD, value));
  }
}
