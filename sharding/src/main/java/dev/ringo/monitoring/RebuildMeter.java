package dev.ringo.monitoring;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/** Measures a rebuild's backlog, and its rate over a sliding window. Not thread-safe. */
final class RebuildMeter {

  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long WINDOW_NANOS = 30 * SECOND_NANOS;

  private record Sample(long nanos, long completedBytes) {}

  /** At most one per second, the oldest first. Empty while there is no backlog. */
  private final Deque<Sample> samples = new ArrayDeque<>();

  private long replicasLeft;
  private long bytesLeft;
  private long completedBytes;

  /** Adds replicas to the backlog, or removes them if their number is negative. */
  void addBacklog(int replicas, long bytesEach) {
    replicasLeft += replicas;
    bytesLeft += replicas * bytesEach;
  }

  void completed(long bytes) {
    completedBytes += bytes;
  }

  /** Takes a sample and returns the progress. To be called every few seconds. */
  RebuildProgress sample(long nowNanos) {
    if (replicasLeft == 0) {
      samples.clear();
      return RebuildProgress.NONE;
    }
    if (samples.isEmpty() || nowNanos - samples.getLast().nanos() >= SECOND_NANOS) {
      samples.addLast(new Sample(nowNanos, completedBytes));
    }
    while (nowNanos - samples.getFirst().nanos() > WINDOW_NANOS) {
      samples.removeFirst();
    }
    Sample first = samples.getFirst();
    double seconds = Math.max(1, (double) (nowNanos - first.nanos()) / SECOND_NANOS);
    long rate = (long) Math.ceil((completedBytes - first.completedBytes()) / seconds);
    return new RebuildProgress(replicasLeft, bytesLeft, rate);
  }
}
