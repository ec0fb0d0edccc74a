package dev.ringo.request;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.ringo.model.FailedResult;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** Waits and retries within a deadline, which is a value of {@link System#nanoTime}. */
public final class Deadlines {
  private static final Duration BUSY_BACKOFF = Duration.ofMillis(50);

  private Deadlines() {}

  /** Returns the time left, which is always positive. */
  public static Duration remaining(long deadlineNanos) {
    return Duration.ofNanos(Math.max(1, deadlineNanos - System.nanoTime()));
  }

  /** Repeats a request, which receives the remaining time, after transient failures. */
  public static <R> CompletionStage<R> retry(
      Function<Duration, CompletionStage<R>> request, long deadlineNanos) {
    return request
        .apply(Duration.ofNanos(deadlineNanos - System.nanoTime()))
        .thenCompose(
            result ->
                FailedResult.isRetryable(result) && deadlineNanos - System.nanoTime() > 0
                    ? after(BUSY_BACKOFF, () -> retry(request, deadlineNanos))
                    : completedFuture(result));
  }

  public static <R> CompletionStage<R> after(Duration delay, Supplier<CompletionStage<R>> request) {
    Executor later = CompletableFuture.delayedExecutor(delay.toMillis(), TimeUnit.MILLISECONDS);
    return CompletableFuture.supplyAsync(request, later).thenCompose(stage -> stage);
  }
}
