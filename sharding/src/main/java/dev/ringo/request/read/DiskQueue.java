package dev.ringo.request.read;

import akka.actor.typed.ActorSystem;
import dev.ringo.throttle.HedgeBudget;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Runs reads of this node's disk, and gives up on those that another replica would answer sooner.
 * Thread-safe.
 */
final class DiskQueue {

  private static final Duration TIMEOUT = Duration.ofMillis(300);

  private final ActorSystem<?> system;
  private final Executor disk;
  private final HedgeBudget hedges;

  /** While any read is overdue, no further one is queued. */
  private final AtomicInteger overdue = new AtomicInteger();

  DiskQueue(ActorSystem<?> system, Executor disk, HedgeBudget hedges) {
    this.hedges = hedges;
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
    return runOrElse(
        read, fallback, (running, onTimeout) -> hedges.unlessDone(running, TIMEOUT, onTimeout));
  }

  /** Also runs a hedge if the read is late and the budget allows. */
  <T> CompletionStage<T> runHedged(Supplier<T> read, T fallback, Runnable hedge) {
    return runOrElse(
        read, fallback, (running, onTimeout) -> hedges.watch(running, hedge, TIMEOUT, onTimeout));
  }

  private <T> CompletionStage<T> runOrElse(
      Supplier<T> read, T fallback, BiConsumer<CompletableFuture<T>, Runnable> timer) {
    CompletableFuture<T> running =
        run(read)
            .exceptionally(
                failure -> {
                  system
                      .log()
                      .warn("A read of this node's replica failed, so another is tried", failure);
                  return fallback;
                });

    CompletableFuture<T> result = running.copy();
    timer.accept(
        running,
        () -> {
          overdue.incrementAndGet();
          var unused = running.whenComplete((late, failure) -> overdue.decrementAndGet());
          result.complete(fallback);
        });
    return result;
  }
}
