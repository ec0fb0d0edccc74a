package dev.ringo.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.Address;
import akka.cluster.UniqueAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class FirstReportsTest {

  private static final UniqueAddress PROCESS =
      new UniqueAddress(new Address("akka", "ringo", "localhost", 1), 1L);

  @Test
  void aProcessIsAwaitedOnlyOnce() {
    FirstReports reports = new FirstReports(Duration.ofHours(1));
    reports.update(Map.of(PROCESS, false));
    CompletableFuture<Void> waiting = reports.all();
    assertThat(waiting).isNotDone();
    reports.update(Map.of(PROCESS, true));
    assertThat(waiting).isCompleted();
    reports.update(Map.of(PROCESS, false));
    assertThat(reports.all()).isCompleted();
  }

  @Test
  void aSilentProcessDoesNotStopReads() {
    FirstReports reports = new FirstReports(Duration.ofMillis(1));
    reports.update(Map.of(PROCESS, false));
    assertThat(reports.all()).succeedsWithin(Duration.ofMinutes(1));
  }
}
