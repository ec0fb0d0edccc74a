package dev.ringo.entity;

import akka.actor.typed.ActorRef;
import dev.ringo.catalog.Catalog;
import dev.ringo.cluster.ClusterView;
import dev.ringo.cluster.Connectivity;
import dev.ringo.monitoring.RateLimit;
import dev.ringo.replica.OwnerMessage;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Ownership;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaReconciler;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.StoreId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The cluster as the {@link ReplicaReconciler} of a chunk sees it. Limits how many chunks of the
 * node move replicas at the same time.
 */
final class ReplicaPlacement implements ReplicaReconciler.Nodes {

  private static final Duration MOVE_PERMIT_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration MAX_LAG = Duration.ofSeconds(3);

  private final Ownership ownership;
  private final ChunkInfo info;
  private final ClusterView view;
  private final Connectivity connectivity;
  private final OwnerSettings.Reconciliation settings;
  private final NodeLimits limits;
  private final Runnable wakeOwner;
  private final Catalog catalog;
  private final CountConfirmation confirmation;
  private final ReplicaReconciler reconciler;

  /** Whether a replica move holds one of the node's permits. */
  private boolean isMoving;

  /** When the move began, or its transfer last advanced. */
  private long moveProgressNanos;

  private boolean awaitsPing;
  private OptionalLong laggingSinceNanos = OptionalLong.empty();

  ReplicaPlacement(ChunkContext chunk) {
    this.ownership = chunk.ownership();
    this.info = chunk.info();
    this.view = chunk.view();
    this.connectivity = Connectivity.get(chunk.actor().getSystem());
    this.settings = chunk.settings().reconciliation();
    this.limits = chunk.limits();
    ActorRef<OwnerMessage> owner = chunk.actor().getSelf();
    this.wakeOwner = () -> owner.tell(ChunkOwner.Tick.INSTANCE);
    this.catalog = Catalog.get(chunk.actor().getSystem());
    this.confirmation = new CountConfirmation(catalog, info, wakeOwner);
    this.reconciler =
        new ReplicaReconciler(ownership, info.nrepl(), settings.stragglerAfter().toNanos(), this);
  }

  void tick() {
    if (isMoving && now() - moveProgressNanos > MOVE_PERMIT_TIMEOUT.toNanos()) {
      // A replica that cannot catch up must not block the moves of other chunks.
      onMovesFinished();
    }
    awaitsPing = false;
    ownership.onReplicaCount(catalog.counts(info.domain()).highestOf(info));
    reconciler.tick();
    reportUrgency();
    if (!hasLaggingReplica()) {
      laggingSinceNanos = OptionalLong.empty();
    } else if (laggingSinceNanos.isEmpty()) {
      laggingSinceNanos = OptionalLong.of(now());
    }
  }

  /** Whether entries were committed without a replica whose node is still a member. */
  boolean hasLaggingReplica() {
    List<ReplicaId> complete = ownership.holding(ownership.committed());
    return ownership.replicas().members().stream()
        .filter(replica -> ownership.isExcused(replica) && !complete.contains(replica))
        .anyMatch(replica -> Long.valueOf(replica.store()).equals(stores().get(replica.node())));
  }

  /** Whether the last ticks have all found a lagging replica, for longer than is normal. */
  boolean hasLastingLag() {
    return laggingSinceNanos.isPresent()
        && now() - laggingSinceNanos.getAsLong() > MAX_LAG.toNanos();
  }

  /** Takes the next step if the last one has just completed. */
  void advance() {
    if (reconciler.hasCompletedStep()) {
      tick();
    }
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

  /** Whether a replica is lost. A replica on disk survives its process, and comes back with it. */
  @Override
  public boolean isLost(ReplicaId replica) {
    return !settings.onDisk()
        && isDead(replica)
        && !awaitsOperator(replica)
        && view.reachesMostVoters();
  }

  /**
   * Whether a store that looks lost may alone have entries of a domain's chunk, and may still
   * return: a firewall can fake an exit, and a disk that was replaced may only be unmounted.
   */
  private boolean awaitsOperator(ReplicaId replica) {
    StoreId store = new StoreId(replica.node(), replica.store());
    return !info.isTable()
        && !ownership.isKnownComplete()
        && ownership
                .replicas()
                .reachedByMajority(it -> isRemoved(it) || ownership.isGone(it) ? 1 : 0)
            > 0
        && (settings.onDisk() ? !isDeclaredLost(replica) : view.image().find(store).isPresent());
  }

  @Override
  public boolean isForgotten(ReplicaId replica) {
    return isDeclaredLost(replica)
        || (absence(replica).compareTo(settings.forcedRecoveryAfter()) > 0
            && view.reachesMostVoters());
  }

  @Override
  public boolean isDeclaredLost(ReplicaId replica) {
    return view.isForgotten(replica.node(), replica.store());
  }

  @Override
  public boolean mayReturn(ReplicaId replica) {
    StoreId store = new StoreId(replica.node(), replica.store());
    return (view.awaitedStores().contains(store) && !info.isTable()) || awaitsOperator(replica);
  }

  /** Waits longer while nodes are joining, as after a full restart. */
  @Override
  public boolean isAway(ReplicaId replica) {
    Duration absence = absence(replica);
    if (info.isTable() || absence.isZero()) {
      return false;
    }
    return ownership.epoch().isFinal()
        || isForgotten(replica)
        || (absence.compareTo(settings.continueAfter()) > 0
            && view.isSettled()
            && view.reachesMostVoters());
  }

  @Override
  public int absentNodes() {
    return view.awaitedStores().size();
  }

  private boolean isDead(ReplicaId replica) {
    return view.isDead(replica.node(), replica.store());
  }

  private Duration absence(ReplicaId replica) {
    return view.absence(replica.node(), replica.store());
  }

  @Override
  public boolean isUnreachable(ReplicaId replica) {
    return isRemoved(replica) || !view.membership().reachable().contains(replica.node());
  }

  private boolean isRemoved(ReplicaId replica) {
    return isDead(replica) || !absence(replica).isZero();
  }

  @Override
  public boolean mayBeExcluded(ReplicaId replica) {
    return (isRemoved(replica) && (info.isTable() || view.membership().reachesQuorum()))
        || connectivity.reachesMajority(settings.stragglerAfter().dividedBy(2));
  }

  @Override
  public List<NodeId> placement() {
    return view.membership()
        .ring()
        .placement(
            info.id(),
            catalog.replicaCount(info),
            ownership.replicas().nodes(),
            ownership::isCompleteOn);
  }

  @Override
  public OptionalInt changedCount() {
    return catalog.changedCount(info.domain());
  }

  @Override
  public boolean confirmCount(int count) {
    return confirmation.tryConsume(count);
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
    return !ownership.replicas().members().stream()
        .allMatch(replica -> onRing.contains(replica.node()));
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
