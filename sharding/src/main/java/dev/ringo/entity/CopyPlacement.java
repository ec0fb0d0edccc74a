package dev.ringo.entity;

import dev.ringo.cluster.ClusterView;
import dev.ringo.cluster.Contact;
import dev.ringo.cluster.Membership;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.CopyKeeper;
import dev.ringo.replication.Ownership;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The cluster as the {@link CopyKeeper} of a chunk sees it. Limits how many chunks of the node move
 * copies at the same time.
 */
final class CopyPlacement implements CopyKeeper.Nodes {

  private static final Duration LONG_MOVE = Duration.ofSeconds(10);

  private final Ownership ownership;
  private final ChunkInfo info;
  private final ClusterView view;
  private final Contact contact;
  private final OwnerSettings.Keeping settings;
  private final Semaphore permits;
  private final CopyKeeper keeper;

  /** Whether a copy moves with one of the node's permits, and since when. */
  private boolean moves;

  private long movesSinceNanos;

  CopyPlacement(ChunkContext chunk) {
    this.ownership = chunk.ownership();
    this.info = chunk.info();
    this.view = chunk.view();
    this.contact = Contact.get(chunk.actor().getSystem());
    this.settings = chunk.settings().keeping();
    this.permits = chunk.limits().moves();
    this.keeper =
        new CopyKeeper(ownership, info.nrepl(), settings.stragglerAfter().toNanos(), this);
  }

  void tick() {
    if (moves && now() - movesSinceNanos > LONG_MOVE.toNanos()) {
      // A copy that cannot catch up must not block the moves of other chunks.
      movesEnd();
    }
    keeper.tick();
  }

  boolean isSettled() {
    return !moves && keeper.isSettled();
  }

  @Override
  public long now() {
    return System.nanoTime();
  }

  /** Whether a copy is lost. A copy on disk survives its process, and comes back with it. */
  @Override
  public boolean isLost(ReplicaId copy) {
    return !settings.onDisk() && isDead(copy);
  }

  @Override
  public boolean isGivenUp(ReplicaId copy) {
    return absence(copy).compareTo(settings.forcedRecoveryAfter()) > 0;
  }

  private boolean isDead(ReplicaId copy) {
    return view.isDead(copy.node(), copy.store());
  }

  private Duration absence(ReplicaId copy) {
    return view.absence(copy.node(), copy.store());
  }

  @Override
  public boolean isOutOfReach(ReplicaId copy) {
    return isRemoved(copy) || !view.membership().reachable().contains(copy.node());
  }

  private boolean isRemoved(ReplicaId copy) {
    return isDead(copy) || !absence(copy).isZero();
  }

  @Override
  public boolean mayBeLeftOut(ReplicaId copy) {
    return isRemoved(copy) || contact.withMajority(settings.stragglerAfter().dividedBy(2));
  }

  @Override
  public List<NodeId> wanted() {
    return view.membership().ring().placement(info.id(), info.replicationFactor());
  }

  @Override
  public Map<NodeId, Long> stores() {
    return view.membership().stores();
  }

  /** Whether a node may come back: not on the ring at first, it keeps its copies. */
  @Override
  public boolean mayComeBack(ReplicaId copy) {
    Membership membership = view.membership();
    boolean isComing =
        membership.joining().contains(copy.node())
            && Long.valueOf(copy.store()).equals(membership.stores().get(copy.node()));
    boolean isAway =
        !membership.stores().containsKey(copy.node())
            && absence(copy).compareTo(settings.replaceAfter()) < 0;
    return isComing || isAway;
  }

  @Override
  public boolean mayMoveTo(NodeId node) {
    boolean mayBegin =
        (view.isSettled() || isAnyLeaving()) && contact.with(node, RingAllocation.QUICK);
    if (mayBegin && !moves && permits.tryAcquire()) {
      moves = true;
      movesSinceNanos = now();
    }
    return mayBegin && moves;
  }

  /** Whether a node with a copy leaves: it waits until other nodes have its copies. */
  private boolean isAnyLeaving() {
    Set<NodeId> onRing = view.membership().ring().hosts().keySet();
    return !ownership.copies().members().stream().allMatch(copy -> onRing.contains(copy.node()));
  }

  @Override
  public void movesEnd() {
    if (moves) {
      moves = false;
      permits.release();
    }
  }

  @Override
  public long newNumber() {
    return ThreadLocalRandom.current().nextLong();
  }
}
