package dev.ringo.request.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.entity.TableStatus;
import dev.ringo.entity.TableWrite;
import dev.ringo.entity.TableWritten;
import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.WriteResult;
import dev.ringo.model.WriteResult.NotWritten;
import dev.ringo.model.WriteResult.UnknownWrite;
import dev.ringo.model.WriteResult.Written;
import dev.ringo.request.PendingWrite;
import dev.ringo.request.RecordingMessenger;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.NodeName;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class TableWriteBatcherTest {

  private static final DomainName TABLE = DomainName.of("t");
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final NodeName OWNER = new NodeName(NodeId.random(), "host");

  private final RecordingMessenger messenger = new RecordingMessenger(Duration.ZERO);
  private final TableWriteBatcher batcher =
      new TableWriteBatcher(TABLE, ChunkId.of(0, TABLE), messenger);
  private final long now = System.nanoTime();
  private CompletableFuture<WriteResult> result;

  private void put(long second) {
    PendingWrite<WriteResult> write =
        new PendingWrite<>(
            UnknownWrite::new,
            EntryId.at(second),
            0,
            new byte[0],
            new byte[] {1},
            new byte[] {2},
            0,
            TableWrite.ALWAYS,
            now + Duration.ofMinutes(1).toNanos());
    result = write.result();
    batcher.add(write);
  }

  private void refuse(long request) {
    batcher.onReply(
        new TableWritten(
            request,
            OWNER,
            new TableStatus[] {TableStatus.NO_SUCH_TABLE},
            new long[0],
            new long[0],
            0));
  }

  private List<Long> seconds() {
    return messenger.toOwners.stream()
        .map(sent -> Frame.at(((TableWrite) sent).entries(), 0).id().seconds())
        .toList();
  }

  private void answer(long request, long horizon) {
    batcher.onReply(
        new TableWritten(
            request,
            OWNER,
            new TableStatus[] {TableStatus.STORED},
            new long[] {1},
            new long[0],
            horizon));
  }

  @Test
  void anUncertainWriteToADeletedTableStaysUnknown() {
    put(100);
    batcher.trySend(1, now);
    batcher.tick(now + SECOND.toNanos() + 1, SECOND);
    refuse(1);
    assertThat(batcher.isIdle()).isFalse();
    messenger.deleted.add(TABLE);
    batcher.trySend(2, now + SECOND.toNanos());
    refuse(2);
    assertThat(batcher.isIdle()).isTrue();
    assertThat(result).isCompletedWithValueMatching(UnknownWrite.class::isInstance);
  }

  /** Only this outcome lets the client repeat the write in a recreated table. */
  @Test
  void aWriteThatADeletedTableRefusedIsNotWritten() {
    messenger.deleted.add(TABLE);
    put(100);
    batcher.trySend(1, now);
    refuse(1);
    assertThat(result)
        .isCompletedWithValueMatching(
            outcome ->
                outcome instanceof NotWritten not
                    && not.failure().reason() == Reason.NO_SUCH_DOMAIN);
  }

  /** Otherwise the owner would refuse each put to a busy partition once. */
  @Test
  void anUnsentWriteGetsAnIdAboveTheHorizon() {
    put(100);
    batcher.trySend(1, now);
    answer(1, 500);
    put(100);
    batcher.trySend(2, now);
    assertThat(seconds()).containsExactly(100L, 501L);
  }

  /** A partition with very many writes takes only ids that are far ahead of the clock. */
  @Test
  void aHorizonThatIsFarAheadCountsForLaterWrites() {
    put(100);
    batcher.trySend(1, now);
    batcher.onReply(
        new TableWritten(
            1, OWNER, new TableStatus[] {TableStatus.FORGOTTEN}, new long[0], new long[0], 500));
    batcher.trySend(2, now);
    answer(2, 0);
    put(100);
    batcher.trySend(3, now);
    assertThat(seconds()).containsExactly(100L, 501L, 501L);
  }

  /** The owner has an equal entry with the same id, whose random bits are the same by chance. */
  private void answerKnown(long request) {
    batcher.onReply(
        new TableWritten(
            request,
            OWNER,
            new TableStatus[] {TableStatus.STORED},
            new long[] {1},
            new long[] {0},
            0));
  }

  @Test
  void aNewWriteIsNotMistakenForAnEarlierEqualOne() {
    put(100);
    batcher.trySend(1, now);
    answerKnown(1);
    assertThat(result).isNotDone();
    batcher.trySend(2, now);
    assertThat(messenger.toOwners)
        .extracting(sent -> Frame.at(((TableWrite) sent).entries(), 0).id())
        .hasSize(2)
        .doesNotHaveDuplicates();
    answer(2, 0);
    assertThat(result).isCompletedWithValue(new Written(1));
  }

  @Test
  void aResentWriteIsRecognised() {
    put(100);
    batcher.trySend(1, now);
    batcher.tick(now + SECOND.toNanos() + 1, SECOND);
    answerKnown(1);
    assertThat(result).isCompletedWithValue(new Written(1));
  }

  @Test
  void anUncertainWriteKeepsItsId() {
    put(100);
    batcher.trySend(1, now);
    batcher.tick(now + SECOND.toNanos() + 1, SECOND);
    assertThat(seconds()).containsExactly(100L, 100L);
  }
}
