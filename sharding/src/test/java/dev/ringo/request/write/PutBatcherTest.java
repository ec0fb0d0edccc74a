package dev.ringo.request.write;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.entity.PutBatch;
import dev.ringo.entity.PutReply;
import dev.ringo.format.EntryId;
import dev.ringo.format.EntryScan;
import dev.ringo.model.Failure;
import dev.ringo.model.PutResult;
import dev.ringo.model.PutSequence;
import dev.ringo.replication.Appender.Origin;
import dev.ringo.replication.PutStatus;
import dev.ringo.request.KnownChunks;
import dev.ringo.request.PendingWrite;
import dev.ringo.request.RecordingMessenger;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.NodeName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class PutBatcherTest {

  private static final DomainName DOMAIN = DomainName.of("d");
  private static final NodeName OWNER = new NodeName(NodeId.random(), "localhost");
  private static final Duration ATTEMPT = Duration.ofSeconds(1);

  private final RecordingMessenger messenger = new RecordingMessenger(Duration.ZERO);
  private final KnownChunks chunks =
      new KnownChunks(
          domain -> Optional.empty(), domain -> RetentionPolicy.NONE, (chunk, entry) -> false);
  private PutBatcher batcher =
      new PutBatcher(
          new PutBatcher.Key(DOMAIN, false, false, false, Optional.empty(), Optional.empty()),
          chunks,
          messenger);
  private long now = System.nanoTime();
  private long requests;

  private CompletableFuture<PutResult> put() {
    long deadline = now + Duration.ofMinutes(1).toNanos();
    byte[] nothing = {};
    PendingWrite<PutResult> put =
        new PendingWrite<>(
            PutResult.Unknown::new,
            EntryId.at(1),
            0,
            nothing,
            new byte[] {1},
            nothing,
            0,
            0,
            deadline);
    batcher.add(put);
    return put.result();
  }

  private void pump() {
    now = Math.max(now, System.nanoTime()) + Duration.ofSeconds(2).toNanos();
    assertThat(batcher.trySend(++requests, now)).isTrue();
  }

  private void reply(PutStatus status, long known) {
    reply(status, known, 0);
  }

  private void reply(PutStatus status, long known, long horizon) {
    batcher.onReply(
        new PutReply(requests, OWNER, new PutStatus[] {status}, new long[] {1}, horizon, known));
  }

  private PutBatch sent(int number) {
    return (PutBatch) messenger.toOwners.get(number);
  }

  private ChunkId newest() {
    return sent(messenger.toOwners.size() - 1).chunk();
  }

  @Test
  void putsRejectedByASealedChunkGoToTheNewestOne() {
    CompletableFuture<PutResult> result = put();
    pump();
    assertThat(newest()).isEqualTo(ChunkId.of(0, DOMAIN));
    reply(PutStatus.SEALED, 3);
    pump();
    assertThat(newest()).isEqualTo(ChunkId.of(2, DOMAIN));
    reply(PutStatus.STORED, 3);
    assertThat(((PutResult.Stored) result.join()).chunk()).isEqualTo(ChunkId.of(2, DOMAIN));
  }

  @Test
  void aPutThatMayBeStoredStaysWithItsChunkUntilThatAnswers() {
    CompletableFuture<PutResult> uncertain = put();
    pump();
    batcher.tick(now + ATTEMPT.toNanos() + 1, ATTEMPT);
    reply(PutStatus.UNAVAILABLE, 0);
    chunks.learn(DOMAIN, 2);
    CompletableFuture<PutResult> fresh = put();
    pump();
    assertThat(newest()).isEqualTo(ChunkId.of(0, DOMAIN));
    reply(PutStatus.STORED, 1);
    assertThat(uncertain).isCompletedWithValueMatching(PutResult.Stored.class::isInstance);
    assertThat(fresh).isNotCompleted();
    pump();
    assertThat(newest()).isEqualTo(ChunkId.of(1, DOMAIN));
  }

  @Test
  void aPutThatTimesOutDuringARetryStillSaysWhyItWasRefused() {
    CompletableFuture<PutResult> result = put();
    pump();
    reply(PutStatus.NO_REPLICA, 1);
    pump();
    batcher.tick(now + Duration.ofMinutes(1).toNanos(), ATTEMPT);
    assertThat(result).isCompletedWithValue(new PutResult.Unknown(Failure.NO_REPLICA.message()));
  }

  private void resend() {
    now += ATTEMPT.toNanos() + 1;
    batcher.tick(now, ATTEMPT);
  }

  @Test
  void aResentPutToAMissingDomainIsNotStoredOnceEveryAttemptIsRefused() {
    CompletableFuture<PutResult> result = put();
    pump();
    resend();

    reply(PutStatus.NO_SUCH_DOMAIN, 0);
    assertThat(result).isNotCompleted();
    reply(PutStatus.NO_SUCH_DOMAIN, 0);

    assertThat(result).isCompletedWithValueMatching(PutResult.NotStored.class::isInstance);
  }

  @Test
  void aResentPutToFullNodesIsNotStoredOnceEveryAttemptIsRefused() {
    CompletableFuture<PutResult> result = put();
    pump();
    resend();
    reply(PutStatus.FULL, 1);
    assertThat(result).isNotCompleted();
    reply(PutStatus.FULL, 1);
    assertThat(result).isCompletedWithValueMatching(PutResult.NotStored.class::isInstance);
  }

  @Test
  void aResentPutToAMissingDomainIsUnknownIfAnAttemptStaysUnanswered() {
    CompletableFuture<PutResult> result = put();
    pump();
    resend();

    reply(PutStatus.NO_SUCH_DOMAIN, 0);
    resend();
    reply(PutStatus.NO_SUCH_DOMAIN, 0);

    assertThat(result).isCompletedWithValueMatching(PutResult.Unknown.class::isInstance);
  }

  @Test
  void refusalsOfOneBatchSayNothingAboutTheAttemptsOfAnEarlierOne() {
    CompletableFuture<PutResult> result = put();
    pump();
    resend();
    reply(PutStatus.UNAVAILABLE, 0);
    pump();

    reply(PutStatus.NO_SUCH_DOMAIN, 0);

    assertThat(result).isCompletedWithValueMatching(PutResult.Unknown.class::isInstance);
  }

  @Test
  void aPutWhoseIdIsTakenIsPutAgainUnderAnotherOne() {
    CompletableFuture<PutResult> result = put();
    pump();
    reply(PutStatus.ID_TAKEN, 1);
    pump();
    assertThat(newest()).isEqualTo(ChunkId.of(0, DOMAIN));
    assertThat(messenger.toOwners).hasSize(2);
    assertThat(idIn(1)).isNotEqualTo(idIn(0));
    reply(PutStatus.STORED, 1);
    assertThat(result).isCompletedWithValueMatching(PutResult.Stored.class::isInstance);
  }

  /** The erased values may have had ids of a clock that was a year ahead. */
  @Test
  void onlyThePutOfAnErasedKeyIsDatedAfterItsErasure() {
    final CompletableFuture<PutResult> erased = put();
    pump();
    reply(PutStatus.FORGOTTEN, 1, 1_000);
    pump();
    assertThat(idIn(1).seconds()).isEqualTo(1_001);
    reply(PutStatus.STORED, 1, 0);
    assertThat(erased).isCompletedWithValueMatching(PutResult.Stored.class::isInstance);
    assertThat(put()).isNotCompleted();
    pump();
    assertThat(idIn(2).seconds()).isEqualTo(1);
  }

  /** Otherwise every write of a client with a slow clock would be sent twice. */
  @Test
  void laterPutsAreDatedAfterAHorizonThatIsNear() {
    final CompletableFuture<PutResult> old = put();
    pump();
    reply(PutStatus.FORGOTTEN, 1, 30);
    pump();
    reply(PutStatus.STORED, 1, 30);
    assertThat(old).isCompletedWithValueMatching(PutResult.Stored.class::isInstance);
    assertThat(put()).isNotCompleted();
    pump();
    assertThat(idIn(2).seconds()).isEqualTo(31);
  }

  @Test
  void aNewPutGetsAnotherIdIfItCollidesWithAnIdenticalEntry() {
    CompletableFuture<PutResult> result = put();
    pump();
    reply(PutStatus.ID_TAKEN_BY_IDENTICAL, 1);
    pump();
    assertThat(List.of(sent(0), sent(1))).extracting(PutBatch::origin).containsOnly(Origin.NEW);
    assertThat(idIn(1)).isNotEqualTo(idIn(0));
    assertThat(result).isNotCompleted();
  }

  @Test
  void anUncertainPutKeepsItsIdForDeduplication() {
    CompletableFuture<PutResult> result = put();
    pump();
    batcher.tick(now + ATTEMPT.toNanos() + 1, ATTEMPT);
    reply(PutStatus.ID_TAKEN_BY_IDENTICAL, 1);
    pump();
    assertThat(List.of(sent(1), sent(2))).extracting(PutBatch::origin).containsOnly(Origin.WRITER);
    assertThat(idIn(2)).isEqualTo(idIn(0));
    assertThat(result).isNotCompleted();
  }

  /** Otherwise, a repeated restore would resume after the missing entry. */
  @Test
  void noRestoredPutIsStoredAfterAnEarlierOneFailed() {
    for (PutStatus status : List.of(PutStatus.FULL, PutStatus.BUSY)) {
      PutBatcher.Key key =
          new PutBatcher.Key(
              DOMAIN, false, true, false, Optional.of(new PutSequence()), Optional.empty());
      batcher = new PutBatcher(key, chunks, messenger);
      CompletableFuture<PutResult> first = put();
      pump();
      CompletableFuture<PutResult> second = put();
      reply(status, 1);
      assertThat(batcher.trySend(++requests, now)).isFalse();
      assertThat(List.of(first, second))
          .allSatisfy(
              put ->
                  assertThat(put)
                      .isCompletedWithValueMatching(PutResult.NotStored.class::isInstance));
      // The idle batcher may be removed before the caller hears of the failure.
      batcher = new PutBatcher(key, chunks, messenger);
      CompletableFuture<PutResult> third = put();
      assertThat(batcher.trySend(++requests, now)).isFalse();
      assertThat(third).isCompletedWithValueMatching(PutResult.NotStored.class::isInstance);
    }
  }

  private EntryId idIn(int number) {
    EntryScan first = new EntryScan(sent(number).entries(), 0);
    first.next();
    return first.frame().id();
  }
}
