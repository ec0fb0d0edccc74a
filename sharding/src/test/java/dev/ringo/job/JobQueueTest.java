package dev.ringo.job;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.job.JobStatus.Problem;
import dev.ringo.job.JobStatus.State;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Drives a queue as its runner does, with a clock that the test advances. */
final class JobQueueTest {
  private static final JobSettings SETTINGS = new JobSettings(ofMinutes(1), ofHours(2), "chown");
  private static final Job<String> JOB = item -> Step.DONE;

  /** Wraps around during most tests, as {@link System#nanoTime} may. */
  private long nanos = Long.MAX_VALUE - ofSeconds(5).toNanos();

  private final JobQueue<String> queue = new JobQueue<>(() -> nanos);

  private void pass(Duration time) {
    nanos += time.toNanos();
  }

  private Duration delay() {
    return Duration.ofNanos(queue.delay());
  }

  /** Waits until an item is due, and begins its step. */
  private String begin() {
    pass(delay());
    return queue.begin().orElseThrow();
  }

  private String end(Step step) {
    String item = begin();
    queue.end(step, JOB);
    return item;
  }

  /** Fails the next step after it has taken some time, and returns the backoff in seconds. */
  private long fail(Duration cost) {
    begin();
    pass(cost);
    queue.fail("broken", JOB);
    return delay().toSeconds();
  }

  private List<Long> failTimes(int times, Duration cost) {
    return Stream.generate(() -> fail(cost)).limit(times).toList();
  }

  private JobStatus status() {
    return queue.status("job", JOB, SETTINGS);
  }

  private List<String> problems() {
    return status().problems().stream().map(Problem::toString).toList();
  }

  private void assertNothingIsScheduled() {
    assertThat(delay()).isGreaterThan(Duration.ofDays(36_500));
  }

  @Test
  void itemsTakeTurnsAndAreQueuedOnce() {
    Stream.of("a", "b", "a").forEach(queue::add);
    assertThat(status().state()).isEqualTo(State.WORKING);
    assertThat(status().backlog()).isEqualTo(2);
    assertThat(status().lastSuccess()).isEmpty();
    assertThat(List.of(end(Step.MORE), end(Step.DONE), end(Step.after(ofHours(1)))))
        .containsExactly("a", "b", "a");
    assertThat(status().state()).isEqualTo(State.IDLE);
    assertThat(status().lastSuccess()).isPresent();
    assertThat(delay()).isEqualTo(ofHours(1));
  }

  @Test
  void aDelayBeyondTheClocksRangeNeverEnds() {
    pass(ofSeconds(1));
    queue.addAfter("a", Duration.ofNanos(Long.MAX_VALUE));
    queue.addAfter("b", ChronoUnit.MILLENNIA.getDuration());
    assertNothingIsScheduled();
  }

  @Test
  void theBackoffOfCheapAttemptsDoublesToAMinute() {
    queue.add("a");
    assertThat(failTimes(8, Duration.ZERO)).containsExactly(1L, 2L, 4L, 8L, 16L, 32L, 60L, 60L);
  }

  @Test
  void theBackoffOfExpensiveAttemptsGrowsWithTheirCostToAnHour() {
    queue.add("a");
    assertThat(failTimes(8, ofSeconds(5)))
        .containsExactly(5L, 10L, 20L, 40L, 80L, 160L, 300L, 300L);
    assertThat(failTimes(5, ofMinutes(10))).endsWith(2400L, 3600L, 3600L);
  }

  @Test
  void aFailureThatTheNextAttemptCuresChangesNothing() {
    queue.add("a");
    fail(ofMinutes(30));
    pass(ofHours(3));
    assertThat(status().state()).isEqualTo(State.RETRYING);
    assertThat(problems()).isEmpty();
    end(Step.DONE);
    assertThat(status().state()).isEqualTo(State.IDLE);
    assertThat(status().failed()).isZero();
    assertThat(status().lastError().orElseThrow()).hasToString("a: broken");
  }

  @Test
  void anItemIsFailingAfterAMinuteOfFailuresUntilItSucceeds() {
    queue.add("a");
    failTimes(6, Duration.ZERO);
    assertThat(status().state()).isEqualTo(State.RETRYING);
    fail(Duration.ZERO);
    assertThat(status().state()).isEqualTo(State.FAILING);
    assertThat(status().backlog()).isEqualTo(1);
    assertThat(problems()).containsExactly("a: broken");
    end(Step.DONE);
    assertThat(status().state()).isEqualTo(State.IDLE);
  }

  @Test
  void twoSlowFailuresAreNotYetFailing() {
    queue.add("a");
    failTimes(2, ofMinutes(5));
    assertThat(status().state()).isEqualTo(State.RETRYING);
    fail(Duration.ZERO);
    assertThat(status().state()).isEqualTo(State.FAILING);
  }

  @Test
  void aDeniedItemIsFailingAtOnceAndUntilAnAttemptHasFinished() {
    queue.add("a");
    begin();
    queue.fail("file (Permission denied)", JOB);
    end(Step.UNFINISHED);
    assertThat(status().state()).isEqualTo(State.FAILING);
    assertThat(status().problems().get(0).remedy()).contains("chown");
    end(Step.DONE);
    assertThat(status().state()).isEqualTo(State.IDLE);
  }

  @Test
  void aBlockedItemStallsOnlyAfterHours() {
    queue.add("a");
    for (int i = 0; i < 100; i++) {
      end(Step.blocked("a node is away"));
    }
    fail(ofSeconds(10));
    assertThat(status().state()).isEqualTo(State.RETRYING);
    pass(ofHours(1));
    end(Step.blocked("a node is away"));
    assertThat(status().state()).isEqualTo(State.STALLED);
    assertThat(problems()).containsExactly("a: a node is away");
  }

  @Test
  void stalledItemsDoNotHideAFailingOne() {
    Stream.of("a", "b", "c", "d").forEach(queue::add);
    for (int i = 0; i < 12; i++) {
      pass(ofHours(1));
      if (begin().equals("d")) {
        queue.fail("broken", JOB);
      } else {
        queue.end(Step.blocked("waiting"), JOB);
      }
    }
    assertThat(status().state()).isEqualTo(State.FAILING);
    assertThat(problems()).startsWith("d: broken");
  }

  @Test
  void aStepStallsUnlessItReportsProgress() {
    queue.add("a");
    begin();
    pass(ofMinutes(119));
    queue.onProgress();
    pass(ofMinutes(119));
    assertThat(status().state()).isEqualTo(State.WORKING);
    pass(ofMinutes(1));
    assertThat(status().state()).isEqualTo(State.STALLED);
    assertThat(problems()).containsExactly("a: no progress");
    queue.end(Step.DONE, JOB);
    assertThat(status().state()).isEqualTo(State.IDLE);
  }

  @Test
  void anEventDuringAStepGetsAnotherStep() {
    queue.add("a");
    begin();
    queue.add("a");
    assertThat(status().backlog()).isEqualTo(1);
    queue.end(Step.after(ofHours(1)), JOB);
    assertThat(delay()).isZero();
    assertThat(end(Step.DONE)).isEqualTo("a");
    assertNothingIsScheduled();
  }

  @Test
  void aFailureThatCausesAnEventIsRetriedOnceASecond() {
    queue.add("a");
    for (int i = 0; i < 5; i++) {
      begin();
      queue.add("a");
      queue.fail("broken", JOB);
      assertThat(delay()).isEqualTo(ofSeconds(1));
    }
  }

  @Test
  void aFailingItemDoesNotStopOthers() {
    Stream.of("a", "b").forEach(queue::add);
    assertThat(fail(Duration.ZERO)).isZero();
    assertThat(end(Step.DONE)).isEqualTo("b");
    assertThat(queue.hasFailed("a")).isTrue();
    assertThat(status().failed()).isOne();
  }

  @Test
  void manyFailuresAreCountedButOnlyTheOldestKeepTheirCauses() {
    IntStream.range(0, 1_500).forEach(i -> queue.add("item " + i));
    for (int round = 0; round < 3; round++) {
      pass(ofMinutes(1));
      for (int i = 0; i < 1_500; i++) {
        begin();
        queue.fail("cause " + round, JOB);
      }
    }
    assertThat(status().failed()).isEqualTo(1_500);
    assertThat(problems()).containsExactly("item 0: cause 2", "item 1: cause 2", "item 2: cause 2");
    IntStream.range(0, 1_499).forEach(i -> queue.remove("item " + i));
    assertThat(problems()).containsExactly("item 1499: one of many failures");
    fail(Duration.ZERO);
    assertThat(problems()).containsExactly("item 1499: broken");
  }

  @Test
  void retryingResetsTheBackoffButKeepsTheFailure() {
    queue.add("a");
    failTimes(8, Duration.ZERO);
    pass(ofSeconds(1));
    queue.retryFailed();
    assertThat(delay()).isZero();
    assertThat(status().state()).isEqualTo(State.FAILING);
    assertThat(failTimes(2, Duration.ZERO)).containsExactly(1L, 2L);
  }

  @Test
  void aJobWhoseStepsSucceedIsStalledWhileItsOwnBacklogDoesNotChange() {
    AtomicLong backlog = new AtomicLong(7);
    Job<String> rebuild =
        new Job<>() {
          @Override
          public Step step(String item) {
            return Step.MORE;
          }

          @Override
          public long backlog(long queued) {
            return backlog.get();
          }
        };
    queue.add("a");
    List<State> states = new ArrayList<>();
    for (long left : List.of(7L, 7L, 6L, 6L, 6L, 5L, 0L, 0L, 0L)) {
      backlog.set(left);
      begin();
      queue.end(Step.MORE, rebuild);
      states.add(queue.status("rebuild", rebuild, SETTINGS).state());
      pass(ofHours(1));
    }
    assertThat(states.indexOf(State.STALLED))
        .isEqualTo(4)
        .isEqualTo(states.lastIndexOf(State.STALLED));
  }

  @Test
  void anUnfinishedAttemptLetsOthersGoFirstAndKeepsItsFailure() {
    queue.add("a");
    fail(Duration.ZERO);
    assertThat(end(Step.UNFINISHED)).isEqualTo("a");
    queue.add("b");
    assertThat(List.of(end(Step.UNFINISHED), end(Step.DONE))).containsExactly("a", "b");
    assertThat(fail(Duration.ZERO)).isEqualTo(2);
  }

  @Test
  void aRemovedItemIsForgottenWithItsFailure() {
    queue.add("a");
    failTimes(8, Duration.ZERO);
    queue.remove("a");
    assertThat(queue.hasFailed("a")).isFalse();
    assertThat(status().state()).isEqualTo(State.IDLE);
    assertNothingIsScheduled();
  }

  @Test
  void aStepThatRemovesItsItemAndIsBlockedRestartsItsWait() {
    queue.add("a");
    end(Step.blocked("one erasure"));
    pass(ofHours(3));
    begin();
    queue.remove("a");
    queue.end(Step.blocked("another erasure"), JOB);
    assertThat(status().state()).isEqualTo(State.RETRYING);
    assertThat(delay()).isEqualTo(ofSeconds(1));
  }
}
