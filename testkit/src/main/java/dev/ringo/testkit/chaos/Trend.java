package dev.ringo.testkit.chaos;

import java.util.Arrays;

/**
 * The medians of the second and the last third of a series. The first third is warm-up, and medians
 * ignore the peaks that faults cause.
 */
record Trend(long before, long after) {

  static final int MIN_SAMPLES = 6;

  /** Returns the trend of at least {@link #MIN_SAMPLES} samples in the order of time. */
  static Trend of(long... samples) {
    int end = samples.length;
    int third = end / 3;
    return new Trend(
        median(samples, end - 2 * third, end - third), median(samples, end - third, end));
  }

  private static long median(long[] samples, int from, int to) {
    return Arrays.stream(samples, from, to).sorted().toArray()[(to - from) / 2];
  }

  /** Whether the series grew by more than 10% and by more than its usual noise. */
  boolean grows(long noise) {
    return after - before > Math.max(before / 10, noise);
  }
}
