package dev.ringo.metadata.image;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.metadata.image.ChunkRecord.AcceptLoss;
import dev.ringo.metadata.image.ChunkRecord.ChangeReplicas;
import dev.ringo.metadata.image.ChunkRecord.ClaimChunk;
import dev.ringo.metadata.image.ChunkRecord.PlaceChunk;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ChunkState;
import dev.ringo.replication.ChunkState.Status;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.LogPosition;
import dev.ringo.replication.Protocol;
import dev.ringo.replication.ReplicaId;
import dev.ringo.retention.PolicyChange;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ChunkRecordTest {
  private static final ChunkInfo INFO = new ChunkInfo(DomainName.of("d"), 0, 2, false, false, 1);
  private static final Epoch FIRST = new Epoch(1, 7);
  private static final ReplicaId X = new ReplicaId(NodeId.random(), 1, 0);
  private static final ReplicaId Y = new ReplicaId(NodeId.random(), 1, 0);
  private static final ReplicaId Z = new ReplicaId(NodeId.random(), 1, 0);
  private static final List<ReplicaId> ALL = List.of(X, Y, Z);

  private MetadataImage image = MetadataImage.EMPTY;

  @BeforeEach
  void place() {
    apply(new DomainRecord.CreateDomain(INFO, List.of()));
    apply(new PlaceChunk(INFO, FIRST, ALL));
  }

  private boolean apply(MetadataRecord record) {
    Optional<MetadataImage> next = record.applyTo(image, 1);
    image = next.orElse(image);
    return next.isPresent();
  }

  private ChunkState state() {
    return stateIn(image.chunks());
  }

  private static ChunkState stateIn(ChunksImage chunks) {
    return chunks.find(INFO.id()).orElseThrow();
  }

  private ChunkRecord inSync(ReplicaId... replicas) {
    List<ReplicaId> in = List.of(replicas);
    List<ReplicaId> out = ALL.stream().filter(it -> !in.contains(it)).toList();
    return new ChangeReplicas(
        INFO.id(),
        new ChunkState.Change(
            state().epoch(), state().version(), in, out, new LogPosition(FIRST, 1), 3));
  }

  @Test
  void aChunkIsPlacedAndItsReplicasAreCreatedOnlyUntilItIsActive() {
    Epoch second = FIRST.next(7);
    Protocol.Claim claim = new Protocol.Claim(X, second, INFO, false);
    assertThat(state().allowsCreation(claim)).isFalse();
    assertThat(apply(new PlaceChunk(INFO, second, ALL))).isTrue();
    assertThat(state().allowsCreation(claim)).isTrue();
    assertThat(image.domains().find(INFO.domain())).isEmpty();

    apply(inSync(X, Y, Z));

    assertThat(apply(new PlaceChunk(INFO, second.next(7), ALL))).isFalse();
    assertThat(state().allowsCreation(claim)).isFalse();
    assertThat(image.domains().find(INFO.domain())).isPresent();
  }

  @Test
  void aChangeNeedsTheEpochTheVersionAndAnInSyncReplica() {
    ChunkRecord late = inSync(X, Y);
    assertThat(apply(new ClaimChunk(INFO.id(), FIRST))).isFalse();
    assertThat(apply(new ClaimChunk(INFO.id(), FIRST.next(7)))).isTrue();
    assertThat(apply(late)).isFalse();
    assertThat(apply(inSync())).isFalse();

    ChunkRecord current = inSync(Z);
    assertThat(apply(current)).isTrue();
    assertThat(apply(current)).isFalse();
  }

  @Test
  void aChangeForAnotherReplicaCountOnlyEndsItsVersion() {
    apply(inSync(X, Y, Z));
    apply(new DomainRecord.SetReplicaCount(INFO.domain(), 5, 1, Optional.empty()));

    apply(inSync(X));

    assertThat(state().inSync()).isEqualTo(ALL);
    assertThat(state().version()).isEqualTo(2);
  }

  @Test
  void aRollbackEndsTheEpochAndLeavesTheLossToAnOperator() {
    apply(inSync(X));

    ChunkState after = stateIn(image.chunks().afterRollback(X.storeId(), false));

    assertThat(after.epoch()).isGreaterThan(FIRST);
    assertThat(after.outOfSync()).isEqualTo(ALL);
    assertThat(after.status()).isEqualTo(Status.ACTIVE);
  }

  @Test
  void onlyForgettingTheLastInSyncReplicaIsUnclean() {
    apply(inSync(X, Y));

    ChunksImage withoutX = image.chunks().afterForgetting(List.of(X.storeId()));
    ChunkState last = stateIn(withoutX.afterForgetting(List.of(Y.storeId())));

    assertThat(stateIn(withoutX).mayHaveLostEntries()).isFalse();
    assertThat(last.status()).isEqualTo(Status.UNCLEAN);
    assertThat(last.replicas()).containsExactly(Z);
  }

  @Test
  void aLossIsAcceptedOnlyForTheSameInSyncReplicasAndWithASurvivor() {
    apply(inSync(X));

    assertThat(apply(new AcceptLoss(INFO.id(), List.of(Y), List.of(Z)))).isFalse();
    assertThat(apply(new AcceptLoss(INFO.id(), List.of(X), List.of()))).isFalse();
    assertThat(apply(new AcceptLoss(INFO.id(), List.of(X), List.of(Z)))).isTrue();
    assertThat(state().status()).isEqualTo(Status.UNCLEAN);
    assertThat(state().replicas()).containsExactly(Z);
  }

  @Test
  void aRecoveryDistrustsOnlyOpenChunks() {
    apply(inSync(X, Y, Z));
    assertThat(stateIn(image.chunks().afterRecovery(image.domains())).status())
        .isEqualTo(Status.UNCLEAN);

    apply(new DomainRecord.AddChunk(INFO.at(1)));
    assertThat(stateIn(image.chunks().afterRecovery(image.domains())).inSync()).isEqualTo(ALL);
  }

  @Test
  void anExpiredChunkIsNeverPlacedAgain() {
    apply(inSync(X, Y, Z));
    apply(new DomainRecord.AddChunk(INFO.at(1)));

    apply(new DomainRecord.ChangePolicy(INFO.domain(), List.of(PolicyChange.first(1)), 1));

    assertThat(apply(new PlaceChunk(INFO, FIRST, ALL))).isFalse();
    assertThat(image.chunks().byId()).isEmpty();
  }

  @Test
  void aChunkOfADeletedDomainIsNeverPlacedAgain() {
    apply(new DomainRecord.AbortCreation(INFO.domain()));

    assertThat(apply(new PlaceChunk(INFO, FIRST, ALL))).isFalse();
    assertThat(image.chunks().byId()).isEmpty();
  }

  @Test
  void aChunkThatIsNewAfterARecoveryMayHaveLostEntriesEvenIfItIsPlacedAgain() {
    image = image.with(image.chunks().afterRecovery(image.domains()));

    assertThat(apply(new ChunkRecord.PlaceChunk(INFO, state().epoch().next(1), List.of(X))))
        .isTrue();

    assertThat(state().status()).isEqualTo(Status.NEW);
    assertThat(state().mayHaveLostEntries()).isTrue();
  }
}
