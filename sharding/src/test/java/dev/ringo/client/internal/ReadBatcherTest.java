package dev.ringo.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.client.FetchResult;
import dev.ringo.client.FetchResult.Absent;
import dev.ringo.replica.OwnedReadRequest.OwnedValues;
import dev.ringo.replica.ReplicaReader.ConfirmEpoch;
import dev.ringo.replica.ReplicaReader.EpochConfirmed;
import dev.ringo.replica.ReplicaReader.ReadStatus;
import dev.ringo.replica.TableValue;
import dev.ringo.replica.TableValues;
import dev.ringo.replication.ConfirmedRead.ReadBasis;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.Protocol.Confirmed;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaSet;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ReadBatcherTest {

  private static final DomainName TABLE = DomainName.of("t");
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Epoch EPOCH = new Epoch(3, 1);
  private static final List<TableValue> NONE = List.of(new TableValue(0, new byte[0]));

  private ReplicaSet replicas = new ReplicaSet(List.of(replica(), replica(), replica()));
  private ReplicaId owners = replicas.members().get(0);

  private final RecordingMessenger messenger = new RecordingMessenger(Duration.ZERO);
  private final ReadBatcher batcher = new ReadBatcher(TABLE, ChunkId.of(0, TABLE), messenger);
  private long now = System.nanoTime();

  private static ReplicaId replica() {
    return new ReplicaId(NodeId.random(), 1, 1);
  }

  /** Returns the replicas that were asked to confirm the epoch. */
  private List<ReplicaId> confirming() {
    return messenger.toReplicas.stream().map(sent -> ((ConfirmEpoch) sent).replica()).toList();
  }

  private CompletableFuture<FetchResult<byte[]>> read(long request) {
    KeyRead<FetchResult<byte[]>> read =
        new KeyRead<>(new byte[] {1}, now + Duration.ofMinutes(1).toNanos());
    batcher.add(read);
    assertThat(batcher.trySend(request, now)).isTrue();
    return read.result();
  }

  private void answer(long request) {
    batcher.onReply(
        new OwnedValues(request, Optional.of(new ReadBasis(EPOCH, owners, replicas)), NONE));
  }

  private void confirm(long request, ReplicaId replica, Epoch promised) {
    batcher.onReply(new EpochConfirmed(replica, new Confirmed(promised, request)));
  }

  /** Reads once, so that the batcher learns where the replicas are. */
  private ReplicaId firstRead() {
    CompletableFuture<FetchResult<byte[]>> first = read(1);
    answer(1);
    assertThat(confirming()).hasSize(1);
    assertThat(first).isNotDone();
    ReplicaId other = confirming().get(0);
    confirm(1, other, EPOCH);
    assertThat(first).isCompletedWithValue(new Absent<>());
    return other;
  }

  @Test
  void theNextReadTakesOneRoundTrip() {
    ReplicaId other = firstRead();
    CompletableFuture<FetchResult<byte[]>> second = read(2);
    assertThat(confirming()).containsExactly(other, other);
    confirm(1, other, EPOCH);
    answer(2);
    assertThat(second).isNotDone();
    confirm(2, other, EPOCH);
    assertThat(second).isCompleted();
    assertThat(messenger.toOwnersNodes).hasSize(2);
    assertThat(messenger.toOwners).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5, 7})
  void aReplicaThatIsUnresponsiveIsNotWaitedForTwice(int count) {
    replicas = new ReplicaSet(Stream.generate(() -> replica()).limit(count).toList());
    owners = replicas.members().get(0);
    assertThat(read(1)).isNotDone();
    answer(1);
    List<ReplicaId> first = confirming();
    assertThat(first).hasSize(count / 2);
    ReplicaId silent = first.get(0);
    first.subList(1, first.size()).forEach(replica -> confirm(1, replica, EPOCH));
    now += Duration.ofMillis(101).toNanos();
    batcher.tick(now, SECOND);
    assertThat(confirming()).hasSize(count - 1).doesNotHaveDuplicates();
    confirm(1, confirming().get(count - 2), EPOCH);
    assertThat(batcher.isWaiting()).isFalse();

    messenger.toReplicas.clear();
    assertThat(read(2)).isNotDone();
    assertThat(confirming()).hasSize(count / 2).doesNotContain(silent);
    assertThat(messenger.toOwners).isEmpty();
  }

  @Test
  void aReplicaThatFollowsAnOlderEpochIsNotAskedAgain() {
    assertThat(read(1)).isNotDone();
    answer(1);
    ReplicaId behind = confirming().get(0);
    confirm(1, behind, new Epoch(2, 1));
    assertThat(confirming()).hasSize(2);
    confirm(1, confirming().get(1), EPOCH);
    assertThat(batcher.isWaiting()).isFalse();

    assertThat(read(2)).isNotDone();
    assertThat(confirming()).hasSize(3);
    assertThat(confirming().get(2)).isNotEqualTo(behind);
    assertThat(messenger.toOwners).isEmpty();
  }

  @Test
  void theOwnerIsAskedWhenItsNodeDoesNotAnswer() {
    firstRead();
    CompletableFuture<FetchResult<byte[]>> second = read(2);
    batcher.tick(now + Duration.ofMillis(101).toNanos(), SECOND);
    assertThat(messenger.toOwners).hasSize(1);
    batcher.onReply(new TableValues(2, ReadStatus.OK, NONE));
    assertThat(second).isCompleted();
  }

  @Test
  void theOwnerIsAskedWhenThereIsNoneWhereItShouldBe() {
    assertThat(read(1)).isNotDone();
    batcher.onReply(new OwnedValues(1, Optional.empty(), List.of()));
    assertThat(messenger.toOwners).hasSize(1);
  }

  @Test
  void theOwnerIsAskedWhenAnotherEpochHasBegun() {
    ReplicaId other = firstRead();
    CompletableFuture<FetchResult<byte[]>> second = read(2);
    confirm(2, other, EPOCH.next(1));
    answer(2);
    assertThat(messenger.toOwners).hasSize(1);
    confirm(2, other, EPOCH);
    assertThat(second).isNotDone();
  }
}
