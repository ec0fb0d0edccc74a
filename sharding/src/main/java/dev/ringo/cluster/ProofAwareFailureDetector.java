package dev.ringo.cluster;

import akka.actor.Address;
import akka.event.EventStream;
import akka.remote.FailureDetector;
import akka.remote.FailureDetectorRegistry;
import akka.remote.PhiAccrualFailureDetector;
import com.typesafe.config.Config;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import scala.concurrent.duration.FiniteDuration;

/**
 * Wraps Akka's phi accrual failure detector. A member whose process is known to have exited is
 * unavailable immediately. Akka creates one detector per incarnation of a member, so this does not
 * affect the next process at the same address.
 *
 * <p>New members and members with late heartbeats get a grace period, because nodes that start
 * together on a busy machine would otherwise down each other. However irregular its heartbeats, a
 * member is suspected at most 20 s after the acceptable pause. All times are in milliseconds.
 */
public final class ProofAwareFailureDetector implements FailureDetector {

  private static final double MAX_GRACE = 10_000;

  /** Limit for the grace period plus Akka's own tolerance, which grows with late heartbeats. */
  private static final long MAX_EXTRA_PAUSE = 20_000;

  /** Fraction of the grace period that remains after each heartbeat. */
  private static final double GRACE_DECAY = 0.8;

  /** Heartbeat interval above which a heartbeat is late. */
  private static final long LATE_AFTER = 1_500;

  private static final double GRACE_PER_LATE_MILLI = 3;

  /** An interval so long that the delegate leaves it out of its statistics. */
  private static final long OUTAGE = TimeUnit.HOURS.toMillis(1);

  /** True while this thread runs {@link #markExited}. */
  private static final ThreadLocal<Boolean> MARKING = ThreadLocal.withInitial(() -> false);

  /** The delegate's clock, which is set before each call. */
  private static final class ManualClock extends FailureDetector.Clock {
    private long now;

    @Override
    public Object apply() {
      return now;
    }
  }

  private final LongSupplier clock;
  private final long maxSilence;
  private final ManualClock delegateClock = new ManualClock();

  /**
   * Accepts pauses up to {@link #maxSilence}, so that it samples every interval that this detector
   * tolerated. {@link #tolerates} compensates for the longer pause.
   */
  private final PhiAccrualFailureDetector delegate;

  private long lastHeartbeat;
  private long lastDelegateHeartbeat;
  private double grace = MAX_GRACE;
  private boolean exited;

  /** Called by Akka with the section {@code akka.cluster.failure-detector}. */
  public ProofAwareFailureDetector(Config config, EventStream events) {
    this(config, () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
  }

  ProofAwareFailureDetector(Config config, LongSupplier clock) {
    this.clock = clock;
    this.maxSilence = config.getDuration("acceptable-heartbeat-pause").toMillis() + MAX_EXTRA_PAUSE;
    this.delegate =
        new PhiAccrualFailureDetector(
            config.getDouble("threshold"),
            config.getInt("max-sample-size"),
            millis(config.getDuration("min-std-deviation").toMillis()),
            millis(maxSilence),
            millis(config.getDuration("heartbeat-interval").toMillis()),
            delegateClock);
  }

  private static FiniteDuration millis(long millis) {
    return new FiniteDuration(millis, TimeUnit.MILLISECONDS);
  }

  /**
   * Makes the current detector of an address, if any, report its member as permanently unavailable.
   * Akka neither exposes its detectors nor tells them their address, so the mark travels with a
   * query, which the registry passes to the right detector on the calling thread.
   */
  static void markExited(FailureDetectorRegistry<Address> registry, Address address) {
    MARKING.set(true);
    try {
      registry.isAvailable(address);
    } finally {
      MARKING.remove();
    }
  }

  @Override
  public synchronized boolean isAvailable() {
    exited |= MARKING.get();
    return !exited && (!isMonitoring() || tolerates(clock.getAsLong() - lastHeartbeat));
  }

  @Override
  public boolean isMonitoring() {
    return delegate.isMonitoring();
  }

  @Override
  public synchronized void heartbeat() {
    long now = clock.getAsLong();
    if (isMonitoring()) {
      long interval = now - lastHeartbeat;
      boolean tolerated = tolerates(interval);
      long lateness = tolerated ? interval - LATE_AFTER : 0;
      grace = Math.min(MAX_GRACE, Math.max(grace * GRACE_DECAY, GRACE_PER_LATE_MILLI * lateness));
      lastDelegateHeartbeat += tolerated ? interval : maxSilence + OUTAGE;
    }
    lastHeartbeat = now;
    delegateClock.now = lastDelegateHeartbeat;
    delegate.heartbeat();
  }

  private boolean tolerates(long silence) {
    delegateClock.now = lastDelegateHeartbeat + silence - (long) grace + MAX_EXTRA_PAUSE;
    return silence <= maxSilence && delegate.isAvailable();
  }
}
