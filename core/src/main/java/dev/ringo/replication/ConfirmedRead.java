package dev.ringo.replication;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A read that its client confirms itself, in one round trip. One replica answers with an epoch and
 * its committed entries, and all in-sync replicas answer, after the read began, that they follow
 * that epoch. So no later owner acknowledged anything before the read began, and the reply is
 * complete. This is Raft's ReadIndex (Ongaro 2014, section 6.4) with the client in place of the
 * leader.
 *
 * <p>Pure. Non-final only so that tests can inject a bug and check that the simulation finds it.
 */
public class ConfirmedRead {

  /**
   * The replica that answered, and the epoch and in-sync replicas that its reply is based on.
   *
   * @param epoch that the replica follows and its owner serves in
   * @param replica the replica that answered, a member of {@code replicas}
   * @param replicas see {@link OwnedLog}
   */
  public record ReadBasis(Epoch epoch, ReplicaId replica, List<ReplicaId> replicas) {

    /**
     * Returns empty if the replica is out of sync, or lacks a committed entry or the owner's epoch.
     */
    public static Optional<ReadBasis> of(
        OwnedLog owned, ReplicaId replica, Epoch promised, EpochRuns log) {
      boolean isInSync =
          promised.equals(owned.epoch())
              && owned.isHeldBy(log)
              && owned.replicas().contains(replica);
      return isInSync
          ? Optional.of(new ReadBasis(owned.epoch(), replica, owned.replicas()))
          : Optional.empty();
    }
  }

  public enum State {
    WAITING,
    CONFIRMED,
    /** A replica follows a later epoch. */
    SUPERSEDED
  }

  private Optional<ReadBasis> basis = Optional.empty();
  private final Map<ReplicaId, Epoch> following = new HashMap<>();

  public void onReply(ReadBasis readBasis) {
    basis = Optional.of(readBasis);
    onConfirmed(readBasis.replica(), readBasis.epoch());
  }

  public void onConfirmed(ReplicaId replica, Epoch promised) {
    following.put(replica, promised);
  }

  public State state() {
    return basis.map(this::state).orElse(State.WAITING);
  }

  private State state(ReadBasis readBasis) {
    Set<ReplicaId> agreeing = new HashSet<>();
    for (Map.Entry<ReplicaId, Epoch> reply : following.entrySet()) {
      if (reply.getValue().equals(readBasis.epoch())) {
        agreeing.add(reply.getKey());
      } else if (reply.getValue().compareTo(readBasis.epoch()) > 0) {
        return State.SUPERSEDED;
      }
    }
    return isQuorum(readBasis.replicas(), agreeing) ? State.CONFIRMED : State.WAITING;
  }

  /** Whether the replicas that follow the epoch are enough to confirm the read. */
  protected boolean isQuorum(List<ReplicaId> replicas, Set<ReplicaId> agreeing) {
    return agreeing.containsAll(replicas);
  }

  /** Whether a replica has answered that it follows no epoch. */
  public boolean hasDeclined(ReplicaId replica) {
    return Epoch.NONE.equals(following.get(replica));
  }

  public Optional<ReadBasis> basis() {
    return basis;
  }
}
