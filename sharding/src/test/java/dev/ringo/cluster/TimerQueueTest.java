package dev.ringo.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.Cancellable;
import akka.actor.Scheduler.TaskRunOnClose;
import akka.event.NoLogging;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import scala.concurrent.ExecutionContext;

final class TimerQueueTest {

  private static final Duration SOON = Duration.ofMillis(1);
  private static final Duration NEVER = Duration.ofHours(1);

  @AutoClose
  private final TimerQueue timers =
      new TimerQueue(ConfigFactory.empty(), NoLogging.getInstance(), Thread::new);

  private final ExecutionContext executor = ExecutionContext.fromExecutor(Runnable::run);

  @Test
  void aTaskRunsAfterItsDelay() throws InterruptedException {
    CountDownLatch ran = new CountDownLatch(1);
    timers.scheduleOnce(SOON, ran::countDown, executor);
    assertThat(ran.await(1, TimeUnit.MINUTES)).isTrue();
  }

  @Test
  void repeatedTasksRunUntilTheyAreCancelled() throws InterruptedException {
    CountDownLatch withFixedDelay = new CountDownLatch(3);
    CountDownLatch atFixedRate = new CountDownLatch(3);
    Cancellable delayed =
        timers.scheduleWithFixedDelay(SOON, SOON, withFixedDelay::countDown, executor);
    Cancellable rated = timers.scheduleAtFixedRate(SOON, SOON, atFixedRate::countDown, executor);
    assertThat(withFixedDelay.await(1, TimeUnit.MINUTES)).isTrue();
    assertThat(atFixedRate.await(1, TimeUnit.MINUTES)).isTrue();
    assertThat(delayed.cancel()).isTrue();
    assertThat(rated.cancel()).isTrue();
    assertThat(delayed.isCancelled()).isTrue();
    assertThat(rated.isCancelled()).isTrue();
  }

  @Test
  void aShortDelayIsKept() {
    long delay = Duration.ofMillis(399).toNanos();
    assertThat(TimerQueue.delayTo(12_345, delay)).isEqualTo(delay);
  }

  @Test
  void repeatedTasksKeepTheirPeriodAndAreDueTogether() {
    long second = Duration.ofSeconds(1).toNanos();
    long quarter = second / 4;
    for (long start = -3 * quarter; start < quarter; start += quarter / 10) {
      long first = start + TimerQueue.delayTo(start, second);
      assertThat(first % quarter).isZero();
      // Akka's keepAlive warns of the clock if a timer is early.
      assertThat(first - start).isBetween(second, second + quarter);
      long delayed = first + Duration.ofMillis(5).toNanos();
      assertThat(delayed + TimerQueue.delayTo(delayed, TimerQueue.repeated(second)))
          .isEqualTo(first + second);
    }
  }

  @Test
  void closeRunsOnlyRunOnCloseTasks() {
    AtomicInteger last = new AtomicInteger();
    AtomicInteger others = new AtomicInteger();
    timers.scheduleOnce(NEVER, (TaskRunOnClose) last::incrementAndGet, executor);
    timers.scheduleOnce(NEVER, others::incrementAndGet, executor);
    timers.close();
    assertThat(last).hasValue(1);
    assertThat(others).hasValue(0);
    assertThatThrownBy(() -> timers.scheduleOnce(SOON, others::incrementAndGet, executor))
        .isInstanceOf(IllegalStateException.class);
  }
}
