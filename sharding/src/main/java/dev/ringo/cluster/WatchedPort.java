package dev.ringo.cluster;

import java.time.Duration;

/**
 * The progress of the proof that one process is dead, from connections to its port. Each event
 * returns the pause before the next attempt.
 *
 * <p>The process is dead when its port was reached and then refused some connects in a row. A port
 * that was never reached proves nothing by a refusal, as it may be out of this node's reach.
 *
 * <p>A dying process closes its sockets one by one. A connect that meets the closing of the port
 * can be reset, or get no answer, or succeed without anybody at the other end. So the connection
 * after one that ended is only a trial, and an attempt that proves nothing is soon repeated.
 */
final class WatchedPort {

  /** The longest pause between two attempts. */
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** The time after which a trial connection is replaced. */
  private static final Duration TRIAL = Duration.ofMillis(100);

  private static final int MOST_DOUBLINGS = 10;

  private final DeathSettings settings;
  private boolean wasReached;
  private boolean isTrial;
  private int refusals;

  /** Consecutive short connections and failed attempts, after which the pauses grow. */
  private int failures;

  WatchedPort(DeathSettings settings) {
    this.settings = settings;
  }

  boolean isDead() {
    return refusals >= settings.attempts();
  }

  void reached() {
    wasReached = true;
    refusals = 0;
  }

  /** Returns how long to wait for the end of the next connection; zero for as long as it lasts. */
  Duration waitLimit() {
    return isTrial ? TRIAL : Duration.ZERO;
  }

  /** Handles a connection that was still open after {@link #waitLimit}. */
  Duration lasted() {
    isTrial = false;
    return Duration.ZERO;
  }

  Duration ended(Duration connected) {
    isTrial = true;
    if (connected.compareTo(PAUSE) < 0) {
      return longerPause();
    }
    failures = 0;
    return Duration.ZERO;
  }

  Duration refused() {
    refusals = wasReached ? refusals + 1 : 0;
    return wasReached ? settings.interval() : PAUSE;
  }

  /** Handles everything else, such as an attempt without an answer. */
  Duration provedNothing() {
    refusals = 0;
    return wasReached ? longerPause() : PAUSE;
  }

  private Duration longerPause() {
    failures = Math.min(failures + 1, MOST_DOUBLINGS);
    Duration pause = settings.interval().multipliedBy((1L << failures) - 1);
    return pause.compareTo(PAUSE) < 0 ? pause : PAUSE;
  }
}
