package dev.ringo.request.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.lookup.ValueSearch.Mode;
import dev.ringo.replica.read.OwnedReadRequest.OwnedEntries;
import dev.ringo.replica.read.OwnedReadRequest.OwnedValues;
import dev.ringo.replica.read.ReplicaReader.EpochConfirmed;
import dev.ringo.replica.read.ReplicaReader.ReadReply;
import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.replica.read.TableValue;
import dev.ringo.replication.ConfirmedRead.ReadBasis;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.OwnedLog;
import dev.ringo.replication.Protocol.Confirmed;
import dev.ringo.replication.ReplicaId;
import dev.ringo.request.KeyRead;
import dev.ringo.request.RecordingMessenger;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class GetBatcherTest {

  private static final Epoch EPOCH = new Epoch(3, 1);
  private static final List<ReplicaId> REPLICAS = List.of(replica(), replica(), replica());

  private final RecordingMessenger messenger =
      new RecordingMessenger(
          Duration.ZERO, REPLICAS.stream().map(ReplicaId::node).toArray(NodeId[]::new));
  private GetBatcher batcher = batcher(true);
  private final long now = System.nanoTime();

  private static ReplicaId replica() {
    return new ReplicaId(NodeId.random(), 1, 1);
  }

  private GetBatcher batcher(boolean needsValues) {
    return new GetBatcher(
        new GetBatcher.Key(ChunkId.of(0, DomainName.of("d")), Mode.FIRST, needsValues), messenger);
  }

  private static Optional<GetBatcher.Confirmed> confirmed(Optional<ReadReply> reply) {
    return Optional.of(new GetBatcher.Confirmed(new OwnedLog(EPOCH, 7, REPLICAS), reply));
  }

  private CompletableFuture<Optional<GetBatcher.Confirmed>> get(int key) {
    KeyRead<Optional<GetBatcher.Confirmed>> read =
        new KeyRead<>(new byte[] {(byte) key}, now + Duration.ofMinutes(1).toNanos());
    batcher.add(read);
    return read.result();
  }

  private void answer(long request, ReadReply... found) {
    ReadBasis standing = new ReadBasis(EPOCH, REPLICAS.get(0), REPLICAS);
    batcher.onReply(new OwnedEntries(request, Optional.of(standing), 7, List.of(found)));
  }

  private void confirm(long request, int replica) {
    Confirmed confirmed = new Confirmed(EPOCH, request);
    batcher.onReply(new EpochConfirmed(REPLICAS.get(replica), confirmed));
  }

  private static ReadReply found(long chunks) {
    return new ReadReply(1, ReadStatus.OK, List.of(), 0, 1, chunks);
  }

  @Test
  void aReplyIsValidOnceAllReplicasConfirm() {
    CompletableFuture<Optional<GetBatcher.Confirmed>> get = get(1);
    batcher.trySend(1, now);
    answer(1, found(1));
    confirm(1, 1);
    assertThat(get).isNotDone();
    confirm(1, 2);
    assertThat(get).isCompletedWithValue(confirmed(Optional.of(found(1))));
  }

  @Test
  void keysMissingFromTheReplyAreRequestedAgain() {
    CompletableFuture<Optional<GetBatcher.Confirmed>> first = get(1);
    CompletableFuture<Optional<GetBatcher.Confirmed>> second = get(2);
    batcher.trySend(1, now);
    answer(1, found(1));
    confirm(1, 1);
    confirm(1, 2);
    assertThat(first).isCompleted();
    assertThat(second).isNotDone();

    batcher.trySend(2, now);
    assertThat(messenger.toOwnersNodes.get(1).keys()).containsExactly(new byte[] {2});
    confirm(2, 1);
    confirm(2, 2);
    answer(2, found(2));
    assertThat(second).isCompletedWithValue(confirmed(Optional.of(found(2))));
  }

  @Test
  void theOwnerHasToBeAskedForEachKeyWhenItsNodeDoesNotAnswerForIt() {
    CompletableFuture<Optional<GetBatcher.Confirmed>> get = get(1);
    batcher.trySend(1, now);
    batcher.onReply(new OwnedValues(1, Optional.empty(), List.of()));
    assertThat(get.join()).isEmpty();

    // For a while, the batcher sends no further request.
    CompletableFuture<Optional<GetBatcher.Confirmed>> next = get(2);
    batcher.trySend(2, now);
    assertThat(next.join()).isEmpty();
    assertThat(messenger.toOwnersNodes).hasSize(1);
  }

  @Test
  void theOwnerIsAskedWhenATableHasTheNameOfTheDomainNow() {
    CompletableFuture<Optional<GetBatcher.Confirmed>> get = get(1);
    batcher.trySend(1, now);
    ReadBasis standing = new ReadBasis(EPOCH, REPLICAS.get(0), REPLICAS);
    batcher.onReply(
        new OwnedValues(1, Optional.of(standing), List.of(new TableValue(0, new byte[0]))));
    confirm(1, 1);
    confirm(1, 2);
    assertThat(get.join()).isEmpty();
  }

  @Test
  void aMemberWithAReplicaAsksOnlyForTheCommitIndex() {
    batcher = batcher(false);
    var gets = List.of(get(1), get(2));
    batcher.trySend(1, System.nanoTime());
    var later = get(3);
    answer(1);
    confirm(1, 1);
    confirm(1, 2);

    assertThat(messenger.toOwnersNodes.get(0).keys()).isEmpty();
    gets.forEach(get -> assertThat(get).isCompletedWithValue(confirmed(Optional.empty())));
    assertThat(later).as("a get that began after the request").isNotDone();
  }
}
