package dev.ringo.death;

import akka.event.EventStream;
import akka.remote.PhiAccrualFailureDetector;
import com.typesafe.config.Config;

/**
 * Akka's failure detector, which also accepts proofs of death, so that a downed member is removed
 * without waiting for its heartbeats. Created by Akka for each process of a member: a proof only
 * counts for older detectors, as the next process may have the same address.
 *
 * <p>It gives a grace period to a new member, and to one whose heartbeats came late before it was
 * suspected. Nodes that start on a busy machine answer late, and would remove each other. However
 * late the heartbeats came, a member is suspected at most 20 s after the acceptable pause.
 */
public final class ProofAwareFailureDetector extends PhiAccrualFailureDetector {

  /** Additional silence that a new or slow member may keep, in milliseconds. */
  private static final double MOST_GRACE_MILLIS = 10_000;

  /**
   * Limit for this grace period and Akka's own, which grows with late heartbeats, in milliseconds.
   */
  private static final long BEYOND_THE_PAUSE = 20_000;

  /** Share of the grace period that is left after each heartbeat. */
  private static final double LEFT = 0.8;

  /** Silence between two heartbeats above which the second one is late, in milliseconds. */
  private static final long IN_TIME = 1_500;

  /** Additional silence for each millisecond by which a heartbeat was late. */
  private static final double FOR_LATE = 3;

  private final DeathProofs proofs;
  private final long createdNanos = System.nanoTime();

  private double graceMillis = MOST_GRACE_MILLIS;
  private long lastSilence;
  private boolean isSuspected;

  public ProofAwareFailureDetector(Config config, EventStream events) {
    super(config, events);
    this.proofs = DeathProofs.of(events);
  }

  @Override
  public boolean isAvailable() {
    return !proofs.hasAfter(createdNanos, address()) && super.isAvailable();
  }

  /**
   * Returns how sure it is that the member is lost. Akka calls this method with each heartbeat and
   * each check.
   *
   * @param silence time since the last heartbeat in milliseconds
   */
  @Override
  public synchronized double phi(long silence, double mean, double deviation) {
    if (silence < lastSilence) {
      long late = isSuspected ? 0 : lastSilence - IN_TIME;
      graceMillis = Math.min(MOST_GRACE_MILLIS, Math.max(graceMillis * LEFT, FOR_LATE * late));
    }
    lastSilence = silence;
    double phi =
        silence > acceptableHeartbeatPause().toMillis() + BEYOND_THE_PAUSE
            ? Double.POSITIVE_INFINITY
            : super.phi(Math.max(0, silence - (long) graceMillis), mean, deviation);
    isSuspected = phi >= threshold();
    return phi;
  }
}
