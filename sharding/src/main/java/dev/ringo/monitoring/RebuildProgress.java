package dev.ringo.monitoring;

import static java.util.Comparator.naturalOrder;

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
 * @param delay the time for which some copies are still put off on purpose
 */
public record RebuildProgress(
    long replicas,
    long bytes,
    long bytesPerSecond,
    List<CountProgress> countChanges,
    Activity activity,
    Duration delay) {

  /**
   * Whether repairs and moves have advanced in the last minute. A cluster has its nodes' highest.
   */
  public enum Activity {
    IDLE,
    STALLED,
    ACTIVE
  }

  public static final RebuildProgress NONE = new RebuildProgress(0, 0, 0);

  public RebuildProgress(long replicas, long bytes, long bytesPerSecond) {
    this(replicas, bytes, bytesPerSecond, List.of(), Activity.ACTIVE, Duration.ZERO);
  }

  RebuildProgress with(List<CountProgress> changes, Activity current, Duration remaining) {
    return new RebuildProgress(replicas, bytes, bytesPerSecond, changes, current, remaining);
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
        CountProgress.sum(shares.stream().flatMap(share -> share.countChanges.stream())),
        shares.stream().map(RebuildProgress::activity).max(naturalOrder()).orElse(Activity.IDLE),
        shares.stream().map(RebuildProgress::delay).max(naturalOrder()).orElse(Duration.ZERO));
  }
}
