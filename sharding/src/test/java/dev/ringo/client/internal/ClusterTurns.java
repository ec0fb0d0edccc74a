package dev.ringo.client.internal;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * The turns in which the clusters of this JVM start. If too many run on a slow machine, their
 * members get too little processor time for their heartbeats, and take each other for lost. So a
 * cluster starts when no other one runs, or when the processors are not busy.
 */
final class ClusterTurns {

  /** Share of the processors' time that busy processors work. */
  private static final double BUSY = 0.85;

  /** Time for which the processors are watched while other clusters run. */
  private static final Duration SAMPLE = Duration.ofMillis(600);

  /** Time after which a cluster starts in any case: its test may have another one already. */
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private static final OperatingSystemMXBean MACHINE =
      ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

  private static final ReentrantLock FIRST = new ReentrantLock(true);
  private static final AtomicInteger RUNNING = new AtomicInteger();

  private ClusterTurns() {}

  /** Waits for this cluster's turn to start. */
  static void begin() {
    FIRST.lock();
    try {
      // Each call returns the load since the last one.
      MACHINE.getCpuLoad();
      Awaitility.await()
          .pollDelay(RUNNING.get() == 0 ? Duration.ZERO : SAMPLE)
          .pollInterval(SAMPLE)
          .atMost(LIMIT)
          .until(() -> RUNNING.get() == 0 || MACHINE.getCpuLoad() < BUSY);
    } catch (ConditionTimeoutException e) {
      // Other programs may keep the processors busy for long.
    } finally {
      RUNNING.incrementAndGet();
      FIRST.unlock();
    }
  }

  /** Says that a cluster has ended. */
  static void end() {
    RUNNING.decrementAndGet();
  }
}
