package dev.ringo.replication;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A read that its client confirms itself, in one round trip. One copy answers with an epoch and its
 * committed entries, and enough copies answer, after the read began, that they follow that epoch.
 * So no later owner acknowledged anything before the read began, and the answer is complete. This
 * is Raft's read without a log entry (Ongaro 2014, section 6.4) with the client in place of the
 * leader.
 *
 * <p>A table needs a majority of the copies. The owner of a domain's chunk may go on with less than
 * that, so a domain needs every copy that its owner counts.
 *
 * <p>Pure. Open to be extended only so that a test can break a rule and see the simulation find it.
 */
public class ConfirmedRead {

  /**
   * The copy that answered, and the epoch and list of copies that its answer is based on.
   *
   * @param epoch that the copy follows and its owner serves in
   * @param copy the copy that answered, a member of {@code copies}
   * @param copies see {@link OwnedLog}
   */
  public record Standing(Epoch epoch, ReplicaId copy, Copies copies) {

    /** Returns empty if the copy lacks a committed entry, a vote, or the owner's epoch. */
    public static Optional<Standing> of(
        OwnedLog owned, ReplicaId copy, Epoch promised, EpochRuns log) {
      boolean isInStep =
          promised.equals(owned.epoch()) && owned.isHeldBy(log) && owned.copies().contains(copy);
      return isInStep
          ? Optional.of(new Standing(owned.epoch(), copy, owned.copies()))
          : Optional.empty();
    }
  }

  public enum State {
    WAITING,
    CONFIRMED,
    /** A copy follows a later epoch. */
    OVERTAKEN
  }

  private final boolean isOfTable;
  private Optional<Standing> standing = Optional.empty();
  private final Map<ReplicaId, Epoch> following = new HashMap<>();

  public ConfirmedRead(boolean isOfTable) {
    this.isOfTable = isOfTable;
  }

  public void answered(Standing by) {
    standing = Optional.of(by);
    confirmed(by.copy(), by.epoch());
  }

  public void confirmed(ReplicaId copy, Epoch promised) {
    following.put(copy, promised);
  }

  public State state() {
    return standing.map(this::state).orElse(State.WAITING);
  }

  private State state(Standing by) {
    Set<ReplicaId> agreeing = new HashSet<>();
    for (Map.Entry<ReplicaId, Epoch> answer : following.entrySet()) {
      if (answer.getValue().equals(by.epoch())) {
        agreeing.add(answer.getKey());
      } else if (answer.getValue().compareTo(by.epoch()) > 0) {
        return State.OVERTAKEN;
      }
    }
    return isEnough(by.copies(), agreeing) ? State.CONFIRMED : State.WAITING;
  }

  /** Whether the copies that follow the epoch are enough to confirm the read. */
  protected boolean isEnough(Copies copies, Set<ReplicaId> agreeing) {
    return isOfTable ? copies.hasMajority(agreeing) : agreeing.containsAll(copies.members());
  }

  /** Whether a copy answered that it follows the epoch of the standing. */
  public boolean isFollowing(ReplicaId copy) {
    return standing.filter(by -> by.epoch().equals(following.get(copy))).isPresent();
  }

  /** Whether a copy follows an older epoch, so that its answer does not count. */
  public boolean isBehind(ReplicaId copy) {
    Epoch promised = following.get(copy);
    return promised != null
        && standing.filter(by -> promised.compareTo(by.epoch()) < 0).isPresent();
  }

  public Optional<Standing> standing() {
    return standing;
  }
}
