package dev.ringo.entity;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.UniqueAddress;
import dev.ringo.catalog.Catalog;
import dev.ringo.cluster.ClusterView;
import dev.ringo.cluster.Membership;
import dev.ringo.entity.InventoryDiff.Compare;
import dev.ringo.entity.InventoryDiff.Differences;
import dev.ringo.entity.InventoryDiff.RemoteReplica;
import dev.ringo.extension.PermanentActor;
import dev.ringo.replica.BackgroundTask;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.PublishedReplica;
import dev.ringo.replica.ReplicaHost;
import dev.ringo.replication.ReplicaSetAt;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Compares this node's replicas with those of the other nodes at startup. The node may have missed
 * entries, or its directory may come from a backup or a snapshot of its machine: then it lacks
 * entries or whole replicas that it acknowledged, which no owner would notice. Or the others
 * continued without this node, and its replicas may hold entries that no other replica has. In all
 * cases, the {@link ReconcileScheduler} wakes the owners of only those chunks. A node with longer
 * replicas is asked again until the local replicas have caught up: their last entries may never be
 * committed, and then they are truncated. All nodes are asked again while a local replica lacks a
 * newer set, whose log may move.
 *
 * <p>The comparison is repeated when another node is lost or restarts, because only an owner on it
 * may have known that a replica here is lagging, or was never created.
 *
 * <p>Runs on its own thread, which blocks until the other nodes have replied.
 */
final class StartCheck {

  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(2);

  /** The number of intervals after which nodes that were ahead are asked again. */
  private static final int RECHECK_EVERY = 5;

  private final ClusterView view;
  private final LocalReplicaInventory local;
  private final Catalog catalog;
  private final NodeId self;

  /** The nodes whose newer and longer replicas are recorded. */
  private final Set<NodeId> checked = new HashSet<>();

  /** The processes that were compared since a member was last lost. */
  private final Set<UniqueAddress> compared = new HashSet<>();

  private Set<UniqueAddress> members = Set.of();

  /** Whether all replicas that this node had at startup are published. */
  private volatile boolean isLoaded;

  private long checks;

  private StartCheck(ActorSystem<?> system) {
    view = ClusterView.get(system);
    local = LocalReplicaInventory.get(system);
    catalog = Catalog.get(system);
    self = view.self().orElseThrow().id();
  }

  /** Starts the check of a node, and the actor that replies to the checks of the others. */
  static void start(ActorSystem<?> system) {
    StartCheck check = new StartCheck(system);
    PermanentActor.start(
        system,
        Behaviors.<Compare>receiveMessage(check::reply),
        InventoryDiff.NAME,
        DispatcherSelector.fromConfig("ringo.store.dispatcher"));
    BackgroundTask.repeat(system, "ringo-start-check", INTERVAL, check::check);
  }

  /** Does not reply before the inventory is complete, which would hide differences. */
  private Behavior<Compare> reply(Compare request) {
    InventoryDiff.Page page = request.page();
    areAllLoaded()
        .thenAccept(
            loaded -> {
              if (loaded) {
                request.replyTo().tell(InventoryDiff.compare(page, local.after(page.after())));
              }
            });
    return Behaviors.same();
  }

  private CompletionStage<Boolean> areAllLoaded() {
    return isLoaded
        ? CompletableFuture.completedFuture(true)
        : view.<ReplicaHost.Command, Boolean>ask(
                self, ReplicaHost.NAME, ReplicaHost.AreAllLoaded::new, REPLY_TIMEOUT)
            .thenApply(reply -> reply.orElse(false));
  }

  /** Asks the nodes that have not answered yet. */
  private void check() {
    Membership membership = view.membership();
    Set<NodeId> onRing = membership.ring().hosts().keySet();
    if (!onRing.contains(self) || !areAllLoaded().toCompletableFuture().join()) {
      return;
    }
    isLoaded = true;
    Set<UniqueAddress> before = members;
    members = Set.copyOf(membership.addresses().values());
    if (!members.containsAll(before)) {
      compared.clear();
    }
    List<NodeId> others =
        onRing.stream()
            .filter(node -> !node.equals(self))
            .filter(membership.reachable()::contains)
            .toList();
    if (++checks % RECHECK_EVERY == 0) {
      boolean isAnyNewer = local.newer().areAnyMissed();
      checked.removeIf(node -> isAnyNewer || local.longer().areOn(node));
      local.longer().retainOnly(others);
    }
    others.forEach(node -> checkNode(node, membership));
    if (checked.containsAll(others)) {
      local.newer().markAllCompared();
      // An absent node that may return keeps its sets.
      Set<NodeId> sources = new HashSet<>(onRing);
      view.awaitedStores().forEach(store -> sources.add(store.node()));
      local.newer().retainOnly(sources);
    }
  }

  private void checkNode(NodeId node, Membership membership) {
    UniqueAddress process = membership.addresses().get(node);
    long store = membership.stores().get(self);
    if (!checked.contains(node)) {
      Map<ChunkId, Long> longer = new HashMap<>();
      Map<ChunkId, ReplicaSetAt> newer = new HashMap<>();
      if (compareWith(node, store, other -> recordDifference(other, store, longer, newer))) {
        local.newer().update(node, newer);
        newer.keySet().forEach(local::changed);
        local.longer().update(node, longer);
        longer.keySet().forEach(local::changed);
        checked.add(node);
        compared.add(process);
      }
    } else if (!compared.contains(process)
        && compareWith(node, store, other -> suspectIfBehind(other, store))) {
      compared.add(process);
    }
  }

  /** Passes on the replicas of a node that may differ. Returns false if it does not respond. */
  private boolean compareWith(NodeId node, long store, Consumer<RemoteReplica> handler) {
    Optional<ChunkId> after = Optional.empty();
    do {
      Optional<Differences> page = diff(node, store, after);
      if (page.isEmpty()) {
        return false;
      }
      page.get().replicas().forEach(handler);
      after = page.get().continueAfter();
    } while (after.isPresent());
    return true;
  }

  private Optional<Differences> diff(NodeId node, long store, Optional<ChunkId> after) {
    InventoryDiff.Page page = InventoryDiff.page(self, store, after, local.after(after));
    return view.await(
        node, InventoryDiff.NAME, replyTo -> new Compare(page, replyTo), REPLY_TIMEOUT);
  }

  /** Records a difference; the maps collect the last indexes of longer replicas, and newer sets. */
  private void recordDifference(
      RemoteReplica other,
      long store,
      Map<ChunkId, Long> longer,
      Map<ChunkId, ReplicaSetAt> newer) {
    ChunkId chunk = other.info().id();
    Optional<PublishedReplica> found = local.replicaOf(chunk);
    if (found.isEmpty()) {
      suspectIfBehind(other, store);
      return;
    }
    PublishedReplica replica = found.get();
    boolean isShorter = replica.log().last() < other.last();
    // The last entries of a replica with an older replica set do not belong to the log any more.
    boolean isLagging = isShorter && other.replicaSet().compareTo(replica.replicaSetAt()) >= 0;
    if (isLagging) {
      longer.put(chunk, other.last());
    }
    if (other.replicaSet().compareTo(replica.replicaSetAt()) > 0) {
      newer.put(chunk, other.replicaSet());
    } else if (isShorter && (!isLagging || replica.isClosed())) {
      local.markBehind(chunk);
    }
  }

  /** Records nothing lasting, because the other replica may be the one that has to give way. */
  private void suspectIfBehind(RemoteReplica other, long store) {
    ChunkId chunk = other.info().id();
    if (other.isAheadOf(local.replicaOf(chunk), self, store) && !catalog.isRemoved(other.info())) {
      local.markBehind(chunk);
    }
  }
}
