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
import java.util.Optional;
import java.util.Set;

/**
 * The state of a node's replicas. One reachable replica represents each chunk, so that the chunk is
 * counted on exactly one node.
 *
 * @param known chunks in the catalog, counted before the replicas
 * @param chunks chunks that a local replica represents
 * @param incomplete represented chunks that are under-replicated, and chunks with a replica that
 *     this node knows to be missing entries
 * @param unavailable represented chunks without a reachable majority, which reject writes
 * @param targetReplicas the highest replication factor of the represented chunks
 * @param catchingUp local replicas that are catching up
 * @param leaving local replicas that the ring places elsewhere
 * @param misplacedOwners local owners that the ring places elsewhere
 * @param behind total lag of the local replicas, in entries
 * @param moving the replicas with the highest lag, worst first
 * @param badSince when this node entered each of its current unhealthy states
 * @param complete the known chunks that are not counted in {@code incomplete}; none if that is 0
 * @param rebuild the replicas of the represented chunks that are still to be copied
 * @param certificate empty without TLS
 */
public record NodeHealth(
    long known,
    int chunks,
    int incomplete,
    int unavailable,
    int targetReplicas,
    int catchingUp,
    int leaving,
    int misplacedOwners,
    long behind,
    List<CatchUpProgress> moving,
    List<MissingNode> missingNodes,
    StoreHealth.Report disk,
    Map<State, Instant> badSince,
    AbsentChunks absent,
    AbsentChunks complete,
    Outage outage,
    IndexProgress index,
    RebuildProgress rebuild,
    Optional<CertificateExpiry> certificate)
    implements ControlMessage {

  public static final int MAX_MOVING = 20;

  /** Returns the unhealthy states that the replicas and the disk are in. */
  Set<State> badStates() {
    Set<State> states = EnumSet.noneOf(State.class);
    if (unavailable > 0) {
      states.add(State.SOME_UNAVAILABLE);
    }
    if (disk.diskError().isPresent()) {
      states.add(State.READ_ONLY);
    }
    if (incomplete > 0 || disk.damaged() > 0 || disk.differing() > 0) {
      states.add(State.UNDER_REPLICATED);
    }
    return states;
  }

  NodeHealth with(Map<State, Instant> times, Outage current, Optional<CertificateExpiry> expiry) {
    return new NodeHealth(
        known,
        chunks,
        incomplete,
        unavailable,
        targetReplicas,
        catchingUp,
        leaving,
        misplacedOwners,
        behind,
        moving,
        missingNodes,
        disk,
        times,
        absent,
        complete,
        current,
        index,
        rebuild,
        expiry);
  }

  /** A replica that is catching up, with the number of entries it has and is missing. */
  public record CatchUpProgress(ChunkInfo info, long has, long behind) {}
}
