package dev.ringo.cluster;

import akka.actor.AbstractScheduler;
import akka.actor.Cancellable;
import akka.actor.Scheduler.TaskRunOnClose;
import akka.event.LoggingAdapter;
import com.typesafe.config.Config;
import java.io.Closeable;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.Duration;
import scala.concurrent.duration.FiniteDuration;

/**
 * A scheduler for Akka whose thread sleeps until the next timer is due. Akka's own scheduler wakes
 * up a hundred times a second. Long delays are extended by up to a quarter, so that many timers are
 * due at the same time. Short ones are extended by a {@link TimerBackoff}. {@code
 * akka.scheduler.implementation} names this class.
 */
public final class TimerQueue extends AbstractScheduler implements Closeable {

  private static final long SHORT_NANOS = TimeUnit.MILLISECONDS.toNanos(400);
  private static final long LONG_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Time by which repeated long delays are shortened, so that the task keeps its period. */
  private static final long EARLY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private record Scheduled(Future<?> future) implements Cancellable {
    @Override
    public boolean cancel() {
      return future.cancel(false);
    }

    @Override
    public boolean isCancelled() {
      return future.isCancelled();
    }
  }

  private final ScheduledThreadPoolExecutor queue;
  private final TimerBackoff backoff = new TimerBackoff();

  /** Timers whose tasks run when the scheduler closes, unless they ran before. */
  private final Map<TaskRunOnClose, Future<?>> atClose = new ConcurrentHashMap<>();

  public TimerQueue(Config config, LoggingAdapter log, ThreadFactory threads) {
    queue = new ScheduledThreadPoolExecutor(1, threads);
    queue.setRemoveOnCancelPolicy(true);
  }

  @Override
  public Cancellable scheduleOnce(FiniteDuration delay, Runnable task, ExecutionContext executor) {
    long now = System.nanoTime();
    long nanos = delayTo(now, backoff.apply(delay.toNanos()));
    Runnable fire =
        () -> {
          backoff.record(now + Math.max(0, nanos), System.nanoTime());
          executor.execute(task);
        };
    try {
      Future<?> future = queue.schedule(fire, nanos, TimeUnit.NANOSECONDS);
      if (task instanceof TaskRunOnClose last) {
        atClose.values().removeIf(Future::isDone);
        atClose.put(last, future);
      }
      return new Scheduled(future);
    } catch (RejectedExecutionException e) {
      throw new ClosedException();
    }
  }

  /** Runs a task with fixed delays, for which Akka calls {@link #scheduleOnce} each time. */
  @Override
  public Cancellable scheduleWithFixedDelay(
      FiniteDuration initialDelay, FiniteDuration delay, Runnable task, ExecutionContext executor) {
    FiniteDuration next = Duration.fromNanos(repeated(delay.toNanos()));
    ExecutionContext repeating =
        ExecutionContext.fromExecutor(run -> executor.execute(() -> runUnlessClosed(run)));
    return super.scheduleWithFixedDelay(initialDelay, next, task, repeating);
  }

  @SuppressWarnings("deprecation")
  @Override
  public Cancellable schedule(
      FiniteDuration initialDelay,
      FiniteDuration interval,
      Runnable task,
      ExecutionContext executor) {
    try {
      return new Scheduled(
          queue.scheduleAtFixedRate(
              () -> executor.execute(task),
              delayTo(System.nanoTime(), initialDelay.toNanos()),
              interval.toNanos(),
              TimeUnit.NANOSECONDS));
    } catch (RejectedExecutionException e) {
      throw new ClosedException();
    }
  }

  /** Returns the delay after a run that began a little late, for a task with a fixed delay. */
  static long repeated(long delay) {
    return delay < SHORT_NANOS + EARLY_NANOS ? delay : delay - EARLY_NANOS;
  }

  /** Rounds a delay in nanoseconds up so that timers coalesce. Short delays are unchanged. */
  static long delayTo(long now, long delay) {
    if (delay < SHORT_NANOS) {
      return delay;
    }
    long step = (delay < LONG_NANOS - EARLY_NANOS ? SHORT_NANOS : LONG_NANOS) / 4;
    return delay + Math.floorMod(-(now + delay), step);
  }

  /** Akka's contract for a closed scheduler is an {@link IllegalStateException}. */
  private static final class ClosedException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    ClosedException() {
      super("cannot enqueue after timer shutdown");
    }
  }

  private static void runUnlessClosed(Runnable repetition) {
    try {
      repetition.run();
    } catch (ClosedException e) {
      // The next repetition cannot be scheduled, which is how a periodic task stops at shutdown.
    }
  }

  @Override
  public void close() {
    queue.shutdownNow();
    atClose.forEach(
        (task, future) -> {
          if (!future.isDone()) {
            task.run();
          }
        });
  }

  @Override
  public double maxFrequency() {
    return 1000;
  }
}
