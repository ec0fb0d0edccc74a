package dev.ringo.cluster;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Slows a node's short timers down while it is starved of CPU time. Gossip and retries are frequent
 * to make failover fast, but starved nodes would send them faster than their peers can read them,
 * and miss each other's heartbeats. After the local health multiplier of Lifeguard (Dadgar et al.,
 * 2018).
 *
 * <p>All times are in nanoseconds. One thread records, and any may read.
 */
final class TimerBackoff {
  /** Delays are multiplied by the ratio of the timers' mean lateness to this. */
  private static final long NORMAL_LATENESS = TimeUnit.MILLISECONDS.toNanos(10);

  /** Keeps a single pause, as for garbage collection, from counting as starvation. */
  private static final long MAX_LATENESS = 20 * NORMAL_LATENESS;

  /** The number of samples over which the mean decays. */
  private static final int WINDOW = 32;

  /** Shorter delays are on the path of requests. */
  private static final long MIN_DELAY = TimeUnit.MILLISECONDS.toNanos(50);

  /** The interval of heartbeats, which must keep their pace. */
  private static final long MAX_DELAY = TimeUnit.SECONDS.toNanos(1);

  private volatile long meanLateness;
  private OptionalLong lastSampled = OptionalLong.empty();

  /** Records that a timer has fired. Timers that waited together count once. */
  void record(long due, long now) {
    if (due - lastSampled.orElse(due) >= 0) {
      lastSampled = OptionalLong.of(now);
      long mean = meanLateness;
      meanLateness = mean + (Math.min(now - due, MAX_LATENESS) - mean) / WINDOW;
    }
  }

  long apply(long delay) {
    return delay < MIN_DELAY || delay >= MAX_DELAY
        ? delay
        : Math.min(MAX_DELAY, Math.max(delay, delay * meanLateness / NORMAL_LATENESS));
  }
}
