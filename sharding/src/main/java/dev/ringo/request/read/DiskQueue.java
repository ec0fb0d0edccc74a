package dev.ringo.request.read;

import akka.actor.Cancellable;
import akka.actor.typed.ActorSystem;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Runs reads of this node's disk, and gives up on those that another replica would answer sooner.
 * Thread-safe.
 */
final class DiskQueue {

  private static final Duration TIMEOUT = Duration.ofMillis(300);

  private final ActorSystem<?> system;
  private final Executor disk;

  /** While any read is overdue, no further one is queued. */
  private final AtomicInteger overdue = new AtomicInteger();

  DiskQueue(ActorSystem<?> system, Executor disk) {
    this.system = system;
    this.disk = disk;
  }

  boolean isStalled() {
    return overdue.get() > 0;
  }

  <T> CompletableFuture<T> run(Supplier<T> read) {
    return CompletableFuture.supplyAsync(read, disk);
  }

  /** Returns the result of a read, or a fallback if it fails or times out. */
  <T> CompletionStage<T> runOrElse(Supplier<T> read, T fallback) {
    CompletableFuture<T> running =
        run(read)
            .exceptionally(
                failure -> {
                  system
                      .log()
                      .warn("A read of this node's replica failed, so another is tried", failure);
                  return fallback;
                });
    if (running.isDone()) {
      return running;
    }
    CompletableFuture<T> result = running.copy();
    Cancellable timer =
        system
            .scheduler()
            .scheduleOnce(
                TIMEOUT,
                () -> {
                  overdue.incrementAndGet();
                  var unused = running.whenComplete((late, failure) -> overdue.decrementAndGet());
                  result.complete(fallback);
                },
                system.executionContext());
    return result.whenComplete((found, failure) -> timer.cancel());
  }
}
