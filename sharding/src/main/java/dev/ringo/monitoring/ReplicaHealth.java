package dev.ringo.monitoring;

import dev.ringo.monitoring.NodeHealth.CatchUpProgress;
import dev.ringo.replica.PublishedReplica;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaSet;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.Ring;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;

/**
 * What one replica contributes to its node's health. Does not refer to the replica's log.
 *
 * @param targetReplicas the number of replicas that the chunk should have
 * @param toRebuild the number of nodes that should have a replica of the chunk and have none
 * @param bytes size of the replica's entries
 * @param criticalZones the zones without which the represented chunk has no majority
 */
record ReplicaHealth(
    CatchUpProgress progress,
    ReplicaSet replicas,
    Set<Flag> flags,
    int targetReplicas,
    int toRebuild,
    long bytes,
    List<String> criticalZones) {

  enum Flag {
    /** The replica represents its chunk in the totals, as the first reachable one. */
    REPRESENTATIVE,
    /** The represented chunk has too few reachable replicas. */
    UNDER_REPLICATED,
    /** The represented chunk is open and has no reachable majority. */
    UNAVAILABLE,
    /** The represented chunk has a changed replica count, and a replica set of another size. */
    RESIZING,
    /** The replica is a voter, or a learner with a reachable source. */
    USEFUL,
    /** The replica is a voter that may be missing entries. */
    INCOMPLETE,
    CATCHING_UP,
    LEAVING
  }

  static ReplicaHealth of(
      ChunkId chunk, PublishedReplica replica, Topology topology, HealthSource source) {
    ChunkInfo info = replica.info();
    OptionalInt changedCount = source.changedCount(info);
    int count = changedCount.orElse(info.replicationFactor());
    ReplicaSet replicas = replica.replicas();
    List<NodeId> placement =
        topology.ring().placement(chunk, count, replicas.nodes(), node -> replica.isClosed());
    List<ReplicaId> reachable = replicas.members().stream().filter(topology::reaches).toList();
    int target = count == ChunkInfo.ALL ? placement.size() : count;
    boolean isAssigned = placement.contains(replica.replica().node());
    boolean isVoter = replicas.contains(replica.replica());
    boolean isLagging = source.isLagging(replica);
    boolean isOutdated = source.mayBeAbandoned(replica);
    boolean isBlocked = reachable.size() < replicas.majority() && !replica.isClosed();
    boolean represents =
        !reachable.isEmpty() && Collections.min(reachable).equals(replica.replica());
    Set<Flag> flags = EnumSet.noneOf(Flag.class);
    for (Flag flag : Flag.values()) {
      boolean applies =
          switch (flag) {
            case REPRESENTATIVE -> represents;
            case UNDER_REPLICATED -> represents && reachable.size() < target;
            case UNAVAILABLE -> represents && isBlocked;
            case RESIZING ->
                represents && changedCount.isPresent() && replicas.members().size() != target;
            case USEFUL -> isVoter || !reachable.isEmpty();
            case INCOMPLETE -> isVoter && (isLagging || isOutdated);
            case CATCHING_UP -> isAssigned && (!isVoter || isLagging);
            case LEAVING -> !isAssigned;
          };
      if (applies) {
        flags.add(flag);
      }
    }
    List<NodeId> withoutReplica = new ArrayList<>(placement);
    reachable.forEach(member -> withoutReplica.remove(member.node()));
    return new ReplicaHealth(
        new CatchUpProgress(info, replica.log().last(), replica.lag()),
        replicas,
        flags,
        target,
        withoutReplica.size(),
        replica.entries().entryBytes(),
        represents ? criticalZones(replicas, placement, topology.ring()) : List.of());
  }

  /** During a move, the additional replica briefly shares a zone with the one that it replaces. */
  private static List<String> criticalZones(
      ReplicaSet replicas, List<NodeId> placement, Ring ring) {
    return ring.criticalZones(
        replicas.members().size() > placement.size() ? placement : replicas.nodes());
  }

  ChunkInfo info() {
    return progress.info();
  }

  boolean is(Flag flag) {
    return flags.contains(flag);
  }

  /** Whether an ordinary append or the passing of time can change the contribution. */
  boolean isUnsettled() {
    return progress.behind() > 0 || is(Flag.CATCHING_UP) || is(Flag.INCOMPLETE);
  }
}
