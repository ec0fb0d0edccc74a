package dev.ringo.client.internal;

import dev.ringo.catalog.Catalog;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A lease on one domain's policy, with the requests that wait for it. They proceed in the order of
 * their arrival, because puts must not overtake each other. Thread-safe.
 */
final class LeaseQueue {
  private static final long LEASE_NANOS = Catalog.BUCKET_LEASE.toNanos();

  /** The outcome of a majority read. */
  enum Read {
    FAILED,
    /** Valid only for the requests that arrived before it began. */
    ONCE,
    LEASED
  }

  private record Waiter(long arrivalNanos, CompletableFuture<Boolean> turn) {}

  private final Supplier<CompletionStage<Read>> read;
  private final LongSupplier nanoTime;
  private final Queue<Waiter> waiters = new ArrayDeque<>();
  private long validUntilNanos;

  /** Whether a read is in flight, or its waiters are being released. */
  private boolean isBusy;

  /** The read must not fail with an exception. It is repeated at once while requests wait. */
  LeaseQueue(Supplier<CompletionStage<Read>> read, LongSupplier nanoTime) {
    this.read = read;
    this.nanoTime = nanoTime;
    this.validUntilNanos = nanoTime.getAsLong();
  }

  /** Whether a request may proceed at once. Renews a lease at half of its time. */
  boolean tryPass() {
    long remaining;
    synchronized (this) {
      remaining = validUntilNanos - nanoTime.getAsLong();
      if (remaining <= 0 || !waiters.isEmpty()) {
        return false;
      }
    }
    if (remaining < LEASE_NANOS / 2) {
      renew();
    }
    return true;
  }

  /** Completes a future with true in its turn. The caller gives up by completing it earlier. */
  void enqueue(CompletableFuture<Boolean> turn) {
    synchronized (this) {
      waiters.add(new Waiter(nanoTime.getAsLong(), turn));
    }
    renew();
  }

  /** Completes the futures of all waiting requests with false. */
  void refuseAll() {
    List<Waiter> refused;
    synchronized (this) {
      refused = List.copyOf(waiters);
      waiters.clear();
    }
    refused.forEach(waiter -> waiter.turn().complete(false));
  }

  synchronized boolean hasWaiters() {
    return !waiters.isEmpty();
  }

  synchronized boolean isIdle() {
    return !isBusy && waiters.isEmpty();
  }

  /** Starts a read, unless one is in flight. */
  void renew() {
    synchronized (this) {
      if (isBusy) {
        return;
      }
      isBusy = true;
    }
    long startNanos = nanoTime.getAsLong();
    read.get().thenAccept(outcome -> onRead(outcome, startNanos));
  }

  private void onRead(Read outcome, long startNanos) {
    synchronized (this) {
      if (outcome != Read.FAILED) {
        validUntilNanos = startNanos + (outcome == Read.LEASED ? LEASE_NANOS : 0);
      }
      waiters.removeIf(waiter -> waiter.turn().isDone());
    }
    // A waiter stays queued while its request is sent, so that no new request overtakes it.
    for (Optional<Waiter> next = nextCovered(); next.isPresent(); next = nextCovered()) {
      next.get().turn().complete(true);
    }
    synchronized (this) {
      isBusy = false;
      if (waiters.isEmpty()) {
        return;
      }
    }
    renew();
  }

  private synchronized Optional<Waiter> nextCovered() {
    while (!waiters.isEmpty() && waiters.element().turn().isDone()) {
      waiters.remove();
    }
    return Optional.ofNullable(waiters.peek())
        .filter(waiter -> validUntilNanos - waiter.arrivalNanos() >= 0);
  }
}
