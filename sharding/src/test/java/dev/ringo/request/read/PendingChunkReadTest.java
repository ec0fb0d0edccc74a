package dev.ringo.request.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.cluster.Membership;
import dev.ringo.model.Failure;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.GetOptions;
import dev.ringo.replica.read.ReplicaReader;
import dev.ringo.replica.read.ReplicaReader.ReadReply;
import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.replication.ReplicaId;
import dev.ringo.request.KnownChunks;
import dev.ringo.request.RecordingMessenger;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.storage.log.Selection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PendingChunkReadTest {

  private static Failure afterDamage(Selection wanted) {
    GetOptions options = GetOptions.within(Duration.ofSeconds(1));
    ReadRequest read =
        new ReadRequest(DomainName.of("D"), 2, wanted, 7, 9, 10, 1_000, false, options);
    KnownChunks chunks =
        new KnownChunks(
            domain -> Optional.empty(), domain -> RetentionPolicy.NONE, (chunk, entry) -> false);
    ReplyBudget budget = new ReplyBudget(new AtomicLong(), 0, 0, Duration.ZERO);
    PendingChunkRead pending = PendingChunkRead.ofOwner(read, chunks, budget);
    assertThat(pending.outcomeOf(ReadReply.failed(1, ReadStatus.DAMAGED))).isEmpty();
    assertThat(pending.outcomeOf(ReadReply.failed(2, ReadStatus.UNAVAILABLE))).isEmpty();
    return ((ChunkRead.Failed) pending.timedOut()).failure();
  }

  @ParameterizedTest
  @CsvSource({"false,true", "true,false", "true,true"})
  void onlyAPartialReadOfAnOfflineChunkStopsLookingForAReplica(
      boolean isPartial, boolean isOffline) {
    GetOptions options = GetOptions.within(Duration.ofSeconds(1));
    ReadRequest read =
        new ReadRequest(
            DomainName.of("D"),
            0,
            Selection.ALL,
            1,
            9,
            10,
            1_000,
            false,
            isPartial ? options.allowingPartial() : options);
    KnownChunks chunks =
        new KnownChunks(
            domain -> Optional.empty(), domain -> RetentionPolicy.NONE, (chunk, entry) -> false);
    ReplyBudget budget = new ReplyBudget(new AtomicLong(), 0, 0, Duration.ZERO);
    NodeId[] nodes = Stream.generate(NodeId::random).limit(9).toArray(NodeId[]::new);
    RecordingMessenger messenger = new RecordingMessenger(Duration.ZERO, nodes);
    messenger.isOffline = isOffline;
    PendingChunkRead pending =
        PendingChunkRead.ofReplicas(messenger.membership(), read, true, chunks, budget);

    Optional<ChunkRead> outcome = Optional.empty();
    for (int request = 1; request < 50 && outcome.isEmpty(); request++) {
      pending.send(request, messenger);
      outcome = pending.outcomeOf(ReadReply.failed(request, ReadStatus.NO_REPLICA));
    }

    assertThat(messenger.nodes).contains(nodes);
    assertThat(pending.timedOut()).isEqualTo(new ChunkRead.Failed(Failure.NO_REPLICA));
    assertThat(outcome)
        .isEqualTo(
            isPartial && isOffline ? Optional.of(ChunkRead.unknown(read, 1)) : Optional.empty());
  }

  @Test
  void aPartialReadStopsWaitingForANodeThatIsRemovedMeanwhile() {
    GetOptions options = GetOptions.within(Duration.ofSeconds(1)).allowingPartial();
    ReadRequest read =
        new ReadRequest(DomainName.of("D"), 0, Selection.ALL, 1, 9, 10, 1_000, false, options);
    KnownChunks chunks =
        new KnownChunks(
            domain -> Optional.empty(), domain -> RetentionPolicy.NONE, (chunk, entry) -> false);
    ReplyBudget budget = new ReplyBudget(new AtomicLong(), 0, 0, Duration.ZERO);
    NodeId running = NodeId.random();
    NodeId removed = NodeId.random();
    Membership before = new RecordingMessenger(Duration.ZERO, running, removed).membership();
    PendingChunkRead pending = PendingChunkRead.ofReplicas(before, read, true, chunks, budget);
    RecordingMessenger messenger = new RecordingMessenger(Duration.ZERO, running);
    messenger.isOffline = true;

    Optional<ChunkRead> outcome = Optional.empty();
    for (int request = 1; request < 50 && outcome.isEmpty(); request++) {
      pending.send(request, messenger);
      if (!messenger.nodes.remove(removed)) {
        outcome = pending.outcomeOf(ReadReply.failed(request, ReadStatus.NO_REPLICA));
      }
    }

    assertThat(outcome).contains(ChunkRead.unknown(read, 1));
  }

  @Test
  void aChunkWithoutReplicasMayBeDeletedOrExpired() {
    GetOptions options = GetOptions.within(Duration.ofSeconds(1));
    DomainName name = DomainName.of("D");
    ReadRequest read = new ReadRequest(name, 0, Selection.ALL, 1, 9, 10, 1_000, false, options);
    KnownChunks chunks =
        new KnownChunks(
            domain -> Optional.empty(), domain -> RetentionPolicy.NONE, (chunk, entry) -> false);
    ReplyBudget budget = new ReplyBudget(new AtomicLong(), 0, 0, Duration.ZERO);
    RecordingMessenger messenger = new RecordingMessenger(Duration.ofSeconds(1), NodeId.random());
    messenger.deleted.add(name);
    PendingChunkRead pending =
        PendingChunkRead.ofReplicas(messenger.membership(), read, true, chunks, budget);
    pending.send(1, messenger);
    assertThat(pending.outcomeOf(ReadReply.failed(1, ReadStatus.NO_REPLICA))).isEmpty();
    pending.send(2, messenger);
    assertThat(pending.outcomeOf(ReadReply.failed(2, ReadStatus.NO_REPLICA)))
        .contains(new ChunkRead.Failed(Failure.NO_SUCH_DOMAIN));
  }

  @Test
  void anUnresponsiveFirstNodeIsAskedAfterReachableNodesAndBeforeUnreachableOnes() {
    GetOptions options = GetOptions.within(Duration.ofSeconds(1));
    ReadRequest read =
        new ReadRequest(DomainName.of("D"), 0, Selection.ALL, 1, 9, 10, 1_000, false, options);
    KnownChunks chunks =
        new KnownChunks(
            domain -> Optional.empty(), domain -> RetentionPolicy.NONE, (chunk, entry) -> false);
    ReplyBudget budget = new ReplyBudget(new AtomicLong(), 0, 0, Duration.ZERO);
    RecordingMessenger messenger =
        new RecordingMessenger(Duration.ZERO, NodeId.random(), NodeId.random(), NodeId.random());
    Membership all = messenger.membership();
    List<NodeId> nodes = all.nearest(read.chunk());
    Set<NodeId> reachable = Set.of(nodes.get(0), nodes.get(2));
    Membership some =
        new Membership(all.ring(), Map.of(), all.hosts(), Map.of(), Set.of(), reachable, false);
    PendingChunkRead pending =
        PendingChunkRead.ofReplicas(some, read, true, chunks, budget)
            .preferring(
                List.of(new ReplicaId(nodes.get(0), 1, 1), new ReplicaId(nodes.get(2), 1, 1)))
            .skippingFirst();

    nodes.forEach(node -> pending.send(1, messenger));

    assertThat(messenger.nodes).containsExactly(nodes.get(2), nodes.get(0), nodes.get(1));
  }

  @Test
  void aScanReportsWhereItIsStoppedByDamage() {
    Failure failure = afterDamage(Selection.ALL);
    assertThat(failure.reason()).isEqualTo(Reason.DAMAGED);
    assertThat(failure.message()).contains("2:7").contains("2:8");
  }

  @ParameterizedTest
  @CsvSource({"UNAVAILABLE,false", "DAMAGED,true"})
  void aDemotedReplicaIsTheLastResort(ReadStatus status, boolean isAsked) {
    GetOptions options = GetOptions.within(Duration.ofSeconds(1));
    ReadRequest read =
        new ReadRequest(DomainName.of("D"), 0, Selection.ALL, 1, 9, 10, 1_000, false, options);
    ReplyBudget budget = new ReplyBudget(new AtomicLong(), 0, 0, Duration.ZERO);
    ReplicaId fast = new ReplicaId(NodeId.random(), 1, 1);
    ReplicaId slow = new ReplicaId(NodeId.random(), 1, 1);
    RecordingMessenger messenger = new RecordingMessenger(Duration.ZERO, fast.node(), slow.node());
    messenger.demoted.add(slow.node());
    PendingChunkRead pending =
        PendingChunkRead.ofOwner(read, null, budget).preferring(List.of(fast, slow));

    pending.send(1, messenger);
    assertThat(pending.outcomeOf(ReadReply.failed(1, status))).isEmpty();
    pending.send(1, messenger);

    assertThat(messenger.toOwners)
        .map(sent -> ((ReplicaReader.Read) sent).replica())
        .isEqualTo(List.of(Optional.of(fast), Optional.of(slow).filter(any -> isAsked)));
  }
}
