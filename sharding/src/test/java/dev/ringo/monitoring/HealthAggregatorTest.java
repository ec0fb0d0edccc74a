package dev.ringo.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.monitoring.ClusterHealth.MemberReport;
import dev.ringo.monitoring.NodeHealth.CatchUpProgress;
import dev.ringo.replica.PublishedReplica;
import dev.ringo.replica.StoreHealth;
import dev.ringo.replication.Batch;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.EpochRuns;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaSet;
import dev.ringo.replication.ReplicaSetAt;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.NodeName;
import dev.ringo.ring.Ring;
import dev.ringo.storage.log.MemoryEntries;
import dev.ringo.storage.log.StoredLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The sums over replicas, for domains of three replicas on a ring of three or four nodes. */
final class HealthAggregatorTest {

  private static final Epoch EPOCH = new Epoch(1, 1);
  private static final StoredLog LOG =
      append(new StoredLog(new MemoryEntries(), true, bytes -> {}));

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
        LOG);
  }

  /** Appends an entry of 100 bytes. */
  private static StoredLog append(StoredLog log) {
    long index = log.entries() + 1;
    byte[] frame = Frame.encode(new EntryId(index), 0, new byte[1], new byte[99 - Frame.OVERHEAD]);
    log.add(new Batch(EPOCH, index, 1, Batch.Kind.DATA, frame), 0);
    return log;
  }

  /** A node that counts how often its replicas are visited. */
  private final class Node implements HealthSource {
    final Map<ChunkId, PublishedReplica> replicas = new HashMap<>();
    final Set<ChunkId> unread = new HashSet<>();
    final Set<ChunkId> behind = new HashSet<>();
    final Set<ChunkInfo> expired = new HashSet<>();
    final HealthAggregator totals;
    final Ring ring;
    int visits;
    long seconds;

    Node(Ring ring, int number) {
      this.ring = ring;
      totals = new HealthAggregator(node(number), this);
      known.forEach(totals::changed);
    }

    void put(PublishedReplica replica) {
      replicas.put(replica.info().id(), replica);
      totals.changed(replica.info().id());
    }

    NodeHealth health() {
      Map<NodeId, Long> stores = new HashMap<>();
      ring.nodes().stream().filter(id -> !down.contains(id)).forEach(id -> stores.put(id, 7L));
      visits = 0;
      totals.refresh(new Topology(ring, stores), Duration.ofSeconds(seconds).toNanos());
      return totals.toHealth(List.of(), StoreHealth.Report.NONE, IndexProgress.NONE);
    }

    @Override
    public Optional<PublishedReplica> replicaOf(ChunkId chunk) {
      visits++;
      return Optional.ofNullable(replicas.get(chunk));
    }

    @Override
    public boolean isKnown(ChunkId chunk) {
      return known.contains(chunk);
    }

    @Override
    public boolean isExpired(ChunkInfo chunk) {
      return expired.contains(chunk);
    }

    @Override
    public boolean isLagging(PublishedReplica replica) {
      return replica.lag() > 1_000;
    }

    @Override
    public boolean mayBeAbandoned(PublishedReplica replica) {
      return givenUp.contains(replica);
    }

    @Override
    public Set<ChunkId> unread() {
      return Set.copyOf(unread);
    }

    @Override
    public Set<ChunkId> behind() {
      return behind;
    }

    @Override
    public Set<ChunkId> owned() {
      return Set.of();
    }
  }

  private NodeHealth sum(Ring ring, int number, PublishedReplica... replicas) {
    Node node = new Node(ring, number);
    List.of(replicas).forEach(node::put);
    return node.health();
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
    Node sum = new Node(ring(3), 1);
    sum.unread.addAll(Set.of(chunk("d").id()));
    NodeHealth health = sum.health();
    assertThat(health.incomplete()).isEqualTo(1);
    assertThat(health.catchingUp()).isEqualTo(1);
    assertThat(health.absent()).isEqualTo(AbsentChunks.NONE);

    Node other = new Node(ring(3), 1);
    other.unread.addAll(Set.of(chunk("other").id()));
    assertThat(cluster(List.of(other.health())).missing()).isEqualTo(1);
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
    Node node = new Node(ring(3), 1);
    node.put(replica(chunk("d"), 1, List.of(1), 1, 1, false));
    node.health();
    node.replicas.clear();
    node.totals.changed(chunk("d").id());
    assertThat(node.health().absent()).isEqualTo(AbsentChunks.NONE);
    assertThat(AbsentChunks.onAll(List.of(node.health().absent()))).isEqualTo(1);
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

  /** Returns the first node, with closed replicas of the domain "d". */
  private Node withChunks(int chunks, List<Integer> members) {
    Node node = new Node(ring(3), 1);
    for (int number = 0; number < chunks; number++) {
      known.add(chunk("d").at(number).id());
      node.put(replica(chunk("d").at(number), 1, members, 1, 1, true));
    }
    return node;
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 10_000})
  void onlyChangedReplicasAreVisited(int size) {
    Node node = withChunks(size, List.of(1, 2, 3));
    for (int i = 0; i < size; i++) {
      known.add(chunk("idle" + i).id());
      node.put(replica(chunk("idle" + i), 1, List.of(1, 2, 3), 1, 1, false));
    }
    node.health();
    assertThat(node.health().chunks()).isEqualTo(2 * size);
    DomainName name = DomainName.of("d");
    assertThat(node.totals.sizes().between(Optional.empty(), name))
        .containsExactly(new DomainSize(name, size, 100L * size, size));
    assertThat(node.totals.sizes().of(name, 2, 5)).contains(new DomainSize(name, 3, 300, 3));
    assertThat(node.visits).isZero();

    node.put(replica(chunk("d"), 1, List.of(1, 2), 1, 1, true));
    assertThat(node.health().incomplete()).isEqualTo(1);
    assertThat(node.visits).isEqualTo(1);
  }

  @Test
  void runningTotalsEqualARecount() {
    Random random = new Random(1);
    Ring ring = ring(4);
    Node node = new Node(ring, 2);
    for (int step = 0; step < 1000; step++) {
      changeAtRandom(node, random);
      node.seconds += 60;
      Node recount = new Node(ring, 2);
      node.replicas.values().forEach(recount::put);
      recount.unread.addAll(node.unread);
      recount.expired.addAll(node.expired);
      assertThat(node.health()).as("step %d", step).isEqualTo(recount.health());
      assertThat(node.totals.sizes().between(Optional.empty(), DomainName.of("z")))
          .isEqualTo(recount.totals.sizes().between(Optional.empty(), DomainName.of("z")));
    }
  }

  private void changeAtRandom(Node node, Random random) {
    ChunkInfo info = chunk("d" + random.nextInt(3)).at(random.nextInt(4));
    switch (random.nextInt(8)) {
      case 0 -> toggle(down, node(List.of(1, 3, 4).get(random.nextInt(3))));
      case 1 -> toggle(node.unread, info.id());
      case 2 -> {
        toggle(known, info.id());
        toggle(node.expired, info);
        node.totals.changed(info.id());
      }
      case 3 -> {
        node.replicas.remove(info.id());
        node.totals.changed(info.id());
      }
      default -> {
        List<Integer> members = List.of(1, 2, 3, 4).subList(random.nextInt(3), 4);
        boolean isInSync = members.contains(2) && random.nextBoolean();
        long committed = isInSync ? 1 : 2 + random.nextInt(1_000_000);
        node.put(replica(info, 2, members, 1, committed, random.nextBoolean()));
      }
    }
  }

  private static <T> void toggle(Set<T> set, T element) {
    if (!set.remove(element)) {
      set.add(element);
    }
  }

  @Test
  void aRebuildHasABacklogARateAndATimeLeft() {
    Node node = withChunks(10, List.of(1, 2));
    assertThat(node.health().rebuild()).isEqualTo(new RebuildProgress(10, 1000, 0));
    node.put(replica(chunk("d"), 1, List.of(1, 2, 3), 1, 1, true));
    node.seconds = 5;
    assertThat(node.health().rebuild()).isEqualTo(new RebuildProgress(9, 900, 20));
    assertThat(node.health().rebuild().timeLeft()).contains(Duration.ofSeconds(45));
    down.add(node(2));
    assertThat(node.health().rebuild()).isEqualTo(new RebuildProgress(19, 1900, 20));
    down.clear();
    assertThat(node.health().rebuild()).isEqualTo(new RebuildProgress(9, 900, 20));
    node.seconds = 35;
    assertThat(node.health().rebuild().timeLeft()).isEmpty();
  }

  @Test
  void everyLostChunkIsCountedAmong90000() {
    ChunkPresence one = new ChunkPresence();
    ChunkPresence other = new ChunkPresence();
    for (int number = 0; number < 90_000; number++) {
      ChunkId chunk = chunk("d").at(number).id();
      one.update(chunk, true, number >= 500 && number % 2 == 0);
      other.update(chunk, true, number >= 500 && number % 2 == 1);
    }
    assertThat(AbsentChunks.onAll(List.of(one.report(0), other.report(0)))).isEqualTo(500);

    one.update(chunk("not yet known to the other").id(), true, true);
    assertThat(AbsentChunks.onAll(List.of(one.report(0), other.report(0)))).isBetween(495, 500);
  }

  @Test
  void replicasThatAwaitTheirOwnersAreIncompleteWhileTheirChunksExist() {
    known.addAll(List.of(chunk("lost").id(), chunk("short").id()));
    Node node = new Node(ring(3), 2);
    node.put(replica(chunk("short"), 2, List.of(1, 2, 3), 10, 10, false));
    node.behind.addAll(known);
    assertThat(node.health().incomplete()).isEqualTo(2);

    known.remove(chunk("lost").id());
    assertThat(node.health().incomplete()).isEqualTo(1);

    node.behind.remove(chunk("short").id());
    assertThat(node.health().incomplete()).isZero();
  }

  @Test
  void aChunkThatIsIncompleteOnSeveralNodesCountsOnce() {
    Node first = withChunks(10_000, List.of(1, 2, 3));
    Node second = new Node(ring(3), 2);
    IntStream.range(0, 3000).forEach(i -> first.behind.add(chunk("d").at(i).id()));
    IntStream.range(2000, 4000).forEach(i -> second.behind.add(chunk("d").at(i).id()));
    assertThat(cluster(List.of(first.health(), second.health())).incomplete()).isEqualTo(4000);
    second.behind.remove(chunk("d").at(3999).id());
    assertThat(cluster(List.of(first.health(), second.health())).incomplete()).isEqualTo(3999);
  }

  @Test
  void anUnderReplicatedChunkWithALaggingRepresentativeCountsOnce() {
    PublishedReplica lagging = replica(chunk("d"), 1, List.of(1, 2), 1, 5000, false);
    assertThat(sum(ring(3), 1, lagging).incomplete()).isEqualTo(1);
  }

  @Test
  void aStoppingNodeReportsItsChunksOrIsNamed() {
    Node stopping = withChunks(5, List.of(1, 2, 3));
    stopping.health();
    NodeName name = new NodeName(node(1), "host");
    MemberReport silent = new MemberReport(name, false, false, true, Optional.empty());
    assertThat(cluster(List.of(sum(ring(3), 2)), silent).unreachable()).containsExactly(name);
    assertThat(cluster(List.of(stopping.health()), silent).unreachable()).isEmpty();
    down.addAll(List.of(node(1), node(2), node(3)));
    assertThat(stopping.health().chunks()).isEqualTo(5);
  }
}
