package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorSystem;
import akka.japi.Pair;
import akka.stream.Attributes;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.SinkQueueWithCancel;
import akka.stream.javadsl.Source;
import dev.ringo.model.Failure;
import dev.ringo.model.ValueResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class RequestFlowTest {

  /** The reply of a busy node. */
  private static final Object BUSY = new ValueResult.Failed<>(Failure.busy("test"));

  @AutoClose("shutdownTestKit")
  private static final ActorTestKit testKit = ActorTestKit.create();

  /**
   * Requests whose answers the test chooses. The number of an element is its size in bytes. From
   * 100 on, elements with the same last two digits form a group.
   */
  private static final class Asked {
    private final Map<Integer, LinkedBlockingQueue<CompletableFuture<Object>>> asked =
        new ConcurrentHashMap<>();
    private final List<Integer> order = new CopyOnWriteArrayList<>();
    private final Duration timeout;

    private Asked(Duration timeout) {
      this.timeout = timeout;
    }

    private RequestFlow.Request<Object, Integer> request(int element) {
      return new RequestFlow.Request<>(
          element,
          timeout,
          element < 100 ? Optional.empty() : Optional.of(element % 100),
          left -> {
            CompletableFuture<Object> answer = new CompletableFuture<>();
            of(element).add(answer);
            order.add(element);
            return answer;
          },
          element);
    }

    private LinkedBlockingQueue<CompletableFuture<Object>> of(Integer element) {
      return asked.computeIfAbsent(element, e -> new LinkedBlockingQueue<>());
    }

    private void awaitRequests(int number) {
      Awaitility.await().atMost(AWAIT_TIMEOUT).until(() -> order.size() == number);
    }

    /** Answers the next request for an element. */
    private void answer(int element, Object outcome) throws InterruptedException {
      of(element).poll(AWAIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS).complete(outcome);
    }
  }

  private static SinkQueueWithCancel<Object> run(
      List<Integer> elements, int parallelism, long maxBytes, Asked asked) {
    ActorSystem<?> system = testKit.system();
    return Source.from(elements)
        .map(asked::request)
        .via(new RequestFlow<>(parallelism, maxBytes))
        .map(Pair::first)
        .toMat(Sink.<Object>queue().withAttributes(Attributes.inputBuffer(1, 1)), Keep.right())
        .run(system);
  }

  private static List<Object> take(SinkQueueWithCancel<Object> queue, int number) throws Exception {
    List<Object> taken = new ArrayList<>();
    for (int i = 0; i < number; i++) {
      taken.add(LocalCluster.await(queue.pull()).orElseThrow());
    }
    return taken;
  }

  @Test
  void outcomesComeInTheOrderOfTheElementsWhicheverIsAnsweredFirst() throws Exception {
    Asked asked = new Asked(AWAIT_TIMEOUT);
    SinkQueueWithCancel<Object> outcomes = run(List.of(1, 2, 3), 3, 1000, asked);
    asked.answer(3, "c");
    asked.answer(2, "b");
    asked.answer(1, "a");
    assertThat(take(outcomes, 3)).containsExactly("a", "b", "c");
    assertThat(LocalCluster.await(outcomes.pull())).isEmpty();
  }

  @Test
  void anUnconsumedOutcomeCountsAsInFlight() throws Exception {
    Asked asked = new Asked(AWAIT_TIMEOUT);
    List<Integer> elements = IntStream.rangeClosed(1, 20).boxed().toList();
    SinkQueueWithCancel<Object> outcomes = run(elements, 4, 1000, asked);
    // The sink has capacity for one more outcome.
    asked.awaitRequests(4);
    for (int element = 1; element <= 20; element++) {
      asked.answer(element, "ok");
      assertThat(asked.order).hasSizeLessThanOrEqualTo(element + 4);
      if (element > 1) {
        take(outcomes, 1);
      }
    }
    take(outcomes, 1);
    assertThat(asked.order).hasSize(20);
  }

  @Test
  void elementsWaitAtTheInFlightByteLimit() throws Exception {
    Asked asked = new Asked(AWAIT_TIMEOUT);
    SinkQueueWithCancel<Object> outcomes = run(List.of(10, 15, 20, 12), 100, 25, asked);
    asked.awaitRequests(2);
    asked.answer(15, "second");
    asked.awaitRequests(3);
    asked.answer(10, "first");
    asked.awaitRequests(4);
    asked.answer(20, "third");
    asked.answer(12, "fourth");
    assertThat(take(outcomes, 4)).containsExactly("first", "second", "third", "fourth");
  }

  @Test
  void busyRequestsAreRetriedBeforeNewOnes() throws Exception {
    Asked asked = new Asked(AWAIT_TIMEOUT);
    SinkQueueWithCancel<Object> outcomes = run(List.of(1, 2, 3, 4, 5), 3, 1000, asked);
    asked.awaitRequests(3);
    asked.answer(2, BUSY);
    asked.answer(3, BUSY);
    asked.answer(1, "a");
    // The flow sends 2 in its place, and 3 to test whether there is capacity, before any new
    // element.
    asked.awaitRequests(6);
    assertThat(asked.order).containsExactly(1, 2, 3, 2, 3, 4);
    asked.answer(2, "b");
    asked.answer(3, "c");
    asked.answer(4, "d");
    assertThat(take(outcomes, 4)).containsExactly("a", "b", "c", "d");
    asked.answer(5, "e");
    assertThat(take(outcomes, 1)).containsExactly("e");
  }

  @Test
  void requestsOfAGroupRunSequentiallyEvenIfTheFirstIsBusy() throws Exception {
    Asked asked = new Asked(AWAIT_TIMEOUT);
    SinkQueueWithCancel<Object> outcomes = run(List.of(101, 201, 102, 301), 4, 1000, asked);
    asked.awaitRequests(2);
    asked.answer(101, BUSY);
    asked.answer(102, "c");
    asked.answer(101, "a");
    asked.answer(201, "b");
    asked.answer(301, "d");
    assertThat(take(outcomes, 4)).containsExactly("a", "b", "c", "d");
    assertThat(asked.order).containsExactly(101, 102, 101, 201, 301);
  }

  @Test
  void aLoneBusyRequestIsRetried() throws Exception {
    Asked asked = new Asked(AWAIT_TIMEOUT);
    CompletionStage<Optional<Object>> outcome = run(List.of(1), 3, 1000, asked).pull();
    asked.of(1).take().complete(BUSY);
    asked.awaitRequests(2);
    asked.of(1).take().complete("stored");
    assertThat(LocalCluster.await(outcome)).contains("stored");
  }

  @Test
  void aRequestThatStaysBusyEndsAtItsTimeout() throws Exception {
    Asked asked = new Asked(Duration.ofMillis(300));
    SinkQueueWithCancel<Object> outcomes = run(List.of(1), 3, 1000, asked);
    CompletionStage<Optional<Object>> outcome = outcomes.pull();
    while (!outcome.toCompletableFuture().isDone()) {
      CompletableFuture<Object> request = asked.of(1).poll(10, TimeUnit.MILLISECONDS);
      if (request != null) {
        request.complete(BUSY);
      }
    }
    assertThat(LocalCluster.await(outcome)).contains(BUSY);
  }

  @Test
  void aRequestThatFailsWithAnExceptionFailsTheStream() throws Exception {
    Asked asked = new Asked(AWAIT_TIMEOUT);
    SinkQueueWithCancel<Object> outcomes = run(List.of(1, 2), 3, 1000, asked);
    asked.awaitRequests(2);
    asked.of(2).take().completeExceptionally(new IllegalStateException("a bug"));
    assertThatThrownBy(() -> LocalCluster.await(outcomes.pull()))
        .isInstanceOf(ExecutionException.class)
        .hasRootCauseMessage("a bug");
  }

  @Test
  @Tag("system")
  void everyElementGetsItsOutcomeInAnyReplyOrder() throws Exception {
    ExecutorService later = Executors.newFixedThreadPool(2);
    try {
      for (long seed = 0; seed < 8; seed++) {
        Random random = new Random(seed);
        AtomicInteger inFlight = new AtomicInteger();
        AtomicInteger max = new AtomicInteger();
        int parallelism = 1 + random.nextInt(20);
        int room = 1 + random.nextInt(20);
        int groups = 1 + random.nextInt(300);
        List<Integer> done = new CopyOnWriteArrayList<>();
        IntFunction<CompletionStage<Object>> send =
            element -> {
              int now = inFlight.incrementAndGet();
              max.accumulateAndGet(now, Math::max);
              if (now > room) {
                inFlight.decrementAndGet();
                return CompletableFuture.completedFuture(BUSY);
              }
              CompletableFuture<Object> answer = new CompletableFuture<>();
              boolean isBusy = random.nextInt(10) == 0;
              CompletableFuture.delayedExecutor(random.nextInt(2000), TimeUnit.MICROSECONDS, later)
                  .execute(
                      () -> {
                        inFlight.decrementAndGet();
                        if (!isBusy) {
                          done.add(element);
                        }
                        answer.complete(isBusy ? BUSY : "outcome of " + element);
                      });
              return answer;
            };
        List<Object> outcomes =
            LocalCluster.await(
                Source.range(1, 300)
                    .map(
                        element ->
                            new RequestFlow.Request<>(
                                1,
                                AWAIT_TIMEOUT,
                                Optional.of(element % groups),
                                left -> send.apply(element),
                                element))
                    .via(new RequestFlow<>(parallelism, 15))
                    .map(Pair::first)
                    .runWith(Sink.seq(), testKit.system()));
        assertThat(outcomes)
            .as("seed %d", seed)
            .isEqualTo(
                IntStream.rangeClosed(1, 300).mapToObj(i -> (Object) ("outcome of " + i)).toList());
        assertThat(max.get()).isLessThanOrEqualTo(Math.min(parallelism, 15));
        assertThat(done.stream().collect(Collectors.groupingBy(element -> element % groups)))
            .as("seed %d", seed)
            .allSatisfy((group, elements) -> assertThat(elements).isSorted());
      }
    } finally {
      later.shutdownNow();
    }
  }
}
