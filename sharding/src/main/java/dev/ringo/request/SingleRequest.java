package dev.ringo.request;

import dev.ringo.rpc.Reply;
import java.time.Duration;
import java.util.Optional;

/**
 * An unbatched request, resent until it gets a final reply or its deadline passes. Not thread-safe.
 */
public abstract class SingleRequest<T> extends PendingRequest<T> {

  public interface Message {

    /** Sends the message with the given request id. */
    void send(long requestId, Messenger messenger);
  }

  private long sentNanos;

  /** The request is not resent before this time. */
  private long pausedUntilNanos;

  private boolean isAnswered;

  protected SingleRequest(long deadlineNanos) {
    super(deadlineNanos, 0);
  }

  final void send(long requestId, Messenger messenger, long now) {
    sentNanos = now;
    isAnswered = false;
    send(requestId, messenger);
  }

  protected abstract void send(long requestId, Messenger messenger);

  /** Returns the outcome from a reply; empty if the request must be resent. */
  protected abstract Optional<T> outcomeOf(Reply reply);

  /** Whether the request is resent without backoff after the last reply. */
  protected boolean isResentImmediately() {
    return false;
  }

  /** Returns the outcome when the deadline has passed. */
  protected abstract T timedOut();

  final void backoff(long now, Duration backoff) {
    isAnswered = true;
    pausedUntilNanos = now + backoff.toNanos();
  }

  final boolean isDue(long now, Duration attemptTimeout) {
    return isAnswered ? now - pausedUntilNanos >= 0 : now - sentNanos >= attemptTimeout.toNanos();
  }
}
