package dev.ringo.request.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.model.Failure;
import dev.ringo.model.FetchResult;
import dev.ringo.model.FetchResult.Absent;
import dev.ringo.replica.read.OwnedReadRequest.OwnedValues;
import dev.ringo.replica.read.ReplicaReader.ConfirmEpoch;
import dev.ringo.replica.read.ReplicaReader.EpochConfirmed;
import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.replica.read.TableValue;
import dev.ringo.replica.read.TableValues;
import dev.ringo.replication.ConfirmedRead.ReadBasis;
import dev.ringo.replication.Epoch;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ReadBatcherTest {

  private static final DomainName TABLE = DomainName.of("t");
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Epoch EPOCH = new Epoch(3, 1);
  private static final List<TableValue> NONE = List.of(new TableValue(0, new byte[0]));

  private List<ReplicaId> replicas = List.of(replica(), replica(), replica());
  private final ReplicaId owners = replicas.get(0);

  private final RecordingMessenger messenger =
      new RecordingMessenger(
          Duration.ZERO, replicas.stream().map(ReplicaId::node).toArray(NodeId[]::new));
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
    assertThat(confirming()).isEqualTo(replicas.subList(1, 3));
    confirm(1, replicas.get(2), EPOCH);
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
    assertThat(confirming()).hasSize(4);
    confirm(2, replicas.get(2), EPOCH);
    confirm(1, other, EPOCH);
    answer(2);
    assertThat(second).isNotDone();
    confirm(2, other, EPOCH);
    assertThat(second).isCompleted();
    assertThat(messenger.toOwnersNodes).hasSize(2);
    assertThat(messenger.toOwners).isEmpty();
  }

  @Test
  void theOwnerIsAskedWhenAReplicaIsSilent() {
    ReplicaId other = firstRead();
    CompletableFuture<FetchResult<byte[]>> second = read(2);
    answer(2);
    confirm(2, other, EPOCH);
    now += Duration.ofMillis(101).toNanos();
    batcher.tick(now, SECOND);
    assertThat(second).isNotDone();
    assertThat(messenger.toOwners).hasSize(1);
  }

  @Test
  void aReplicaThatFollowsAnOlderEpochDoesNotConfirm() {
    ReplicaId other = firstRead();
    CompletableFuture<FetchResult<byte[]>> second = read(2);
    answer(2);
    confirm(2, other, EPOCH);
    confirm(2, replicas.get(2), new Epoch(2, 1));
    assertThat(second).isNotDone();
  }

  @Test
  void readsFollowTheInSyncReplicas() {
    firstRead();
    replicas = List.of(owners);
    CompletableFuture<FetchResult<byte[]>> alone = read(2);
    answer(2);
    assertThat(alone).isCompleted();

    messenger.toReplicas.clear();
    ReplicaId added = replica();
    messenger.members.add(added.node());
    replicas = List.of(owners, added);
    CompletableFuture<FetchResult<byte[]>> third = read(3);
    answer(3);
    assertThat(third).isNotDone();
    assertThat(confirming()).containsExactly(added);
    confirm(3, added, EPOCH);
    assertThat(third).isCompleted();
  }

  @Test
  void aReadOfAnOfflinePartitionSaysSoAtItsDeadline() {
    CompletableFuture<FetchResult<byte[]>> read = read(1);
    messenger.isOffline = true;
    batcher.tick(now + Duration.ofMinutes(2).toNanos(), SECOND);
    assertThat(read).isCompletedWithValue(new FetchResult.NotFetched<>(Failure.NO_REPLICA));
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

  @ParameterizedTest
  @ValueSource(strings = {"absent", "demoted", "loading"})
  void theOwnerIsAskedWithoutATimeoutIfAReplicaIs(String state) {
    ReplicaId other = firstRead();
    CompletableFuture<FetchResult<byte[]>> second = read(2);
    switch (state) {
      case "absent" -> messenger.members.remove(other.node());
      case "demoted" -> messenger.demoted.add(other.node());
      default -> confirm(2, other, Epoch.NONE);
    }
    answer(2);

    assertThat(second).isNotDone();
    assertThat(messenger.toOwners).hasSize(1);
  }
}
