package dev.ringo.replica;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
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
    start(
        name,
        () -> {
          pause(delay, wakeUps);
          while (!system.whenTerminated().isCompleted()) {
            try {
              task.run();
            } catch (RuntimeException e) {
              // Requests are expected to fail during shutdown.
              if (CoordinatedShutdown.get(system).getShutdownReason().isEmpty()) {
                LOG.warn("{} failed and will be retried", name, e);
              } else {
                LOG.debug("{} failed during shutdown", name, e);
              }
            }
            pause(delay, wakeUps);
          }
        });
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

  /** Runs a task once, in a daemon thread. */
  public static void start(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.start();
  }
}
