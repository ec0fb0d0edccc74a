package dev.ringo.replica;

import dev.ringo.storage.blob.PartFile;
import dev.ringo.storage.blob.SpooledValue;
import dev.ringo.storage.blob.ValueFiles;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Behaviors;
import dev.ringo.format.ExternalValue;
import dev.ringo.replica.ValueHost.BlockRead;
import dev.ringo.replica.ValueHost.Outcome;
import dev.ringo.replica.ValueHost.Pulled;
import dev.ringo.replica.ValueHost.ReadBlock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** The exchange of values between nodes. */
final class ValueHostTest extends NodesWithValues {

  @Test
  void aValueGoesFromNodeToNodeAndIsNeverHalfThere() throws IOException {
    byte[] bytes = random(5 * BLOCK + 17);
    ValueFiles first = start(1);
    ValueFiles second = start(2);
    SpooledValue spooled = receive(first, bytes);
    ExternalValue value = spooled.value();

    assertThat(second.holds(CHUNK, value)).isFalse();
    assertThat(pull(1, value)).isEqualTo(Outcome.WHOLE);
    assertThat(pull(2, value, node(1))).isEqualTo(Outcome.WHOLE);
    spooled.delete();
    assertThat(Files.readAllBytes(first.fileOf(CHUNK, value.name()))).isEqualTo(bytes);
    assertThat(Files.readAllBytes(second.fileOf(CHUNK, value.name()))).isEqualTo(bytes);
    assertThat(ValueFiles.valuesIn(second.directoryOf(CHUNK))).hasSize(1);
    assertThat(second.holds(CHUNK, value)).isTrue();
    assertThat(pull(2, value)).isEqualTo(Outcome.WHOLE);
  }

  @Test
  void aDamagedBlockAndANodeThatIsGoneAreLeftForAnotherNode() throws IOException {
    byte[] bytes = random(6 * BLOCK);
    ValueFiles first = start(1);
    ValueFiles second = start(2);
    ValueFiles third = start(3);
    ExternalValue value = receive(first, bytes).value();
    assertThat(pull(1, value)).isEqualTo(Outcome.WHOLE);
    assertThat(pull(2, value, node(1))).isEqualTo(Outcome.WHOLE);
    Path damaged = second.fileOf(CHUNK, value.name());
    byte[] wrong = bytes.clone();
    wrong[3 * BLOCK + 5] ^= 1;
    Files.write(damaged, wrong);

    assertThat(pull(3, value, node(9), node(2), node(1))).isEqualTo(Outcome.WHOLE);
    assertThat(Files.readAllBytes(third.fileOf(CHUNK, value.name()))).isEqualTo(bytes);
    Awaitility.await("the source of the wrong block to mend it")
        .atMost(LIMIT)
        .ignoreExceptions()
        .until(() -> second.isIntact(CHUNK, value));
  }

  @Test
  void whoAsksForACheckIsAlwaysAnswered() throws IOException {
    ValueFiles files = start(1);
    SpooledValue spooled = receive(files, random(3 * BLOCK));
    ExternalValue value = spooled.value();
    assertThat(pull(1, value)).isEqualTo(Outcome.WHOLE);
    int askers = 300;
    TestProbe<ValueHost.Checked> checked = testKit.createTestProbe();
    for (int i = 0; i < askers; i++) {
      // Each question comes from an actor with its own address.
      ActorRef<ValueHost.Checked> asker =
          testKit.spawn(
              Behaviors.receiveMessage(
                  answer -> {
                    checked.ref().tell(answer);
                    return Behaviors.stopped();
                  }));
      hosts.get(node(1)).tell(new ValueHost.Check(CHUNK, value, asker));
    }
    for (ValueHost.Checked answer : checked.receiveSeveralMessages(askers, LIMIT)) {
      assertThat(answer.state()).isIn(ValueHost.State.INTACT, ValueHost.State.BUSY);
    }
    assertThat(check(1, value)).isEqualTo(ValueHost.State.INTACT);
  }

  @Test
  void aCheckMendsADamagedAndAMissingValueFromOtherNodes() throws IOException {
    byte[] bytes = random(5 * BLOCK + 3);
    ValueFiles first = start(1);
    ValueFiles second = start(2);
    SpooledValue spooled = receive(first, bytes);
    ExternalValue value = spooled.value();
    assertThat(pull(1, value)).isEqualTo(Outcome.WHOLE);
    assertThat(pull(2, value, node(1))).isEqualTo(Outcome.WHOLE);
    spooled.delete();
    assertThat(check(2, value)).isEqualTo(ValueHost.State.INTACT);

    Path file = second.fileOf(CHUNK, value.name());
    byte[] wrong = bytes.clone();
    wrong[2 * BLOCK + 9] ^= 4;
    Files.write(file, wrong);
    assertThat(check(2, value)).isEqualTo(ValueHost.State.MENDED);
    assertThat(Files.readAllBytes(file)).isEqualTo(bytes);

    Files.delete(file);
    assertThat(check(2, value)).isEqualTo(ValueHost.State.MENDED);
    assertThat(Files.readAllBytes(file)).isEqualTo(bytes);

    Files.write(file, wrong);
    Files.delete(first.fileOf(CHUNK, value.name()));
    assertThat(check(2, value)).isEqualTo(ValueHost.State.DAMAGED);
    assertThat(second.holds(CHUNK, value)).isFalse();
    Files.createDirectories(first.directoryOf(CHUNK));
    Files.write(first.fileOf(CHUNK, value.name()), bytes);
    assertThat(check(2, value)).isEqualTo(ValueHost.State.MENDED);
  }

  @Test
  void aPullGoesOnWithWhatIsThere() throws IOException {
    byte[] bytes = random(4 * BLOCK);
    ValueFiles first = start(1);
    ValueFiles second = start(2);
    ExternalValue value = receive(first, bytes).value();
    try (PartFile part = second.openPart(CHUNK, value)) {
      part.write(0, java.util.Arrays.copyOf(bytes, BLOCK));
      part.write(2, java.util.Arrays.copyOfRange(bytes, 2 * BLOCK, 3 * BLOCK));
      // This damaged block must not count as pulled.
      part.write(3, new byte[BLOCK]);
    }
    TestProbe<ValueHost.Command> source = testKit.createTestProbe();
    hosts.put(node(5), source.ref());
    TestProbe<Pulled> pulled = testKit.createTestProbe();
    hosts
        .get(node(2))
        .tell(new ValueHost.Pull(CHUNK, List.of(), value, List.of(node(5)), false, pulled.ref()));
    for (long wanted : new long[] {BLOCK, 3 * BLOCK}) {
      ReadBlock ask = (ReadBlock) source.receiveMessage(LIMIT);
      assertThat(ask.from()).isEqualTo(wanted);
      byte[] answer = java.util.Arrays.copyOfRange(bytes, (int) wanted, (int) wanted + BLOCK);
      ask.replyTo().tell(new BlockRead(ask.request(), answer, false));
    }
    assertThat(pulled.receiveMessage(LIMIT).outcome()).isEqualTo(Outcome.WHOLE);
    assertThat(Files.readAllBytes(second.fileOf(CHUNK, value.name()))).isEqualTo(bytes);
  }

  @Test
  void aFileWhoseNameMayNotBeOnTheDiskYetDoesNotCount() throws IOException {
    FaultyDisk disk = new FaultyDisk();
    ValueFiles files = start(1, disk);
    SpooledValue spooled = receive(files, random(BLOCK + 1));
    Path file = path(files, spooled.value());
    Files.createDirectories(file.getParent());
    files.name(
        file,
        () -> {
          Files.write(file, random(BLOCK + 1));
          assertThat(files.holds(CHUNK, spooled.value())).isFalse();
          return true;
        });
    assertThat(files.holds(CHUNK, spooled.value())).isTrue();
    // A value that is there stays, even if it cannot be renamed again.
    assertThatThrownBy(
            () ->
                files.name(
                    file,
                    () -> {
                      throw new IOException("on purpose");
                    }))
        .isInstanceOf(IOException.class);
    assertThat(files.holds(CHUNK, spooled.value())).isTrue();

    assertThat(files.name(file, () -> false)).isFalse();
    assertThat(files.holds(CHUNK, spooled.value())).isTrue();

    disk.refuseToForce(true);
    assertThatThrownBy(() -> files.name(file, () -> true)).hasMessageContaining("Input/output");
    assertThat(file).doesNotExist();
    assertThat(files.holds(CHUNK, spooled.value())).isFalse();
  }

  @Test
  void namesAreBroughtToTheDiskAtTheStart() throws IOException {
    FaultyDisk disk = new FaultyDisk();
    ValueFiles files = new ValueFiles(root, disk);
    Files.createDirectories(files.directoryOf(CHUNK));
    files.settle();
    assertThat(disk.forced()).containsExactlyInAnyOrder(root, files.directoryOf(CHUNK));
  }

  @Test
  void aValueIsCopiedWhereADiskHasNoLinks() throws IOException {
    FaultyDisk disk = new FaultyDisk();
    disk.refuseToLink();
    ValueFiles files = start(1, disk);
    byte[] bytes = random(2 * BLOCK + 1);
    SpooledValue spooled = receive(files, bytes);
    assertThat(pull(1, spooled.value())).isEqualTo(Outcome.WHOLE);
    spooled.delete();
    assertThat(Files.readAllBytes(path(files, spooled.value()))).isEqualTo(bytes);
  }

  @Test
  void whatNobodyHasIsNotFound() throws IOException {
    ValueFiles first = start(1);
    start(2);
    SpooledValue spooled = receive(first, random(BLOCK + 1));
    spooled.delete();
    assertThat(pull(2, spooled.value(), node(1))).isEqualTo(Outcome.NOT_FOUND);
  }
}
