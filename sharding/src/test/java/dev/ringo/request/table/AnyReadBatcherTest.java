package dev.ringo.request.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.model.FetchResult;
import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.replica.read.TableValue;
import dev.ringo.replica.read.TableValues;
import dev.ringo.request.KeyRead;
import dev.ringo.request.RecordingMessenger;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class AnyReadBatcherTest {

  private static final DomainName TABLE = DomainName.of("t");
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final NodeId ONE = NodeId.random();
  private static final NodeId OTHER = NodeId.random();

  private final RecordingMessenger messenger = new RecordingMessenger(SECOND, ONE, OTHER);
  private final AnyReadBatcher batcher = new AnyReadBatcher(TABLE, ChunkId.of(0, TABLE), messenger);
  private final long now = System.nanoTime();

  private CompletableFuture<FetchResult<byte[]>> read() {
    KeyRead<FetchResult<byte[]>> read =
        new KeyRead<>(new byte[] {1}, now + Duration.ofMinutes(1).toNanos());
    batcher.add(read);
    return read.result();
  }

  /** Otherwise a client on a node without a replica would wait for each read. */
  @Test
  void theLastResponderIsPreferred() {
    CompletableFuture<FetchResult<byte[]>> first = read();
    assertThat(batcher.trySend(1, now)).isTrue();
    batcher.onReply(TableValues.failed(1, ReadStatus.NO_REPLICA));
    assertThat(batcher.trySend(2, now)).isTrue();
    batcher.onReply(new TableValues(2, ReadStatus.OK, List.of(new TableValue(0, new byte[0]))));
    assertThat(first).isCompleted();

    assertThat(read()).isNotDone();
    assertThat(batcher.trySend(3, now)).isTrue();
    batcher.tick(now + SECOND.toNanos() + 1, SECOND);
    assertThat(messenger.nodes).hasSize(3).containsOnly(ONE, OTHER);
    assertThat(messenger.nodes.get(1)).isEqualTo(messenger.nodes.get(2));
    assertThat(messenger.toOwners).hasSize(1);
  }

  @Test
  void aLateReadIsHedgedOnceBeforeItsTimeout() {
    assertThat(read()).isNotDone();
    batcher.trySend(1, now);
    batcher.tick(now + SECOND.toNanos() / 4, SECOND);
    batcher.tick(now + SECOND.toNanos() / 2, SECOND);
    assertThat(messenger.nodes).containsExactlyInAnyOrder(ONE, OTHER);
    assertThat(messenger.toOwners).isEmpty();
  }

  @Test
  void itBacksOffAfterAllHaveFailed() {
    assertThat(read()).isNotDone();
    for (int i = 1; i <= 3; i++) {
      assertThat(batcher.trySend(i, now)).isTrue();
      batcher.onReply(TableValues.failed(i, ReadStatus.NO_REPLICA));
    }
    assertThat(batcher.trySend(4, now)).isFalse();
  }

  @Test
  void aDemotedNodeIsNotAsked() {
    messenger.demoted.add(ONE);
    assertThat(read()).isNotDone();
    for (int i = 1; i <= 2; i++) {
      batcher.trySend(i, now);
      batcher.onReply(TableValues.failed(i, ReadStatus.NO_REPLICA));
    }
    assertThat(messenger.nodes).containsExactly(OTHER);
    assertThat(messenger.toOwners).hasSize(1);
  }
}
