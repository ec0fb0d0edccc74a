package dev.ringo.replica;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A task that a node repeats in a thread of its own, which it may block. */
public final class BackgroundTask {

  private static final Logger LOG = LoggerFactory.getLogger(BackgroundTask.class);

  private BackgroundTask() {}

  /** Repeats a task until the actor system ends, with a pause before each time. */
  public static void repeat(ActorSystem<?> system, String name, Duration pause, Runnable task) {
    start(
        name,
        () -> {
          LockSupport.parkNanos(pause.toNanos());
          while (!system.whenTerminated().isCompleted()) {
            try {
              task.run();
            } catch (RuntimeException e) {
              // An actor system that ends answers no more requests.
              if (CoordinatedShutdown.get(system).getShutdownReason().isEmpty()) {
                LOG.warn("{} failed and will be retried", name, e);
              } else {
                LOG.debug("{} failed during shutdown", name, e);
              }
            }
            LockSupport.parkNanos(pause.toNanos());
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
