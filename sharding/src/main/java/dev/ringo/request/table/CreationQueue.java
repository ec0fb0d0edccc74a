package dev.ringo.request.table;

import dev.ringo.request.Deadlines;
import dev.ringo.ring.DomainName;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Runs this node's creations of the same table one after the other, so that the later ones find
 * that it exists. Otherwise a creation with the same options would take the running one for an
 * interrupted one, complete it, and report success too. Thread-safe.
 */
final class CreationQueue {

  /** The end of the last creation of each name; removed when it is reached. */
  private final Map<DomainName, CompletableFuture<Void>> last = new ConcurrentHashMap<>();

  private final Executor executor;

  CreationQueue(Executor executor) {
    this.executor = executor;
  }

  /** Starts a creation when the previous one has ended, but no later than at its own deadline. */
  <T> CompletionStage<T> add(
      DomainName name, long deadlineNanos, Supplier<CompletionStage<T>> creation) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    CompletableFuture<Void> previous = last.put(name, ended);
    long waitNanos = Deadlines.remaining(deadlineNanos).toNanos();
    CompletableFuture<Void> turn =
        previous == null
            ? CompletableFuture.completedFuture(null)
            : previous.copy().completeOnTimeout(null, waitNanos, TimeUnit.NANOSECONDS);
    return turn.thenComposeAsync(any -> creation.get(), executor)
        .whenComplete(
            (result, failure) -> {
              last.remove(name, ended);
              ended.complete(null);
            });
  }
}
