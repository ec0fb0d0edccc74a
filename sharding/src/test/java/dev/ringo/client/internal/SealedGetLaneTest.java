package dev.ringo.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replica.CopyReader.ReadReply;
import dev.ringo.replica.CopyReader.ReadStatus;
import dev.ringo.replica.OwnedReadRequest.OwnedEntries;
import dev.ringo.replica.OwnedReadRequest.OwnedValues;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class SealedGetLaneTest {
  private static final SealedGetLane.Key KEY =
      new SealedGetLane.Key(DomainName.of("d"), 0, 1, 1024);
  private static final ReadReply FOUND = new ReadReply(1, ReadStatus.OK, List.of(), 0, 1, 2, false);

  private final RecordingMessenger messenger =
      new RecordingMessenger(Duration.ZERO, NodeId.random());
  private SealedGetLane lane = new SealedGetLane(KEY, messenger);

  private CompletableFuture<ReadReply> get(int key) {
    KeyRead<ReadReply> read =
        new KeyRead<>(new byte[] {(byte) key}, System.nanoTime() + Duration.ofMinutes(1).toNanos());
    lane.add(read);
    return read.result();
  }

  @Test
  void getsShareAMessageAndKeysThatTheAnswerLacksArePassedOn() {
    CompletableFuture<ReadReply> first = get(1);
    CompletableFuture<ReadReply> second = get(2);
    lane.pump(1, System.nanoTime());
    lane.received(new OwnedEntries(1, Optional.empty(), List.of(FOUND)));
    lane.pump(2, System.nanoTime());

    assertThat(first).isCompletedWithValue(FOUND);
    assertThat(second).isCompletedWithValue(SealedGetLane.PASSED_ON);
    assertThat(messenger.toOwnersNodes).extracting(sent -> sent.keys().size()).containsExactly(2);
    assertThat(messenger.toOwnersNodes.get(0).closedBytes()).hasValue(1024);
    assertThat(messenger.toCopies).isEmpty();
  }

  @Test
  void aNodeWithoutAClosedCopyIsSkipped() {
    CompletableFuture<ReadReply> get = get(1);
    lane.pump(1, System.nanoTime());
    lane.received(new OwnedValues(1, Optional.empty(), List.of()));
    CompletableFuture<ReadReply> next = get(2);
    lane.pump(2, System.nanoTime());

    assertThat(get).isCompletedWithValue(SealedGetLane.PASSED_ON);
    assertThat(next).isCompletedWithValue(SealedGetLane.PASSED_ON);
    assertThat(messenger.toOwnersNodes).hasSize(1);
  }

  @Test
  void aSilentNodeIsNotAskedAgain() {
    CompletableFuture<ReadReply> get = get(1);
    lane.pump(1, System.nanoTime());
    lane.tick(System.nanoTime() + Duration.ofMillis(500).toNanos(), Duration.ofSeconds(1));

    assertThat(get).isCompletedWithValue(SealedGetLane.SILENT);
    assertThat(messenger.toOwnersNodes).hasSize(1);
  }

  @Test
  void anUnreachableNodeIsNotAsked() {
    RecordingMessenger alone = new RecordingMessenger(Duration.ZERO);
    lane = new SealedGetLane(KEY, alone);
    CompletableFuture<ReadReply> get = get(1);
    lane.pump(1, System.nanoTime());

    assertThat(get).isCompletedWithValue(SealedGetLane.PASSED_ON);
    assertThat(alone.toOwnersNodes).isEmpty();
  }
}
