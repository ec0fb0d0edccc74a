package dev.ringo.request.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replica.read.OwnedReadRequest.OwnedEntries;
import dev.ringo.replica.read.OwnedReadRequest.OwnedValues;
import dev.ringo.replica.read.ReplicaReader.ReadReply;
import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.request.KeyRead;
import dev.ringo.request.RecordingMessenger;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.NodeProfile;
import dev.ringo.ring.Ring;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class SealedGetBatcherTest {
  private static final SealedGetBatcher.Key KEY =
      new SealedGetBatcher.Key(DomainName.of("d"), 0, 1, 1024);
  private static final ReadReply FOUND = new ReadReply(1, ReadStatus.OK, List.of(), 0, 1, 2);

  private final RecordingMessenger messenger =
      new RecordingMessenger(Duration.ZERO, NodeId.random());
  private SealedGetBatcher batcher = new SealedGetBatcher(KEY, messenger);

  private CompletableFuture<ReadReply> get(int key) {
    KeyRead<ReadReply> read =
        new KeyRead<>(new byte[] {(byte) key}, System.nanoTime() + Duration.ofMinutes(1).toNanos());
    batcher.add(read);
    return read.result();
  }

  @Test
  void anOwnerWithoutAReplicaIsNotAsked() {
    NodeId first = NodeId.random();
    NodeId second = NodeId.random();
    Ring equal = Ring.of(Map.of(first, "a", second, "b"), 8);
    NodeId owner = equal.ownerOf(ChunkId.of(0, KEY.domain()).shard());
    NodeId large = equal.neighbours(owner).get(0);
    Ring unequal =
        Ring.ofProfiles(
            Map.of(
                owner, new NodeProfile("a", "", 1, true, false),
                large, new NodeProfile("b", "", Long.MAX_VALUE, true, false)),
            8);
    CompletableFuture<ReadReply> get = get(1);
    batcher.trySend(1, System.nanoTime());

    assertThat(get).isNotDone();
    assertThat(messenger.toOwnersNodes.get(0).target(equal)).isEqualTo(owner);
    assertThat(messenger.toOwnersNodes.get(0).target(unequal)).isEqualTo(large);
  }

  @Test
  void getsAreBatchedAndKeysMissingFromTheReplyFallBack() {
    CompletableFuture<ReadReply> first = get(1);
    CompletableFuture<ReadReply> second = get(2);
    batcher.trySend(1, System.nanoTime());
    batcher.onReply(new OwnedEntries(1, Optional.empty(), List.of(FOUND)));
    batcher.trySend(2, System.nanoTime());

    assertThat(first).isCompletedWithValue(FOUND);
    assertThat(second).isCompletedWithValue(SealedGetBatcher.FALL_BACK);
    assertThat(messenger.toOwnersNodes).extracting(sent -> sent.keys().size()).containsExactly(2);
    assertThat(messenger.toOwnersNodes.get(0).closedBytes()).hasValue(1024);
    assertThat(messenger.toReplicas).isEmpty();
  }

  @Test
  void aNodeWithoutAClosedReplicaIsSkipped() {
    CompletableFuture<ReadReply> get = get(1);
    batcher.trySend(1, System.nanoTime());
    batcher.onReply(new OwnedValues(1, Optional.empty(), List.of()));
    CompletableFuture<ReadReply> next = get(2);
    batcher.trySend(2, System.nanoTime());

    assertThat(get).isCompletedWithValue(SealedGetBatcher.FALL_BACK);
    assertThat(next).isCompletedWithValue(SealedGetBatcher.FALL_BACK);
    assertThat(messenger.toOwnersNodes).hasSize(1);
  }

  @Test
  void anUnresponsiveNodeIsNotAskedAgain() {
    CompletableFuture<ReadReply> get = get(1);
    batcher.trySend(1, System.nanoTime());
    batcher.tick(System.nanoTime() + Duration.ofMillis(500).toNanos(), Duration.ofSeconds(1));

    assertThat(get).isCompletedWithValue(SealedGetBatcher.UNRESPONSIVE);
    assertThat(messenger.toOwnersNodes).hasSize(1);
  }

  @Test
  void anUnreachableNodeIsNotAsked() {
    RecordingMessenger alone = new RecordingMessenger(Duration.ZERO);
    batcher = new SealedGetBatcher(KEY, alone);
    CompletableFuture<ReadReply> get = get(1);
    batcher.trySend(1, System.nanoTime());

    assertThat(get).isCompletedWithValue(SealedGetBatcher.FALL_BACK);
    assertThat(alone.toOwnersNodes).isEmpty();
  }

  @Test
  void aDemotedNodeIsNotAsked() {
    messenger.demoted.addAll(messenger.members);
    CompletableFuture<ReadReply> get = get(1);
    batcher.trySend(1, System.nanoTime());

    assertThat(get).isCompletedWithValue(SealedGetBatcher.FALL_BACK);
    assertThat(messenger.toOwnersNodes).isEmpty();
  }
}
