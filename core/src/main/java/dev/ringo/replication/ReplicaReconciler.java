package dev.ringo.replication;

import dev.ringo.replication.ReplicaPlan.AddLearner;
import dev.ringo.replication.ReplicaPlan.Change;
import dev.ringo.replication.ReplicaPlan.DropLearner;
import dev.ringo.replication.ReplicaPlan.Step;
import dev.ringo.ring.NodeId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Reconciles a chunk's replicas with the placement that the ring assigns, and tells the ownership
 * which replicas are lost and which it need not wait for.
 *
 * <p>Pure; not thread-safe.
 */
public final class ReplicaReconciler {

  /** The owner's view of the nodes, and its limits on moves. */
  public interface Nodes {

    /** Returns the elapsed time, in the caller's unit. */
    long now();

    /** Whether a replica is lost permanently. */
    boolean isLost(ReplicaId replica);

    /**
     * Whether a replica has been absent so long that the others may continue without it, even as a
     * minority.
     */
    boolean isForgotten(ReplicaId replica);

    /** Whether an operator has forgotten a replica's store. Implies {@link #isForgotten}. */
    default boolean isDeclaredLost(ReplicaId replica) {
      return false;
    }

    /**
     * Whether an absent replica may return with its entries: it is not known to be lost, and no
     * operator has forgotten its node.
     */
    boolean mayReturn(ReplicaId replica);

    /** Whether a replica has been absent so long that its domain may continue in a new chunk. */
    boolean isAway(ReplicaId replica);

    /** Returns the number of absent nodes that may return. */
    int absentNodes();

    boolean isUnreachable(ReplicaId replica);

    /**
     * Whether the owner may continue without a replica: the cluster has removed its node, or a
     * majority of the cluster is reachable. An owner that is itself partitioned away must not
     * continue.
     */
    boolean mayBeExcluded(ReplicaId replica);

    /** Returns the nodes that the ring assigns to the replicas, in order of preference. */
    List<NodeId> placement();

    /** Returns the replica count; empty if it is not known to have changed since the creation. */
    default OptionalInt changedCount() {
      return OptionalInt.empty();
    }

    /**
     * Whether a majority of the nodes has just confirmed a replica count, so that one replica may
     * be removed without a replacement. If not, starts to ask them.
     */
    default boolean confirmCount(int count) {
      return true;
    }

    /** Returns the store ids of the member nodes. */
    Map<NodeId, Long> stores();

    /**
     * Whether the node of a lost replica may only be restarting, so that the replica is not
     * replaced yet.
     */
    boolean mayComeBack(ReplicaId replica);

    /**
     * Whether a replica may move to a node now although no replica is missing. The permission lasts
     * until {@link #onMovesFinished}.
     */
    boolean mayMoveTo(NodeId node);

    /** Reports that all replicas are in place, which ends the permission to move replicas. */
    void onMovesFinished();

    /** Returns a unique number for a new replica. */
    long newNumber();
  }

  /** An entry that a replica has yet to store, and since when. */
  private record Pending(long index, long since) {}

  private final Ownership ownership;
  private final int nrepl;
  private final long maxLagTime;
  private final Nodes nodes;
  private final Map<ReplicaId, Pending> pending = new HashMap<>();

  /** The entry that each learner has to reach in its current round. */
  private final Map<ReplicaId, Pending> rounds = new HashMap<>();

  /** The log index of the replica set from which the last step was planned. */
  private long plannedAt;

  /**
   * The size of the replica set without the replicas that this owner has added for moves. An
   * inherited surplus counts, because it may be due to an increase that this node has missed.
   */
  private int retained = Integer.MAX_VALUE;

  /**
   * Creates the reconciler of an ownership.
   *
   * @param nrepl the replication factor at creation, minus one
   * @param maxLagTime the time after which a replica that is still missing an entry counts as slow
   */
  public ReplicaReconciler(Ownership ownership, int nrepl, long maxLagTime, Nodes nodes) {
    this.ownership = ownership;
    this.nrepl = nrepl;
    this.maxLagTime = maxLagTime;
    this.nodes = nodes;
  }

  /** Takes the next step. Must be called at a fixed period until {@link #isSettled}. */
  public void tick() {
    ownership.authorizeTableRecovery(nodes);
    markLostReplicas();
    rounds.keySet().retainAll(ownership.quorum.learners);
    ownership.learners().forEach(this::awaitIfClose);
    excuse();
    if (ownership.phase() == Ownership.Phase.SERVING && ownership.isReplicaSetCommitted()) {
      plannedAt = ownership.replicaSetAt().position().index();
      int count = count();
      updateRetained(count);
      Optional<Step> next = plan().next();
      if (next.isEmpty() && ownership.learners().isEmpty()) {
        nodes.onMovesFinished();
      }
      next.filter(this::isDue)
          .flatMap(step -> shrinks(step, count) ? confirmed(step, count) : Optional.of(step))
          .ifPresent(this::act);
      updateRetained(count);
    }
  }

  private int count() {
    return nodes.changedCount().orElse(nrepl + 1);
  }

  private void updateRetained(int count) {
    retained = Math.min(ownership.replicas().members().size(), Math.max(retained, count));
  }

  /** Whether a step removes an intact replica only because the set exceeds the count. */
  private boolean shrinks(Step step, int count) {
    return step instanceof Change change
        && retained > count
        && change.next().members().size() < retained
        && ownership.replicas().members().stream()
            .filter(replica -> !change.next().contains(replica))
            .anyMatch(replica -> isOnMember(replica) && !ownership.isGone(replica));
  }

  private Optional<Step> confirmed(Step removal, int count) {
    return (nodes.changedCount().isPresent() ? safeRemoval() : Optional.of(removal))
        .filter(any -> nodes.confirmCount(count));
  }

  /**
   * Removes a surplus replica, a lagging one first. Empty unless the assigned replicas and a
   * majority of the smaller set are reachable and have all committed entries.
   */
  private Optional<Step> safeRemoval() {
    ReplicaSet replicas = ownership.replicas();
    List<NodeId> placement = nodes.placement();
    Set<ReplicaId> inSync = new TreeSet<>(ownership.holding(ownership.committed()));
    inSync.removeIf(replica -> nodes.isUnreachable(replica) || ownership.isGone(replica));
    if (!inSync.stream().map(ReplicaId::node).toList().containsAll(placement)) {
      return Optional.empty();
    }
    return replicas.members().stream()
        .filter(replica -> !placement.contains(replica.node()))
        .min(Comparator.comparing(inSync::contains))
        .map(replicas::without)
        .filter(next -> next.hasMajority(inSync))
        .map(Change::new);
  }

  /** Whether all replicas are in place and up to date. */
  public boolean isSettled() {
    return ownership.isSettled() && plan().isDone();
  }

  /**
   * Whether only the return or the replacement of absent nodes is outstanding: the other replicas
   * are a majority, in place and up to date.
   */
  public boolean awaitsOnlyAbsentNodes() {
    Set<ReplicaId> present = new TreeSet<>(ownership.replicas().members());
    return present.removeIf(replica -> !nodes.stores().containsKey(replica.node()))
        && ownership.replicas().hasMajority(present)
        && ownership.committed() == ownership.log().last()
        && ownership.holding(ownership.committed()).containsAll(present)
        && ownership.learners().isEmpty()
        && plan().next().isEmpty();
  }

  /**
   * Whether the last step has completed, so that the next {@link #tick} need not wait its period.
   */
  public boolean hasCompletedStep() {
    if (ownership.phase() != Ownership.Phase.SERVING || !ownership.isReplicaSetCommitted()) {
      return false;
    }
    for (ReplicaId learner : ownership.quorum.learners) {
      if (ownership.matchOf(learner) >= ownership.committed()) {
        return true;
      }
    }
    return ownership.replicaSetAt().position().index() != plannedAt;
  }

  /** Marks lost replicas as gone, and long-absent ones only if the rest are not a majority. */
  private void markLostReplicas() {
    ownership.tracked().stream().filter(nodes::isLost).forEach(ownership::markGone);
    Set<ReplicaId> present = ownership.tracked();
    present.removeIf(ownership::isGone);
    ownership.markAway(
        present.stream().filter(nodes::isAway).filter(nodes::mayReturn).collect(Collectors.toSet()),
        this::mayBeOnAbsentStore);
    List<ReplicaId> absent = present.stream().filter(this::mayAbandon).toList();
    if (absent.isEmpty()) {
      return;
    }
    present.removeIf(nodes::isAway);
    absent.forEach(present::remove);
    if (!ownership.replicas().hasMajority(present)) {
      absent.forEach(ownership::markGone);
    }
  }

  /** Whether a replica that its node denies having may have moved, or be on its earlier disk. */
  private boolean mayBeOnAbsentStore(ReplicaId replica) {
    return isOnMember(replica)
        ? nodes.absentNodes() > 0
        : nodes.stores().containsKey(replica.node()) && nodes.mayReturn(replica);
  }

  private boolean isOnMember(ReplicaId replica) {
    return Long.valueOf(replica.store()).equals(nodes.stores().get(replica.node()));
  }

  private boolean mayAbandon(ReplicaId replica) {
    return nodes.isForgotten(replica)
        && (!nodes.mayReturn(replica) || ownership.mayAbandon(nodes.absentNodes() == 1));
  }

  /**
   * Lets commits wait for a learner while its rounds are short. A round ends when the learner has
   * what was committed at its start. Otherwise a learner that is slower than the replicas would
   * never have all committed entries.
   */
  private void awaitIfClose(ReplicaId learner, long match) {
    Pending round = rounds.get(learner);
    boolean isUnavailable = ownership.isExcused(learner) || nodes.isUnreachable(learner);
    if (round == null || isUnavailable || nodes.now() - round.since() > maxLagTime) {
      ownership.quorum.awaited.remove(learner);
    } else if (match >= round.index()) {
      ownership.quorum.awaited.add(learner);
    }
    if (round == null || match >= round.index()) {
      // An awaited learner has all committed entries, even if it has become unresponsive.
      boolean isAwaited = ownership.quorum.awaited.contains(learner);
      long index = isAwaited ? ownership.log().last() : ownership.committed();
      rounds.put(learner, new Pending(index, nodes.now()));
    }
  }

  private void excuse() {
    List<ReplicaId> required = ownership.required();
    pending.keySet().retainAll(required);
    Set<ReplicaId> unreachable = new TreeSet<>();
    Set<ReplicaId> slow = new TreeSet<>();
    for (ReplicaId replica : required) {
      boolean isLagging = isLagging(replica);
      if (nodes.isUnreachable(replica)) {
        unreachable.add(replica);
      } else if (isLagging || isCatchingUp(replica)) {
        slow.add(replica);
      }
    }
    ownership.excuse(unreachable, slow, nodes::mayBeExcluded);
  }

  private boolean isCatchingUp(ReplicaId replica) {
    return ownership.isExcused(replica) && ownership.matchOf(replica) < ownership.committed();
  }

  /** Whether a replica has been missing the same entry for too long. */
  private boolean isLagging(ReplicaId replica) {
    long match = ownership.matchOf(replica);
    Pending before = pending.get(replica);
    if (match >= ownership.log().last()) {
      pending.remove(replica);
    } else if (before == null || match >= before.index()) {
      pending.put(replica, new Pending(ownership.log().last(), nodes.now()));
    } else {
      return nodes.now() - before.since() > maxLagTime;
    }
    return false;
  }

  private ReplicaPlan plan() {
    return new ReplicaPlan(
        ownership.replicas(),
        ownership.learners(),
        ownership.committed(),
        nodes.placement(),
        nodes.stores(),
        ownership.tracked().stream()
            .filter(ownership::isGone)
            .collect(Collectors.toUnmodifiableSet()),
        ownership.replicas().members().stream()
            .filter(nodes::mayComeBack)
            .collect(Collectors.toUnmodifiableSet()));
  }

  /** Whether to take a step now. Moving a replica can wait, replacing a missing one cannot. */
  private boolean isDue(Step step) {
    return !(step instanceof AddLearner add) || isUnderReplicated() || nodes.mayMoveTo(add.node());
  }

  /** Whether fewer replicas than the replica count are on member nodes. */
  public boolean isUnderReplicated() {
    Map<NodeId, Long> stores = nodes.stores();
    long present =
        ownership.replicas().members().stream()
            .filter(replica -> Long.valueOf(replica.store()).equals(stores.get(replica.node())))
            .filter(replica -> !ownership.isGone(replica))
            .count();
    return present < count();
  }

  private void act(Step step) {
    if (step instanceof AddLearner add) {
      ownership.addLearner(new ReplicaId(add.node(), add.store(), nodes.newNumber()));
    } else if (step instanceof DropLearner drop) {
      ownership.dropLearner(drop.learner());
    } else if (step instanceof Change change) {
      ownership.changeReplicaSet(change.next());
    }
  }
}
