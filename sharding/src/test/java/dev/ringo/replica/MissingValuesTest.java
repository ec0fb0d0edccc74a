package dev.ringo.replica;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import dev.ringo.replica.Replica.AppendReply;
import dev.ringo.format.EntryId;
import dev.ringo.format.EntryScan;
import dev.ringo.format.ExternalValue;
import dev.ringo.format.ValueDigest;
import dev.ringo.replication.Batch;
import dev.ringo.replication.Copies;
import dev.ringo.replication.CopiesAt;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.LogPosition;
import dev.ringo.replication.Protocol.Accepted;
import dev.ringo.replication.Protocol.Append;
import dev.ringo.replication.Protocol.Claim;
import dev.ringo.replication.Protocol.Granted;
import dev.ringo.replication.Protocol.NoRoom;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.replica.ReplicaHost.DropCopy;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A copy whose long values are in separate files. */
final class MissingValuesTest extends ReplicaOnDisk {

  private static final byte[] BYTES = new byte[300_000];

  private static ExternalValue describe() {
    ValueDigest digest = new ValueDigest();
    digest.add(ByteBuffer.wrap(BYTES));
    return digest.describe(EntryId.at(1_000));
  }

  private static byte[] entry(ExternalValue value, byte[] frame) {
    byte[] entry = Arrays.copyOf(value.note(), value.note().length + frame.length);
    System.arraycopy(frame, 0, entry, value.note().length, frame.length);
    return entry;
  }

  @Test
  void anEntryIsTakenWhenItsValueIsHere() throws IOException {
    ExternalValue value = describe();
    byte[] frame = value.frame(EntryId.at(1_000), new byte[] {'a'});
    byte[] entry = entry(value, frame);

    TestProbe<AppendReply> replies = testKit.createTestProbe();
    ActorRef<Replica.Append> replica = claim(COPY, EPOCH).replica();
    Batch batch = new Batch(EPOCH, 1, 1, Batch.Kind.DATA, entry);
    Append append = new Append(EPOCH, new LogPosition(Epoch.NONE, 0), List.of(batch), 0);
    replica.tell(new Replica.Append(append, replies.ref()));
    ValueHost.Pull pull = (ValueHost.Pull) valueHost.receiveMessage(LIMIT);
    assertThat(pull.from()).containsExactly(NODE);

    // The resent append does not wait for a second pull, and claims are answered meanwhile.
    replica.tell(new Replica.Append(append, replies.ref()));
    assertThat(claim(COPY, EPOCH).reply()).isInstanceOf(Granted.class);
    replies.expectNoMessage(Duration.ofMillis(1));
    valueHost.expectNoMessage(Duration.ofMillis(1));
    assertThat(published.get(CHUNK.id()).log().last()).isZero();

    Files.write(directory.resolve("rdomain-" + CHUNK.id()).resolve(value.name()), BYTES);
    pull.replyTo()
        .tell(new ValueHost.Pulled(NODE, CHUNK.id(), value.name(), ValueHost.Outcome.WHOLE));
    assertThat(replies.receiveMessage(LIMIT).reply()).isInstanceOf(Accepted.class);
    assertThat(published.get(CHUNK.id()).entries().entryBytes()).isEqualTo(frame.length + 300_000L);

    restart();
    ask(Optional.empty());
    EntryScan found = new EntryScan(read("a").frames().get(0), 0);
    assertThat(found.next()).isTrue();
    assertThat(found.externalValue().orElseThrow().name()).isEqualTo(value.name());

    host.tell(new DropCopy(COPY, CHUNK.id(), EPOCH));
    testKit
        .createTestProbe()
        .awaitAssert(
            LIMIT,
            () -> {
              assertThat(files.holds(CHUNK.id(), value)).isFalse();
              return null;
            });
  }

  @Test
  void aNewCopyThatWaitsForAValueKeepsNoOtherFromGrowing() {
    ExternalValue value = describe();
    byte[] entry = entry(value, value.frame(EntryId.at(1_000), new byte[] {'a'}));
    CopiesAt others = CopiesAt.first(EPOCH, new Copies(List.of(new ReplicaId(NODE, 2, 2))));
    Batch batch = new Batch(EPOCH, 1, 1, Batch.Kind.DATA, entry);
    Append append = new Append(EPOCH, new LogPosition(Epoch.NONE, 0), List.of(batch), 9);
    claim(new Claim(COPY, EPOCH, CHUNK, others))
        .replica()
        .tell(new Replica.Append(append, testKit.<AppendReply>createTestProbe().ref()));
    valueHost.expectMessageClass(ValueHost.Pull.class, LIMIT);
    // The replica answers this only after it has handled the append.
    claim(new Claim(COPY, EPOCH, CHUNK, others));

    ChunkId other = ChunkId.of(1, CHUNK.domain());
    assertThat(limit.partial().grow(other, 0, 900_000, System.nanoTime())).isTrue();
  }

  @Test
  void anOwnerIsToldThatThereIsNoRoomForAValue() {
    ExternalValue value = describe();
    byte[] entry = entry(value, value.frame(EntryId.at(1_000), new byte[] {'a'}));
    TestProbe<AppendReply> replies = testKit.createTestProbe();
    ActorRef<Replica.Append> replica = claim(COPY, EPOCH).replica();
    Batch batch = new Batch(EPOCH, 1, 1, Batch.Kind.DATA, entry);
    Append append = new Append(EPOCH, new LogPosition(Epoch.NONE, 0), List.of(batch), 0);
    replica.tell(new Replica.Append(append, replies.ref()));
    ValueHost.Pull pull = (ValueHost.Pull) valueHost.receiveMessage(LIMIT);
    pull.replyTo()
        .tell(new ValueHost.Pulled(NODE, CHUNK.id(), value.name(), ValueHost.Outcome.NO_ROOM));
    Append committed = new Append(EPOCH, append.previous(), append.batches(), 1);
    replica.tell(new Replica.Append(committed, replies.ref()));
    assertThat(replies.receiveMessage(LIMIT).reply()).isInstanceOf(NoRoom.class);
    assertThat(published.get(CHUNK.id()).lacks()).isEqualTo(1);
    valueHost.expectNoMessage(Duration.ofMillis(1));
  }

  @Test
  void thePullsOfOneRoundLengthenThePauseOnce() {
    MissingValues missing = new MissingValues(CHUNK.id(), Optional.empty(), null);
    for (String name : List.of("a", "b", "c")) {
      missing.pulled(new ValueHost.Pulled(NODE, CHUNK.id(), name, ValueHost.Outcome.NO_ROOM));
    }
    assertThat(missing).hasFieldOrPropertyWithValue("pause", Duration.ofSeconds(10));
  }
}
