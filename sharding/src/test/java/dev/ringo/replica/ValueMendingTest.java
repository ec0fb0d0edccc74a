package dev.ringo.replica;

import dev.ringo.storage.blob.IncomingValue;
import dev.ringo.storage.blob.SpooledValue;
import dev.ringo.storage.blob.ValueFiles;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.stream.javadsl.Sink;
import akka.util.ByteString;
import dev.ringo.format.EntryId;
import dev.ringo.format.ExternalValue;
import dev.ringo.ring.NodeId;
import dev.ringo.replica.ValueHost.BlockRead;
import dev.ringo.replica.ValueHost.Check;
import dev.ringo.replica.ValueHost.Outcome;
import dev.ringo.replica.ValueHost.ReadBlock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The repair of damaged values, whose intact parts can be read meanwhile. */
final class ValueMendingTest extends NodesWithValues {

  private CompletionStage<ByteString> stream(
      ExternalValue value, long from, long to, NodeId... copies) {
    return new ValueReader(testKit.system(), nodes)
        .stream(CHUNK, value, List.of(copies), from, to)
            .runWith(Sink.fold(ByteString.emptyByteString(), ByteString::concat), testKit.system());
  }

  private static ByteString end(CompletionStage<ByteString> stream) throws Exception {
    return stream.toCompletableFuture().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
  }

  /** Damages a block in the copy of a node. */
  private static void damage(ValueFiles files, ExternalValue value, int block) throws IOException {
    byte[] bytes = Files.readAllBytes(path(files, value));
    bytes[block * BLOCK + 11] ^= 2;
    Files.write(path(files, value), bytes);
  }

  /** A scrub or a read found the entry before its erasure, which another node has yet to do. */
  @Test
  void anErasedValueIsNotMended() throws Exception {
    ValueFiles first = start(1);
    ValueFiles second = start(2);
    ExternalValue value = receive(first, random(BLOCK)).value();
    assertThat(pull(2, value)).isEqualTo(Outcome.WHOLE);

    second.delete(CHUNK, value.name());
    assertThat(check(2, value)).isEqualTo(ValueHost.State.INTACT);
    assertThat(path(second, value)).doesNotExist();
  }

  @Test
  void twoCopiesThatAreDamagedInDifferentBlocksMendEachOther() throws Exception {
    byte[] bytes = random(6 * BLOCK);
    ValueFiles first = start(1);
    ValueFiles second = start(2);
    SpooledValue spooled = receive(first, bytes);
    ExternalValue value = spooled.value();
    assertThat(pull(1, value)).isEqualTo(Outcome.WHOLE);
    assertThat(pull(2, value)).isEqualTo(Outcome.WHOLE);
    spooled.delete();
    damage(first, value, 1);
    damage(second, value, 4);
    first.setAside(CHUNK, value);
    second.setAside(CHUNK, value);

    assertThat(end(stream(value, 0, value.length())).toArray()).isEqualTo(bytes);
    assertThat(check(1, value)).isEqualTo(ValueHost.State.MENDED);
    assertThat(check(2, value)).isEqualTo(ValueHost.State.MENDED);
    assertThat(Files.readAllBytes(path(first, value))).isEqualTo(bytes);
    assertThat(Files.readAllBytes(path(second, value))).isEqualTo(bytes);
  }

  @Test
  void aBlockThatTheDiskDoesNotGiveIsMended() throws Exception {
    byte[] bytes = random(3 * BLOCK);
    ValueFiles first = start(1);
    FaultyDisk disk = new FaultyDisk();
    ValueFiles second = start(2, disk);
    ExternalValue value = receive(first, bytes).value();
    assertThat(pull(2, value)).isEqualTo(Outcome.WHOLE);

    disk.refuseToRead(BLOCK);
    assertThat(check(2, value)).isEqualTo(ValueHost.State.MENDED);
    assertThat(Files.readAllBytes(path(second, value))).isEqualTo(bytes);
    assertThat(disk.isUnreadable(BLOCK)).isFalse();
    assertThat(check(2, value)).isEqualTo(ValueHost.State.INTACT);

    // If a file cannot be opened, its state is unknown, and it stays.
    disk.refuseToOpen(true);
    assertThat(check(2, value)).isEqualTo(ValueHost.State.DAMAGED);
    assertThat(second.holds(CHUNK, value)).isTrue();
    disk.refuseToOpen(false);
    assertThat(check(2, value)).isEqualTo(ValueHost.State.INTACT);
  }

  @Test
  void aCopyThatCannotReadItsValueIsMendedByWhoReads() throws Exception {
    byte[] bytes = random(2 * BLOCK);
    ValueFiles first = start(1);
    FaultyDisk disk = new FaultyDisk();
    ValueFiles second = start(2, disk);
    ExternalValue value = receive(first, bytes).value();
    assertThat(pull(2, value)).isEqualTo(Outcome.WHOLE);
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
  void aValueThatTheDiskHasNoRoomForIsNotBegun() throws Exception {
    FaultyDisk disk = new FaultyDisk();
    ValueFiles second = start(2, disk);
    ExternalValue value = receive(start(1), random(3 * BLOCK)).value();
    disk.leave(ValueFiles.RESERVE + 3 * BLOCK - 1);
    assertThat(pull(2, value)).isEqualTo(Outcome.NO_ROOM);
    assertThat(ValueFiles.valuesIn(second.directoryOf(CHUNK))).isEmpty();
    disk.leave(ValueFiles.RESERVE + 3 * BLOCK);
    assertThat(pull(2, value)).isEqualTo(Outcome.WHOLE);

    // The intact blocks are reused, and only the others need room.
    damage(second, value, 1);
    disk.leave(ValueFiles.RESERVE);
    assertThat(check(2, value)).isEqualTo(ValueHost.State.DAMAGED);
    ValueFiles.Block block = second.readBlock(CHUNK, List.of(), value.name(), 0, BLOCK);
    assertThat(block.bytes()).hasSize(BLOCK);
    assertThat(block.partial()).isTrue();
    disk.leave(ValueFiles.RESERVE + BLOCK);
    assertThat(check(2, value)).isEqualTo(ValueHost.State.MENDED);
  }

  /** The logs of copies need the rest of the disk. */
  @Test
  void valuesThatArriveTogetherLeaveTheReserveFree() throws Exception {
    FaultyDisk disk = new FaultyDisk();
    ValueFiles second = start(2, disk);
    ExternalValue value = receive(start(1), random(3 * BLOCK)).value();
    disk.leave(ValueFiles.RESERVE + 3 * BLOCK);
    disk.shareWith(2);
    assertThat(pull(2, value)).isEqualTo(Outcome.NO_ROOM);
    assertThat(ValueFiles.valuesIn(second.directoryOf(CHUNK))).isEmpty();

    IncomingValue incoming = second.receive(new EntryId(8));
    disk.leave(ValueFiles.RESERVE + BLOCK);
    incoming.add(ByteBuffer.allocate(BLOCK));
    disk.leave(ValueFiles.RESERVE + BLOCK - 1);
    assertThatThrownBy(() -> incoming.add(ByteBuffer.allocate(BLOCK)))
        .isInstanceOf(IOException.class);
    incoming.drop();
  }

  @Test
  void theLastCopyGivesWhatIsRightOfIt() throws Exception {
    byte[] bytes = random(3 * BLOCK);
    ValueFiles only = start(1);
    SpooledValue spooled = receive(only, bytes);
    ExternalValue value = spooled.value();
    assertThat(pull(1, value)).isEqualTo(Outcome.WHOLE);
    spooled.delete();
    damage(only, value, 1);
    assertThat(check(1, value)).isEqualTo(ValueHost.State.DAMAGED);

    assertThat(end(stream(value, 2 * BLOCK, 3 * BLOCK)).toArray())
        .isEqualTo(Arrays.copyOfRange(bytes, 2 * BLOCK, 3 * BLOCK));
    assertThatThrownBy(() -> end(stream(value, 0, value.length())))
        .hasRootCauseInstanceOf(IOException.class);
  }

  @Test
  void whatIsMissingInAFileThatIsNotWholeIsNoDamage() throws Exception {
    ExternalValue value = receive(start(1), random(BLOCK)).value();
    hosts.clear();
    TestProbe<ValueHost.Command> copy = testKit.createTestProbe();
    hosts.put(node(5), copy.ref());
    CompletionStage<ByteString> stream = stream(value, 0, value.length());
    for (boolean partial : new boolean[] {true, false}) {
      ReadBlock ask = (ReadBlock) copy.receiveMessage(LIMIT);
      ask.replyTo().tell(new BlockRead(ask.request(), new byte[BLOCK], partial));
    }
    assertThat(copy.receiveMessage(LIMIT)).isInstanceOf(Check.class);
    assertThatThrownBy(() -> end(stream)).hasRootCauseInstanceOf(IOException.class);
    copy.expectNoMessage();
  }
}
