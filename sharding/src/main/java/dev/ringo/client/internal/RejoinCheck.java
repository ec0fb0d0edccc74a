package dev.ringo.client.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.stream.Collectors.toSet;

import akka.actor.typed.ActorSystem;
import dev.ringo.catalog.Catalog;
import dev.ringo.cluster.ClusterView;
import dev.ringo.cluster.Membership;
import dev.ringo.membership.KnownNode;
import dev.ringo.membership.KnownNodes;
import dev.ringo.membership.StoreId;
import dev.ringo.replica.BackgroundTask;
import dev.ringo.replica.ReplicaHost;
import dev.ringo.replica.ReplicaHost.ReplicaList;
import dev.ringo.replica.ReplicaHost.ReplicaList.ReplicaStatus;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.NodeName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the unmerged logs of a domain once a forgotten node has returned, or two sides that both
 * continued have reunited. The replicas that serve a read may know nothing of the other side, so
 * this compares the replica sets of all nodes. Once they agree, only a further store, forgotten
 * node or split causes a new comparison. Thread-safe.
 */
public final class RejoinCheck {

  private static final Logger LOG = LoggerFactory.getLogger(RejoinCheck.class);
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration RETRY_DELAY = Duration.ofMillis(250);
  private static final Duration MAX_WAIT = Duration.ofSeconds(5);
  private static final Duration SPLIT_INTERVAL = Duration.ofSeconds(5);
  private static final int MAX_DOMAINS = 100_000;

  /** A running or successful comparison, which concurrent reads share. */
  private record Comparison(
      long divergenceVersion, Set<StoreId> stores, CompletableFuture<List<String>> unmerged) {}

  private record Listing(NodeId node, List<ReplicaStatus> replicas, boolean isComplete) {}

  private final ClusterView view;
  private final Catalog catalog;
  private final Map<DomainName, Comparison> comparisons = new ConcurrentHashMap<>();

  public RejoinCheck(ClusterView view, Catalog catalog) {
    this.view = view;
    this.catalog = catalog;
  }

  /**
   * Waits briefly for the merge, and returns the nodes that may still have unmerged values. At
   * least half of the time until the deadline is left for the read.
   */
  public CompletionStage<List<String>> awaitMerge(DomainName domain, long deadlineNanos) {
    CompletableFuture<Void> reports = view.firstReports();
    if (reports.isDone() && view.known().divergenceVersion() == 0) {
      return completedFuture(List.of());
    }
    long now = System.nanoTime();
    long wait = Math.min((deadlineNanos - now) / 2, MAX_WAIT.toNanos());
    return reports.isDone()
        ? poll(domain, now + wait)
        : reports
            .copy()
            .completeOnTimeout(null, wait, TimeUnit.NANOSECONDS)
            .thenCompose(done -> view.after(Duration.ZERO, () -> poll(domain, now + wait)));
  }

  /** Starts the task of a store that ends the checks after a split. */
  public static void start(ActorSystem<?> system) {
    RejoinCheck check = new RejoinCheck(ClusterView.get(system), Catalog.get(system));
    BackgroundTask.repeat(system, "ringo-split-merge", SPLIT_INTERVAL, check::endSplitIfMerged);
  }

  /** Compares all domains, on the store with the lowest id, once both sides are back. Blocks. */
  private void endSplitIfMerged() {
    List<KnownNode> split = view.known().unmerged();
    Set<StoreId> stores = servingStores(view.membership());
    Optional<NodeId> lowest = stores.stream().map(StoreId::node).min(Comparator.naturalOrder());
    if (!split.isEmpty()
        && lowest.equals(view.self().map(NodeName::id))
        && split.stream().map(KnownNode::store).allMatch(stores::contains)
        && compare(Optional.empty(), stores).join().isEmpty()) {
      view.markMerged(split);
      LOG.info("The logs of both sides of the split cluster are merged");
    }
  }

  private static Set<StoreId> servingStores(Membership members) {
    return members.reachable().stream()
        .filter(node -> !members.joining().contains(node))
        .map(node -> new StoreId(node, members.stores().get(node)))
        .collect(toSet());
  }

  private CompletionStage<List<String>> poll(DomainName domain, long endNanos) {
    return unmerged(domain, endNanos)
        .thenCompose(
            nodes ->
                nodes.isEmpty() || endNanos - System.nanoTime() < 2 * RETRY_DELAY.toNanos()
                    ? completedFuture(nodes)
                    : view.after(RETRY_DELAY, () -> poll(domain, endNanos)));
  }

  private CompletionStage<List<String>> unmerged(DomainName domain, long endNanos) {
    KnownNodes known = view.known();
    Membership members = view.membership();
    List<KnownNode> split = known.unmerged();
    if (split.isEmpty()
        && known.byStore().values().stream()
            .noneMatch(node -> node.forgottenAt() > 0 && members.contains(node.store()))) {
      return completedFuture(List.of());
    }
    Set<StoreId> stores = servingStores(members);
    List<String> absent =
        split.stream()
            .filter(node -> !stores.contains(node.store()))
            .map(KnownNode::name)
            .sorted()
            .toList();
    if (!absent.isEmpty()) {
      return completedFuture(absent);
    }
    if (comparisons.size() >= MAX_DOMAINS) {
      comparisons.clear();
    }
    long version = known.divergenceVersion();
    Comparison comparison =
        comparisons.compute(
            domain,
            (name, last) ->
                last != null
                        && last.divergenceVersion() == version
                        && last.stores().containsAll(stores)
                        && !last.unmerged().isCompletedExceptionally()
                        && last.unmerged().getNow(List.of()).isEmpty()
                    ? last
                    : new Comparison(version, stores, compare(Optional.of(domain), stores)));
    CompletableFuture<List<String>> result = comparison.unmerged();
    if (result.isDone()) {
      return result;
    }
    List<String> all = comparison.stores().stream().map(it -> nameOf(it.node())).sorted().toList();
    return result.copy().completeOnTimeout(all, endNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
  }

  private CompletableFuture<List<String>> compare(
      Optional<DomainName> domain, Set<StoreId> stores) {
    return RequestSender.all(stores.stream().map(store -> list(store.node(), domain)).toList())
        .thenApply(this::unmergedIn)
        .toCompletableFuture();
  }

  private CompletionStage<Listing> list(NodeId node, Optional<DomainName> domain) {
    return view.<ReplicaHost.Command, Boolean>ask(
            node, ReplicaHost.NAME, ReplicaHost.AreAllLoaded::new, REPLY_TIMEOUT)
        .thenCompose(
            isLoaded ->
                isLoaded.orElse(false)
                    ? listRest(node, domain, new ArrayList<>())
                    : completedFuture(new Listing(node, List.of(), false)));
  }

  private CompletionStage<Listing> listRest(
      NodeId node, Optional<DomainName> domain, List<ReplicaStatus> found) {
    Optional<ChunkId> after =
        found.isEmpty() ? Optional.empty() : Optional.of(found.get(found.size() - 1).info().id());
    return view.<ReplicaHost.Command, ReplicaList>ask(
            node,
            ReplicaHost.NAME,
            replyTo -> new ReplicaHost.ListReplicas(domain, after, replyTo),
            REPLY_TIMEOUT)
        .thenCompose(
            page -> {
              page.ifPresent(it -> found.addAll(it.replicas()));
              return page.filter(ReplicaList::more).isPresent()
                  ? listRest(node, domain, found)
                  : completedFuture(new Listing(node, found, page.isPresent()));
            });
  }

  private List<String> unmergedIn(List<Listing> listings) {
    DivergentReplicas divergent =
        new DivergentReplicas(
            listings.stream().flatMap(listing -> listing.replicas().stream()).toList(),
            listings.stream().map(Listing::node).collect(toSet()));
    return listings.stream()
        .filter(
            listing ->
                !listing.isComplete()
                    || listing.replicas().stream()
                        .anyMatch(it -> divergent.contains(it) && !catalog.isRemoved(it.info())))
        .map(listing -> nameOf(listing.node()))
        .sorted()
        .toList();
  }

  private String nameOf(NodeId node) {
    return view.nameOf(node).toString();
  }
}
