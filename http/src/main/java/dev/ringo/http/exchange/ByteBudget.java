package dev.ringo.http.exchange;

import akka.Done;
import akka.NotUsed;
import akka.stream.javadsl.Source;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A limit for the number of bytes in memory. Thread-safe. */
public final class ByteBudget {

  private final long limit;
  private long used;

  /** The number of bytes for which {@link #waiter} waits. */
  private long requested;

  private CompletableFuture<Done> waiter = CompletableFuture.completedFuture(Done.getInstance());

  public ByteBudget(long limit) {
    this.limit = limit;
  }

  /**
   * Whether the bytes fit. Always true if nothing is in use, so that oversized requests can
   * proceed.
   */
  public synchronized boolean hasCapacity(long bytes) {
    return used == 0 || used + bytes <= limit;
  }

  /** Acquires bytes if {@link #hasCapacity}. The caller must release them exactly once. */
  synchronized boolean tryAcquire(long bytes) {
    boolean hasCapacity = hasCapacity(bytes);
    used += hasCapacity ? bytes : 0;
    return hasCapacity;
  }

  /** Acquires bytes as soon as they fit. Only one caller may wait. */
  public synchronized CompletionStage<Done> acquireAsync(long bytes) {
    requested = bytes;
    waiter = new CompletableFuture<>();
    serve();
    return waiter;
  }

  /** Acquires bytes that are already in memory, even beyond the limit. */
  public synchronized void forceAcquire(long bytes) {
    used += bytes;
  }

  public synchronized void release(long bytes) {
    used -= bytes;
    serve();
  }

  private void serve() {
    if (!waiter.isDone() && tryAcquire(requested)) {
      waiter.complete(Done.getInstance());
    }
  }

  /** Acquires bytes when a stream starts, and releases them when it terminates. */
  public <T> Source<T, NotUsed> holdDuring(Source<T, ?> stream, long bytes) {
    return stream.watchTermination(
        (nothing, done) -> {
          forceAcquire(bytes);
          done.whenComplete((end, failure) -> release(bytes));
          return NotUsed.getInstance();
        });
  }

  public synchronized long used() {
    return used;
  }

  public long limit() {
    return limit;
  }
}
