package dev.ringo.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import akka.serialization.SerializationExtension;
import akka.serialization.SerializerWithStringManifest;
import com.typesafe.config.ConfigFactory;
import dev.ringo.job.JobStatus;
import dev.ringo.metadata.view.MissingNode;
import dev.ringo.monitoring.ClusterHealth.MemberReport;
import dev.ringo.monitoring.ClusterHealth.State;
import dev.ringo.monitoring.NodeHealth.CatchUpProgress;
import dev.ringo.monitoring.RebuildProgress.Activity;
import dev.ringo.replica.store.StoreHealth;
import dev.ringo.replica.store.StoreHealth.Report;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.NodeName;
import dev.ringo.ring.StoreId;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The state of the cluster is the worst one known, and the summary explains it. */
final class ClusterHealthTest {

  private static final Report DISK = new Report(Optional.empty(), 1, 2, 0, 0, 0, 0);

  private static final NodeHealth IDLE = on(DISK);

  private static ChunkAvailability.Totals chunks(
      int chunks, int missing, int incomplete, int unavailable) {
    return new ChunkAvailability.Totals(
        3, chunks, missing, incomplete, unavailable, 0, List.of(), List.of(), Set.of());
  }

  private static NodeHealth on(Report disk) {
    return on(disk, List.of());
  }

  private static NodeHealth on(Report disk, List<Discrepancy> discrepancies) {
    return new NodeHealth(
        discrepancies,
        0,
        0,
        0,
        0,
        List.of(),
        List.of(),
        disk,
        Map.of(),
        IndexProgress.NONE,
        RebuildProgress.NONE,
        Optional.empty(),
        List.of());
  }

  private static NodeHealth catchingUp(int replicas, long behind) {
    ChunkInfo info = new ChunkInfo(DomainName.of("d"), 0, 2, false, false, 1);
    List<CatchUpProgress> moving =
        IntStream.range(0, Math.min(replicas, 20))
            .mapToObj(i -> new CatchUpProgress(info, 5, behind / replicas + i))
            .toList();
    return new NodeHealth(
        List.of(),
        replicas,
        0,
        0,
        behind,
        moving,
        List.of(),
        DISK,
        Map.of(),
        IndexProgress.NONE,
        RebuildProgress.NONE,
        Optional.empty(),
        List.of());
  }

  private static MemberReport member(int number, boolean reachable, Optional<NodeHealth> health) {
    NodeName name = new NodeName(NodeId.parse("%032x".formatted(number)), "h");
    return new MemberReport(name, true, false, reachable, health);
  }

  private static ClusterHealth health(NodeHealth... nodes) {
    return health(chunks(1, 0, 0, 0), nodes);
  }

  private static ClusterHealth health(ChunkAvailability.Totals chunks, NodeHealth... nodes) {
    return health(
        chunks,
        IntStream.range(0, nodes.length)
            .mapToObj(i -> member(i, true, Optional.of(nodes[i])))
            .toList(),
        List.of());
  }

  private static ClusterHealth health(
      ChunkAvailability.Totals chunks, List<MemberReport> members, List<MissingNode> missing) {
    return ClusterHealth.of(members, missing, chunks, Outage.NONE, MetadataHealth.UNKNOWN);
  }

  private static void says(ClusterHealth health, State state, String sentence) {
    assertThat(health.summary()).isEqualTo(sentence);
    assertThat(health.state()).isEqualTo(state);
  }

  @Test
  void aHealthyClusterIsOk() {
    says(
        health(chunks(1200, 0, 0, 0), IDLE, IDLE, IDLE),
        State.OK,
        "All 3 nodes are up, and 1,200 chunks are fully replicated.");
    says(
        health(chunks(0, 0, 0, 0), IDLE),
        State.OK,
        "The only node is up. It keeps a single copy of all data, which is replicated when other nodes join.");
  }

  private static NodeHealth scrubbing(JobStatus.State state) {
    JobStatus.Problem denied =
        new JobStatus.Problem("a chunk", "broken", Instant.EPOCH, Optional.empty());
    JobStatus scrub =
        new JobStatus(
            "scrub",
            state,
            1,
            1,
            Optional.of(Instant.EPOCH),
            Optional.of(denied),
            state.isHealthy() ? List.of() : List.of(denied));
    return IDLE.with(Map.of(), Optional.empty(), List.of(scrub));
  }

  @Test
  void theClusterIsDegradedWhileAJobKeepsFailing() {
    ClusterHealth failing = health(IDLE, scrubbing(JobStatus.State.FAILING));
    assertThat(failing.state()).isEqualTo(State.DEGRADED);
    assertThat(failing.summary()).contains("scrub keeps failing", "1@h", "a chunk: broken");
    assertThat(failing.since()).contains(Instant.EPOCH);
    advises(failing, "./ringo jobs", "operations/monitor#check-the-background-jobs");
    assertThat(health(scrubbing(JobStatus.State.STALLED)).state()).isEqualTo(State.DEGRADED);
    assertThat(health(chunks(1, 0, 1, 0), scrubbing(JobStatus.State.FAILING)).state())
        .isEqualTo(State.UNDER_REPLICATED);

    ClusterHealth recovered = health(IDLE, scrubbing(JobStatus.State.RETRYING));
    assertThat(recovered.state()).isEqualTo(State.OK);
    assertThat(recovered.advice()).isEmpty();
  }

  @Test
  void aReportIsSerializedWithItsJobs() throws IOException {
    ActorSystem system =
        ActorSystem.create(
            "health",
            ConfigFactory.parseString("akka.actor.provider = local")
                .withFallback(ConfigFactory.load()));
    try {
      NodeHealth report = scrubbing(JobStatus.State.FAILING);
      SerializerWithStringManifest serializer =
          (SerializerWithStringManifest)
              SerializationExtension.get(system).findSerializerFor(report);
      byte[] bytes = serializer.toBinary(report);
      assertThat(serializer.fromBinary(bytes, serializer.manifest(report))).isEqualTo(report);
    } finally {
      system.terminate();
    }
  }

  @Test
  void aMinorityIsUnavailableEvenIfItHasAllReplicas() {
    ClusterHealth health =
        ClusterHealth.of(
            List.of(member(0, true, Optional.of(IDLE))),
            List.of(),
            chunks(1, 0, 0, 0),
            Outage.NONE,
            new MetadataHealth(true, 7, 0, List.of(), List.of()));
    says(
        health,
        State.UNAVAILABLE,
        "The metadata log has no leader: this node reaches no majority of the voters.");
    assertThat(health.advice().orElseThrow().command()).isEqualTo("./ringo forget");
    assertThat(health.advice().orElseThrow().todo()).startsWith("No node is missing");
  }

  @Test
  void aTruncatedReportSaysThatMoreChunksMayBeOffline() {
    List<Discrepancy> missing =
        IntStream.range(0, NodeHealth.MAX_DISCREPANCIES)
            .mapToObj(
                i -> new Discrepancy(ChunkId.of(i, DomainName.of("d")), Discrepancy.Kind.MISSING))
            .toList();
    ChunkAvailability.Totals chunks = chunks(2000, 0, 2000, 0);
    assertThat(health(chunks, IDLE, on(DISK, missing)).summary())
        .contains("More chunks may be offline")
        .endsWith("1@h.");
    assertThat(health(chunks, IDLE, on(DISK, missing.subList(1, missing.size()))).summary())
        .doesNotContain("offline");
  }

  @Test
  void anotherHistoryIsReportedWithItsAddress() {
    ClusterHealth health =
        ClusterHealth.of(
            List.of(member(0, true, Optional.of(IDLE))),
            List.of(),
            chunks(1, 0, 0, 0),
            Outage.NONE,
            new MetadataHealth(false, 7, 1, List.of(), List.of("b:2551")));
    assertThat(health.summary()).endsWith("two histories. The other was seen at b:2551.");
    assertThat(health.advice()).map(Advice::todo).contains(Advice.CHOOSE_HISTORY.todo());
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
        health(chunks(2, 0, 2, 0), IDLE, IDLE),
        State.UNDER_REPLICATED,
        "2 chunks are under-replicated: 3 nodes are required, and there are 2.");
    says(
        health(chunks(1, 0, 1, 0), IDLE, IDLE, IDLE),
        State.UNDER_REPLICATED,
        "1 chunk is under-replicated.");
  }

  private static NodeHealth copying(Activity activity, long delayMillis) {
    return new NodeHealth(
        List.of(),
        1,
        1,
        0,
        0,
        List.of(),
        List.of(),
        DISK,
        Map.of(),
        IndexProgress.NONE,
        new RebuildProgress(1, 1, 0, List.of(), activity, Duration.ofMillis(delayMillis)),
        Optional.empty(),
        List.of());
  }

  @Test
  void waitingIsAdvisedOnlyWhileANodeAdvances() {
    NodeHealth stalled = copying(Activity.STALLED, 0);
    NodeHealth idle = copying(Activity.IDLE, 0);
    ClusterHealth health = health(chunks(1, 0, 1, 0), stalled, idle, idle);
    says(
        health,
        State.UNDER_REPLICATED,
        "1 chunk is under-replicated, and the rebuild has stalled.");
    assertThat(health.advice()).contains(Advice.UNBLOCK);
    assertThat(health(stalled, idle).summary()).contains("moving it has stalled");
    assertThat(health(chunks(1, 0, 1, 0), stalled, idle, copying(Activity.ACTIVE, 0)).advice())
        .contains(Advice.WAIT);
  }

  private static ClusterHealth withSlowStore(ChunkAvailability.Totals chunks, Activity activity) {
    List<MemberReport> members =
        IntStream.range(0, 3)
            .mapToObj(i -> member(i, true, Optional.of(copying(activity, 0))))
            .toList();
    Outage outage =
        new Outage(
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            0,
            List.of(),
            List.of(),
            List.of(),
            List.of(members.get(1).node()),
            List.of(),
            Outage.Causes.NONE);
    return ClusterHealth.of(members, List.of(), chunks, outage, MetadataHealth.UNKNOWN);
  }

  @Test
  void aSlowStoreIsNamedInsteadOfACatchUpButHidesNoStall() {
    String named = " Slow stores: ringo-%032x@h.".formatted(1);
    for (Activity activity : List.of(Activity.IDLE, Activity.ACTIVE)) {
      ClusterHealth health = withSlowStore(chunks(2, 0, 2, 0), activity);
      says(health, State.UNDER_REPLICATED, "2 chunks are under-replicated." + named);
      assertThat(health.advice()).contains(Advice.SLOW_DISK);
    }
    says(
        withSlowStore(chunks(2, 0, 2, 0), Activity.STALLED),
        State.UNDER_REPLICATED,
        "2 chunks are under-replicated, and the rebuild has stalled." + named);
    assertThat(withSlowStore(chunks(2, 0, 0, 0), Activity.IDLE).summary()).contains("are paused");
    ClusterHealth moving = withSlowStore(chunks(2, 0, 0, 0), Activity.STALLED);
    says(
        moving, State.OK, "All data is fully replicated. Moves to slow stores are paused." + named);
    assertThat(moving.advice()).contains(Advice.SLOW_DISK);
    assertThat(withSlowStore(chunks(2, 0, 2, 1), Activity.ACTIVE).advice())
        .map(Advice::page)
        .contains("operations/recover#most-nodes-are-lost");
  }

  @Test
  void aDeliberateDelayIsCountedDown() {
    NodeHealth delayed = copying(Activity.ACTIVE, 7_500);
    assertThat(health(delayed, IDLE).summary()).endsWith("Rebalancing starts in 8 s.");
    List<MemberReport> members = List.of(member(0, true, Optional.of(delayed)));
    assertThat(
            health(chunks(1, 0, 1, 0), members, List.of(new MissingNode("b", Instant.EPOCH)))
                .summary())
        .contains("The rebuild waits up to 8 s more");
  }

  @Test
  void aNodeThatDoesNotAnswerIsCounted() {
    says(
        health(
            chunks(2, 0, 2, 0),
            List.of(member(0, true, Optional.of(IDLE)), member(1, false, Optional.empty())),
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
            List.of(),
            0,
            0,
            0,
            0,
            List.of(),
            List.of(new MissingNode("b", Instant.EPOCH), new MissingNode(first, Instant.EPOCH)),
            DISK,
            Map.of(),
            IndexProgress.NONE,
            RebuildProgress.NONE,
            Optional.empty(),
            List.of());
    ClusterHealth health =
        health(
            chunks(0, 0, 0, 0),
            List.of(member(0, true, Optional.of(IDLE)), member(1, true, Optional.of(misses))),
            List.of(later));
    assertThat(health.missingNodes()).containsExactly(new MissingNode("b", Instant.EPOCH));
  }

  @Test
  void movingReplicasAndOwnersAreOk() {
    NodeHealth moves =
        new NodeHealth(
            List.of(),
            1,
            2,
            1,
            4,
            List.of(),
            List.of(),
            DISK,
            Map.of(),
            IndexProgress.NONE,
            RebuildProgress.NONE,
            Optional.empty(),
            List.of());
    says(
        health(moves, IDLE),
        State.OK,
        "Data is moving: 2 replicas and 1 owner are on their way to other nodes, with 4 entries to"
            + " go.");
  }

  @Test
  void unavailabilityIsTheWorstState() {
    says(
        health(chunks(3, 0, 2, 1), IDLE, catchingUp(1, 9)),
        State.SOME_UNAVAILABLE,
        "1 chunk is offline: the files of all in-sync replicas are damaged or missing.");
    says(
        health(chunks(7, 2, 0, 0), IDLE, IDLE),
        State.SOME_UNAVAILABLE,
        "2 chunks have no readable replica on any reachable node.");
    says(
        health(chunks(2, 0, 2, 2), IDLE),
        State.UNAVAILABLE,
        "2 chunks are offline: the files of all in-sync replicas are damaged or missing.");
    says(health(chunks(0, 0, 0, 0)), State.UNAVAILABLE, "The cluster has no storage nodes.");
  }

  private static ClusterHealth since(Map<State, Instant> one, Map<State, Instant> other) {
    return health(
        chunks(1, 0, 1, 0),
        List.of(
            member(0, true, Optional.of(IDLE.with(one, Optional.empty(), List.of()))),
            member(1, true, Optional.of(IDLE.with(other, Optional.empty(), List.of())))),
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
    assertThat(health(IDLE).since()).isEmpty();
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
    assertThat(health(IDLE).advice()).isEmpty();
    advises(
        health(chunks(2, 0, 2, 0), IDLE, IDLE),
        "./ringo start --data DIRECTORY --join HOST:PORT",
        "operations/nodes#add-a-node");
    advises(
        health(on(new Report(Optional.of("full"), 0, 2, 0, 0, 0, 0))),
        "./ringo ring",
        "operations/space#disk-full");
    advises(
        health(on(new Report(Optional.empty(), 1, 2, 0, 1, 0, 0))),
        "./ringo scrub --status",
        "operations/recover#damaged-data");
    advises(
        since(Map.of(), Map.of()),
        "./ringo start --data DIRECTORY/ID --as-before",
        "operations/nodes#replace-a-machine-or-a-disk");

    String gone = "ringo-%032x@h".formatted(9);
    Outage outage =
        new Outage(
            List.of(),
            List.of(),
            List.of(),
            List.of(new Outage.AwaitedStore(new StoreId(NodeId.random(), 1), gone, false)),
            List.of(),
            0,
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            Outage.Causes.NONE);
    List<MemberReport> members = List.of(member(0, true, Optional.of(IDLE)));
    MissingNode missing = new MissingNode(gone, Instant.EPOCH);
    advises(
        health(chunks(1, 0, 1, 1), IDLE),
        "./ringo accept-loss DOMAIN",
        "operations/recover#most-nodes-are-lost");
    advises(
        ClusterHealth.of(
            members, List.of(missing), chunks(1, 0, 1, 1), outage, MetadataHealth.UNKNOWN),
        "./ringo forget " + gone,
        "operations/recover#most-nodes-are-lost");
    advises(
        health(chunks(1, 0, 0, 0), List.of(member(0, true, Optional.of(IDLE))), List.of(missing)),
        "./ringo start --data DIRECTORY/%032x --as-before".formatted(9),
        "operations/nodes#replace-a-machine-or-a-disk");
  }

  private static final String GONE = "ringo-%032x@h".formatted(9);
  private static final String UNRELATED = "ringo-%032x@h".formatted(8);
  private static final NodeHealth DAMAGED = on(new Report(Optional.empty(), 1, 2, 0, 1, 0, 0));

  /** Returns the health of some nodes, beside the missing ones. */
  private static ClusterHealth because(
      Outage.Causes causes,
      long undecodable,
      ChunkAvailability.Totals chunks,
      List<NodeHealth> nodes,
      List<String> awaited,
      String... missing) {
    return ClusterHealth.of(
        IntStream.range(0, nodes.size())
            .mapToObj(i -> member(i, true, Optional.of(nodes.get(i))))
            .toList(),
        Stream.of(missing).map(it -> new MissingNode(it, Instant.EPOCH)).toList(),
        chunks,
        new Outage(
            List.of(),
            List.of(),
            List.of(
                new ChunkAvailability.Offline(
                    new ChunkInfo(DomainName.of("d"), 0, 2, false, false, 1),
                    chunks.unavailable(),
                    0,
                    undecodable)),
            awaited.stream()
                .map(it -> new Outage.AwaitedStore(new StoreId(NodeId.random(), 1), it, false))
                .toList(),
            List.of(),
            0,
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            causes),
        MetadataHealth.UNKNOWN);
  }

  private static ClusterHealth incomplete(Outage.Causes causes, NodeHealth all, String... missing) {
    return because(causes, 0, chunks(2, 0, 1, 0), List.of(all, all, all), List.of(), missing);
  }

  private static ClusterHealth offline(long undecodable, List<String> awaited, String... missing) {
    Outage.Causes causes = new Outage.Causes(!awaited.isEmpty(), Optional.empty(), List.of());
    return because(
        causes, undecodable, chunks(2, 0, 1, 1), List.of(IDLE, IDLE, IDLE), awaited, missing);
  }

  @Test
  void aMissingNodeIsBlamedOnlyForItsOwnReplicas() {
    NodeHealth stalled = copying(Activity.STALLED, 0);
    assertThat(incomplete(Outage.Causes.NONE, IDLE, UNRELATED).advice()).contains(Advice.WAIT);
    assertThat(incomplete(Outage.Causes.NONE, stalled, UNRELATED).advice())
        .contains(Advice.UNBLOCK);
    assertThat(
            incomplete(new Outage.Causes(true, Optional.empty(), List.of()), stalled, GONE)
                .advice())
        .map(Advice::page)
        .contains("operations/nodes#replace-a-machine-or-a-disk");

    ClusterHealth awaiting = offline(0, List.of(GONE), GONE, UNRELATED);
    assertThat(awaiting.summary()).startsWith("1 chunk is offline: no in-sync replica is reach");
    advises(awaiting, "./ringo forget " + GONE, "operations/recover#most-nodes-are-lost");
    assertThat(offline(0, List.of(), UNRELATED).summary())
        .startsWith("1 chunk is offline: the files of all in-sync replicas are damaged or missing");
  }

  @Test
  void aChunkThatIsShortOfFragmentsIsSalvaged() {
    for (List<String> awaited : List.of(List.<String>of(), List.of("a node with a broken disk"))) {
      ClusterHealth health = offline(1, awaited);
      says(health, State.SOME_UNAVAILABLE, "1 chunk is offline: too few fragments are reachable.");
      advises(
          health,
          "./ringo salvage NODE_DIRECTORY...",
          "operations/space#if-too-few-fragments-are-left");
    }
    advises(
        offline(1, List.of(GONE), GONE),
        "./ringo forget " + GONE,
        "operations/recover#most-nodes-are-lost");
  }

  @Test
  void aFragmentWithoutAPlaceIsNamedInsteadOfAWaitOrAStall() {
    Outage.Causes causes = new Outage.Causes(false, Optional.of("zone b has 1"), List.of());
    for (Activity activity : Activity.values()) {
      ClusterHealth health = incomplete(causes, copying(activity, 0));
      says(
          health,
          State.UNDER_REPLICATED,
          "1 chunk is under-replicated, and a fragment has no place: zone b has 1.");
      assertThat(health.advice().orElseThrow().todo()).startsWith("Add a node in a zone");
    }
    NodeName full = member(1, true, Optional.empty()).node();
    ClusterHealth health =
        incomplete(new Outage.Causes(false, causes.shortage(), List.of(full)), IDLE);
    assertThat(health.summary()).endsWith("Nearly full: " + full + ".");
    assertThat(health.advice()).contains(Advice.SPACE_FOR_FRAGMENTS);
  }

  private static String works(ClusterHealth health) {
    return health.advice().orElseThrow().works();
  }

  @Test
  void theImpactCoversAllProblemsNotOnlyTheWorst() {
    NodeHealth full = on(new Report(Optional.of("full"), 0, 2, 0, 0, 0, 0));
    assertThat(works(incomplete(Outage.Causes.NONE, IDLE))).startsWith("Everything can be read");
    assertThat(works(incomplete(Outage.Causes.NONE, DAMAGED)))
        .startsWith("Values that are damaged");
    assertThat(works(health(on(new Report(Optional.empty(), 1, 2, 0, 0, 1, 0)))))
        .contains("differ");
    assertThat(works(health(chunks(2, 0, 1, 1), full, DAMAGED)))
        .contains("offline chunk", "damaged", "Puts can fail")
        .endsWith("Everything else works.");
  }

  @Test
  void aMissingNodeInMemoryIsRestartedInMemoryBesideNodesOnDisk() {
    NodeName gone = new NodeName(NodeId.random(), "h");
    Outage outage =
        new Outage(
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            0,
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(gone),
            Outage.Causes.NONE);
    advises(
        ClusterHealth.of(
            List.of(member(0, true, Optional.of(IDLE))),
            List.of(new MissingNode(gone.toString(), Instant.EPOCH)),
            chunks(1, 0, 0, 0),
            outage,
            MetadataHealth.UNKNOWN),
        "./ringo start --in-memory --id " + gone.id() + " --join HOST:PORT",
        "operations/nodes#replace-a-machine-or-a-disk");
  }

  @Test
  void commandsFitTheInstallation() {
    Advice restart = since(Map.of(), Map.of()).advice().orElseThrow();
    Advice add = health(chunks(2, 0, 2, 0), IDLE, IDLE).advice().orElseThrow();
    Map<String, String> archive = Map.of("RINGO_PROGRAM", "/opt/bin/ringo");
    Map<String, String> service =
        Map.of("RINGO_PROGRAM", "ringo", "RINGO_START_COMMAND", "systemctl restart ringo");
    assertThat(restart.installedAs(archive).command()).startsWith("/opt/bin/ringo start --data");
    assertThat(restart.installedAs(service).command()).isEqualTo("systemctl restart ringo");
    assertThat(Advice.WAIT.installedAs(Map.of("RINGO_PROGRAM", "/my ringo/ringo")).command())
        .isEqualTo("'/my ringo/ringo' status");
    Advice chown = new Advice("", "", "chown -R ringo /srv/./ringo", "");
    assertThat(chown.installedAs(archive)).isEqualTo(chown);
    assertThat(add.installedAs(service).command()).isEmpty();
    assertThat(Advice.WAIT.installedAs(service).command()).isEqualTo("ringo status");
  }

  @Test
  void writesGoToASingleDiskOnlyIfThereIsNoOther() {
    var lone = new ChunkAvailability.Totals(3, 1, 0, 1, 0, 1, List.of(), List.of(), Set.of());
    assertThat(health(lone, IDLE).summary()).endsWith("Writes go to a single disk.");
    assertThat(health(lone, IDLE, IDLE).summary()).doesNotContain("single disk");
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
        "The only node is up. It keeps a single copy of all data, which is replicated when other nodes join.");
  }
}
