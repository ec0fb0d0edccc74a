package dev.ringo.entity;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import dev.ringo.cluster.Membership;
import dev.ringo.extension.PermanentActor;
import dev.ringo.job.JobQueue;
import dev.ringo.job.Jobs;
import dev.ringo.job.Step;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.metadata.view.NodeRpc;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.host.ReplicaHost;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replication.LogPosition;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.StoreId;
import dev.ringo.rpc.ControlMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Compares the open replicas that this node had at its start with their in-sync peers, once. Its
 * directory may come from a snapshot that is too recent for the metadata log to detect. Then it
 * lacks entries that it has acknowledged, and the {@link ReconcileScheduler} wakes the owners of
 * those chunks.
 */
public final class StartCheck {

  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(2);

  private static final String NAME = "ringo-start-check";
  private static final String ITEM = "open replicas";
  private static final int PAGE_SIZE = 500;

  record LogEnd(ChunkId chunk, LogPosition position) {}

  /** Asks a node for the ends of its logs that are later than these. */
  record Compare(List<LogEnd> ends, ActorRef<LaterEnds> replyTo) implements ControlMessage {}

  record LaterEnds(List<LogEnd> ends) implements ControlMessage {}

  private final ClusterView view;
  private final NodeRpc rpc;
  private final LocalReplicaInventory local;
  private final Catalog catalog;
  private final NodeId self;

  /** The chunks that are still to be compared with each store. */
  private final Map<StoreId, List<ChunkId>> pending = new HashMap<>();

  /** Whether all replicas that this node had at startup are published. */
  private volatile boolean isLoaded;

  private StartCheck(ClusterView view, NodeRpc rpc, Catalog catalog, LocalReplicaInventory local) {
    this.view = view;
    this.rpc = rpc;
    this.local = local;
    this.catalog = catalog;
    self = view.self().orElseThrow().id();
  }

  /** Starts the check of a node, and the actor that replies to the checks of the others. */
  public static void start(
      ActorSystem<?> system,
      ClusterView view,
      NodeRpc rpc,
      Catalog catalog,
      LocalReplicaInventory local) {
    StartCheck check = new StartCheck(view, rpc, catalog, local);
    PermanentActor.start(
        system, Behaviors.<Compare>receiveMessage(check::reply), NAME, Jobs.DISPATCHER);
    JobQueue<String> queue = new JobQueue<>();
    queue.addAfter(ITEM, INTERVAL);
    view.onChange(() -> queue.addAfter(ITEM, INTERVAL));
    local.jobs().start("start-check", queue, item -> check.check());
  }

  /** Does not reply before the inventory is complete, which would hide differences. */
  private Behavior<Compare> reply(Compare request) {

    areAllLoaded()
        .thenAccept(
            loaded -> {
              if (loaded) {
                request
                    .replyTo()
                    .tell(new LaterEnds(request.ends().stream().flatMap(this::laterThan).toList()));
              }
            });
    return Behaviors.same();
  }

  private Stream<LogEnd> laterThan(LogEnd other) {
    return endOf(other.chunk()).filter(own -> own.position().compareTo(other.position()) > 0);
  }

  private Stream<LogEnd> endOf(ChunkId chunk) {
    return local.replicaOf(chunk).stream().map(it -> new LogEnd(chunk, it.log().lastPosition()));
  }

  private CompletionStage<Boolean> areAllLoaded() {
    return isLoaded
        ? CompletableFuture.completedFuture(true)
        : rpc.<ReplicaHost.Command, Boolean>ask(
                self, ReplicaHost.NAME, ReplicaHost.AreAllLoaded::new, REPLY_TIMEOUT)
            .thenApply(reply -> reply.orElse(false));
  }

  /** Asks the nodes that have not answered yet. Health already waits for the reachable ones. */
  private Step check() {
    Membership membership = view.membership();
    if (!membership.stores().containsKey(self) || !areAllLoaded().toCompletableFuture().join()) {
      return Step.after(INTERVAL);
    }
    if (!isLoaded) {
      local.after(Optional.empty()).stream().filter(it -> !it.isClosed()).forEach(this::addPeersOf);
      isLoaded = true;
    }
    pending
        .entrySet()
        .removeIf(
            it -> membership.reaches(it.getKey()) && compare(it.getKey().node(), it.getValue()));
    if (pending.keySet().stream().anyMatch(membership::reaches)) {
      return Step.after(INTERVAL);
    }
    local.peerLogs().markCompared();
    return Step.DONE;
  }

  private void addPeersOf(PublishedReplica replica) {
    ChunkId chunk = replica.info().id();
    catalog.states().find(chunk).stream()
        .flatMap(state -> state.inSync().stream())
        .filter(peer -> !peer.node().equals(self))
        .forEach(
            peer -> pending.computeIfAbsent(peer.storeId(), any -> new ArrayList<>()).add(chunk));
  }

  /** Removes the chunks that it has compared. Returns false if the node does not respond. */
  private boolean compare(NodeId node, List<ChunkId> chunks) {
    while (!chunks.isEmpty()) {
      List<ChunkId> page = chunks.subList(0, Math.min(PAGE_SIZE, chunks.size()));
      List<LogEnd> ends = page.stream().flatMap(this::endOf).toList();
      Optional<LaterEnds> reply =
          rpc.await(node, NAME, replyTo -> new Compare(ends, replyTo), REPLY_TIMEOUT);
      if (reply.isEmpty()) {
        return false;
      }
      for (LogEnd later : reply.get().ends()) {
        local.peerLogs().add(later.chunk(), later.position());
        local.changed(later.chunk());
      }
      page.clear();
    }
    return true;
  }
}
