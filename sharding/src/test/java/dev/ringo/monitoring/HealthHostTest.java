package dev.ringo.monitoring;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

final class HealthHostTest {

  /** Otherwise a recheck would get the same report, from before the loss of a node. */
  @Test
  void aReportThatTookLongIsRenewedOnDemand() {
    AtomicInteger sums = new AtomicInteger();
    HealthHost.Cached<Integer> report =
        new HealthHost.Cached<>(
            () -> {
              Awaitility.await().pollDelay(Duration.ofMillis(500)).until(() -> true);
              return sums.incrementAndGet();
            });
    report.get(false);
    Awaitility.await().atMost(Duration.ofSeconds(5)).until(() -> report.get(true) > 1);
  }
}
