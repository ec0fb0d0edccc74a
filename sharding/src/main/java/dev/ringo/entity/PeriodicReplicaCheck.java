package dev.ringo.entity;

import akka.actor.typed.ActorSystem;
import dev.ringo.catalog.Catalog;
import dev.ringo.cluster.ClusterView;
import dev.ringo.cluster.Membership;
import dev.ringo.entity.ChunkOwner.Reconcile;
import dev.ringo.maintenance.retention.Expiry;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.PublishedReplica;
import dev.ringo.replica.ReplicaHost;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.EpochRuns;
import dev.ringo.replication.LogPosition;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaPlan;
import dev.ringo.ring.ChunkId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The periodic check of the replicas on this node. It wakes the owners of chunks whose replicas are
 * misplaced or stale according to the local replica, because clients may never access these chunks.
 * It drops the replicas of deleted and expired chunks.
 */
final class PeriodicReplicaCheck {

  private static final int MAX_LOSS_REPORTS = 120;

  private final LocalReplicaInventory local;
  private final ClusterView view;
  private final Catalog catalog;
  private final Expiry expiry;
  private final int maxPerCheck;
  private final Consumer<Reconcile> owners;

  /** The number of reports to each owner that this node lost its replica. */
  private final Map<ChunkId, Integer> lossReports = new HashMap<>();

  /** The chunk that was checked last. */
  private Optional<ChunkId> last = Optional.empty();

  /**
   * Creates the check of a node.
   *
   * @param maxPerCheck number of owners to wake in one call of {@link #check}
   * @param owners receives the messages to the owners
   */
  PeriodicReplicaCheck(ActorSystem<?> system, int maxPerCheck, Consumer<Reconcile> owners) {
    this.local = LocalReplicaInventory.get(system);
    this.view = ClusterView.get(system);
    this.catalog = Catalog.get(system);
    this.expiry = new Expiry(system);
    this.maxPerCheck = maxPerCheck;
    this.owners = owners;
  }

  /**
   * Checks the replicas, from where the last call stopped: a node may have too many for one call.
   */
  void check() {
    int woken = 0;
    for (PublishedReplica replica : local.after(last)) {
      if (woken == maxPerCheck) {
        return;
      }
      last = Optional.of(replica.info().id());
      if (catalog.isRemoved(replica.info())) {
        if (expiry.mayDrop(replica)) {
          drop(replica);
        }
        continue;
      }
      // The catalog is rebuilt from the replicas that the nodes have.
      catalog.publish(replica.info(), replica.info().minChunkCount());
      boolean isSuspect = local.suspect().remove(replica.info().id());
      boolean mustClose = expiry.mustClose(replica) || isLeftOpen(replica);
      if (mustClose || isSuspect || local.newer().isMissedBy(replica) || !isReconciled(replica)) {
        woken++;
        owners.accept(
            new Reconcile(
                replica.info().id(),
                replica.replica(),
                replica.promised(),
                replica.entries().entries() == 0 ? EpochRuns.EMPTY : replica.log(),
                replica.replicaSetAt().forcedIn(replica.log()),
                mustClose));
      }
    }
    last = Optional.empty();
    expiry.retain(chunk -> local.replicaOf(chunk).isPresent());
    wakeOwnersOfLost();
  }

  /** Whether an open chunk has a successor: its seal was lost with the replicas that had it. */
  private boolean isLeftOpen(PublishedReplica replica) {
    return !replica.info().isTable()
        && !replica.isSealed()
        && catalog
            .find(replica.info().domain())
            .filter(entry -> entry.chunks() > replica.chunks())
            .isPresent();
  }

  private void drop(PublishedReplica replica) {
    view.tell(
        replica.replica().node(),
        ReplicaHost.NAME,
        new ReplicaHost.DropReplica(replica.replica(), replica.info().id(), replica.promised()));
  }

  /** Wakes the owners of replicas that this node lost, for a while, in case no client does. */
  private void wakeOwnersOfLost() {
    lossReports.keySet().retainAll(local.suspect());
    for (ChunkId chunk : local.suspect()) {
      boolean isDone =
          local.replicaOf(chunk).isPresent()
              || lossReports.merge(chunk, 1, Integer::sum) > MAX_LOSS_REPORTS;
      if (isDone) {
        local.suspect().remove(chunk);
      } else {
        view.self()
            .map(self -> new ReplicaId(self.id(), 0, 0))
            .ifPresent(
                placeholder ->
                    owners.accept(
                        new Reconcile(
                            chunk,
                            placeholder,
                            Epoch.NONE,
                            EpochRuns.EMPTY,
                            LogPosition.ORIGIN,
                            false)));
      }
    }
  }

  private boolean isReconciled(PublishedReplica replica) {
    Membership membership = view.membership();
    ReplicaPlan plan =
        new ReplicaPlan(
            replica.replicas(),
            Map.of(),
            replica.committed(),
            membership.ring().placement(replica.info().id(), replica.info().replicationFactor()),
            membership.stores(),
            Set.of(),
            Set.of());
    return replica.replicas().contains(replica.replica())
        && replica.ownersCommitted() <= replica.log().last()
        && replica.isSealed() == replica.isClosed()
        && plan.isDone();
  }
}
