package dev.ringo.request;

import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** A caller's request that has no outcome yet. Not thread-safe. */
public class PendingRequest<T> {

  private final long deadlineNanos;
  private final long bytes;
  private final CompletableFuture<T> result = new CompletableFuture<>();
  private boolean isDone;

  /** The set of unanswered requests that holds this request; null before it is sent. */
  private Set<PendingRequest<?>> registry;

  /**
   * Creates a request that was not sent yet.
   *
   * @param bytes approximate size in a message
   */
  protected PendingRequest(long deadlineNanos, long bytes) {
    this.deadlineNanos = deadlineNanos;
    this.bytes = bytes;
  }

  public final CompletableFuture<T> result() {
    return result;
  }

  final void trackIn(Set<PendingRequest<?>> unanswered) {
    registry = unanswered;
    registry.add(this);
  }

  final long bytes() {
    return bytes;
  }

  public final long deadlineNanos() {
    return deadlineNanos;
  }

  public final boolean isOverdue(long nowNanos) {
    return nowNanos - deadlineNanos >= 0;
  }

  public final boolean isDone() {
    return isDone;
  }

  /** Fails the request, because its actor system has terminated. */
  void abort(String message) {
    result.completeExceptionally(new IllegalStateException(message));
  }

  /** Marks the request as done, and returns the action that gives the caller its outcome. */
  final Runnable completion(T outcome) {
    isDone = true;
    return () -> {
      result.complete(outcome);
      if (registry != null) {
        registry.remove(this);
      }
    };
  }
}
