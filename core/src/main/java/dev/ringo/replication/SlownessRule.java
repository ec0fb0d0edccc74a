package dev.ringo.replication;

import java.util.List;
import java.util.stream.Stream;

/**
 * Judges whether a store is slow, against its peers and with hysteresis (Gunawi et al., "Fail-Slow
 * at Scale", 2018). A slow sample counts three points, and any other takes one away. At most a
 * quarter of any samples exceed four times their mean, so equally slow stores gain no points on
 * average.
 *
 * <p>Pure; not thread-safe. Latencies are in the caller's unit.
 */
public final class SlownessRule {
  private static final int FACTOR = 4;
  private static final int SLOW_AT_POINTS = 15;
  private static final int MAX_POINTS = 30;

  /** The inverse of a sample's weight in the moving average. */
  private static final int SMOOTHING = 8;

  private final long threshold;
  private int samples;
  private long average;
  private long typical;
  private int points;
  private boolean isSlow;

  /** Creates the rule. Latencies up to {@code threshold} are never slow. */
  public SlownessRule(long threshold) {
    this.threshold = threshold;
  }

  /**
   * Adds a sample of this store's latency. Five slow ones in a row make it slow, and 30 others end
   * that.
   *
   * @param peers the {@link #averageLatency} of some other stores
   */
  public void observe(long latency, List<Long> peers) {
    samples = Math.min(samples + 1, SMOOTHING);
    average += (latency - average) / samples;
    List<Long> all = Stream.concat(peers.stream(), Stream.of(average)).sorted().toList();
    typical = all.get(all.size() / 2);
    boolean isOutlier = latency > threshold && latency > FACTOR * typical;
    points = Math.max(0, Math.min(MAX_POINTS, points + (isOutlier ? FACTOR - 1 : -1)));
    if (!isSlow && points >= SLOW_AT_POINTS) {
      isSlow = true;
      points = MAX_POINTS;
    }
    isSlow &= points > 0;
  }

  public boolean isSlow() {
    return isSlow;
  }

  public long averageLatency() {
    return average;
  }

  /** Returns the median of the stores' average latencies. A slow minority does not raise it. */
  public long typicalLatency() {
    return typical;
  }
}
