package dev.ringo.replication;

/**
 * Epoch confirmation rounds for reads, one round at a time. A read waits for a round that begins
 * after its arrival, and one round serves all waiting reads.
 */
final class ReadRounds {

  private final Ownership.Effects effects;

  /** The last round begun, the round that the newest read waits for, and the last one confirmed. */
  private long begun;

  private long requested;
  private long confirmed;

  ReadRounds(Ownership.Effects effects) {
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

  long inFlight() {
    return confirmed < begun ? begun : 0;
  }

  void confirmUpTo(long round) {
    long reached = Math.min(round, requested);
    if (reached > confirmed) {
      confirmed = reached;
      begun = Math.max(begun, reached);
      effects.onConfirmed(reached);
      beginIfDue();
    }
  }

  /** Resends an unconfirmed round, for a replica that is new. */
  void resend() {
    if (confirmed < begun) {
      effects.confirm(begun);
    }
  }
}
