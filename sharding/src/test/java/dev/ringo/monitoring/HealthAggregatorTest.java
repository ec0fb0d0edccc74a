package dev.ringo.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.monitoring.NodeHealth.CatchUpProgress;
import dev.ringo.monitoring.RebuildProgress.Activity;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replica.store.StoreHealth;
import dev.ringo.replication.Batch;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ChunkState;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.EpochRuns;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.Ring;
import dev.ringo.storage.log.MemoryEntries;
import dev.ringo.storage.log.StoredLog;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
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
  private final Set<PublishedReplica> rolledBack = new HashSet<>();
  private final Map<ChunkId, ChunkState> states = new HashMap<>();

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

  /** Also lists the members as in sync. */
  private PublishedReplica replica(
      ChunkInfo info, int node, List<Integer> members, long last, long committed, boolean closed) {
    List<ReplicaId> replicas = members.stream().map(HealthAggregatorTest::replica).toList();
    states.put(
        info.id(),
        new ChunkState(
            info,
            EPOCH,
            0,
            ChunkState.Status.ACTIVE,
            replicas,
            List.of(),
            new EpochRuns(List.of(new EpochRuns.Run(1, EPOCH)), last).lastPosition(),
            false));
    return new PublishedReplica(
        replica(node),
        info,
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

    final Set<ChunkInfo> expired = new HashSet<>();
    final HealthAggregator totals;
    final Ring ring;
    int visits;
    long seconds;
    long transferSteps;
    Set<NodeId> slow = Set.of();
    Duration delay = Duration.ZERO;

    Node(Ring ring, int number) {
      this.ring = ring;
      totals = new HealthAggregator(replica(number).storeId(), this);
      states.keySet().forEach(totals::stateChanged);
    }

    void put(PublishedReplica replica) {
      replicas.put(replica.info().id(), replica);
      totals.changed(replica.info().id());
    }

    NodeHealth health() {
      return health(Optional.empty());
    }

    NodeHealth health(Optional<DomainName> domain) {
      Map<NodeId, Long> stores = new HashMap<>();
      ring.nodes().stream().filter(id -> !down.contains(id)).forEach(id -> stores.put(id, 7L));
      visits = 0;
      totals.refresh(new Topology(ring, stores), Duration.ofSeconds(seconds).toNanos());
      return totals.toHealth(domain, List.of(), StoreHealth.Report.NONE, IndexProgress.NONE);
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
    public Optional<ChunkState> stateOf(ChunkId chunk) {
      return Optional.ofNullable(states.get(chunk)).filter(it -> !expired.contains(it.info()));
    }

    @Override
    public boolean isUnverified(PublishedReplica replica) {
      return rolledBack.contains(replica);
    }

    @Override
    public boolean mayBeUnread(ChunkId chunk) {
      return unread.contains(chunk);
    }

    @Override
    public boolean hasLostEvents(ChunkId chunk) {
      return false;
    }

    @Override
    public boolean cannotRecover(ChunkId chunk) {
      return false;
    }

    @Override
    public Set<ChunkId> owned() {
      return Set.of();
    }

    @Override
    public long transferSteps() {
      return transferSteps;
    }

    @Override
    public Duration delay() {
      return delay;
    }

    @Override
    public Set<NodeId> slowNodes() {
      return slow;
    }

    Activity activityAfter(long elapsedSeconds) {
      seconds += elapsedSeconds;
      return health().rebuild().activity();
    }
  }

  private NodeHealth sum(Ring ring, int number, PublishedReplica... replicas) {
    Node node = new Node(ring, number);
    List.of(replicas).forEach(node::put);
    return node.health();
  }

  private static boolean countsAChunk(Node node) {
    node.health();
    return node.totals.sizes().of(DomainName.of("d"), 0, 1).isPresent();
  }

  @Test
  void eachChunkIsCountedOnItsFirstReachableNode() {
    Node first = withChunks(1, List.of(1, 2, 3));
    Node second = new Node(ring(3), 2);
    second.put(replica(chunk("d"), 2, List.of(1, 2, 3), 1, 1, true));
    assertThat(countsAChunk(first)).isTrue();
    assertThat(countsAChunk(second)).isFalse();
    down.add(node(1));
    assertThat(countsAChunk(second)).isTrue();
    assertThat(countsAChunk(first)).as("a stopping node keeps its view").isTrue();
  }

  private static List<Discrepancy.Kind> kinds(NodeHealth health) {
    return health.discrepancies().stream().map(Discrepancy::kind).toList();
  }

  @Test
  void replicasThatDifferFromTheirStatesAreReported() {
    ChunkId id = chunk("d").id();
    PublishedReplica closed = replica(chunk("d"), 1, List.of(1, 2), 12, 12, true);
    PublishedReplica shorter = replica(chunk("d"), 1, List.of(1, 2), 9, 9, false);
    PublishedReplica intact = replica(chunk("d"), 1, List.of(1, 2), 10, 10, false);
    Node empty = new Node(ring(3), 1);
    empty.unread.add(id);
    assertThat(kinds(empty.health())).containsExactly(Discrepancy.Kind.UNVERIFIED);
    empty.unread.clear();
    assertThat(kinds(empty.health())).containsExactly(Discrepancy.Kind.MISSING);
    assertThat(kinds(sum(ring(3), 3))).isEmpty();
    assertThat(kinds(sum(ring(3), 1, shorter))).containsExactly(Discrepancy.Kind.TRUNCATED);
    assertThat(kinds(sum(ring(3), 1, intact))).isEmpty();
    rolledBack.add(intact);
    assertThat(kinds(sum(ring(3), 1, intact))).containsExactly(Discrepancy.Kind.UNVERIFIED);
    states.put(id, states.get(id).distrusting(replica(1)::equals));
    assertThat(kinds(sum(ring(3), 1, intact))).isEmpty();
    assertThat(kinds(sum(ring(3), 1, closed))).containsExactly(Discrepancy.Kind.CLOSED);
  }

  @Test
  void otherDomainsDoNotCrowdOutTheDiscrepanciesOfADomain() {
    for (int i = 0; i < NodeHealth.MAX_DISCREPANCIES; i++) {
      replica(chunk("other").at(i), 1, List.of(1), 1, 1, false);
    }
    ChunkInfo info = chunk("d");
    replica(info, 1, List.of(1), 1, 1, false);
    Node node = new Node(ring(3), 1);
    node.unread.add(info.id());
    Discrepancy wanted = new Discrepancy(info.id(), Discrepancy.Kind.UNVERIFIED);
    assertThat(node.health().discrepancies()).doesNotContain(wanted);
    assertThat(node.health(Optional.of(info.domain())).discrepancies()).containsExactly(wanted);
  }

  @Test
  void aLearnerIsCatchingUp() {
    ChunkInfo info = chunk("d");
    NodeHealth sum = sum(ring(3), 3, replica(info, 3, List.of(1, 2), 40, 100, false));
    assertThat(sum.catchingUp()).isEqualTo(1);
    assertThat(sum.behind()).isEqualTo(60);
    assertThat(sum.moving()).containsExactly(new CatchUpProgress(info, 40, 60));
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
    assertThat(node.health().rebuild().replicas()).isZero();
    DomainName name = DomainName.of("d");
    assertThat(node.totals.sizes().between(Optional.empty(), name))
        .containsExactly(new DomainSize(name, size, 100L * size, size));
    assertThat(node.totals.sizes().of(name, 2, 5)).contains(new DomainSize(name, 3, 300, 3));
    assertThat(node.visits).isZero();

    node.put(replica(chunk("d"), 1, List.of(1, 2), 1, 1, true));
    assertThat(node.health().rebuild().replicas()).isEqualTo(1);
    assertThat(node.visits).isEqualTo(1);
  }

  @Test
  void theStatesOfOtherNodesLeaveNothingToVisit() {
    withChunks(10, List.of(1, 2));
    Node other = new Node(ring(3), 3);
    other.health();
    assertThat(other.visits).isZero();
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
      // Only a node with a history can stall, and not during a delay.
      node.delay = Duration.ofSeconds(1);
      recount.delay = node.delay;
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
  void aRebuildHasStalledAfterAMinuteWithoutProgressOrDelay() {
    Node node = withChunks(1, List.of(1, 2));
    node.delay = Duration.ofSeconds(1);
    node.health();
    assertThat(node.activityAfter(300)).isEqualTo(Activity.ACTIVE);
    node.delay = Duration.ZERO;
    assertThat(node.activityAfter(59)).isEqualTo(Activity.ACTIVE);
    assertThat(node.activityAfter(1)).isEqualTo(Activity.STALLED);
    node.transferSteps++;
    assertThat(node.activityAfter(60)).isEqualTo(Activity.ACTIVE);
    node.put(replica(chunk("d"), 1, List.of(1, 2), 2, 2, false));
    assertThat(node.activityAfter(60)).as("a put is no progress").isEqualTo(Activity.STALLED);
    node.put(replica(chunk("d"), 1, List.of(1, 2, 3), 2, 2, false));
    assertThat(node.activityAfter(60)).isEqualTo(Activity.ACTIVE);
    assertThat(node.activityAfter(60)).isEqualTo(Activity.IDLE);
    for (int last = 1; last < 3; last++) {
      node.put(replica(chunk("e"), 1, List.of(2, 3), last, 9, false));
      assertThat(node.activityAfter(60)).as("a learner advances").isEqualTo(Activity.ACTIVE);
    }
    assertThat(node.activityAfter(60)).isEqualTo(Activity.STALLED);
  }

  @Test
  void aSlowStoreThatOnlyFollowsIsNeitherProgressNorAStall() {
    Node node = withChunks(1, List.of(1, 2));
    node.slow = Set.of(node(1));
    node.health();
    for (int last = 1; last < 3; last++) {
      node.put(replica(chunk("e"), 1, List.of(2, 3), last, 9, false));
      assertThat(node.activityAfter(60)).isEqualTo(Activity.STALLED);
    }
    node.put(replica(chunk("d"), 1, List.of(1, 2, 3), 2, 2, false));
    node.health();
    assertThat(node.activityAfter(60)).isEqualTo(Activity.IDLE);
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
}
