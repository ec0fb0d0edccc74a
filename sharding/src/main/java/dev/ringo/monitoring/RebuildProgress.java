package dev.ringo.monitoring;

import java.time.Duration;
import java.util.Optional;

/**
 * The replicas that the ring assigns to nodes which do not have them yet, after a node was lost,
 * added or removed. A replica counts in full until it has joined its replica set.
 *
 * @param replicas number of replicas left to copy
 * @param bytes size of their entries
 * @param bytesPerSecond the rate at which replicas were completed in the last 30 seconds
 */
public record RebuildProgress(long replicas, long bytes, long bytesPerSecond) {

  public static final RebuildProgress NONE = new RebuildProgress(0, 0, 0);

  /** Returns the time left at the current rate; empty if there is no progress. */
  public Optional<Duration> timeLeft() {
    return bytesPerSecond == 0
        ? Optional.empty()
        : Optional.of(Duration.ofSeconds((bytes + bytesPerSecond - 1) / bytesPerSecond));
  }

  RebuildProgress plus(RebuildProgress other) {
    return new RebuildProgress(
        replicas + other.replicas, bytes + other.bytes, bytesPerSecond + other.bytesPerSecond);
  }
}
