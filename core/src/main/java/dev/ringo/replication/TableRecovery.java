package dev.ringo.replication;

import dev.ringo.ring.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The rules by which a table's partition continues without a majority of its replicas.
 *
 * <ul>
 *   <li>only an operator starts a recovery, by forgetting the absent replicas' nodes;
 *   <li>the recovered log supersedes every log without its barrier, whatever their epochs;
 *   <li>it skips the indexes that the lost replicas may have used, because indexes are versions.
 *       etcd's {@code snapshot restore --bump-revision --mark-compacted} has the same purpose.
 * </ul>
 *
 * <p>Pure.
 */
final class TableRecovery {

  /** The minimum number of skipped indexes: more writes than a voting replica ever lags behind. */
  static final int MIN_GAP = 1 << 30;

  private TableRecovery() {}

  /**
   * Whether some replicas are on absent stores, and an operator has forgotten all of those. No
   * other node may be absent, because the partition may have moved there while the survivors were
   * away.
   */
  static boolean isAuthorized(Set<ReplicaId> replicas, ReplicaReconciler.Nodes nodes) {
    Map<NodeId, Long> stores = nodes.stores();
    List<ReplicaId> absent =
        replicas.stream()
            .filter(replica -> !Long.valueOf(replica.store()).equals(stores.get(replica.node())))
            .toList();
    return !absent.isEmpty()
        && absent.stream().allMatch(nodes::isDeclaredLost)
        && nodes.absentNodes() == 0;
  }

  /**
   * Returns the batch that an owner must commit after its barrier, if the log has not skipped the
   * indexes of its last recovery yet. It is an empty compacted span, which also resets watchers.
   * Its length depends on the recovery's random epoch, so that two recoveries that know nothing of
   * each other use different versions.
   *
   * @param forced the barrier of the log's last recovery
   * @param next the position after the log
   */
  static Optional<Batch> gap(LogPosition forced, LogPosition next) {
    long end = forced.index() + MIN_GAP + Math.floorMod(forced.epoch().claimant(), MIN_GAP);
    return forced.equals(LogPosition.ORIGIN) || next.index() > end
        ? Optional.empty()
        : Optional.of(new CompactedSpan(end, 0, List.of()).batch(next.epoch(), next.index(), end));
  }
}
