package dev.ringo.replica;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs blocking background tasks on dedicated threads. */
public final class BackgroundTask {

  private static final Logger LOG = LoggerFactory.getLogger(BackgroundTask.class);

  private BackgroundTask() {}

  /** Repeats a task with a fixed delay until the actor system terminates. */
  public static void repeat(ActorSystem<?> system, String name, Duration delay, Runnable task) {
    start(
        name,
        () -> {
          LockSupport.parkNanos(delay.toNanos());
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
            LockSupport.parkNanos(delay.toNanos());
          }
        });
  }

  /** Runs a task once, in a daemon thread. */
  public static void start(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.start();
  }
}
