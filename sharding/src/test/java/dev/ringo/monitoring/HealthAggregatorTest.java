package dev.ringo.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.monitoring.ClusterHealth.MemberReport;
import dev.ringo.monitoring.NodeHealth.CatchUpProgress;
import dev.ringo.replica.PublishedReplica;
import dev.ringo.replica.StoreHealth;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.EpochRuns;
import dev.ringo.replication.LogPosition;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaSet;
import dev.ringo.replication.ReplicaSetAt;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.NodeName;
import dev.ringo.ring.Ring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The sums over replicas, for domains of three replicas on a ring of three or four nodes. */
final class HealthAggregatorTest {

  private static final Epoch EPOCH = new Epoch(1, 1);

  private final Set<ChunkId> known = new HashSet<>();
  private final Set<NodeId> down = new HashSet<>();
  private final Set<PublishedReplica> givenUp = new HashSet<>();

  private static NodeId node(int number) {
    return NodeId.parse("%032x".formatted(number));
  }

  private static ReplicaId replica(int node) {
    return new ReplicaId(node(node), 7, 1);
  }

  private static Ring ring(int nodes) {
    Map<NodeId, String> hosts = new HashMap<>();
    for (int i = 1; i <= nodes; i++) {
      hosts.put(node(i), "host" + i);
    }
    return Ring.of(hosts, 8);
  }

  private static ChunkInfo chunk(String domain) {
    return new ChunkInfo(DomainName.of(domain), 0, 2, false, false, 1);
  }

  private static PublishedReplica replica(
      ChunkInfo info, int node, List<Integer> members, long last, long committed, boolean closed) {
    List<ReplicaId> replicas = members.stream().map(HealthAggregatorTest::replica).toList();
    return new PublishedReplica(
        replica(node),
        info,
        ReplicaSetAt.first(EPOCH, new ReplicaSet(replicas)),
        EPOCH,
        new EpochRuns(List.of(new EpochRuns.Run(1, EPOCH)), last),
        last,
        committed,
        closed ? last : 0,
        closed,
        0,
        null);
  }

  private HealthAggregator emptySum(Ring ring, int node) {
    return new HealthAggregator(
        node(node),
        ring,
        known,
        member -> !down.contains(member.node()),
        Set.of(),
        replica -> replica.lag() > 1_000,
        givenUp::contains);
  }

  private NodeHealth sum(Ring ring, int node, PublishedReplica... replicas) {
    HealthAggregator sum = emptySum(ring, node);
    List.of(replicas).forEach(sum::add);
    return sum.toHealth(List.of(), StoreHealth.Report.NONE);
  }

  private List<NodeHealth> ofAll(ChunkInfo info, boolean closed, int... up) {
    List<NodeHealth> sums = new ArrayList<>();
    for (int node : up) {
      sums.add(sum(ring(3), node, replica(info, node, List.of(1, 2, 3), 10, 10, closed)));
    }
    return sums;
  }

  @Test
  void eachChunkIsCountedOnOneNode() {
    List<NodeHealth> sums = ofAll(chunk("d"), false, 1, 2, 3);
    assertThat(sums.stream().mapToInt(NodeHealth::chunks).sum()).isEqualTo(1);
    assertThat(sums).allMatch(sum -> sum.incomplete() == 0 && sum.catchingUp() == 0);
    assertThat(sums).allMatch(sum -> sum.leaving() == 0 && sum.moving().isEmpty());
  }

  @Test
  void anotherReplicaReportsIfTheFirstIsUnreachable() {
    down.add(node(1));
    List<NodeHealth> sums = ofAll(chunk("d"), false, 2, 3);
    assertThat(sums.stream().mapToInt(NodeHealth::chunks).sum()).isEqualTo(1);
    assertThat(sums.stream().mapToInt(NodeHealth::incomplete).sum()).isEqualTo(1);
    assertThat(sums.stream().mapToInt(NodeHealth::unavailable).sum()).isZero();
  }

  @Test
  void aNodeThatSeesNoMembersCallsNoChunkUnavailable() {
    down.addAll(List.of(node(1), node(2), node(3)));
    assertThat(ofAll(chunk("d"), false, 1, 3))
        .allMatch(sum -> sum.chunks() == 0 && sum.unavailable() == 0);
  }

  @Test
  void anOpenChunkWithoutAMajorityIsUnavailable() {
    down.add(node(1));
    down.add(node(2));
    assertThat(ofAll(chunk("d"), false, 3).get(0).unavailable()).isEqualTo(1);
    assertThat(ofAll(chunk("d"), true, 3).get(0).unavailable()).isZero();
    assertThat(ofAll(chunk("d"), true, 3).get(0).incomplete()).isEqualTo(1);
  }

  @Test
  void aPossiblyAbandonedReplicaCountsAsUnderReplicated() {
    PublishedReplica returned = replica(chunk("d"), 2, List.of(1, 2, 3), 10, 10, false);
    assertThat(sum(ring(3), 2, returned).incomplete()).isZero();
    givenUp.add(returned);
    assertThat(sum(ring(3), 2, returned).incomplete()).isEqualTo(1);
  }

  @Test
  void aChunkThatContinuedWithoutAMajorityIsCounted() {
    PublishedReplica before = replica(chunk("d"), 1, List.of(1, 2, 3), 10, 10, false);
    PublishedReplica forced =
        new PublishedReplica(
            before.replica(),
            before.info(),
            new ReplicaSetAt(
                new LogPosition(EPOCH, 5), before.replicas(), new LogPosition(EPOCH, 4)),
            EPOCH,
            before.log(),
            10,
            10,
            0,
            false,
            0,
            null);
    assertThat(sum(ring(3), 1, before).forced()).isZero();
    assertThat(sum(ring(3), 1, forced).forced()).isEqualTo(1);
  }

  @Test
  void aLearnerIsCatchingUp() {
    ChunkInfo info = chunk("d");
    NodeHealth sum = sum(ring(3), 3, replica(info, 3, List.of(1, 2), 40, 100, false));
    assertThat(sum.catchingUp()).isEqualTo(1);
    assertThat(sum.behind()).isEqualTo(60);
    assertThat(sum.moving()).containsExactly(new CatchUpProgress(info, 40, 60));
    assertThat(sum.chunks()).isZero();
  }

  /** The replica of another node then represents the chunk, or none does, and it is not missing. */
  @Test
  void anUnloadedReplicaCountsAsUnderReplicated() {
    known.add(chunk("d").id());
    HealthAggregator sum = emptySum(ring(3), 1);
    sum.addUnread(Set.of(chunk("d").id()));
    NodeHealth health = sum.toHealth(List.of(), StoreHealth.Report.NONE);
    assertThat(health.incomplete()).isEqualTo(1);
    assertThat(health.catchingUp()).isEqualTo(1);
    assertThat(health.absent()).isEqualTo(AbsentChunks.NONE);

    HealthAggregator other = emptySum(ring(3), 1);
    other.addUnread(Set.of(chunk("other").id()));
    assertThat(cluster(List.of(other.toHealth(List.of(), StoreHealth.Report.NONE))).missing())
        .isEqualTo(1);
  }

  private static ClusterHealth cluster(List<NodeHealth> sums, MemberReport... more) {
    NodeName name = new NodeName(node(1), "host");
    Stream<MemberReport> answers =
        sums.stream().map(sum -> new MemberReport(name, true, false, true, Optional.of(sum)));
    return ClusterHealth.of(Stream.concat(answers, Stream.of(more)).toList(), List.of());
  }

  /** Returns the sums of three nodes, while a chunk with one entry is copied to the third. */
  private List<NodeHealth> whileCatchingUp(ChunkInfo info) {
    return IntStream.rangeClosed(1, 3)
        .mapToObj(node -> sum(ring(3), node, replica(info, node, List.of(1, 2), 1, 1, false)))
        .toList();
  }

  @Test
  void aReplicaThatMovesDoesNotHideALostChunk() {
    known.add(chunk("d").id());
    assertThat(cluster(whileCatchingUp(chunk("d"))).missing()).isZero();
    known.add(chunk("lost").id());
    assertThat(cluster(whileCatchingUp(chunk("d"))).missing()).isEqualTo(1);
  }

  @Test
  void aChunkIsLostIfOnlyALearnerIsLeft() {
    known.add(chunk("d").id());
    PublishedReplica filling = replica(chunk("d"), 3, List.of(1), 40, 100, false);
    assertThat(cluster(List.of(sum(ring(3), 3, filling))).missing()).isZero();
    down.add(node(1));
    assertThat(cluster(List.of(sum(ring(3), 3, filling))).missing()).isEqualTo(1);
  }

  @Test
  void aReplicaThatHasJustMovedAwayIsNotAbsentYet() {
    known.add(chunk("d").id());
    HealthAggregator before = emptySum(ring(3), 1);
    before.add(replica(chunk("d"), 1, List.of(1), 1, 1, false));
    HealthAggregator now = emptySum(ring(3), 1);
    now.addHeldBefore(before.held());
    assertThat(now.toHealth(List.of(), StoreHealth.Report.NONE).absent())
        .isEqualTo(AbsentChunks.NONE);
  }

  @Test
  void anUnresponsiveMemberMayHaveAChunkUnlessItIsStillJoining() {
    known.add(chunk("d").id());
    List<NodeHealth> sums = List.of(sum(ring(3), 1));
    NodeName name = new NodeName(node(4), "host");
    MemberReport leaving = new MemberReport(name, false, false, true, Optional.empty());
    MemberReport joining = new MemberReport(name, false, true, true, Optional.empty());
    assertThat(cluster(sums, leaving).missing()).isZero();
    assertThat(cluster(sums, joining).missing()).isEqualTo(1);
  }

  @Test
  void aMisplacedReplicaIsLeaving() {
    Ring ring = ring(4);
    int elsewhere = 0;
    for (int i = 0; i < 50; i++) {
      ChunkInfo info = chunk("d" + i);
      for (int node = 1; node <= 4; node++) {
        boolean wanted = ring.placement(info.id(), 3).contains(node(node));
        NodeHealth sum = sum(ring, node, replica(info, node, List.of(1, 2, 3, 4), 10, 10, false));
        assertThat(sum.leaving()).isEqualTo(wanted ? 0 : 1);
        elsewhere += sum.leaving();
      }
    }
    assertThat(elsewhere).isEqualTo(50);
  }

  @Test
  void entriesInFlightAreNoMove() {
    NodeHealth sum = sum(ring(3), 1, replica(chunk("d"), 1, List.of(1, 2, 3), 100, 120, false));
    assertThat(sum.behind()).isEqualTo(20);
    assertThat(sum.catchingUp()).isZero();
  }

  @Test
  void theReplicasWithTheHighestLagAreListed() {
    PublishedReplica[] replicas = new PublishedReplica[50];
    for (int i = 0; i < replicas.length; i++) {
      replicas[i] = replica(chunk("d" + i), 3, List.of(1, 2), 1, i + 1, false);
    }
    NodeHealth sum = sum(ring(3), 3, replicas);
    assertThat(sum.catchingUp()).isEqualTo(50);
    assertThat(sum.moving()).hasSize(NodeHealth.MAX_MOVING);
    assertThat(sum.moving().get(0).behind()).isEqualTo(49);
    assertThat(sum.moving().get(NodeHealth.MAX_MOVING - 1).behind()).isEqualTo(30);
  }

  @Test
  void aReplicaLagsIfAnEntryStaysMissingForSeconds() {
    LaggingReplicas late = new LaggingReplicas();
    ChunkInfo info = chunk("d");
    PublishedReplica behind = replica(info, 1, List.of(1, 2, 3), 10, 12, false);
    long second = 1_000_000_000;
    assertThat(late.isLagging(behind, 0)).isFalse();
    assertThat(late.isLagging(behind, 2 * second)).isFalse();
    assertThat(late.isLagging(behind, 4 * second)).isTrue();
    // Both the replica and its owner make progress.
    assertThat(late.isLagging(replica(info, 1, List.of(1, 2, 3), 12, 20, false), 5 * second))
        .isFalse();
    assertThat(late.isLagging(replica(info, 1, List.of(1, 2, 3), 20, 20, false), 9 * second))
        .isFalse();
  }

  @Test
  void aReplicaIsNotLateBecauseAnEarlierOneOfItsChunkWas() {
    LaggingReplicas late = new LaggingReplicas();
    PublishedReplica replica = replica(chunk("d"), 1, List.of(1, 2, 3), 10, 20, false);
    long later = Duration.ofMinutes(1).toNanos();
    assertThat(late.isLagging(replica, 0)).isFalse();
    assertThat(late.isLagging(replica, later)).isTrue();
    late.retainOnly(chunk -> false);
    assertThat(late.isLagging(replica, later)).isFalse();
  }
}
