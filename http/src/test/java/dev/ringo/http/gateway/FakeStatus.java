package dev.ringo.http.gateway;

import akka.Done;
import akka.NotUsed;
import akka.stream.javadsl.Source;
import dev.ringo.client.internal.AbstractRingoClient;
import dev.ringo.format.EntryId;
import dev.ringo.maintenance.repair.DamagedValue;
import dev.ringo.maintenance.repair.Scrubber;
import dev.ringo.metadata.CatalogEntry;
import dev.ringo.model.ChunkReplicas;
import dev.ringo.model.ChunkStatus;
import dev.ringo.model.DomainEnd;
import dev.ringo.model.EraseResult;
import dev.ringo.model.ErasureReport;
import dev.ringo.model.Failure;
import dev.ringo.model.GetOptions;
import dev.ringo.model.LeaveStatus;
import dev.ringo.model.NodeReport;
import dev.ringo.model.NodeStatus;
import dev.ringo.model.ReadException;
import dev.ringo.model.RemovalStatus;
import dev.ringo.model.ReplicaCountResult;
import dev.ringo.model.Value;
import dev.ringo.model.ValuesResult;
import dev.ringo.model.Version;
import dev.ringo.monitoring.ChunkAvailability;
import dev.ringo.monitoring.ClusterHealth;
import dev.ringo.monitoring.DomainSize;
import dev.ringo.monitoring.LoadReport;
import dev.ringo.monitoring.LoadSpan;
import dev.ringo.monitoring.MetadataHealth;
import dev.ringo.monitoring.Outage;
import dev.ringo.replica.store.StoreHealth;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.ChunkSpan;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.NodeName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** A client that returns the state of nodes and replicas that a test has set. */
abstract class FakeStatus extends AbstractRingoClient {

  static final NodeName NODE = NodeName.parse("ringo-00000000000000000000000000000abc@localhost");

  final AtomicInteger scrubs = new AtomicInteger();
  final AtomicInteger askedForNodes = new AtomicInteger();
  volatile List<NodeStatus> nodes = List.of();
  volatile List<ChunkStatus> replicas = List.of();
  volatile List<NodeName> silent = List.of();
  volatile List<NodeReport<LoadReport>> load = List.of();
  volatile int loadSpans;
  volatile List<ClusterHealth.MemberReport> health = List.of();
  volatile Outage outage = Outage.NONE;

  void reset() {
    scrubs.set(0);
    askedForNodes.set(0);
    nodes = List.of();
    replicas = List.of();
    silent = List.of();
  }

  private boolean leaving;

  /** The names that were forgotten. Each can be forgotten only once. */
  private final Set<String> forgotten = ConcurrentHashMap.newKeySet();

  @Override
  public void leave() {
    leaving = true;
  }

  @Override
  public CompletionStage<Boolean> forget(List<String> nodes, Duration timeout) {
    return done(forgotten.addAll(nodes));
  }

  @Override
  public LeaveStatus leaveStatus() {
    return new LeaveStatus(leaving, 2, List.of("chunk 0 of a domain"));
  }

  @Override
  public RemovalStatus removalStatus() {
    return new RemovalStatus(Optional.empty(), Optional.empty());
  }

  @Override
  public CompletionStage<Boolean> confirmTime() {
    return CompletableFuture.completedFuture(false);
  }

  @Override
  public CompletionStage<Boolean> confirmRecovery(Duration timeout) {
    return done(false);
  }

  @Override
  public void scrub() {
    scrubs.incrementAndGet();
  }

  @Override
  public CompletionStage<Done> discardDamage(DomainName name, Duration timeout) {
    return CompletableFuture.failedFuture(
        new ReadException(new Failure(Failure.Reason.UNAVAILABLE, "cannot discard in " + name)));
  }

  @Override
  public CompletionStage<List<NodeReport<Scrubber.Progress>>> scrubStatus(Duration timeout) {
    StoreHealth.Report disk = new StoreHealth.Report(Optional.empty(), 0, 0, 2, 1, 0, 0);
    Scrubber.Progress progress =
        new Scrubber.Progress(
            3,
            scrubs.get(),
            4096,
            disk,
            List.of(
                new DamagedValue(
                    DomainName.of("archive"), new byte[] {'a', ' '}, Optional.of("1F"))));
    return done(List.of(new NodeReport<>(NODE, Optional.of(progress))));
  }

  @Override
  public CompletionStage<List<NodeStatus>> nodes(Duration timeout) {
    askedForNodes.incrementAndGet();
    return done(nodes);
  }

  @Override
  public CompletionStage<Optional<NodeStatus>> thisNode(Duration timeout) {
    return done(nodes.stream().findFirst());
  }

  @Override
  public CompletionStage<Map<DomainName, DomainEnd>> ends(
      List<CatalogEntry> domains, Duration timeout) {
    return done(Map.of());
  }

  @Override
  public CompletionStage<Map<DomainName, DomainSize>> sizes(
      Optional<DomainName> after, DomainName last, Duration timeout) {
    return done(Map.of(last, new DomainSize(last, 17, 1_000, 1)));
  }

  @Override
  public CompletionStage<Optional<NodeReport<List<ChunkStatus>>>> replicaReport(
      NodeId node, Duration timeout) {
    List<ChunkStatus> own =
        replicas.stream().filter(replica -> replica.node().id().equals(node)).toList();
    return done(
        nodes.stream()
            .filter(member -> member.node().id().equals(node))
            .findAny()
            .map(member -> new NodeReport<>(member.node(), reportOf(member, own))));
  }

  private static Optional<List<ChunkStatus>> reportOf(NodeStatus member, List<ChunkStatus> own) {
    return member.stats().isEmpty() && own.isEmpty() ? Optional.empty() : Optional.of(own);
  }

  @Override
  public CompletionStage<ChunkReplicas> replicasOf(ChunkId chunk, Duration timeout) {
    return done(
        new ChunkReplicas(
            replicas.stream().filter(replica -> replica.chunk().equals(chunk)).toList(), silent));
  }

  @Override
  public CompletionStage<List<ChunkStatus>> replicasOf(
      DomainName domain, ChunkSpan chunks, Duration timeout) {
    return done(
        replicas.stream()
            .filter(replica -> replica.domain().equals(domain))
            .filter(replica -> chunks.contains(replica.state().info().number()))
            .toList());
  }

  @Override
  public CompletionStage<List<NodeReport<LoadReport>>> load(
      LoadSpan span, int spans, Duration timeout) {
    loadSpans = spans;
    return done(load);
  }

  @Override
  public CompletionStage<ClusterHealth> health(Duration timeout) {
    var chunks =
        new ChunkAvailability.Totals(
            3,
            health.stream().filter(it -> it.health().isPresent()).count(),
            0,
            0,
            0,
            0,
            List.of(),
            List.of(),
            Set.of());
    return done(ClusterHealth.of(health, List.of(), chunks, outage, MetadataHealth.UNKNOWN));
  }

  @Override
  public CompletionStage<Integer> acceptLoss(DomainName name, Duration timeout) {
    return done(name.equals(DomainName.of("offline")) ? 2 : 0);
  }

  @Override
  public CompletionStage<EraseResult> erase(DomainName domain, byte[] key, Duration timeout) {
    return done(new EraseResult.NotErased(Failure.NO_SUCH_DOMAIN));
  }

  @Override
  public CompletionStage<EraseResult> eraseVersion(
      DomainName domain, byte[] key, EntryId version, Duration timeout) {
    return erase(domain, key, timeout);
  }

  @Override
  public CompletionStage<List<ErasureReport>> erasures(Duration timeout) {
    return done(List.of());
  }

  static <T> CompletionStage<T> done(T result) {
    return CompletableFuture.completedFuture(result);
  }

  @Override
  public CompletionStage<ReplicaCountResult> replicaCount(DomainName name, Duration timeout) {
    return done(new ReplicaCountResult.Count(3));
  }

  @Override
  public CompletionStage<ReplicaCountResult> setReplicaCount(
      DomainName name, int replicas, Duration timeout) {
    return done(new ReplicaCountResult.Count(replicas));
  }

  @Override
  public CompletionStage<ValuesResult<Value>> getVersion(
      DomainName domain, byte[] key, EntryId id, GetOptions options) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Source<Version, NotUsed> versions(
      DomainName domain, byte[] key, Optional<EntryId> after, GetOptions options) {
    throw new UnsupportedOperationException();
  }
}
