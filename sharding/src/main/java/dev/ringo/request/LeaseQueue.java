package dev.ringo.request;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Requests that wait for this member's lease, or else for a sync that began after their arrival.
 * They proceed in order, because puts must not overtake each other. Thread-safe.
 */
final class LeaseQueue {
  private record Waiter(
      long syncsBefore, BooleanSupplier isLeased, CompletableFuture<Boolean> turn) {}

  private final Supplier<CompletionStage<Boolean>> sync;
  private final Queue<Waiter> waiters = new ConcurrentLinkedQueue<>();
  private final AtomicLong syncs = new AtomicLong();

  /** Whether a sync is in flight, or its waiters are being released. */
  private final AtomicBoolean isBusy = new AtomicBoolean();

  /** The sync must not fail with an exception. It is repeated at once while requests wait. */
  LeaseQueue(Supplier<CompletionStage<Boolean>> sync) {
    this.sync = sync;
  }

  boolean isEmpty() {
    return waiters.isEmpty();
  }

  /** Completes a future with true in its turn. The caller gives up by completing it earlier. */
  void enqueue(BooleanSupplier isLeased, CompletableFuture<Boolean> turn) {
    waiters.add(new Waiter(syncs.get(), isLeased, turn));
    startSync();
  }

  /** Completes the futures of all waiting requests with false. */
  void refuseAll() {
    waiters.forEach(waiter -> waiter.turn().complete(false));
    removeDone();
  }

  private void removeDone() {
    waiters.removeIf(waiter -> waiter.turn().isDone());
  }

  private void startSync() {
    if (!waiters.isEmpty() && isBusy.compareAndSet(false, true)) {
      long number = syncs.incrementAndGet();
      sync.get()
          .thenAccept(
              isSynced -> {
                removeDone();
                if (isSynced) {
                  release(number);
                }
                isBusy.set(false);
                startSync();
              });
    }
  }

  private void release(long number) {
    Waiter next = waiters.peek();
    while (next != null && (next.syncsBefore() < number || next.isLeased().getAsBoolean())) {
      // A waiter stays queued while its request is sent, so that no new request overtakes it.
      next.turn().complete(true);
      waiters.remove(next);
      next = waiters.peek();
    }
  }
}
