package dev.ringo.replica.store;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import dev.ringo.job.Jobs;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs blocking background tasks on dedicated threads. */
public final class BackgroundTask {

  private static final Logger LOG = LoggerFactory.getLogger(BackgroundTask.class);

  private BackgroundTask() {}

  /** Repeats a task with a fixed delay until the actor system terminates. */
  public static void repeat(ActorSystem<?> system, String name, Duration delay, Runnable task) {
    repeat(system, name, delay, new Semaphore(0), task);
  }

  /** Repeats a task after a delay, or as soon as a permit of {@code wakeUps} is released. */
  public static void repeat(
      ActorSystem<?> system, String name, Duration delay, Semaphore wakeUps, Runnable task) {
    repeatWhenDue(
        system,
        name,
        delay,
        wakeUps,
        () -> {
          task.run();
          return delay;
        });
  }

  /**
   * Repeats a task after the delay that it returns, or as soon as a permit of {@code wakeUps} is
   * released.
   *
   * @param delay before the first run, and after a failed one
   */
  public static void repeatWhenDue(
      ActorSystem<?> system,
      String name,
      Duration delay,
      Semaphore wakeUps,
      Supplier<Duration> task) {
    // A sleeping thread would keep the terminated system on the heap.
    system.getWhenTerminated().thenRun(wakeUps::release);
    Jobs.daemon(
            name,
            () -> {
              pause(delay, wakeUps);
              while (!system.whenTerminated().isCompleted()) {
                Duration next;
                try {
                  next = task.get();
                } catch (RuntimeException e) {
                  next = delay;
                  // Requests are expected to fail during shutdown.
                  if (CoordinatedShutdown.get(system).getShutdownReason().isEmpty()) {
                    LOG.warn("{} failed and will be retried", name, e);
                  } else {
                    LOG.debug("{} failed during shutdown", name, e);
                  }
                }
                pause(next, wakeUps);
              }
            })
        .start();
  }

  private static void pause(Duration delay, Semaphore wakeUps) {
    try {
      if (wakeUps.tryAcquire(delay.toNanos(), TimeUnit.NANOSECONDS)) {
        wakeUps.drainPermits();
      }
    } catch (InterruptedException e) {
      LOG.debug("Ignoring an interrupt: a task ends only with its actor system");
    }
  }

  /** Removes and handles the events in a concurrent set, to which other threads may be adding. */
  public static <T> void drain(Set<T> events, Consumer<T> handler) {
    // Iterating over an empty hash set costs as much as its largest size.
    if (!events.isEmpty()) {
      List.copyOf(events).stream().filter(events::remove).forEach(handler);
    }
  }
}
