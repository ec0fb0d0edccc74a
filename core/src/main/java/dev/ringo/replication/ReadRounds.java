package dev.ringo.replication;

import java.util.Map;
import java.util.TreeMap;

/**
 * Epoch confirmation rounds for reads, one round at a time. A read waits for a round that begins
 * after its arrival, and one round serves all waiting reads.
 */
final class ReadRounds {

  private final Quorum quorum;
  private final Ownership.Effects effects;

  /** The last round begun, the round that the newest read waits for, and the last one confirmed. */
  private long begun;

  private long requested;
  private long confirmed;

  /** The newest round that each replica answered. */
  private final Map<ReplicaId, Long> replies = new TreeMap<>();

  ReadRounds(Quorum quorum, Ownership.Effects effects) {
    this.quorum = quorum;
    this.effects = effects;
  }

  /** Returns the round that a read which arrives now waits for. */
  long join() {
    long round = begun + 1;
    requested = round;
    beginIfDue();
    return round;
  }

  private void beginIfDue() {
    if (confirmed == begun && requested > begun) {
      begun++;
      effects.confirm(begun);
    }
  }

  void onReply(ReplicaId replica, long round) {
    replies.merge(replica, round, Math::max);
    confirm();
  }

  void forget(ReplicaId replica) {
    replies.remove(replica);
  }

  /** Confirms the rounds that enough replicas have answered. */
  void confirm() {
    long reached = quorum.settled(replica -> replies.getOrDefault(replica, 0L));
    if (reached > confirmed) {
      confirmed = reached;
      effects.onConfirmed(reached);
      beginIfDue();
    }
  }

  /** Resends an unconfirmed round, for a replica that is new to the set. */
  void resend() {
    if (confirmed < begun) {
      effects.confirm(begun);
    }
  }
}
