package dev.ringo.replica;

import dev.ringo.replication.LogPosition;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaSetAt;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The state of a chunk's other replicas while one replica cannot be read. Pure; not thread-safe.
 */
final class OtherReplicas {

  private final ReplicaId unreadable;

  /** The last forced recovery that the unreadable replica is known to have. */
  private final LogPosition forced;

  /** The newest replica set that is known. */
  private ReplicaSetAt replicaSet;

  /** Number of damaged locations in each replica that has answered. */
  private final Map<ReplicaId, Integer> damaged = new HashMap<>();

  OtherReplicas(ReplicaId unreadable, ReplicaSetAt replicaSet) {
    this.unreadable = unreadable;
    this.forced = replicaSet.forced();
    this.replicaSet = replicaSet;
  }

  ReplicaId unreadable() {
    return unreadable;
  }

  Set<ReplicaId> others() {
    return replicaSet.replicas().members().stream()
        .filter(member -> !member.equals(unreadable))
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Forgets the replies, as all replicas are asked again. */
  void clearReplies() {
    damaged.clear();
  }

  /**
   * Records that a replica is readable, with its replica set and its number of damaged locations.
   */
  void onReply(ReplicaId replica, ReplicaSetAt reported, int damageCount) {
    if (reported.compareTo(replicaSet) > 0) {
      replicaSet = reported;
    }
    damaged.put(replica, damageCount);
  }

  /**
   * Whether a forced recovery left the replica out, so that it may be the only one with entries.
   */
  boolean wasExcludedByForcedRecovery() {
    return !replicaSet.replicas().contains(unreadable) && replicaSet.forced().compareTo(forced) > 0;
  }

  /**
   * Whether the other replicas have all acknowledged entries, as far as they know. At least one
   * replica has to answer. A replica that its owner would consider lost need not reply.
   */
  boolean haveAll(Predicate<ReplicaId> isLost) {
    Set<ReplicaId> present =
        others().stream()
            .filter(member -> damaged.containsKey(member) || !isLost.test(member))
            .collect(Collectors.toUnmodifiableSet());
    return !present.isEmpty()
        && present.stream().allMatch(member -> damaged.getOrDefault(member, 1) == 0);
  }
}
