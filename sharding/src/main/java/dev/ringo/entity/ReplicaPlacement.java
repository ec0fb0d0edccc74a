package dev.ringo.entity;

import akka.actor.typed.ActorRef;
import dev.ringo.cluster.Membership;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.metadata.view.Connectivity;
import dev.ringo.monitoring.RateLimit;
import dev.ringo.replica.read.OwnerMessage;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Ownership;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaReconciler;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The cluster as the {@link ReplicaReconciler} of a chunk sees it. Limits how many chunks of the
 * node move replicas at the same time.
 */
final class ReplicaPlacement implements ReplicaReconciler.Nodes {

  private static final Duration MOVE_PERMIT_TIMEOUT = Duration.ofSeconds(10);

  /**
   * How long a store that follows the metadata log may take to join the Akka cluster before it
   * counts as failed.
   */
  private static final Duration JOIN_GRACE = Duration.ofSeconds(8);

  private final Ownership ownership;
  private final ChunkInfo info;
  private final ClusterView view;
  private final Connectivity connectivity;
  private final OwnerSettings.Reconciliation settings;
  private final NodeLimits limits;
  private final Runnable wakeOwner;
  private final Catalog catalog;
  private final MetadataLog log;
  private final ReplicaReconciler reconciler;

  /** Whether a replica move holds one of the node's permits. */
  private boolean isMoving;

  /** When the move began, or its transfer last advanced. */
  private long moveProgressNanos;

  private boolean awaitsPing;

  ReplicaPlacement(ChunkContext chunk) {
    this.ownership = chunk.ownership();
    this.info = chunk.info();
    this.view = chunk.view();
    this.connectivity = chunk.member().connectivity();
    this.settings = chunk.settings().reconciliation();
    this.limits = chunk.limits();
    ActorRef<OwnerMessage> owner = chunk.actor().getSelf();
    this.wakeOwner = () -> owner.tell(ChunkOwner.Tick.INSTANCE);
    this.catalog = chunk.member().catalog();
    this.log = chunk.member().log();
    this.reconciler = new ReplicaReconciler(ownership, settings.stragglerAfter().toNanos(), this);
  }

  void tick() {
    if (isMoving && now() - moveProgressNanos > MOVE_PERMIT_TIMEOUT.toNanos()) {
      // A replica that cannot catch up must not block the moves of other chunks.
      onMovesFinished();
    }
    awaitsPing = false;

    reconciler.tick();
    reportUrgency();
  }

  void advance() {
    reconciler.advance();
  }

  boolean isOffline() {
    return reconciler.isOffline();
  }

  /** Whether a move waits for its target to answer a ping. The answer is valid only briefly. */
  boolean awaitsPing() {
    return awaitsPing;
  }

  /** Returns the rate limit for the next step of a transfer to a new replica. */
  RateLimit transferLimit() {
    reportUrgency();
    return limits.transferLimit(view.membership(), now());
  }

  private void reportUrgency() {
    if (reconciler.isUnderReplicated()) {
      limits.markUrgent(now());
    }
  }

  /** Renews the permit of a move, which may be throttled for longer than the permit's timeout. */
  void onTransferProgress() {
    moveProgressNanos = now();
  }

  boolean awaitsOnlyAbsentNodes() {
    return reconciler.awaitsOnlyAbsentNodes();
  }

  boolean isSettled() {
    return !isMoving && reconciler.isSettled();
  }

  @Override
  public long now() {
    return System.nanoTime();
  }

  @Override
  public boolean hasFailed(ReplicaId replica) {
    return !replica.isIn(stores())
        && (isDead(replica)
            || absence(replica).compareTo(JOIN_GRACE) > 0
            || log.status().filter(it -> !it.isRunning(replica.storeId())).isPresent());
  }

  private boolean isDead(ReplicaId replica) {
    return view.isDead(replica.node(), replica.store());
  }

  private Duration absence(ReplicaId replica) {
    return view.absence(replica.node(), replica.store());
  }

  @Override
  public boolean isUnreachable(ReplicaId replica) {
    return !replica.isIn(stores())
        || !view.membership().reachable().contains(replica.node())
        || isDead(replica);
  }

  @Override
  public boolean areOnDisk() {
    return settings.onDisk();
  }

  @Override
  public boolean hasRoomBesides(NodeId node) {
    Membership membership = view.membership();
    return placement().stream()
        .filter(other -> !other.equals(node) && membership.reachable().contains(other))
        .map(membership.ring().profiles()::get)
        .anyMatch(it -> it != null && !it.isFull());
  }

  @Override
  public List<NodeId> placement() {
    return view.membership()
        .ring()
        .placement(
            info.id(),
            catalog.replicaCount(info),
            ownership.state().nodes(),
            ownership::isCompleteOn);
  }

  @Override
  public int replicaCount() {
    return catalog.replicaCount(info);
  }

  @Override
  public Map<NodeId, Long> stores() {
    return view.membership().stores();
  }

  @Override
  public boolean mayComeBack(ReplicaId replica) {
    return settings.mayComeBack(replica, view.membership(), absence(replica));
  }

  @Override
  public boolean mayMoveTo(NodeId node) {
    boolean isDue = view.isSettled() || isAnyLeaving();
    awaitsPing = isDue && !connectivity.reaches(node, RingAllocation.MAX_PING_AGE);
    boolean mayBegin = isDue && !awaitsPing;
    if (mayBegin && !isMoving && limits.moves().tryAcquire(wakeOwner)) {
      isMoving = true;
      moveProgressNanos = now();
    }
    return mayBegin && isMoving;
  }

  /** Whether a node with a replica is leaving: it waits until other nodes have its replicas. */
  private boolean isAnyLeaving() {
    Set<NodeId> onRing = view.membership().ring().hosts().keySet();
    return !ownership.replicas().stream().allMatch(replica -> onRing.contains(replica.node()));
  }

  @Override
  public void onMovesFinished() {
    isMoving = false;
    limits.moves().release(wakeOwner);
  }

  @Override
  public long newNumber() {
    return ThreadLocalRandom.current().nextLong();
  }
}
