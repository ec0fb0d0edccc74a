package dev.ringo.monitoring;

import dev.ringo.monitoring.RebuildProgress.Activity;
import java.time.Duration;

/** Tells whether a node's repairs and moves advance, whatever may block them. Not thread-safe. */
final class StallDetector {

  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private long lastTasks;
  private long lastCopied;
  private long advancedNanos;

  /**
   * Takes a sample.
   *
   * @param tasks decreases when a repair or a move ends; 0 if none is left
   * @param copied increases while one advances
   * @param restarts whether the timeout starts again regardless
   */
  Activity sample(long tasks, long copied, boolean restarts, long nowNanos) {
    if (restarts || tasks < lastTasks || (lastTasks == 0 && tasks > 0) || copied > lastCopied) {
      advancedNanos = nowNanos;
    }
    lastTasks = tasks;
    lastCopied = copied;
    if (nowNanos - advancedNanos < TIMEOUT.toNanos()) {
      return Activity.ACTIVE;
    }
    return tasks == 0 ? Activity.IDLE : Activity.STALLED;
  }
}
