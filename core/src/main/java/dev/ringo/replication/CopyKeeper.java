package dev.ringo.replication;

import dev.ringo.replication.CopyPlan.AddLearner;
import dev.ringo.replication.CopyPlan.Change;
import dev.ringo.replication.CopyPlan.DropLearner;
import dev.ringo.replication.CopyPlan.Step;
import dev.ringo.ring.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The rules that move a chunk's copies to the nodes that the ring assigns, and that tell the
 * ownership which copies are lost and which it need not wait for.
 *
 * <p>Pure; one thread at a time.
 */
public final class CopyKeeper {

  /** The owner's view of the nodes, and its limits on moves. */
  public interface Nodes {

    /** Returns the elapsed time, in the caller's unit. */
    long now();

    /** Whether a copy is lost for good. */
    boolean isLost(ReplicaId copy);

    /** Whether a copy is away for so long that the others go on without it if they are few. */
    boolean isGivenUp(ReplicaId copy);

    boolean isOutOfReach(ReplicaId copy);

    /**
     * Whether the owner may go on without a copy: the cluster has removed its node, or most of the
     * cluster can be reached. An owner that is cut off itself must not go on.
     */
    boolean mayBeLeftOut(ReplicaId copy);

    /** Returns the nodes that the ring assigns to the copies, the best first. */
    List<NodeId> wanted();

    /** Returns the store ids of the member nodes. */
    Map<NodeId, Long> stores();

    /** Whether the node of a lost copy may only be restarting, so that the copy keeps its place. */
    boolean mayComeBack(ReplicaId copy);

    /**
     * Whether a copy may move to a node now although no copy is missing. The permission lasts until
     * {@link #movesEnd}.
     */
    boolean mayMoveTo(NodeId node);

    /** Reports that all copies are in place, which ends the permission to move copies. */
    void movesEnd();

    /** Returns a unique number for a new copy. */
    long newNumber();
  }

  /** An entry that a copy has yet to store, and the time since when. */
  private record Owed(long index, long since) {}

  private final Ownership ownership;
  private final int nrepl;
  private final long stragglerAfter;
  private final Nodes nodes;
  private final Map<ReplicaId, Owed> owed = new HashMap<>();

  /** The entry that each learner has to reach in its current round. */
  private final Map<ReplicaId, Owed> rounds = new HashMap<>();

  /**
   * Creates the keeper of an ownership.
   *
   * @param nrepl the replication factor minus one
   * @param stragglerAfter the time after which a copy that still lacks an entry counts as slow
   */
  public CopyKeeper(Ownership ownership, int nrepl, long stragglerAfter, Nodes nodes) {
    this.ownership = ownership;
    this.nrepl = nrepl;
    this.stragglerAfter = stragglerAfter;
    this.nodes = nodes;
  }

  /** Takes the next step. Must be called at a fixed period until {@link #isSettled}. */
  public void tick() {
    giveUpLost();
    rounds.keySet().retainAll(ownership.quorum.learners);
    ownership.learners().forEach(this::awaitIfClose);
    excuse();
    if (ownership.phase() == Ownership.Phase.SERVING && ownership.isListCommitted()) {
      Optional<Step> next = plan().next();
      if (next.isEmpty() && ownership.learners().isEmpty()) {
        nodes.movesEnd();
      }
      next.filter(this::isDue).ifPresent(this::act);
    }
  }

  /** Whether all copies are in place and up to date. */
  public boolean isSettled() {
    return ownership.isSettled() && plan().isDone();
  }

  /** Gives up lost copies; gives up absent ones only if no majority is left without them. */
  private void giveUpLost() {
    ownership.fed().stream().filter(nodes::isLost).forEach(ownership::gone);
    Set<ReplicaId> there = ownership.fed();
    there.removeIf(ownership::isGone);
    List<ReplicaId> away = there.stream().filter(nodes::isGivenUp).toList();
    away.forEach(there::remove);
    if (!ownership.copies().hasMajority(there)) {
      away.forEach(ownership::gone);
    }
  }

  /**
   * Lets commits wait for a learner while its rounds are short. A round ends when the learner has
   * what was committed at its start. Otherwise a learner that is slower than the copies would never
   * have all committed entries.
   */
  private void awaitIfClose(ReplicaId learner, long match) {
    Owed round = rounds.get(learner);
    boolean isOut = ownership.isExcused(learner) || nodes.isOutOfReach(learner);
    if (round == null || isOut || nodes.now() - round.since() > stragglerAfter) {
      ownership.quorum.awaited.remove(learner);
    } else if (match >= round.index()) {
      ownership.quorum.awaited.add(learner);
    }
    if (round == null || match >= round.index()) {
      // A learner that is waited for has what is committed, even if it has fallen silent.
      boolean isAwaited = ownership.quorum.awaited.contains(learner);
      long index = isAwaited ? ownership.log().last() : ownership.committed();
      rounds.put(learner, new Owed(index, nodes.now()));
    }
  }

  private void excuse() {
    List<ReplicaId> copies = ownership.required();
    owed.keySet().retainAll(copies);
    Set<ReplicaId> out = new TreeSet<>();
    Set<ReplicaId> slow = new TreeSet<>();
    for (ReplicaId copy : copies) {
      boolean straggles = straggles(copy);
      if (nodes.isOutOfReach(copy)) {
        out.add(copy);
      } else if (straggles || catchesUp(copy)) {
        slow.add(copy);
      }
    }
    ownership.excuse(out, slow, nodes::mayBeLeftOut);
  }

  private boolean catchesUp(ReplicaId copy) {
    return ownership.isExcused(copy) && ownership.matchOf(copy) < ownership.committed();
  }

  /** Whether a copy has lacked the same entry for too long. */
  private boolean straggles(ReplicaId copy) {
    long match = ownership.matchOf(copy);
    Owed before = owed.get(copy);
    if (match >= ownership.log().last()) {
      owed.remove(copy);
    } else if (before == null || match >= before.index()) {
      owed.put(copy, new Owed(ownership.log().last(), nodes.now()));
    } else {
      return nodes.now() - before.since() > stragglerAfter;
    }
    return false;
  }

  private CopyPlan plan() {
    return new CopyPlan(
        ownership.copies(),
        ownership.learners(),
        ownership.committed(),
        nodes.wanted(),
        nodes.stores(),
        ownership.fed().stream().filter(ownership::isGone).collect(Collectors.toUnmodifiableSet()),
        ownership.copies().members().stream()
            .filter(nodes::mayComeBack)
            .collect(Collectors.toUnmodifiableSet()));
  }

  /** Whether to take a step now. Moving a copy can wait, replacing a missing one cannot. */
  private boolean isDue(Step step) {
    return !(step instanceof AddLearner add) || lacksCopies() || nodes.mayMoveTo(add.node());
  }

  private boolean lacksCopies() {
    Map<NodeId, Long> stores = nodes.stores();
    long there =
        ownership.copies().members().stream()
            .filter(copy -> Long.valueOf(copy.store()).equals(stores.get(copy.node())))
            .filter(copy -> !ownership.isGone(copy))
            .count();
    return there <= nrepl;
  }

  private void act(Step step) {
    if (step instanceof AddLearner add) {
      ownership.addLearner(new ReplicaId(add.node(), add.store(), nodes.newNumber()));
    } else if (step instanceof DropLearner drop) {
      ownership.dropLearner(drop.learner());
    } else if (step instanceof Change change) {
      ownership.changeCopies(change.next());
    }
  }
}
