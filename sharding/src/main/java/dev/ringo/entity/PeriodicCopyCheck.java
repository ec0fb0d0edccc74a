package dev.ringo.entity;

import akka.actor.typed.ActorSystem;
import dev.ringo.catalog.Catalog;
import dev.ringo.cluster.ClusterView;
import dev.ringo.cluster.Membership;
import dev.ringo.entity.ChunkOwner.LookAfter;
import dev.ringo.maintenance.retention.Expiry;
import dev.ringo.replica.LocalCopies;
import dev.ringo.replica.PublishedCopy;
import dev.ringo.replica.ReplicaHost;
import dev.ringo.replication.CopyPlan;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.EpochRuns;
import dev.ringo.replication.LogPosition;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The periodic check of the copies on this node. It wakes the owners of chunks whose copies are out
 * of place or out of date, as far as the copy here shows: perhaps no client ever asks for these
 * chunks. It drops the copies of deleted and expired chunks.
 */
final class PeriodicCopyCheck {

  private static final int MOST_TELLS = 120;

  private final LocalCopies local;
  private final ClusterView view;
  private final Catalog catalog;
  private final Expiry expiry;
  private final int mostAtOnce;
  private final Consumer<LookAfter> owners;

  /** The number of reports to each owner that this node lost its copy. */
  private final Map<ChunkId, Integer> tellsOfLost = new HashMap<>();

  /** The chunk that was checked last. */
  private Optional<ChunkId> last = Optional.empty();

  /**
   * Creates the check of a node.
   *
   * @param mostAtOnce number of owners to wake in one call of {@link #look}
   * @param owners receives the messages to the owners
   */
  PeriodicCopyCheck(ActorSystem<?> system, int mostAtOnce, Consumer<LookAfter> owners) {
    this.local = LocalCopies.get(system);
    this.view = ClusterView.get(system);
    this.catalog = Catalog.get(system);
    this.expiry = new Expiry(system);
    this.mostAtOnce = mostAtOnce;
    this.owners = owners;
  }

  /** Checks the copies, from where the last call stopped: a node may have too many for one call. */
  void look() {
    int woken = 0;
    for (PublishedCopy copy : local.after(last)) {
      if (woken == mostAtOnce) {
        return;
      }
      last = Optional.of(copy.info().id());
      if (catalog.isGone(copy.info())) {
        if (expiry.mayDrop(copy)) {
          drop(copy);
        }
        continue;
      }
      // The catalog is rebuilt from the copies that the nodes have.
      catalog.publish(copy.info(), copy.info().chunksAtLeast());
      boolean isDoubted = local.doubted().remove(copy.info().id());
      boolean mustClose = expiry.mustClose(copy) || isLeftOpen(copy);
      if (mustClose || isDoubted || local.newer().isMissedBy(copy) || !isInOrder(copy)) {
        woken++;
        owners.accept(
            new LookAfter(
                copy.info().id(),
                copy.replica(),
                copy.promised(),
                copy.entries().entries() == 0 ? EpochRuns.EMPTY : copy.log(),
                copy.copiesAt().forcedIn(copy.log()),
                mustClose));
      }
    }
    last = Optional.empty();
    expiry.retain(chunk -> local.copyOf(chunk).isPresent());
    wakeOwnersOfLost();
  }

  /** Whether an open chunk has a successor: its seal was lost with the copies that had it. */
  private boolean isLeftOpen(PublishedCopy copy) {
    return !copy.info().isTable()
        && !copy.isSealed()
        && catalog.find(copy.info().domain()).filter(of -> of.chunks() > copy.chunks()).isPresent();
  }

  private void drop(PublishedCopy copy) {
    view.tell(
        copy.replica().node(),
        ReplicaHost.NAME,
        new ReplicaHost.DropCopy(copy.replica(), copy.info().id(), copy.promised()));
  }

  /** Wakes the owners of copies that this node lost, for a while: perhaps no client does. */
  private void wakeOwnersOfLost() {
    tellsOfLost.keySet().retainAll(local.doubted());
    for (ChunkId chunk : local.doubted()) {
      boolean isOver =
          local.copyOf(chunk).isPresent() || tellsOfLost.merge(chunk, 1, Integer::sum) > MOST_TELLS;
      if (isOver) {
        local.doubted().remove(chunk);
      } else {
        view.self()
            .map(self -> new ReplicaId(self.id(), 0, 0))
            .ifPresent(
                nobody ->
                    owners.accept(
                        new LookAfter(
                            chunk,
                            nobody,
                            Epoch.NONE,
                            EpochRuns.EMPTY,
                            LogPosition.ORIGIN,
                            false)));
      }
    }
  }

  private boolean isInOrder(PublishedCopy copy) {
    Membership membership = view.membership();
    CopyPlan plan =
        new CopyPlan(
            copy.copies(),
            Map.of(),
            copy.committed(),
            membership.ring().placement(copy.info().id(), copy.info().replicationFactor()),
            membership.stores(),
            Set.of(),
            Set.of());
    return copy.copies().contains(copy.replica())
        && copy.ownersCommitted() <= copy.log().last()
        && copy.isSealed() == copy.isClosed()
        && plan.isDone();
  }
}
