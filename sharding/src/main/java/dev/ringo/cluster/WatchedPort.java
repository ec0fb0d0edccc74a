package dev.ringo.cluster;

import java.time.Duration;

/**
 * The state machine that proves a process exit from connections to its port. Each event returns the
 * backoff before the next attempt.
 *
 * <p>The process has exited when its port was reached and then refused several consecutive
 * connections. Refusals from a port that was never reached prove nothing, as it may not be
 * accessible from this node.
 *
 * <p>An exiting process closes its sockets one by one. A connect that races with the closing of the
 * port can be reset, time out, or leave a half-open connection. The connection that follows a
 * disconnect is therefore only a trial, and an inconclusive attempt is retried soon.
 */
final class WatchedPort {

  /** Maximum backoff between attempts. */
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(1);

  /** The time after which a trial connection is replaced. */
  private static final Duration TRIAL = Duration.ofMillis(100);

  private static final int MAX_DOUBLINGS = 10;

  private final FailureDetectionSettings settings;
  private boolean wasReached;
  private boolean isTrial;
  private int refusals;

  /** Consecutive short connections and failed attempts, which increase the backoff. */
  private int failures;

  WatchedPort(FailureDetectionSettings settings) {
    this.settings = settings;
  }

  boolean isDead() {
    return refusals >= settings.attempts();
  }

  void onConnected() {
    wasReached = true;
    refusals = 0;
  }

  /** Returns how long to wait for the next connection to close; zero means indefinitely. */
  Duration waitLimit() {
    return isTrial ? TRIAL : Duration.ZERO;
  }

  /** Handles a connection that was still open after {@link #waitLimit}. */
  Duration onStillOpen() {
    isTrial = false;
    return Duration.ZERO;
  }

  Duration onClosed(Duration connected) {
    isTrial = true;
    if (connected.compareTo(MAX_BACKOFF) < 0) {
      return nextBackoff();
    }
    failures = 0;
    return Duration.ZERO;
  }

  Duration onRefused() {
    refusals = wasReached ? refusals + 1 : 0;
    return wasReached ? settings.interval() : MAX_BACKOFF;
  }

  /** Handles any other outcome, such as a connect timeout. */
  Duration onInconclusive() {
    refusals = 0;
    return wasReached ? nextBackoff() : MAX_BACKOFF;
  }

  private Duration nextBackoff() {
    failures = Math.min(failures + 1, MAX_DOUBLINGS);
    Duration backoff = settings.interval().multipliedBy((1L << failures) - 1);
    return backoff.compareTo(MAX_BACKOFF) < 0 ? backoff : MAX_BACKOFF;
  }
}
