package dev.ringo.request;

import dev.ringo.model.Failure;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.PutSequence;
import dev.ringo.rpc.Reply;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Batches a client's requests to one chunk or domain. One batch is in flight while the next
 * accumulates; a batch that gets no reply is resent unchanged. Not thread-safe.
 */
public abstract class Batcher<T, P extends PendingRequest<T>> {

  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(10);

  private static final Failure NO_REPLY =
      new Failure(Reason.TIMEOUT, "timed out waiting for the owner's reply");

  private static final Failure NOT_ACCEPTED =
      new Failure(Reason.TIMEOUT, "no owner accepted the request in time");

  private final Messenger messenger;
  private final Deque<P> queue = new ArrayDeque<>();
  private List<P> batch = List.of();
  private long request;

  private long sentNanos = System.nanoTime();

  /** No new batch is sent before this time, because the owner asked for a backoff. */
  private long pausedUntilNanos = System.nanoTime();

  protected Batcher(Messenger messenger) {
    this.messenger = messenger;
  }

  protected final Messenger messenger() {
    return messenger;
  }

  public final void add(P pending) {
    queue.addLast(pending);
  }

  /** Adds a request without a type check. It must have been created for this batcher. */
  @SuppressWarnings("unchecked")
  final void addUnchecked(PendingRequest<?> pending) {
    add((P) pending);
  }

  public final boolean isIdle() {
    return batch.isEmpty() && queue.isEmpty();
  }

  /** Whether the batcher has exceeded its idle timeout and can be removed. */
  final boolean isExpired(long now) {
    return isIdle() && now - sentNanos > idleTimeout().toNanos();
  }

  /** Time after which an idle batcher is removed. */
  protected Duration idleTimeout() {
    return IDLE_TIMEOUT;
  }

  public final boolean isWaiting() {
    return !batch.isEmpty();
  }

  /** Returns the request id of the batch in flight. */
  public final long request() {
    return request;
  }

  /**
   * Sends the next batch under a new request id, if requests are queued and no batch is in flight.
   */
  public final boolean trySend(long newRequest, long now) {
    if (sequence().filter(PutSequence::isBroken).isPresent()) {
      failAll(PutSequence.BROKEN);
    }
    if (!batch.isEmpty()
        || queue.isEmpty()
        || now - pausedUntilNanos < 0
        || !isReadyFor(queue.getFirst())) {
      return false;
    }
    batch = new ArrayList<>();
    begin(queue.getFirst());
    long bytes = 0;
    while (!queue.isEmpty() && (batch.isEmpty() || fitsBatch(queue.getFirst(), bytes))) {
      P next = queue.removeFirst();
      batch.add(next);
      bytes += next.bytes();
    }
    request = newRequest;
    sentNanos = now;
    send(request, batch);
    return true;
  }

  private boolean fitsBatch(P next, long bytes) {
    return canAddToBatch(next) && bytes + next.bytes() <= messenger.settings().batchBytes();
  }

  /** Whether a batch may begin with this request. If not, the next tick asks again. */
  protected boolean isReadyFor(P first) {
    return true;
  }

  /** Begins a new batch with this request. */
  protected void begin(P first) {}

  /** Whether a request may be added to the current batch. */
  protected boolean canAddToBatch(P next) {
    return true;
  }

  protected abstract void send(long requestId, List<P> pending);

  /** Records that these requests were sent without a reply: the owner may have received them. */
  protected void onNoReply(List<P> pending) {}

  /** Handles a reply to the batch in flight, or a part of a reply. */
  protected abstract void onReply(Reply reply);

  protected final List<P> takeBatch() {
    List<P> taken = batch;
    batch = List.of();
    return taken;
  }

  /** Puts requests back at the head of the queue. */
  protected final void requeue(List<P> requests) {
    for (int i = requests.size() - 1; i >= 0; i--) {
      queue.addFirst(requests.get(i));
    }
  }

  /** Returns the time to wait for a reply before the batch is resent. */
  protected Duration replyTimeout(Duration defaultTimeout) {
    return defaultTimeout;
  }

  protected final void backOff() {
    pausedUntilNanos = System.nanoTime() + messenger.settings().retryAfter().toNanos();
  }

  protected abstract T failed(P pending, Failure failure);

  /** Returns why requests time out, if that is known. It also applies to a retry in flight. */
  protected Optional<Failure> timeoutCause() {
    return Optional.empty();
  }

  protected final void complete(P pending, T outcome) {
    messenger.complete(pending.completion(outcome));
  }

  protected final void fail(P pending, Failure failure) {
    complete(pending, failed(pending, failure));
    sequence().ifPresent(PutSequence::markBroken);
  }

  /** Returns the sequence of the requests, if none may succeed after an earlier one failed. */
  protected Optional<PutSequence> sequence() {
    return Optional.empty();
  }

  /** Fails all in-flight and queued requests. */
  protected final void failAll(Failure failure) {
    onNoReply(batch);
    Stream.concat(takeBatch().stream(), queue.stream())
        .filter(pending -> !pending.isDone())
        .forEach(pending -> fail(pending, failure));
    queue.clear();
  }

  /** Fails overdue requests, and resends a batch that got no reply. */
  public final void tick(long now, Duration attemptTimeout) {
    List<P> overdue = batch.stream().filter(p -> !p.isDone() && p.isOverdue(now)).toList();
    if (!overdue.isEmpty()) {
      onNoReply(overdue);
      overdue.forEach(p -> fail(p, timeoutCause().orElse(NO_REPLY)));
    }
    queue.removeIf(
        p -> {
          if (p.isOverdue(now)) {
            fail(p, timeoutCause().orElse(NOT_ACCEPTED));
          }
          return p.isDone();
        });
    if (!batch.isEmpty() && batch.stream().allMatch(PendingRequest::isDone)) {
      batch = List.of();
    } else if (!batch.isEmpty() && now - sentNanos > replyTimeout(attemptTimeout).toNanos()) {
      resend(now);
    }
  }

  final void resend(long now) {
    onNoReply(batch);
    sentNanos = now;
    send(request, batch);
  }

  final void endBackoff(long now) {
    pausedUntilNanos = now;
  }
}
