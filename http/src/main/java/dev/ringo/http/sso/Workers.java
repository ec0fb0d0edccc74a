package dev.ringo.http.sso;

import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Exception;
import dev.ringo.job.Jobs;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** A few threads that may wait for an issuer, so that the event loop never does. Thread-safe. */
final class Workers {

  private static final int THREADS = 4;
  private static final int MAX_QUEUED = 128;
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final ThreadPoolExecutor pool =
      new ThreadPoolExecutor(
          THREADS,
          THREADS,
          1,
          TimeUnit.MINUTES,
          new ArrayBlockingQueue<>(MAX_QUEUED),
          task -> Jobs.daemon("ringo-oidc", task));

  Workers() {
    pool.allowCoreThreadTimeOut(true);
  }

  /** Fails with an {@link S3Exception} if too many tasks wait, or this one takes too long. */
  <T> CompletionStage<T> run(Supplier<T> task) {
    S3Exception busy =
        S3Error.SLOW_DOWN.exception("Too many requests wait for the identity provider. Try again.");
    try {
      return CompletableFuture.supplyAsync(task, pool)
          .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
          .exceptionallyCompose(
              failure ->
                  CompletableFuture.failedFuture(
                      failure instanceof TimeoutException ? busy : failure));
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(busy);
    }
  }
}
