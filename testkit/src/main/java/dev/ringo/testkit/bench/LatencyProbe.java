package dev.ringo.testkit.bench;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Repeats an operation, and measures from when it was due until it succeeds. So retries and pauses
 * of this process count. Thread-safe.
 */
final class LatencyProbe {

  private static final Duration PAUSE = Duration.ofMillis(50);

  private long dueNanos;
  private long longestNanos;

  /** Runs until the process exits. The operation blocks, and returns whether it has succeeded. */
  synchronized void start(BooleanSupplier operation) {
    dueNanos = System.nanoTime();
    Runnable attempt =
        () -> {
          if (operation.getAsBoolean()) {
            onSuccess();
          }
        };
    var unused =
        Executors.newSingleThreadScheduledExecutor()
            .scheduleWithFixedDelay(attempt, 0, PAUSE.toNanos(), TimeUnit.NANOSECONDS);
  }

  private synchronized void onSuccess() {
    long now = System.nanoTime();
    longestNanos = Math.max(longestNanos, now - dueNanos);
    dueNanos = now + PAUSE.toNanos();
  }

  /** Returns the longest wait since the last call, including one that has not ended. */
  synchronized long takeLongestMillis() {
    long now = System.nanoTime();
    long longest = Math.max(longestNanos, now - dueNanos);
    longestNanos = 0;
    dueNanos += Math.max(0, now - dueNanos);
    return TimeUnit.NANOSECONDS.toMillis(longest);
  }
}
