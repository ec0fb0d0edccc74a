package dev.ringo.replication;

import java.util.Map;
import java.util.TreeMap;

/**
 * Rounds of questions to the copies whether they still follow an epoch, one round at a time. A read
 * waits for a round that begins after its arrival, and one round serves all waiting reads.
 */
final class ReadRounds {

  private final Quorum quorum;
  private final Ownership.Effects effects;

  /** The last round begun, the round that the newest read waits for, and the last one confirmed. */
  private long begun;

  private long wanted;
  private long confirmed;

  /** The newest round that each copy answered. */
  private final Map<ReplicaId, Long> answers = new TreeMap<>();

  ReadRounds(Quorum quorum, Ownership.Effects effects) {
    this.quorum = quorum;
    this.effects = effects;
  }

  /** Returns the round that a read which arrives now waits for. */
  long join() {
    long round = begun + 1;
    wanted = round;
    beginIfDue();
    return round;
  }

  private void beginIfDue() {
    if (confirmed == begun && wanted > begun) {
      begun++;
      effects.confirm(begun);
    }
  }

  void answered(ReplicaId copy, long round) {
    answers.merge(copy, round, Math::max);
    confirm();
  }

  void forget(ReplicaId copy) {
    answers.remove(copy);
  }

  /** Confirms the rounds that enough copies have answered. */
  void confirm() {
    long reached = quorum.settled(copy -> answers.getOrDefault(copy, 0L));
    if (reached > confirmed) {
      confirmed = reached;
      effects.confirmed(reached);
      beginIfDue();
    }
  }

  /** Repeats the question of an unconfirmed round, for a copy that is new to the list. */
  void askAgain() {
    if (confirmed < begun) {
      effects.confirm(begun);
    }
  }
}
