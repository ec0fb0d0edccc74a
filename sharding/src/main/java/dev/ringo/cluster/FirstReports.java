package dev.ringo.cluster;

import akka.cluster.UniqueAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Awaits the first gossip from each store's process, which may reveal a split. It normally arrives
 * while the process is joining. One that stays silent counts as still cut off, so that it cannot
 * stop all reads. Supports one writer and many readers.
 */
final class FirstReports {

  private final Duration timeout;
  private final Map<UniqueAddress, CompletableFuture<Void>> reports = new HashMap<>();
  private volatile CompletableFuture<Void> all = CompletableFuture.completedFuture(null);

  FirstReports(Duration timeout) {
    this.timeout = timeout;
  }

  /** Takes the processes that are up, each with whether it has reported or need not. */
  void update(Map<UniqueAddress, Boolean> up) {
    reports.keySet().retainAll(up.keySet());
    up.forEach(
        (process, hasReported) -> {
          CompletableFuture<Void> report = reports.computeIfAbsent(process, any -> expect());
          if (hasReported) {
            report.complete(null);
          }
        });
    all = CompletableFuture.allOf(reports.values().toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<Void> expect() {
    return new CompletableFuture<Void>()
        .completeOnTimeout(null, timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  CompletableFuture<Void> all() {
    return all;
  }
}
