package dev.ringo.replica;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.javadsl.Behaviors;
import dev.ringo.catalog.Catalog;
import dev.ringo.cluster.ClusterView;
import dev.ringo.extension.OnePerSystem;
import dev.ringo.extension.PermanentActor;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Maintains {@link ClusterView#isAhead}, which must be saved before a minority continues a domain
 * after a suspended chunk. For storage nodes only. Thread-safe.
 */
public final class MinorityGuard implements Extension {

  private static final ExtensionId<MinorityGuard> ID = new OnePerSystem<>(MinorityGuard::new);
  private static final String NAME = "ringo-minority-guard";
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private enum Check {
    INSTANCE
  }

  private final ClusterView view;
  private final NodeId self;
  private final Catalog catalog;
  private final LocalReplicaInventory local;
  private final StoreHealth health;

  /** The keys are the chunks whose replica here has an unresolved tail. */
  private final Map<ChunkId, ChunkInfo> unresolved = new ConcurrentHashMap<>();

  /** The keys are the fenced chunks whose other replicas may not know of the next chunk. */
  private final Map<ChunkId, ChunkInfo> fenced = new ConcurrentHashMap<>();

  private MinorityGuard(ActorSystem<?> system) {
    view = ClusterView.get(system);
    self = view.self().orElseThrow().id();
    catalog = Catalog.get(system);
    local = LocalReplicaInventory.get(system);
    health = StoreHealth.get(system);
    if (!view.isInMemory()) {
      local.subscribe(this::onReplicaChanged);
      PermanentActor.start(system, behavior(), NAME, DispatcherSelector.blocking());
    }
  }

  public static MinorityGuard get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /**
   * Returns whether a domain may continue after a suspended chunk. Starts to arrange that, so call
   * it again after false.
   */
  public boolean mayContinue() {
    return view.isInMemory() || updateAhead();
  }

  private void onReplicaChanged(ChunkId chunk) {
    unresolved.compute(
        chunk,
        (same, before) ->
            local
                .replicaOf(chunk)
                .filter(it -> it.hasUnresolvedTail() && it.replicas().contains(it.replica()))
                .map(PublishedReplica::info)
                .orElse(null));
    fenced.compute(
        chunk,
        (same, before) ->
            local
                .replicaOf(chunk)
                .filter(it -> unresolved.containsKey(chunk) || wasResolvedAlone(it))
                .map(PublishedReplica::info)
                .orElse(null));
  }

  private static boolean wasResolvedAlone(PublishedReplica replica) {
    return replica.promised().isFinal()
        && !replica.info().isTable()
        && replica.replicas().members().size() == 1;
  }

  private boolean concernsNoOtherNode(ChunkInfo chunk) {
    return catalog.isRemoved(chunk)
        || (catalog.replicaCount(chunk) == 1 && !unresolved.containsKey(chunk.id()));
  }

  /** Returns false while this store is ahead and has not saved that. */
  private synchronized boolean updateAhead() {
    if (!view.membership().addresses().containsKey(self)) {
      // A node that is starting or stopping cannot tell whether it is in a minority.
      return false;
    }
    boolean wasAhead = view.isAhead();
    boolean isAhead =
        ((wasAhead || !view.reachesMajorityOfKnownNodes())
                && !fenced.values().stream().allMatch(this::concernsNoOtherNode))
            || (wasAhead && !health.hasReadAll(chunk -> local.replicaOf(chunk).isPresent()));
    view.setAhead(isAhead);
    return wasAhead || !isAhead;
  }

  private Behavior<Check> behavior() {
    return Behaviors.withTimers(
        timers -> {
          timers.startTimerWithFixedDelay(Check.INSTANCE, INTERVAL);
          return Behaviors.receiveMessage(
              check -> {
                updateAhead();
                return Behaviors.same();
              });
        });
  }
}
