package dev.ringo.monitoring;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/** Measures a rebuild's backlog, and its rate over a sliding window. Not thread-safe. */
final class RebuildMeter {

  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long WINDOW_NANOS = 30 * SECOND_NANOS;
  private static final long MIN_WINDOW_NANOS = 5 * SECOND_NANOS;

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
    // The window starts with the first substantial progress. Copying begins minutes after a node is
    // lost, and tiny replicas are complete first.
    long minProgress = bytesLeft / replicasLeft / 2;
    while (samples.size() > 1
        && completedBytes - samples.getFirst().completedBytes() <= minProgress) {
      samples.removeFirst();
    }
    Sample first = samples.getFirst();
    long nanos = nowNanos - first.nanos();
    double bytes = (double) (completedBytes - first.completedBytes());
    long rate = nanos < MIN_WINDOW_NANOS ? 0 : (long) Math.ceil(bytes * SECOND_NANOS / nanos);
    return new RebuildProgress(replicasLeft, bytesLeft, rate);
  }
}
