package dev.ringo.client.internal;

import dev.ringo.client.Failure;
import dev.ringo.client.Failure.Reason;
import dev.ringo.client.PutSequence;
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
abstract class Batcher<T, P extends PendingRequest<T>> {

  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(10);

  private static final Failure NO_REPLY =
      new Failure(Reason.TIMEOUT, "timed out waiting for the owner's reply");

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

  /** Adds a request that was created for this batcher, so that its type is right. */
  @SuppressWarnings("unchecked")
  final void take(PendingRequest<?> pending) {
    add((P) pending);
  }

  public final boolean isIdle() {
    return batch.isEmpty() && queue.isEmpty();
  }

  /** Whether the batcher was idle for so long that it can be removed. */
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

  /** Returns the number of the batch in flight. */
  public final long request() {
    return request;
  }

  /** Sends the next batch with a new number, if requests wait and no batch is in flight. */
  public final boolean trySend(long newRequest, long now) {
    if (sequence().filter(sequence -> sequence.isBroken).isPresent()) {
      failAll(PutSequence.BROKEN);
    }
    if (!batch.isEmpty() || queue.isEmpty() || now - pausedUntilNanos < 0) {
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
    return belongs(next) && bytes + next.bytes() <= messenger.settings().batchBytes();
  }

  /** Begins a new batch with this request. */
  protected void begin(P first) {}

  /** Whether a request may join the batch that has begun. */
  protected boolean belongs(P next) {
    return true;
  }

  protected abstract void send(long number, List<P> pending);

  /** Records that these requests were sent without a reply: the owner may have received them. */
  protected void onNoReply(List<P> pending) {}

  /** Handles a reply to the batch in flight, or a part of a reply. */
  protected abstract void received(Reply reply);

  protected final List<P> takeBatch() {
    List<P> answered = batch;
    batch = List.of();
    return answered;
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

  /** Returns the failure of a request that was not sent before its deadline. */
  protected Failure notAccepted() {
    return new Failure(Reason.TIMEOUT, "no owner accepted the request in time");
  }

  protected final void complete(P pending, T outcome) {
    messenger.complete(pending.completion(outcome));
  }

  protected final void fail(P pending, Failure failure) {
    complete(pending, failed(pending, failure));
    sequence().ifPresent(sequence -> sequence.isBroken = true);
  }

  /** Returns the sequence of the requests, if none may succeed after an earlier one failed. */
  protected Optional<PutSequence> sequence() {
    return Optional.empty();
  }

  /** Fails the requests behind a failed one. */
  private void failAll(Failure failure) {
    onNoReply(batch);
    Stream.concat(takeBatch().stream(), queue.stream())
        .filter(pending -> !pending.isDone())
        .forEach(pending -> complete(pending, failed(pending, failure)));
    queue.clear();
  }

  /** Fails overdue requests, and resends a batch that got no reply. */
  public final void tick(long now, Duration attempt) {
    List<P> overdue = batch.stream().filter(p -> !p.isDone() && p.isOverdue(now)).toList();
    if (!overdue.isEmpty()) {
      onNoReply(overdue);
      overdue.forEach(p -> fail(p, NO_REPLY));
    }
    queue.removeIf(
        p -> {
          if (p.isOverdue(now)) {
            fail(p, notAccepted());
          }
          return p.isDone();
        });
    if (!batch.isEmpty() && batch.stream().allMatch(PendingRequest::isDone)) {
      batch = List.of();
    } else if (!batch.isEmpty() && now - sentNanos > replyTimeout(attempt).toNanos()) {
      onNoReply(batch);
      sentNanos = now;
      send(request, batch);
    }
  }
}
