package dev.ringo.monitoring;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The replicas that the ring assigns to nodes which do not have them yet, after a node was lost,
 * added or removed. A replica counts in full until it has joined its replica set.
 *
 * @param replicas number of replicas left to copy
 * @param bytes size of their entries
 * @param bytesPerSecond the rate at which replicas were completed in the last 30 seconds; 0 until
 *     there is enough progress to measure it
 * @param countChanges the first 20 changes of replica counts that are in progress
 */
public record RebuildProgress(
    long replicas, long bytes, long bytesPerSecond, List<CountProgress> countChanges) {

  public static final RebuildProgress NONE = new RebuildProgress(0, 0, 0);

  public RebuildProgress(long replicas, long bytes, long bytesPerSecond) {
    this(replicas, bytes, bytesPerSecond, List.of());
  }

  RebuildProgress with(List<CountProgress> changes) {
    return new RebuildProgress(replicas, bytes, bytesPerSecond, changes);
  }

  /** Returns the time left at the current rate; empty if there is no progress. */
  public Optional<Duration> timeLeft() {
    return bytesPerSecond == 0
        ? Optional.empty()
        : Optional.of(Duration.ofSeconds((bytes + bytesPerSecond - 1) / bytesPerSecond));
  }

  /** Adds up the nodes' shares. The total has a rate only if half of its bytes have one. */
  static RebuildProgress sum(List<RebuildProgress> shares) {
    long bytes = shares.stream().mapToLong(RebuildProgress::bytes).sum();
    long rate = shares.stream().mapToLong(RebuildProgress::bytesPerSecond).sum();
    long measuredBytes =
        shares.stream()
            .filter(share -> share.bytesPerSecond > 0)
            .mapToLong(RebuildProgress::bytes)
            .sum();
    return new RebuildProgress(
        shares.stream().mapToLong(RebuildProgress::replicas).sum(),
        bytes,
        2 * measuredBytes >= bytes ? rate : 0,
        CountProgress.sum(shares.stream().flatMap(share -> share.countChanges.stream())));
  }
}
