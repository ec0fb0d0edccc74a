package dev.ringo.replication;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * Samples how long one replica takes to store an entry or to confirm a read, and how much longer
 * than a majority. Times are in the caller's unit.
 */
final class ReplicaLag {
  /** A replica may be behind a majority for this multiple of the majority's own latency. */
  private static final int NOISE_FACTOR = 3;

  /** Clients do not notice the maximum lag divided by this. */
  private static final int NOISE_DIVISOR = 10;

  /** What the replica has yet to reach, and since when. */
  private record Sample(long index, long round, long start) {}

  private final Progress progress;
  private Optional<Sample> sample = Optional.empty();

  /** When a majority reached the sample. */
  private OptionalLong overtaken = OptionalLong.empty();

  private long now;
  private long maxLag;
  private long lastDuration = Long.MAX_VALUE;
  private boolean isGaining;

  ReplicaLag(Progress progress) {
    this.progress = progress;
  }

  /** Must be called after each append, read and reply, and before the queries. */
  void observe(Ownership ownership, long time, long currentMaxLag) {
    now = time;
    maxLag = currentMaxLag;
    if (sample.isPresent() && hasReached(progress)) {
      long duration = now - sample.get().start();
      isGaining = duration < lastDuration / 2;
      lastDuration = duration;
      sample = Optional.empty();
      overtaken = OptionalLong.empty();
    }
    if (sample.isEmpty()
        && !progress.hasReached(ownership.log().last(), ownership.roundInFlight())) {
      sample = Optional.of(new Sample(ownership.log().last(), ownership.roundInFlight(), now));
    }
    if (sample.isPresent()
        && overtaken.isEmpty()
        && ownership.tracker.count(this::hasReached) >= ownership.tracker.minInSync()) {
      overtaken = OptionalLong.of(now);
    }
  }

  private boolean hasReached(Progress replica) {
    return replica.hasReached(sample.orElseThrow().index(), sample.orElseThrow().round());
  }

  /**
   * Whether a majority has been ahead of it for the maximum lag, or a few times that if the
   * majority was slow too.
   */
  boolean isStalled() {
    if (overtaken.isEmpty()) {
      return false;
    }
    long majority = Math.min(maxLag, overtaken.getAsLong() - sample.orElseThrow().start());
    return now - overtaken.getAsLong() > Math.max(maxLag, NOISE_FACTOR * majority);
  }

  /**
   * Whether it has caught up as far as it can while writes continue, and the rest takes less than
   * the maximum lag (Ongaro 2014, section 4.2.1).
   */
  boolean isClose() {
    return lastDuration <= (isGaining ? maxLag / NOISE_DIVISOR : maxLag)
        && sample.filter(it -> now - it.start() > maxLag).isEmpty();
  }
}
