package dev.ringo.client.internal;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Throttles cluster starts in this JVM. With too many clusters on a slow machine, members get too
 * little CPU time for their heartbeats and suspect each other. A cluster therefore starts only when
 * few others are running or the CPUs are not busy.
 */
final class ClusterStartThrottle {

  /** Clusters that may always run, because the load may come from low-priority processes. */
  private static final int FEW = 4;

  /** CPU utilization above which the machine counts as busy. */
  private static final double BUSY = 0.85;

  /** CPU sampling interval while other clusters are running. */
  private static final Duration SAMPLE = Duration.ofMillis(600);

  /** Time after which a cluster starts in any case: its test may have another one already. */
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private static final OperatingSystemMXBean MACHINE =
      ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

  private static final ReentrantLock FIRST = new ReentrantLock(true);
  private static final AtomicInteger RUNNING = new AtomicInteger();

  private ClusterStartThrottle() {}

  /** Waits until this cluster may start. */
  static void acquire() {
    FIRST.lock();
    try {
      // Each call returns the load since the last one.
      MACHINE.getCpuLoad();
      Awaitility.await()
          .pollDelay(RUNNING.get() < FEW ? Duration.ZERO : SAMPLE)
          .pollInterval(SAMPLE)
          .atMost(LIMIT)
          .until(() -> RUNNING.get() < FEW || MACHINE.getCpuLoad() < BUSY);
    } catch (ConditionTimeoutException e) {
      // Other programs may keep the processors busy for long.
    } finally {
      RUNNING.incrementAndGet();
      FIRST.unlock();
    }
  }

  /** Records that a cluster has stopped. */
  static void release() {
    RUNNING.decrementAndGet();
  }
}
