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
 * The owner's next step to move its replicas to the nodes that the ring assigns. The steps are
 * small, so that a plan that changes midway does no harm:
 *
 * <pre>
 *   a replica is lost                  -> remove it from the set
 *   a wanted node has no replica       -> create a learner there, and send it all committed entries
 *   a learner has caught up         -> add it to the set
 *   all wanted nodes have a replica    -> remove the other replicas from the set, one by one
 * </pre>
 *
 * <p>Pure and immutable.
 *
 * @param replicas the current replica set
 * @param learners the learners, and the index up to which each holds the log
 * @param committed the index up to which the log is committed
 * @param placement the nodes that the ring assigns to the replicas, in order of preference
 * @param stores store ids of the member nodes: a replica is lost if its node has another one, or
 *     none
 * @param gone replicas that are lost although their nodes still have the same stores
 * @param waitedFor lost replicas whose nodes may only be restarting: they are not replaced yet
 */
public record ReplicaPlan(
    ReplicaSet replicas,
    Map<ReplicaId, Long> learners,
    long committed,
    List<NodeId> placement,
    Map<NodeId, Long> stores,
    Set<ReplicaId> gone,
    Set<ReplicaId> waitedFor) {

  public sealed interface Step permits AddLearner, DropLearner, Change {}

  /** Creates a learner on a node. */
  public record AddLearner(NodeId node, long store) implements Step {}

  /** Removes a learner that is lost or no longer wanted. */
  public record DropLearner(ReplicaId learner) implements Step {}

  public record Change(ReplicaSet next) implements Step {}

  public ReplicaPlan {
    learners = Map.copyOf(learners);
    placement = List.copyOf(placement);
    stores = Map.copyOf(stores);
    gone = Set.copyOf(gone);
    waitedFor = Set.copyOf(waitedFor);
  }

  /** Returns the next step; empty if there is nothing to do, or a learner must catch up first. */
  public Optional<Step> next() {
    return dropLearner()
        .or(() -> removeLost().filter(this::canBeCommitted))
        .or(() -> promoteLearner().filter(this::canBeCommitted))
        .or(this::addLearner)
        .or(() -> removeSurplus().filter(this::canBeCommitted));
  }

  private boolean canBeCommitted(Step change) {
    return hasMajority(((Change) change).next());
  }

  private boolean hasMajority(ReplicaSet replicaSet) {
    return replicaSet.members().stream().filter(replica -> !isLost(replica)).count()
        >= replicaSet.majority();
  }

  /** Whether all replicas are in place, and no lost replica may come back. */
  public boolean isDone() {
    return next().isEmpty()
        && learners.isEmpty()
        && waitedFor.stream().noneMatch(replicas::contains);
  }

  private boolean isLost(ReplicaId replica) {
    Long store = stores.get(replica.node());
    return store == null || store != replica.store() || gone.contains(replica);
  }

  /**
   * Returns the assigned nodes. For each lost replica that may return, one node without a replica
   * is omitted.
   */
  private List<NodeId> targets() {
    long awaitedCount = replicas.members().stream().filter(waitedFor::contains).count();
    List<NodeId> targets = new ArrayList<>(placement);
    for (int i = placement.size() - 1; i >= 0 && awaitedCount > 0; i--) {
      if (!hasReplica(placement.get(i))) {
        targets.remove(i);
        awaitedCount--;
      }
    }
    return targets;
  }

  /** Keeps the learners of a set that has lost its majority: they may have an entry's last copy. */
  private Optional<Step> dropLearner() {
    return learners.keySet().stream()
        .filter(
            learner ->
                isLost(learner) || (hasMajority(replicas) && !targets().contains(learner.node())))
        .min(ReplicaId::compareTo)
        .map(DropLearner::new);
  }

  private Optional<Step> removeLost() {
    return lost()
        .filter(replica -> replicas.members().size() > 1)
        .findFirst()
        .map(replica -> new Change(replicas.without(replica)));
  }

  private Stream<ReplicaId> lost() {
    return replicas.members().stream()
        .filter(replica -> isLost(replica) && !waitedFor.contains(replica));
  }

  private Optional<Step> promoteLearner() {
    return learners.keySet().stream()
        .filter(learner -> learners.get(learner) >= committed)
        .min(ReplicaId::compareTo)
        .map(learner -> new Change(replicas.with(learner)));
  }

  private Optional<Step> addLearner() {
    return targets().stream()
        .filter(node -> !hasReplica(node) && stores.containsKey(node))
        .filter(node -> learners.keySet().stream().noneMatch(on(node)))
        .findFirst()
        .map(node -> new AddLearner(node, stores.get(node)));
  }

  private boolean hasReplica(NodeId node) {
    return replicas.members().stream().filter(on(node)).anyMatch(replica -> !isLost(replica));
  }

  private static Predicate<ReplicaId> on(NodeId node) {
    return replica -> replica.node().equals(node);
  }

  private Optional<Step> removeSurplus() {
    List<NodeId> targets = targets();
    boolean complete =
        !targets.isEmpty()
            && targets.stream().allMatch(this::hasReplica)
            && waitedFor.stream().noneMatch(replicas::contains);
    return replicas.members().stream()
        .filter(replica -> complete && !isLost(replica) && !targets.contains(replica.node()))
        .findFirst()
        .map(replica -> new Change(replicas.without(replica)));
  }
}
