package dev.ringo.replication;

import dev.ringo.ring.NodeId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * A replica set of a chunk: the replicas that vote, and that must store an entry before it is
 * acknowledged. Never empty.
 */
public record ReplicaSet(List<ReplicaId> members) {

  public ReplicaSet {
    members = List.copyOf(members);
    if (members.isEmpty() || new HashSet<>(members).size() != members.size()) {
      throw new IllegalArgumentException(
          "a replica set needs one or more distinct replicas: " + members);
    }
  }

  public boolean contains(ReplicaId replica) {
    return members.contains(replica);
  }

  public List<NodeId> nodes() {
    return members.stream().map(ReplicaId::node).toList();
  }

  public int majority() {
    return members.size() / 2 + 1;
  }

  public boolean hasMajority(Set<ReplicaId> replicas) {
    return reachedByMajority(replica -> replicas.contains(replica) ? 1 : 0) > 0;
  }

  /** Returns the highest number that a majority of the replicas has reached. */
  public long reachedByMajority(ToLongFunction<ReplicaId> reached) {
    long[] sorted = new long[members.size()];
    for (int i = 0; i < sorted.length; i++) {
      sorted[i] = reached.applyAsLong(members.get(i));
    }
    Arrays.sort(sorted);
    return sorted[sorted.length - majority()];
  }

  public long reachedByAll(ToLongFunction<ReplicaId> reached) {
    return lowest(members, reached);
  }

  /**
   * Returns the lowest number of some replicas; {@link Long#MAX_VALUE} if there are no replicas.
   */
  static long lowest(Iterable<ReplicaId> replicas, ToLongFunction<ReplicaId> reached) {
    long lowest = Long.MAX_VALUE;
    for (ReplicaId replica : replicas) {
      lowest = Math.min(lowest, reached.applyAsLong(replica));
    }
    return lowest;
  }

  public ReplicaSet with(ReplicaId replica) {
    List<ReplicaId> more = new ArrayList<>(members);
    more.add(replica);
    return new ReplicaSet(more);
  }

  public ReplicaSet without(ReplicaId replica) {
    return new ReplicaSet(members.stream().filter(member -> !member.equals(replica)).toList());
  }

  /** Whether the sets differ by at most one replica, so that their majorities overlap. */
  public boolean isOneStepFrom(ReplicaSet other) {
    Set<ReplicaId> difference = new HashSet<>(members);
    other.members.forEach(
        member -> {
          if (!difference.remove(member)) {
            difference.add(member);
          }
        });
    return difference.size() <= 1;
  }
}
