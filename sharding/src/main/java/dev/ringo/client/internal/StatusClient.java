package dev.ringo.client.internal;

import static java.util.function.Function.identity;
import static java.util.stream.Collectors.toMap;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import dev.ringo.catalog.Catalog;
import dev.ringo.catalog.CatalogEntry;
import dev.ringo.client.ChunkCopies;
import dev.ringo.client.ChunkStatus;
import dev.ringo.client.DeleteResult;
import dev.ringo.client.LeaveStatus;
import dev.ringo.client.NodeReport;
import dev.ringo.client.NodeStatus;
import dev.ringo.client.RulesResult;
import dev.ringo.cluster.ClusterView;
import dev.ringo.cluster.GivenUp;
import dev.ringo.cluster.Membership;
import dev.ringo.cluster.MissingNode;
import dev.ringo.cluster.VotedDowning;
import dev.ringo.entity.HandOver;
import dev.ringo.maintenance.erasure.Eraser;
import dev.ringo.maintenance.repair.Scrubber;
import dev.ringo.monitoring.ClusterHealth;
import dev.ringo.monitoring.DomainSize;
import dev.ringo.monitoring.HealthHost;
import dev.ringo.monitoring.LoadHost;
import dev.ringo.monitoring.LoadReport;
import dev.ringo.monitoring.LoadSpan;
import dev.ringo.monitoring.NodeHealth;
import dev.ringo.replica.ReplicaHost.CopyList;
import dev.ringo.replica.ReplicaHost;
import dev.ringo.retention.RuleChange;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.NodeName;
import dev.ringo.ring.Ring;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The part of the client that asks nodes about themselves, their copies and the list of domains.
 * Nodes that do not answer in time have no report.
 */
abstract class StatusClient extends AbstractRingoClient {

  /** Time before a second look at the health, in which all nodes usually notice a loss. */
  private static final Duration LOOK_AGAIN_AFTER = Duration.ofMillis(600);

  final ActorSystem<?> system;
  final ClusterView view;
  final Catalog catalog;

  StatusClient(ActorSystem<?> system) {
    this.system = system;
    this.view = ClusterView.get(system);
    this.catalog = Catalog.get(system);
  }

  /** Asks the actor of this name on every node, or on every reachable one. */
  private <Q, R> CompletionStage<List<NodeReport<R>>> askAll(
      boolean onlyReachable, String name, Function<ActorRef<R>, Q> request, Duration timeout) {
    Set<NodeId> reachable = view.membership().reachable();
    return ofEachNode(
        node ->
            (onlyReachable && !reachable.contains(node)
                    ? CompletableFuture.completedFuture(Optional.<R>empty())
                    : view.ask(node, name, request, timeout))
                .thenApply(report -> new NodeReport<>(view.nameOf(node), report)));
  }

  private <T> CompletionStage<List<T>> ofEachNode(Function<NodeId, CompletionStage<T>> ask) {
    return RequestSender.all(nodesInRingOrder().stream().map(ask).toList());
  }

  /** Returns all nodes, those that are not on the ring last. */
  private Set<NodeId> nodesInRingOrder() {
    Membership membership = view.membership();
    Set<NodeId> nodes = new LinkedHashSet<>(membership.ring().nodes());
    nodes.addAll(new TreeSet<>(membership.addresses().keySet()));
    return nodes;
  }

  private static <T> List<T> joined(List<Optional<List<T>>> lists) {
    return lists.stream().flatMap(Optional::stream).flatMap(List::stream).toList();
  }

  @Override
  public final CompletionStage<List<NodeStatus>> nodes(Duration timeout) {
    return this.<ReplicaHost.Command, ReplicaHost.Figures>askAll(
            false, ReplicaHost.NAME, ReplicaHost.AskForFigures::new, timeout)
        .thenApply(reports -> reports.stream().map(this::describe).toList());
  }

  @Override
  public final CompletionStage<Optional<NodeStatus>> thisNode(Duration timeout) {
    return view.self()
        .map(
            self ->
                view.<ReplicaHost.Command, ReplicaHost.Figures>ask(
                        self.id(), ReplicaHost.NAME, ReplicaHost.AskForFigures::new, timeout)
                    .thenApply(figures -> Optional.of(describe(new NodeReport<>(self, figures)))))
        .orElse(CompletableFuture.completedFuture(Optional.empty()));
  }

  private NodeStatus describe(NodeReport<ReplicaHost.Figures> report) {
    NodeId node = report.node().id();
    Membership membership = view.membership();
    Ring ring = membership.ring();
    boolean onRing = ring.hosts().containsKey(node);
    List<NodeId> neighbours = onRing ? ring.neighbours(node) : List.of(node, node);
    return new NodeStatus(
        report.node(),
        onRing,
        onRing ? ring.shardsOf(node) : 0,
        onRing ? ring.shareOf(node) : 0,
        membership.reachable().contains(node),
        view.nameOf(neighbours.get(0)),
        view.nameOf(neighbours.get(1)),
        view.versionOf(node),
        report.report());
  }

  @Override
  public final void scrub() {
    nodesInRingOrder().forEach(node -> view.tell(node, Scrubber.NAME, new Scrubber.Now()));
  }

  /** Nodes without a disk do not answer. */
  @Override
  public final CompletionStage<List<NodeReport<Scrubber.Progress>>> scrubStatus(Duration timeout) {
    return this.<Scrubber.Command, Scrubber.Progress>askAll(
        false, Scrubber.NAME, Scrubber.AskForProgress::new, timeout);
  }

  /** Asks each node for the last erasure, by its version, that its copies have completed. */
  final CompletionStage<List<NodeReport<Eraser.Progress>>> erasureProgress(Duration timeout) {
    return this.<Eraser.AskForProgress, Eraser.Progress>askAll(
        true, Eraser.NAME, Eraser.AskForProgress::new, timeout);
  }

  @Override
  public final CompletionStage<List<CatalogEntry>> domains(
      Optional<DomainName> after, int most, Duration timeout) {
    return catalog.list(after, most, timeout);
  }

  @Override
  protected final CompletionStage<DeleteResult> delete(
      DomainName name, boolean isTable, Duration timeout) {
    return new DomainChanges(this, catalog).delete(name, isTable, timeout);
  }

  @Override
  public final CompletionStage<RulesResult> changeRules(
      DomainName domain, List<RuleChange> changes, Duration timeout) {
    return new DomainChanges(this, catalog).changeRules(domain, changes, timeout);
  }

  @Override
  public final LeaveStatus leaveStatus() {
    HandOver handOver = HandOver.get(system);
    return new LeaveStatus(view.isLeaving(), handOver.reportCopies(), handOver.waitingFor());
  }

  @Override
  public final CompletionStage<Map<DomainName, DomainSize>> sizes(
      Optional<DomainName> after, DomainName last, Duration timeout) {
    return this.<HealthHost.AskForSizes, HealthHost.DomainSizes>askAll(
            true,
            HealthHost.NAME,
            replyTo -> new HealthHost.AskForSizes(after, last, replyTo),
            timeout)
        .thenApply(
            reports ->
                reports.stream()
                    .flatMap(node -> node.report().stream())
                    .flatMap(sizes -> sizes.domains().stream())
                    .collect(toMap(DomainSize::domain, identity(), DomainSize::plus)));
  }

  @Override
  public final CompletionStage<Optional<NodeReport<List<ChunkStatus>>>> askForCopies(
      NodeId node, Duration timeout) {
    Optional<NodeName> member = view.actorOn(node, ReplicaHost.NAME).map(host -> view.nameOf(node));
    return copiesOn(node, Optional.empty(), Optional.empty(), timeout)
        .thenApply(copies -> member.map(name -> new NodeReport<>(name, copies)));
  }

  @Override
  public final CompletionStage<List<ChunkStatus>> copiesOf(DomainName domain, Duration timeout) {
    Optional<DomainName> kept = Optional.of(catalog.current(domain));
    return ofEachNode(node -> copiesOn(node, kept, Optional.empty(), timeout))
        .thenApply(StatusClient::joined);
  }

  private CompletionStage<Optional<List<ChunkStatus>>> copiesOn(
      NodeId node, Optional<DomainName> of, Optional<ChunkId> after, Duration timeout) {
    return view.<ReplicaHost.Command, CopyList>ask(
            node, ReplicaHost.NAME, to -> new ReplicaHost.ListCopies(of, after, to), timeout)
        .thenCompose(
            list -> {
              List<ChunkStatus> copies = copiesIn(list, node);
              if (list.isEmpty() || !list.get().more()) {
                return CompletableFuture.completedFuture(list.map(answered -> copies));
              }
              Optional<ChunkId> last = Optional.of(copies.get(copies.size() - 1).chunk());
              return copiesOn(node, of, last, timeout)
                  .thenApply(rest -> Optional.of(joined(List.of(Optional.of(copies), rest))));
            });
  }

  private List<ChunkStatus> copiesIn(Optional<CopyList> list, NodeId node) {
    return list.stream()
        .flatMap(some -> some.copies().stream())
        .map(copy -> describe(node, copy))
        .toList();
  }

  private ChunkStatus describe(NodeId node, CopyList.Copy copy) {
    Ring ring = view.membership().ring();
    ChunkId chunk = copy.info().id();
    List<NodeId> placement = ring.placement(chunk, copy.info().replicationFactor());
    return new ChunkStatus(
        view.nameOf(node),
        copy,
        placement.size(),
        placement.contains(node),
        !ring.isEmpty() && ring.ownerOf(chunk.shard()).equals(node));
  }

  @Override
  public final CompletionStage<ChunkCopies> copiesOf(ChunkId chunk, Duration timeout) {
    Optional<ChunkId> before = chunk.position().previous().map(ChunkId::new);
    return this.<ReplicaHost.Command, CopyList>askAll(
            false,
            ReplicaHost.NAME,
            replyTo -> new ReplicaHost.ListCopies(Optional.empty(), before, replyTo),
            timeout)
        .thenApply(lists -> copiesIn(lists, chunk));
  }

  /** Returns a chunk's copies, and the silent nodes on which the ring places one. */
  private ChunkCopies copiesIn(List<NodeReport<CopyList>> lists, ChunkId chunk) {
    List<ChunkStatus> copies =
        lists.stream()
            .flatMap(list -> copiesIn(list.report(), list.node().id()).stream())
            .filter(copy -> copy.chunk().equals(chunk))
            .toList();
    int wanted = copies.stream().mapToInt(ChunkStatus::copiesWanted).max().orElse(0);
    List<NodeName> silent =
        lists.stream().filter(list -> list.report().isEmpty()).map(NodeReport::node).toList();
    return new ChunkCopies(
        copies,
        view.membership().ring().placement(chunk, wanted).stream()
            .map(view::nameOf)
            .filter(silent::contains)
            .toList());
  }

  @Override
  public final CompletionStage<List<NodeReport<LoadReport>>> load(
      LoadSpan span, int spans, Duration timeout) {
    return this.<LoadHost.AskForLoad, LoadReport>askAll(
        true, LoadHost.NAME, replyTo -> new LoadHost.AskForLoad(span, spans, replyTo), timeout);
  }

  /** Asks again if entries seem missing: reports may stem from before and after a node's loss. */
  @Override
  public final CompletionStage<ClusterHealth> health(Duration timeout) {
    return healthNow(false, timeout)
        .thenCompose(
            health ->
                health.missing() == 0
                    ? CompletableFuture.completedFuture(health)
                    : view.after(LOOK_AGAIN_AFTER, () -> healthNow(true, timeout)));
  }

  private CompletionStage<ClusterHealth> healthNow(boolean isFresh, Duration timeout) {
    Membership membership = view.membership();
    return this.<HealthHost.AskForHealth, NodeHealth>askAll(
            true,
            HealthHost.NAME,
            replyTo -> new HealthHost.AskForHealth(isFresh, replyTo),
            timeout)
        .thenApply(
            reports ->
                ClusterHealth.of(
                    reports.stream().map(report -> answer(membership, report)).toList(),
                    view.missingNodes()));
  }

  private static ClusterHealth.Answer answer(Membership membership, NodeReport<NodeHealth> report) {
    NodeId node = report.node().id();
    return new ClusterHealth.Answer(
        report.node(),
        membership.ring().hosts().containsKey(node),
        membership.joining().contains(node),
        membership.reachable().contains(node),
        report.report());
  }

  @Override
  public final CompletionStage<Boolean> forget(String node, Duration timeout) {
    return health(timeout)
        .thenApply(
            health -> {
              Set<String> missing =
                  health.missingNodes().stream().map(MissingNode::name).collect(Collectors.toSet());
              if (missing.contains(node)) {
                giveUp(node, missing);
              }
              return missing.contains(node);
            });
  }

  /** Starts the removal of a lost node with the vote of this node, or of another if it has none. */
  private void giveUp(String node, Set<String> missing) {
    Set<NodeId> members = view.membership().addresses().keySet();
    Optional<NodeId> voter =
        view.self()
            .map(NodeName::id)
            .or(() -> members.stream().filter(id -> !missing.contains(nameOf(id))).findAny());
    members.stream()
        .filter(member -> nameOf(member).equals(node))
        .map(GivenUp::new)
        .forEach(lost -> voter.ifPresent(id -> view.tell(id, VotedDowning.VOTER, lost)));
    view.forget(node);
  }

  private String nameOf(NodeId node) {
    return view.nameOf(node).toString();
  }
}
