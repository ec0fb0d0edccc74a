package dev.ringo.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.metadata.ChunkCounts;
import dev.ringo.metadata.image.ChunkRecord.AcceptLoss;
import dev.ringo.metadata.image.ChunksImage;
import dev.ringo.metadata.image.DomainRecord;
import dev.ringo.metadata.image.MetadataDelta;
import dev.ringo.metadata.image.MetadataImage;
import dev.ringo.metadata.image.MetadataRecord;
import dev.ringo.monitoring.ChunkAvailability.Offline;
import dev.ringo.monitoring.ChunkAvailability.Totals;
import dev.ringo.monitoring.ClusterHealth.MemberReport;
import dev.ringo.monitoring.Discrepancy.Kind;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ChunkState;
import dev.ringo.replication.Coding;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.LogPosition;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.NodeName;
import dev.ringo.ring.Ring;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One chunk with the replicas X, Y and Z. */
final class ChunkAvailabilityTest {
  private static final ChunkInfo INFO = new ChunkInfo(DomainName.of("d"), 0, 2, false, false, 1);
  private static final ReplicaId X = new ReplicaId(NodeId.random(), 1, 0);
  private static final ReplicaId Y = new ReplicaId(NodeId.random(), 2, 0);
  private static final ReplicaId Z = new ReplicaId(NodeId.random(), 3, 0);

  private final Map<ReplicaId, Map<ChunkId, Kind>> discrepancies = new HashMap<>();
  private MetadataImage image = MetadataImage.EMPTY;

  private void list(List<ReplicaId> inSync, ReplicaId... outOfSync) {
    ChunkState state =
        new ChunkState(
            INFO,
            new Epoch(1, 1),
            0,
            ChunkState.Status.ACTIVE,
            inSync,
            List.of(outOfSync),
            LogPosition.ORIGIN,
            false);
    image = MetadataImage.EMPTY.with(ChunksImage.EMPTY.with(state));
    apply(new DomainRecord.AddChunk(INFO));
  }

  private void apply(MetadataRecord record) {
    image = record.applyTo(image, 1).orElseThrow();
  }

  private ChunkCounts counts() {
    ChunkCounts counts = new ChunkCounts();
    counts.apply(new MetadataDelta(MetadataImage.EMPTY, image, Optional.empty()));
    return counts;
  }

  private ChunkCounts.Placement placement() {
    return ChunkCounts.Placement.of(image.chunks().find(INFO.id()).orElseThrow(), 3);
  }

  private Outage.Causes causes(Map<NodeId, String> hosts, ReplicaId... reachable) {
    return Outage.of(with(reachable).totals(counts()), image.cluster(), Ring.of(hosts, 1)).causes();
  }

  private void report(ReplicaId replica, Kind kind) {
    discrepancies.put(replica, Map.of(INFO.id(), kind));
  }

  private ChunkAvailability with(ReplicaId... reachable) {
    return new ChunkAvailability(
        Stream.of(reachable)
            .collect(
                Collectors.toMap(
                    ReplicaId::storeId, it -> discrepancies.getOrDefault(it, Map.of()))),
        3,
        false);
  }

  @Test
  void aChunkIsCompleteOnlyIfAllReplicasAreInSyncAndPresent() {
    list(List.of(X, Y), Z);
    assertThat(with(X, Y, Z).totals(counts()).incomplete()).isOne();
    list(List.of(X, Y, Z));
    assertThat(with(X, Y, Z).totals(counts()).incomplete()).isZero();
    assertThat(with(X, Y).totals(counts()).incomplete()).isOne();
    report(X, Kind.UNVERIFIED);
    report(Y, Kind.UNVERIFIED);
    assertThat(with(X, Y, Z).totals(counts()).incomplete()).isOne();
  }

  @Test
  void oneInSyncOrClosedReplicaKeepsAChunkAvailable() {
    list(List.of(X, Y), Z);
    report(Z, Kind.CLOSED);
    for (ReplicaId survivor : List.of(X, Z)) {
      assertThat(with(survivor).totals(counts()))
          .isEqualTo(new Totals(3, 1, 0, 1, 0, 1, List.of(), List.of(), Set.of(placement())));
      assertThat(with(survivor).acceptLoss(image, INFO.domain())).isEmpty();
    }
  }

  @Test
  void anOfflineChunkAwaitsItsInSyncReplicas() {
    list(List.of(X), Y, Z);
    Totals totals = with(Z).totals(counts());
    assertThat(totals)
        .isEqualTo(
            new Totals(
                3,
                1,
                0,
                1,
                1,
                0,
                List.of(new Offline(INFO, 1, 0, 0)),
                List.of(X.storeId()),
                Set.of(placement())));
    Outage outage = Outage.of(totals, image.cluster(), Ring.of(Map.of(), 1));
    assertThat(outage.storesOf(outage.awaitedNodes().get(0)))
        .as("an unregistered store can be forgotten")
        .containsExactly(X.storeId());
  }

  @Test
  void aLossIsAcceptedWithTheReplicasThatExist() {
    list(List.of(X, Y), Z);
    report(X, Kind.MISSING);
    report(Y, Kind.TRUNCATED);
    AcceptLoss record = new AcceptLoss(INFO.id(), List.of(X, Y), List.of(Y, Z));
    assertThat(with(X, Y, Z).acceptLoss(image, DomainName.of("other"))).isEmpty();
    assertThat(with(X, Y, Z).acceptLoss(image, INFO.domain())).containsExactly(record);
    apply(record);
    assertThat(with(Y, Z).totals(counts()).unavailable()).isZero();
    assertThat(with(Y).totals(counts()).awaited()).containsExactly(Z.storeId());
  }

  @Test
  void aMissingReplicaContinuesOnlyIfItIsTheOnlyOne() {
    list(List.of(X), Y);
    report(X, Kind.MISSING);
    assertThat(with(X).acceptLoss(image, INFO.domain())).isEmpty();
    report(Y, Kind.UNREADABLE);
    assertThat(with(X, Y).acceptLoss(image, INFO.domain())).isEmpty();
    report(Y, Kind.MISSING);
    assertThat(with(X, Y).acceptLoss(image, INFO.domain())).isEmpty();
    list(List.of(X));
    assertThat(with(X, Y).acceptLoss(image, INFO.domain()))
        .containsExactly(new AcceptLoss(INFO.id(), List.of(X), List.of(X)));
  }

  @Test
  void aCodedChunkAwaitsItsFragmentsEvenIfALossIsAccepted() {
    List<ReplicaId> all =
        Stream.concat(
                Stream.of(X, Y, Z),
                IntStream.range(3, 6)
                    .mapToObj(slot -> new ReplicaId(NodeId.random(), slot + 1, slot)))
            .toList();
    list(List.of());
    Optional<Coding> coding = Optional.of(new Coding(4, List.of(X, Y, Z), List.of()));
    image =
        image.with(
            image
                .chunks()
                .with(
                    new ChunkState(
                        INFO,
                        new Epoch(1, 1),
                        0,
                        ChunkState.Status.ACTIVE,
                        all,
                        List.of(),
                        LogPosition.ORIGIN,
                        false,
                        coding)));

    assertThat(with(X, Y, Z, all.get(5)).totals(counts()).unavailable()).isZero();
    assertThat(with(X, Y, Z).totals(counts()).unavailable()).isOne();
    assertThat(with(X, Y, Z).acceptLoss(image, INFO.domain())).isEmpty();
    assertThat(with(X, Y, Z).totals(counts()).offline())
        .containsExactly(new Offline(INFO, 1, 0, 1));
    report(X, Kind.MISSING);
    assertThat(with(X, Y, Z, all.get(5)).totals(counts()).offline())
        .as("a running node has lost its fragments")
        .containsExactly(new Offline(INFO, 1, 0, 1));

    discrepancies.clear();
    Map<NodeId, String> hosts = Map.of(X.node(), "a", Y.node(), "b", Z.node(), "c");
    assertThat(causes(hosts, X, Y, Z, all.get(5)).shortage().orElseThrow())
        .startsWith("4+2 needs 6 nodes");
    assertThat(causes(hosts, all.toArray(ReplicaId[]::new))).isEqualTo(Outage.Causes.NONE);
  }

  @Test
  void aNodeThatIsGoneIsACauseOnlyIfAnIncompleteChunkListsIt() {
    Map<NodeId, String> hosts = Map.of(X.node(), "a", Y.node(), "b");
    list(List.of(X), Y);
    assertThat(causes(hosts, X, Y).hasAbsentReplica()).isFalse();
    list(List.of(X, Y), Z);
    assertThat(causes(hosts, X, Y).hasAbsentReplica()).isTrue();
  }

  @Test
  void chunksWithoutAReplicaOrAStateAreMissing() {
    list(List.of(X));
    assertThat(with(Y).totals(counts()).missing()).isOne();
    assertThat(with(Y).acceptLoss(image, INFO.domain())).isEmpty();
    apply(new DomainRecord.AddChunk(INFO.at(2)));
    assertThat(with(X).totals(counts()).missing()).isEqualTo(2);
    assertThat(with(X).totals(counts()).offline()).containsExactly(new Offline(INFO, 2, 2, 0));
  }

  @ParameterizedTest
  @CsvSource({"true, true, 0", "true, false, 1", "false, true, 1"})
  void aSilentNodeHasItsReplicasIfItIsOnTheRingAndReachable(
      boolean onRing, boolean reachable, long missing) {
    list(List.of(X));
    MemberReport silent =
        new MemberReport(new NodeName(X.node(), "h"), onRing, !onRing, reachable, Optional.empty());
    assertThat(
            ChunkAvailability.of(image, Map.of(X.node(), X.store()), List.of(silent))
                .totals(counts())
                .missing())
        .isEqualTo(missing);
  }

  @Test
  void anUnreadableReplicaIsGivenUpEvenDuringAnUncleanElection() {
    list(List.of(X), Y, Z);
    for (ReplicaId unreadable : List.of(X, Y)) {
      report(unreadable, Kind.UNREADABLE);
      assertThat(with(X, Y, Z).totals(counts()).unavailable()).isOne();
      with(X, Y, Z).acceptLoss(image, INFO.domain()).forEach(this::apply);
      assertThat(with(X, Y, Z).totals(counts()).unavailable()).isZero();
    }
    assertThat(image.chunks().find(INFO.id()).orElseThrow().replicas()).containsExactly(Z);
  }

  @Test
  void noLossIsAcceptedIfAClosedReplicaMayBeUnreported() {
    list(List.of(X), Y);
    assertThat(with(Y).hasTruncatedReport()).isFalse();
    Map<ChunkId, Kind> report = new HashMap<>();
    for (int i = 1; i <= NodeHealth.MAX_DISCREPANCIES; i++) {
      report.put(INFO.at(i).id(), Kind.CLOSED);
    }
    discrepancies.put(Y, report);
    assertThat(with(Y).hasTruncatedReport()).isTrue();
    assertThat(with(Y).acceptLoss(image, INFO.domain())).isEmpty();
    report.put(INFO.id(), Kind.TRUNCATED);
    assertThat(with(Y).acceptLoss(image, INFO.domain())).hasSize(1);
  }

  @Test
  void aTruncatedReportVouchesForNoReplica() {
    list(List.of(X, Y, Z));
    discrepancies.put(
        X,
        IntStream.rangeClosed(1, NodeHealth.MAX_DISCREPANCIES)
            .boxed()
            .collect(Collectors.toMap(i -> INFO.at(i).id(), i -> Kind.MISSING)));
    assertThat(with(X, Y, Z).totals(counts()).incomplete()).isOne();
  }
}
