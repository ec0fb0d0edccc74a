package dev.ringo.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.cluster.MissingNode;
import dev.ringo.monitoring.ClusterHealth.MemberReport;
import dev.ringo.monitoring.ClusterHealth.State;
import dev.ringo.monitoring.NodeHealth.CatchUpProgress;
import dev.ringo.replica.StoreHealth;
import dev.ringo.replica.StoreHealth.Report;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.NodeName;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The state of the cluster is the worst one known, and the summary explains it. */
final class ClusterHealthTest {

  private static final Report DISK = new Report(Optional.empty(), 1, 2, 0, 0, 0, 0);

  private static NodeHealth of(int known, int chunks, int incomplete, int unavailable) {
    return new NodeHealth(
        known,
        chunks,
        incomplete,
        unavailable,
        3,
        0,
        0,
        0,
        0,
        List.of(),
        List.of(),
        DISK,
        Map.of(),
        AbsentChunks.NONE,
        AbsentChunks.NONE,
        Outage.NONE,
        IndexProgress.NONE,
        RebuildProgress.NONE,
        Optional.empty());
  }

  private static NodeHealth on(Report disk) {
    return new NodeHealth(
        1,
        1,
        0,
        0,
        3,
        0,
        0,
        0,
        0,
        List.of(),
        List.of(),
        disk,
        Map.of(),
        AbsentChunks.NONE,
        AbsentChunks.NONE,
        Outage.NONE,
        IndexProgress.NONE,
        RebuildProgress.NONE,
        Optional.empty());
  }

  private static NodeHealth catchingUp(int replicas, long behind) {
    ChunkInfo info = new ChunkInfo(DomainName.of("d"), 0, 2, false, false, 1);
    List<CatchUpProgress> moving =
        IntStream.range(0, Math.min(replicas, 20))
            .mapToObj(i -> new CatchUpProgress(info, 5, behind / replicas + i))
            .toList();
    return new NodeHealth(
        1,
        1,
        0,
        0,
        3,
        replicas,
        0,
        0,
        behind,
        moving,
        List.of(),
        DISK,
        Map.of(),
        AbsentChunks.NONE,
        AbsentChunks.NONE,
        Outage.NONE,
        IndexProgress.NONE,
        RebuildProgress.NONE,
        Optional.empty());
  }

  private static MemberReport member(int number, boolean reachable, Optional<NodeHealth> health) {
    NodeName name = new NodeName(NodeId.parse("%032x".formatted(number)), "h");
    return new MemberReport(name, true, false, reachable, health);
  }

  private static ClusterHealth health(NodeHealth... nodes) {
    return ClusterHealth.of(
        IntStream.range(0, nodes.length)
            .mapToObj(i -> member(i, true, Optional.of(nodes[i])))
            .toList(),
        List.of());
  }

  private static void says(ClusterHealth health, State state, String sentence) {
    assertThat(health.summary()).isEqualTo(sentence);
    assertThat(health.state()).isEqualTo(state);
  }

  @Test
  void aHealthyClusterIsOk() {
    says(
        health(of(1200, 600, 0, 0), of(1200, 400, 0, 0), of(1200, 200, 0, 0)),
        State.OK,
        "All 3 nodes are up, and 1,200 chunks are fully replicated.");
    says(health(of(0, 0, 0, 0)), State.OK, "The only node is up; there are no domains yet.");
  }

  @Test
  void aMinorityIsUnavailableEvenIfItHasAllReplicas() {
    ClusterHealth health =
        ClusterHealth.of(
            List.of(member(0, true, Optional.of(of(1, 1, 0, 0)))),
            List.of(),
            List::of,
            new MetadataHealth(true, 7, 0, List.of()));
    says(
        health,
        State.UNAVAILABLE,
        "The metadata log has no leader: this node reaches no majority of the voters.");
    assertThat(health.advice().orElseThrow().command()).isEqualTo("./ringo forget");
  }

  @Test
  void movesAreReportedWithTheirBacklog() {
    ClusterHealth health = health(catchingUp(30, 3_000), catchingUp(1, 40));
    says(
        health, State.OK, "Data is moving: 31 replicas are catching up, with 3,040 entries to go.");
    assertThat(health.moving()).hasSize(20);
    assertThat(health.moving().get(0).replica().behind()).isEqualTo(119);
  }

  @Test
  void tooFewReplicasAreReportedWithTheReason() {
    says(
        health(of(2, 1, 1, 0), of(2, 1, 1, 0)),
        State.UNDER_REPLICATED,
        "2 chunks are under-replicated: 3 nodes are required, and there are 2.");
    says(
        health(of(1, 1, 1, 0), of(1, 0, 1, 0), of(1, 0, 0, 0)),
        State.UNDER_REPLICATED,
        "1 chunk is under-replicated.");
  }

  @Test
  void aNodeThatDoesNotAnswerIsCounted() {
    says(
        ClusterHealth.of(
            List.of(
                member(0, true, Optional.of(of(2, 2, 2, 0))), member(1, false, Optional.empty())),
            List.of(new MissingNode("b", Instant.EPOCH))),
        State.UNDER_REPLICATED,
        "1 of 2 nodes does not answer; 2 chunks are under-replicated. Missing: b since"
            + " 1970-01-01T00:00:00Z.");
  }

  @Test
  void aNodeIsMissingIfAnyOtherMissesItAndItDoesNotAnswer() {
    String first = member(0, true, Optional.empty()).node().toString();
    MissingNode later = new MissingNode("b", Instant.EPOCH.plusSeconds(9));
    NodeHealth misses =
        new NodeHealth(
            0,
            0,
            0,
            0,
            3,
            0,
            0,
            0,
            0,
            List.of(),
            List.of(new MissingNode("b", Instant.EPOCH), new MissingNode(first, Instant.EPOCH)),
            DISK,
            Map.of(),
            AbsentChunks.NONE,
            AbsentChunks.NONE,
            Outage.NONE,
            IndexProgress.NONE,
            RebuildProgress.NONE,
            Optional.empty());
    ClusterHealth health =
        ClusterHealth.of(
            List.of(
                member(0, true, Optional.of(of(0, 0, 0, 0))), member(1, true, Optional.of(misses))),
            List.of(later));
    assertThat(health.missingNodes()).containsExactly(new MissingNode("b", Instant.EPOCH));
  }

  @Test
  void aChunkMayBeOnANodeThatIsOnlySlow() {
    MemberReport one = member(0, true, Optional.of(of(5, 2, 0, 0)));
    ClusterHealth slow =
        ClusterHealth.of(List.of(one, member(1, true, Optional.empty())), List.of());
    assertThat(slow.missing()).isZero();
    assertThat(slow.unreachable()).hasSize(1);
    assertThat(slow.state()).isEqualTo(State.UNDER_REPLICATED);

    ClusterHealth away =
        ClusterHealth.of(List.of(one, member(1, false, Optional.empty())), List.of());
    says(away, State.SOME_UNAVAILABLE, "3 chunks have no replica on any reachable node.");

    ClusterHealth gone = ClusterHealth.of(List.of(one), List.of());
    assertThat(gone.missing()).isEqualTo(3);
    assertThat(gone.state()).isEqualTo(State.SOME_UNAVAILABLE);
  }

  /** Happened when a fourth node joined: another replica reported the chunk between two sums. */
  @Test
  void whileReplicasMoveTheirChunksAreNotMissing() {
    NodeHealth moves =
        new NodeHealth(
            9,
            5,
            0,
            0,
            3,
            1,
            2,
            1,
            4,
            List.of(),
            List.of(),
            DISK,
            Map.of(),
            AbsentChunks.NONE,
            AbsentChunks.NONE,
            Outage.NONE,
            IndexProgress.NONE,
            RebuildProgress.NONE,
            Optional.empty());
    says(
        health(moves, of(9, 2, 0, 0)),
        State.OK,
        "Data is moving: 2 replicas and 1 owner are on their way to other nodes, with 4 entries to"
            + " go.");
    assertThat(health(moves, of(9, 0, 0, 0)).missing()).isEqualTo(1);
  }

  @Test
  void unavailabilityIsTheWorstState() {
    says(
        health(of(3, 3, 2, 1), catchingUp(1, 9)),
        State.SOME_UNAVAILABLE,
        "1 chunk rejects writes: a majority of the replicas is unreachable.");
    says(
        health(of(9, 4, 0, 0), of(9, 3, 0, 0)),
        State.SOME_UNAVAILABLE,
        "2 chunks have no replica on any reachable node.");
    says(
        health(of(2, 2, 2, 2)),
        State.UNAVAILABLE,
        "2 chunks reject writes: a majority of the replicas is unreachable.");
    says(
        ClusterHealth.of(List.of(), List.of()),
        State.UNAVAILABLE,
        "The cluster has no storage nodes.");
  }

  @Test
  void aChunkThatNotAllNodesKnowYetIsNotMissing() {
    assertThat(health(of(3, 1, 0, 0), of(2, 1, 0, 0)).missing()).isZero();
  }

  private static ClusterHealth since(Map<State, Instant> one, Map<State, Instant> other) {
    return ClusterHealth.of(
        List.of(
            member(0, true, Optional.of(of(1, 1, 1, 0).with(one, Outage.NONE, Optional.empty()))),
            member(
                1, true, Optional.of(of(1, 0, 0, 0).with(other, Outage.NONE, Optional.empty())))),
        List.of(new MissingNode("b", Instant.EPOCH.plusSeconds(7))));
  }

  @Test
  void aBadStateIsAsOldAsTheFirstNodeReports() {
    Instant first = Instant.EPOCH.plusSeconds(1);
    Map<State, Instant> later = Map.of(State.UNDER_REPLICATED, first.plusSeconds(1));
    Map<State, Instant> both =
        Map.of(State.UNDER_REPLICATED, first, State.READ_ONLY, Instant.EPOCH);
    assertThat(since(later, both).since()).contains(first);
    assertThat(since(Map.of(), Map.of()).since()).contains(Instant.EPOCH.plusSeconds(7));
    assertThat(health(of(1, 1, 0, 0)).since()).isEmpty();
  }

  @Test
  void aStateThatEndedBeginsAgain() {
    BadStateTimes since = new BadStateTimes();
    Instant later = Instant.EPOCH.plusSeconds(1);
    since.update(Set.of(State.READ_ONLY), Instant.EPOCH);
    assertThat(since.update(Set.of(State.READ_ONLY, State.UNDER_REPLICATED), later))
        .isEqualTo(Map.of(State.READ_ONLY, Instant.EPOCH, State.UNDER_REPLICATED, later));
    since.update(Set.of(), later);
    assertThat(since.update(Set.of(State.READ_ONLY), later))
        .isEqualTo(Map.of(State.READ_ONLY, later));
  }

  private static void advises(ClusterHealth health, String command, String page) {
    Advice advice = health.advice().orElseThrow();
    assertThat(advice.command()).isEqualTo(command);
    assertThat(advice.page()).isEqualTo(page);
    assertThat(advice.works()).isNotEmpty();
    assertThat(advice.todo()).isNotEmpty();
  }

  @Test
  void eachProblemComesWithARemedy() {
    assertThat(health(of(1, 1, 0, 0)).advice()).isEmpty();
    advises(
        health(of(2, 1, 1, 0), of(2, 1, 1, 0)),
        "./ringo start --data DIRECTORY --join HOST:PORT",
        "run/add-and-remove-nodes");
    advises(
        health(on(new Report(Optional.of("full"), 0, 2, 0, 0, 0, 0))),
        "./ringo ring",
        "run/disk-full");
    advises(
        health(on(new Report(Optional.empty(), 1, 2, 0, 1, 0, 0))),
        "./ringo scrub",
        "run/damaged-data");
    advises(
        since(Map.of(), Map.of()),
        "./ringo start --data DIRECTORY --join HOST:PORT",
        "run/replace-a-machine");

    String gone = "ringo-%032x@h".formatted(9);
    NodeHealth stuck = of(1, 1, 1, 1);
    List<MemberReport> members = List.of(member(0, true, Optional.of(stuck)));
    MissingNode missing = new MissingNode(gone, Instant.EPOCH);
    advises(
        ClusterHealth.of(members, List.of(missing)),
        "./ringo forget " + gone,
        "run/most-nodes-lost");
    advises(
        ClusterHealth.of(List.of(member(0, true, Optional.of(of(1, 1, 0, 0)))), List.of(missing)),
        "./ringo start --data DIRECTORY/%032x --join HOST:PORT".formatted(9),
        "run/replace-a-machine");
  }

  @Test
  void allFullNodesAreNamed() {
    NodeHealth full = on(new StoreHealth.Report(Optional.of("full"), 0, 2, 0, 0, 0, 0));
    says(
        health(full, full),
        State.READ_ONLY,
        "2 nodes reject writes: ringo-00000000000000000000000000000000@h (full),"
            + " ringo-00000000000000000000000000000001@h (full).");
    assertThat(health(full, full, full, full, full).summary()).endsWith("2@h (full) and 2 more.");
  }

  @Test
  void diskHealthIsIncluded() {
    says(
        health(on(new StoreHealth.Report(Optional.of("No space left"), 0, 2, 0, 0, 0, 0))),
        State.READ_ONLY,
        "1 node rejects writes: ringo-00000000000000000000000000000000@h (No space left).");
    says(
        health(on(new StoreHealth.Report(Optional.empty(), 1, 2, 4, 2, 0, 0))),
        State.UNDER_REPLICATED,
        "2 damaged ranges are not repaired yet.");
    says(
        health(on(new StoreHealth.Report(Optional.empty(), 1, 2, 4, 0, 0, 0))),
        State.OK,
        "The only node is up, and 1 chunk is fully replicated.");
  }
}
