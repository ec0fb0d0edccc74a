package dev.ringo.replication;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * Tells whether one replica delays its chunk. It samples how much later than a majority the replica
 * stores an entry or confirms a read, and adds the long delays up in a leaky bucket. The bucket
 * grows with each exclusion, which damps a flapping disk. Times are in the caller's unit.
 */
final class ReplicaLag {
  /** Delays below the maximum lag divided by this are normal. */
  private static final int NOISE_DIVISOR = 20;

  /** So are those below this multiple of the majority's latency. */
  private static final int NOISE_FACTOR = 3;

  /** The bucket loses the elapsed time divided by this. */
  private static final int LEAK_DIVISOR = 4;

  private static final int MAX_PENALTY = 8;

  /** What the replica has yet to reach, and since when. */
  private record Sample(long index, long round, long start) {}

  private final Progress progress;
  private final long maxLag;
  private Optional<Sample> sample = Optional.empty();

  /** When a majority reached the sample. */
  private OptionalLong overtaken = OptionalLong.empty();

  private long now;
  private long lastSampled;
  private long lastDuration = Long.MAX_VALUE;
  private long level;

  /** The size of the bucket during an exclusion, as a multiple of the maximum lag. */
  private int penalty;

  private boolean isExcluded;

  /**
   * Whether every delay since the exclusion was long. Each one then fills the bucket, however rare
   * they are.
   */
  private boolean isAlwaysSlow;

  ReplicaLag(Progress progress, long maxLag, long now) {
    this.progress = progress;
    this.maxLag = maxLag;
    this.now = now;
    this.lastSampled = now;
  }

  /** Must be called after each append, read and reply, and before the queries. */
  void observe(Ownership ownership, long time) {
    now = time;
    if (sample.isPresent() && hasReached(progress)) {
      finishSample(isExcluded || ownership.state().inSync().contains(progress.replica));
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
    if (isExcluded && leaked() + delay() < maxLag / 2) {
      isExcluded = false;
      level = 0;
    }
  }

  private boolean hasReached(Progress replica) {
    return replica.hasReached(sample.orElseThrow().index(), sample.orElseThrow().round());
  }

  private void finishSample(boolean counts) {
    lastDuration = now - sample.orElseThrow().start();
    boolean isLong =
        counts
            && delay() > Math.max(maxLag / NOISE_DIVISOR, NOISE_FACTOR * (lastDuration - delay()));
    long added = isExcluded ? delay() : Math.min(delay(), maxLag / 2);
    isAlwaysSlow &= isLong && isExcluded;
    long size = maxLag * (isExcluded ? penalty : 1);
    level = isAlwaysSlow ? size : Math.min(leaked() + (isLong ? added : 0), size);
    lastSampled = now;
    sample = Optional.empty();
    overtaken = OptionalLong.empty();
  }

  /**
   * Idle time does not acquit a replica that is in sync, because rare requests would all be slow.
   */
  private long leaked() {
    long elapsed =
        isExcluded ? now - lastSampled : Math.min(now - lastSampled, 2 * maxLag / NOISE_DIVISOR);
    return Math.max(0, level - elapsed / LEAK_DIVISOR);
  }

  private long delay() {
    return now - overtaken.orElse(now);
  }

  /** Whether a majority has been ahead of it for the maximum lag. */
  boolean isStalled() {
    return delay() > maxLag;
  }

  boolean isSlow() {
    return isExcluded || level >= maxLag || isStalled();
  }

  /** Whether waiting for it to catch up would take less than the maximum lag. */
  boolean isClose() {
    return lastDuration <= maxLag && sample.filter(it -> now - it.start() > maxLag).isEmpty();
  }

  void onExcluded() {
    if (isSlow() && progress.match > 0) {
      penalty = Math.min(Math.max(1, 2 * penalty), MAX_PENALTY);
      isExcluded = true;
      isAlwaysSlow = true;
      level = maxLag * penalty;
      lastSampled = now;
    }
  }
}
