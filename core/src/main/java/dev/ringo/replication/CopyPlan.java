package dev.ringo.replication;

import dev.ringo.ring.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The owner's next step to move its copies to the nodes that the ring assigns. The steps are small,
 * so that a plan that changes on the way does no harm:
 *
 * <pre>
 *   a copy is lost                  -> remove it from the list
 *   a wanted node has no copy       -> create a learner there, and feed it all committed entries
 *   a learner has caught up         -> add it to the list
 *   all wanted nodes have a copy    -> remove the other copies from the list, one by one
 * </pre>
 *
 * <p>Pure and immutable.
 *
 * @param copies the list in force
 * @param learners the learners, and the index up to which each holds the log
 * @param committed index up to which the log is committed
 * @param wanted the nodes that the ring assigns to the copies, the best first
 * @param stores store ids of the member nodes: a copy is lost if its node has another one, or none
 * @param gone copies that are lost although their nodes still have the same stores
 * @param waitedFor lost copies whose nodes may only be restarting: each keeps its place
 */
public record CopyPlan(
    Copies copies,
    Map<ReplicaId, Long> learners,
    long committed,
    List<NodeId> wanted,
    Map<NodeId, Long> stores,
    Set<ReplicaId> gone,
    Set<ReplicaId> waitedFor) {

  public sealed interface Step permits AddLearner, DropLearner, Change {}

  /** The start of a new copy on a node, which is then fed. */
  public record AddLearner(NodeId node, long store) implements Step {}

  /** The end of a learner that is lost, or not wanted any more. */
  public record DropLearner(ReplicaId learner) implements Step {}

  public record Change(Copies next) implements Step {}

  public CopyPlan {
    learners = Map.copyOf(learners);
    wanted = List.copyOf(wanted);
    stores = Map.copyOf(stores);
    gone = Set.copyOf(gone);
    waitedFor = Set.copyOf(waitedFor);
  }

  /** Returns the next step; empty if nothing is to do, or a learner must catch up first. */
  public Optional<Step> next() {
    return dropLearner()
        .or(() -> removeLost().filter(this::canBeCommitted))
        .or(() -> admit().filter(this::canBeCommitted))
        .or(this::addLearner)
        .or(() -> removeSurplus().filter(this::canBeCommitted));
  }

  private boolean canBeCommitted(Step change) {
    Copies list = ((Change) change).next();
    return list.members().stream().filter(copy -> !isLost(copy)).count() >= list.majority();
  }

  /** Whether all copies are in place, and no lost copy may come back. */
  public boolean isDone() {
    return next().isEmpty() && learners.isEmpty() && waitedFor.stream().noneMatch(copies::contains);
  }

  private boolean isLost(ReplicaId copy) {
    Long store = stores.get(copy.node());
    return store == null || store != copy.store() || gone.contains(copy);
  }

  /** Returns the wanted nodes, less one without a copy for each lost copy that may come back. */
  private List<NodeId> targets() {
    long kept = copies.members().stream().filter(waitedFor::contains).count();
    List<NodeId> targets = new ArrayList<>(wanted);
    for (int i = wanted.size() - 1; i >= 0 && kept > 0; i--) {
      if (!hasCopy(wanted.get(i))) {
        targets.remove(i);
        kept--;
      }
    }
    return targets;
  }

  private Optional<Step> dropLearner() {
    return learners.keySet().stream()
        .filter(learner -> isLost(learner) || !targets().contains(learner.node()))
        .min(ReplicaId::compareTo)
        .map(DropLearner::new);
  }

  private Optional<Step> removeLost() {
    return lost()
        .filter(copy -> copies.members().size() > 1)
        .findFirst()
        .map(copy -> new Change(copies.without(copy)));
  }

  private Stream<ReplicaId> lost() {
    return copies.members().stream().filter(copy -> isLost(copy) && !waitedFor.contains(copy));
  }

  private Optional<Step> admit() {
    return learners.keySet().stream()
        .filter(learner -> learners.get(learner) >= committed)
        .min(ReplicaId::compareTo)
        .map(learner -> new Change(copies.with(learner)));
  }

  private Optional<Step> addLearner() {
    return targets().stream()
        .filter(node -> !hasCopy(node) && stores.containsKey(node))
        .filter(node -> learners.keySet().stream().noneMatch(on(node)))
        .findFirst()
        .map(node -> new AddLearner(node, stores.get(node)));
  }

  private boolean hasCopy(NodeId node) {
    return copies.members().stream().filter(on(node)).anyMatch(copy -> !isLost(copy));
  }

  private static Predicate<ReplicaId> on(NodeId node) {
    return copy -> copy.node().equals(node);
  }

  private Optional<Step> removeSurplus() {
    List<NodeId> targets = targets();
    boolean complete =
        !targets.isEmpty()
            && targets.stream().allMatch(this::hasCopy)
            && waitedFor.stream().noneMatch(copies::contains);
    return copies.members().stream()
        .filter(copy -> complete && !isLost(copy) && !targets.contains(copy.node()))
        .findFirst()
        .map(copy -> new Change(copies.without(copy)));
  }
}
