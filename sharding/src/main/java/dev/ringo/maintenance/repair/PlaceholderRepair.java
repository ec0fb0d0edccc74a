package dev.ringo.maintenance.repair;

import akka.actor.typed.ActorSystem;
import dev.ringo.cluster.ClusterView;
import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.EntryScan;
import dev.ringo.format.Frame;
import dev.ringo.format.file.Erasure;
import dev.ringo.replica.ErasedKeys;
import dev.ringo.replica.ErasureConflicts;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.PublishedReplica;
import dev.ringo.replica.ReplicaHost;
import dev.ringo.replica.ReplicaHost.ReplicaList;
import dev.ringo.replication.Batch;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Undoes {@link ErasureConflicts suspended erasures} in this node's closed replicas. A replica is
 * dropped, and so rebuilt, once it is verified that another member of its replica set has all its
 * entries and some that were erased here. Does nothing while no erasure is suspended. Blocks its
 * thread; not thread-safe.
 */
public final class PlaceholderRepair {

  private static final Logger LOG = LoggerFactory.getLogger(PlaceholderRepair.class);
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration MIN_BACKOFF = Duration.ofSeconds(1);
  private static final Duration MAX_BACKOFF = Duration.ofHours(1);

  private final ClusterView view;
  private final LocalReplicaInventory local;
  private final ErasureConflicts conflicts;
  private final ErasedKeys erased;
  private Set<Erasure> lastSuspended = Set.of();
  private Set<NodeId> lastReachable = Set.of();
  private Duration backoff = MIN_BACKOFF;
  private long dueNanos;

  public PlaceholderRepair(ActorSystem<?> system) {
    view = ClusterView.get(system);
    local = LocalReplicaInventory.get(system);
    conflicts = ErasureConflicts.get(system);
    erased = ErasedKeys.get(system);
  }

  /** Compares the replicas if the erasures or the nodes have changed, or the backoff has ended. */
  public void runIfDue() {
    Set<Erasure> suspended = conflicts.suspended().collect(Collectors.toSet());
    Set<NodeId> reachable = view.membership().reachable();
    if (!suspended.equals(lastSuspended) || !reachable.equals(lastReachable)) {
      lastSuspended = suspended;
      lastReachable = reachable;
      backoff = MIN_BACKOFF;
    } else if (System.nanoTime() - dueNanos < 0) {
      return;
    }
    try {
      for (DomainName domain : suspended.stream().map(Erasure::domain).distinct().toList()) {
        reachable.forEach(node -> compareWith(node, domain));
      }
    } finally {
      dueNanos = System.nanoTime() + backoff.toNanos();
      backoff = Collections.min(List.of(backoff.multipliedBy(2), MAX_BACKOFF));
    }
  }

  private void compareWith(NodeId node, DomainName domain) {
    Optional<ReplicaList> page = list(node, domain, Optional.empty());
    while (page.isPresent()) {
      List<ReplicaList.ReplicaStatus> replicas = page.get().replicas();
      for (ReplicaList.ReplicaStatus other : replicas) {
        local
            .replicaOf(other.info().id())
            .filter(own -> own.isClosed() && own.replicaSetAt().equals(other.list()))
            .filter(own -> own.entries().entries() < other.entries() && isSurpassed(own, node))
            .ifPresent(this::drop);
      }
      page =
          page.get().more()
              ? list(node, domain, Optional.of(replicas.get(replicas.size() - 1).info().id()))
              : Optional.empty();
    }
  }

  private Optional<ReplicaList> list(NodeId node, DomainName domain, Optional<ChunkId> after) {
    return view.await(
        node,
        ReplicaHost.NAME,
        replyTo -> new ReplicaHost.ListReplicas(Optional.of(domain), after, replyTo),
        REPLY_TIMEOUT);
  }

  private boolean isSurpassed(PublishedReplica own, NodeId node) {
    try {
      return own.replicas().members().stream()
          .anyMatch(other -> other.node().equals(node) && isSurpassed(own, other));
    } catch (DamagedEntryException e) {
      // The damage is repaired first.
      return false;
    }
  }

  /** Whether another replica differs, and only in entries that are placeholders here. */
  private boolean isSurpassed(PublishedReplica own, ReplicaId other) {
    boolean differs = false;
    long next = 1;
    while (next <= own.seal()) {
      List<Batch> page =
          ReplicaComparison.fetch(view, other, own.info().id(), next, own.seal()).orElse(List.of());
      if (page.isEmpty()) {
        return false;
      }
      for (Batch batch : erased.without(own.info(), page)) {
        if (batch.first() != next || !batch.epoch().equals(own.log().epochAt(next))) {
          return false;
        }
        EntryScan theirs = new EntryScan(batch.bytes(), 0);
        for (long index = next; batch.kind() == Batch.Kind.DATA && theirs.next(); index++) {
          boolean isErasedHere = own.stored().entryAt(index).frame().has(Frame.ERASED);
          boolean isErasedThere = theirs.frame().has(Frame.ERASED);
          if (isErasedThere && !isErasedHere) {
            return false;
          }
          differs |= isErasedHere && !isErasedThere;
        }
        next = batch.last() + 1;
      }
    }
    return differs;
  }

  private void drop(PublishedReplica own) {
    ChunkId chunk = own.info().id();
    LOG.warn(
        "Rebuilding chunk {} of {}, in which locked or held values were erased",
        own.info().number(),
        own.info().domain());
    view.tell(
        own.replica().node(),
        ReplicaHost.NAME,
        new ReplicaHost.DropReplica(own.replica(), chunk, own.promised()));
    local.markBehind(chunk);
    // The new replica may be copied from one that has the placeholders, too.
    backoff = MIN_BACKOFF;
  }
}
