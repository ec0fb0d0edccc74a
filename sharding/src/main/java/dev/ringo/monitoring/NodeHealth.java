package dev.ringo.monitoring;

import dev.ringo.cluster.MissingNode;
import dev.ringo.monitoring.ClusterHealth.State;
import dev.ringo.replica.StoreHealth;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.rpc.ControlMessage;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The state of a node's copies. One reachable copy speaks for its chunk, so that each chunk is
 * counted on one node.
 *
 * @param known chunks in the catalog, counted before the copies
 * @param chunks for which a copy on this node speaks
 * @param incomplete of these, chunks with too few reachable copies; also copies that lack entries
 * @param unavailable of these, chunks without a reachable majority, which take no entries
 * @param forced of these, chunks that continued without a majority, so a missing node may have more
 * @param replicasWanted the most copies that one of these chunks should have
 * @param catchingUp incomplete copies on this node
 * @param leaving copies on this node that the ring places elsewhere
 * @param misplacedOwners owners on this node that the ring places elsewhere
 * @param behind entries that the copies on this node lack
 * @param moving the incomplete copies that lack most entries, the worst first
 * @param badSince the bad states of this node's copies and disk, and the time when each began
 */
public record NodeHealth(
    long known,
    int chunks,
    int incomplete,
    int unavailable,
    int forced,
    int replicasWanted,
    int catchingUp,
    int leaving,
    int misplacedOwners,
    long behind,
    List<CatchUpProgress> moving,
    List<MissingNode> missingNodes,
    StoreHealth.Report disk,
    Map<State, Instant> badSince,
    OutdatedReplicas outdated,
    AbsentChunks absent)
    implements ControlMessage {

  public static final int MAX_MOVING = 20;

  /** Returns the bad states that the replicas and the disk are in. */
  Set<State> badStates() {
    Set<State> states = EnumSet.noneOf(State.class);
    if (unavailable > 0) {
      states.add(State.SOME_UNAVAILABLE);
    }
    if (disk.trouble().isPresent()) {
      states.add(State.READ_ONLY);
    }
    if (incomplete > 0 || disk.damaged() > 0 || disk.differing() > 0) {
      states.add(State.UNDER_REPLICATED);
    }
    return states;
  }

  NodeHealth with(Map<State, Instant> times, OutdatedReplicas replicas) {
    return new NodeHealth(
        known,
        chunks,
        incomplete,
        unavailable,
        forced,
        replicasWanted,
        catchingUp,
        leaving,
        misplacedOwners,
        behind,
        moving,
        missingNodes,
        disk,
        times,
        replicas,
        absent);
  }

  /** A replica that is catching up, with the number of entries it has and is missing. */
  public record CatchUpProgress(ChunkInfo info, long has, long behind) {}
}
