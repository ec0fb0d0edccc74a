package dev.ringo.client.internal;

import akka.NotUsed;
import akka.japi.Pair;
import akka.stream.Attributes;
import akka.stream.FlowShape;
import akka.stream.Inlet;
import akka.stream.Outlet;
import akka.stream.javadsl.Flow;
import akka.stream.stage.AbstractInOutHandler;
import akka.stream.stage.AsyncCallback;
import akka.stream.stage.GraphStage;
import akka.stream.stage.GraphStageLogic;
import akka.stream.stage.TimerGraphStageLogic;
import dev.ringo.model.FailedResult;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * A stream stage that makes requests, and emits their outcomes in the same order. The number of
 * requests, including outcomes not yet consumed downstream, and the bytes in flight are limited. A
 * request that is refused as "busy" is retried when another one completes; until then the stage
 * stops pulling, and so applies backpressure.
 */
final class RequestFlow<R, C> extends GraphStage<FlowShape<RequestFlow.Request<R, C>, Pair<R, C>>> {

  /**
   * Maximum bytes in flight for a stream's puts; the whole client may have {@code
   * max-queued-bytes}.
   */
  private static final long MAX_PUT_BYTES = 2 * 1024 * 1024;

  /** Time after which a busy request is retried if no other one is in flight. */
  private static final Duration BUSY_BACKOFF = Duration.ofMillis(50);

  /**
   * A request of a stream.
   *
   * @param bytes size that counts towards the stage's limit until the request is answered
   * @param timeout for all attempts together
   * @param group requests of the same group run sequentially; empty for no group
   * @param send sends the request, given the remaining time; runs on the stage's thread
   * @param context emitted together with the outcome
   */
  public record Request<R, C>(
      long bytes,
      Duration timeout,
      Optional<Object> group,
      Function<Duration, CompletionStage<R>> send,
      C context) {

    public static <R, C> Request<R, C> done(R outcome, C context) {
      return new Request<>(
          0,
          Duration.ZERO,
          Optional.empty(),
          remaining -> CompletableFuture.completedFuture(outcome),
          context);
    }
  }

  private final Inlet<Request<R, C>> in = Inlet.create("RequestFlow.in");
  private final Outlet<Pair<R, C>> out = Outlet.create("RequestFlow.out");
  private final FlowShape<Request<R, C>, Pair<R, C>> shape = FlowShape.of(in, out);
  private final int parallelism;
  private final long maxBytes;

  /** Whether a request that waits for its group also holds back those of other groups. */
  private final boolean sendsInOrder;

  /**
   * Creates a stage.
   *
   * @param parallelism maximum number of requests in flight and outcomes not yet consumed
   *     downstream
   * @param maxBytes bytes in flight at which the stage stops pulling
   */
  RequestFlow(int parallelism, long maxBytes) {
    this(parallelism, maxBytes, false);
  }

  private RequestFlow(int parallelism, long maxBytes, boolean sendsInOrder) {
    if (parallelism < 1) {
      throw new IllegalArgumentException("the parallelism must be at least 1, not " + parallelism);
    }
    this.parallelism = parallelism;
    this.maxBytes = maxBytes;
    this.sendsInOrder = sendsInOrder;
  }

  /** Like {@link #puts}, but makes the first attempts in the order of the stream. */
  public static <R, C> Flow<Request<R, C>, Pair<R, C>, NotUsed> appends(int parallelism) {
    return Flow.fromGraph(new RequestFlow<>(parallelism, MAX_PUT_BYTES, true));
  }

  public static <R, C> Flow<Request<R, C>, Pair<R, C>, NotUsed> puts(int parallelism) {
    return Flow.fromGraph(new RequestFlow<>(parallelism, MAX_PUT_BYTES));
  }

  /**
   * Gets each key of a stream.
   *
   * @param get takes the key and the remaining time
   */
  public static <K, R> Flow<K, R, NotUsed> gets(
      int parallelism, Duration timeout, BiFunction<K, Duration, CompletionStage<R>> get) {
    return Flow.<K>create()
        .map(
            key ->
                new Request<R, NotUsed>(
                    0,
                    timeout,
                    Optional.empty(),
                    remaining -> get.apply(key, remaining),
                    NotUsed.getInstance()))
        .via(new RequestFlow<>(parallelism, Long.MAX_VALUE))
        .map(Pair::first);
  }

  @Override
  public FlowShape<Request<R, C>, Pair<R, C>> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  private final class Slot {
    private final Request<R, C> request;
    private final long number;
    private final long deadlineNanos;
    private R outcome;

    /** The next request of the group, which waits for this one; null if there is none. */
    private Slot next;

    private Slot(Request<R, C> request, long number) {
      this.request = request;
      this.number = number;
      this.deadlineNanos = System.nanoTime() + request.timeout().toNanos();
    }

    private Duration remaining() {
      return Duration.ofNanos(deadlineNanos - System.nanoTime());
    }
  }

  private record Completion<R, C>(RequestFlow<R, C>.Slot slot, R outcome, Throwable error) {}

  private final class Logic extends TimerGraphStageLogic {

    /** Requests whose outcome was not emitted yet, in their order. */
    private final Deque<Slot> slots = new ArrayDeque<>();

    /** The last request of each group that has requests without an outcome. */
    private final Map<Object, Slot> lastByGroup = new HashMap<>();

    /** Requests to be sent next: refused as "busy" before, or the next ones of their group. */
    private final PriorityQueue<Slot> parked =
        new PriorityQueue<>(Comparator.comparingLong((Slot slot) -> slot.number));

    private final AsyncCallback<Completion<R, C>> completionCallback =
        createAsyncCallback(this::onCompletion);
    private long requests;
    private int inFlight;
    private int awaitingGroup;
    private long bytes;

    /** The number of parked requests that may be sent now. */
    private int credits;

    private Logic() {
      super(shape);
      setHandlers(
          in,
          out,
          new AbstractInOutHandler() {
            @Override
            public void onPush() {
              accept(grab(in));
              advance();
            }

            @Override
            public void onUpstreamFinish() {
              advance();
            }

            @Override
            public void onPull() {
              advance();
            }
          });
    }

    @Override
    public void preStart() {
      pull(in);
    }

    private void accept(Request<R, C> request) {
      Slot slot = new Slot(request, requests);
      requests++;
      slots.add(slot);
      bytes += request.bytes();
      Optional<Slot> before = request.group().map(group -> lastByGroup.put(group, slot));
      if (before.isPresent()) {
        before.get().next = slot;
        awaitingGroup++;
      } else {
        send(slot);
      }
    }

    private void send(Slot slot) {
      inFlight++;
      slot.request
          .send()
          .apply(slot.remaining())
          .whenComplete(
              (outcome, error) ->
                  completionCallback.invoke(new Completion<>(slot, outcome, error)));
    }

    private void onCompletion(Completion<R, C> completion) {
      Slot slot = completion.slot();
      inFlight--;
      if (completion.error() != null) {
        failStage(completion.error());
        return;
      }
      if (FailedResult.isRetryable(completion.outcome()) && !slot.remaining().isNegative()) {
        parked.add(slot);
        credits = 0;
      } else {
        slot.outcome = completion.outcome();
        bytes -= slot.request.bytes();
        if (slot.next != null) {
          parked.add(slot.next);
          awaitingGroup--;
        } else {
          slot.request.group().ifPresent(lastByGroup::remove);
        }
        // One credit replaces the completed request, and the other probes for more capacity.
        credits = Math.min(credits + 2, parked.size());
      }
      advance();
    }

    @Override
    public void onTimer(Object key) {
      credits = 1;
      advance();
    }

    private void advance() {
      for (; credits > 0 && !parked.isEmpty(); credits--) {
        send(parked.poll());
      }
      if (!parked.isEmpty() && inFlight == 0 && !isTimerActive(BUSY_BACKOFF)) {
        scheduleOnce(BUSY_BACKOFF, BUSY_BACKOFF);
      }
      if (isAvailable(out) && !slots.isEmpty() && slots.peek().outcome != null) {
        Slot first = slots.poll();
        push(out, Pair.create(first.outcome, first.request.context()));
      }
      if (isClosed(in)) {
        if (slots.isEmpty()) {
          completeStage();
        }
      } else if (hasCapacity() && !hasBeenPulled(in)) {
        pull(in);
      }
    }

    private boolean hasCapacity() {
      return parked.isEmpty()
          && !(sendsInOrder && awaitingGroup > 0)
          && slots.size() < parallelism
          && bytes < maxBytes;
    }
  }
}
