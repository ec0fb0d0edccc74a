package dev.ringo.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.testkit.harness.GatewayClient;
import dev.ringo.testkit.harness.NodeSpec;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.ProcessNode;
import dev.ringo.testkit.history.DomainChecker;
import dev.ringo.testkit.history.DomainHistory;
import dev.ringo.testkit.history.DomainHistory.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A domain with three replicas in memory that loses all but one, simultaneously or one by one, or
 * gets a node back without its memory. Acknowledged entries stay, and the domain serves again.
 */
@Tag("nightly")
final class LossIT {

  private static final String DOMAIN = "loss";
  private static final int ENTRIES = 200;
  private static final NodeSpec SPEC = NodeSpec.SMALL.withSettings(HeldReplicas.STAY_IN_SYNC);

  /** Allows for a machine under any load. The test prints the actual time. */
  private static final Duration AWAIT_TIMEOUT = Duration.ofMinutes(10);

  private final DomainHistory history = new DomainHistory();
  private int put;

  @Test
  void acknowledgedWritesSurviveWhileOneReplicaRemains() throws Exception {
    try (ProcessHarness cluster = ProcessHarness.onLoopback(Path.of("target", "loss"))) {
      cluster.start(5, SPEC);
      GatewayClient client = GatewayClient.of(cluster, DOMAIN, history, AWAIT_TIMEOUT);
      client.create();
      for (int i = 0; i < ENTRIES; i++) {
        putAndGet(client);
      }

      List<ProcessNode> holders = holders(cluster);
      assertThat(holders.get(0)).isEqualTo(owner(cluster));
      long both = System.nanoTime();
      holders.get(0).kill();
      holders.get(1).kill();
      report("the owner's node and another with a replica killed simultaneously", both, client);
      checkAll(client);
      cluster.start(List.of(again(holders.get(0)), again(holders.get(1))));

      holders(cluster);
      long first = System.nanoTime();
      owner(cluster).kill();
      report("the owner's node killed", first, client);
      Awaitility.await("10 s since the kill")
          .atMost(AWAIT_TIMEOUT)
          .until(() -> System.nanoTime() - first >= TimeUnit.SECONDS.toNanos(10));
      long second = System.nanoTime();
      owner(cluster).kill();
      report("10 s later the next owner's node killed", second, client);
      checkAll(client);

      // The killed nodes still count as two of five voters.
      ProcessNode any = cluster.nodes().get(0);
      any.forget(
          any.get("/mon/ring/health")
              .path("missing_nodes")
              .findValuesAsText("node")
              .toArray(String[]::new));
      Awaitility.await("three voters")
          .atMost(AWAIT_TIMEOUT)
          .until(() -> any.get("/mon/ring/health").path("metadata").path("voters").asInt() == 3);
      for (ProcessNode forgets : holders(cluster)) {
        forgets.kill();
        cluster.start(again(forgets));
        putAndGet(client);
        holders(cluster);
        checkAll(client);
      }
    }
  }

  private static NodeSpec again(ProcessNode node) {
    return SPEC.withId(node.id());
  }

  private void putAndGet(GatewayClient client) {
    put++;
    assertThat(client.put("key" + put % 10, "value " + put)).isEqualTo(Outcome.STORED);
    assertThat(client.get("key" + put % 10).orElseThrow()).contains("value " + put);
  }

  private void report(String what, long killed, GatewayClient client) {
    putAndGet(client);
    System.out.printf(
        Locale.ROOT, "%s: serves %.2f s later%n", what, (System.nanoTime() - killed) / 1e9);
  }

  private void checkAll(GatewayClient client) {
    for (int i = 0; i < 10; i++) {
      assertThat(client.get("key" + i)).isPresent();
    }
    assertThat(DomainChecker.check(history).violations()).isEmpty();
  }

  /** Returns the nodes with in-sync replicas, beginning with the owner's. */
  private List<ProcessNode> holders(ProcessHarness cluster) {
    return Awaitility.await("three complete replicas")
        .atMost(AWAIT_TIMEOUT)
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> HeldReplicas.inSync(cluster, 3), holders -> holders.size() == 3);
  }

  private ProcessNode owner(ProcessHarness cluster) {
    Callable<Optional<ProcessNode>> owner =
        () -> {
          // After a handover, only a request starts the next owner.
          putAndGet(GatewayClient.of(cluster, DOMAIN, history, AWAIT_TIMEOUT));
          return HeldReplicas.in(cluster).entrySet().stream()
              .filter(row -> row.getValue().path("owner").asBoolean())
              .map(Map.Entry::getKey)
              .findFirst();
        };
    return Awaitility.await("a node that reports the owner")
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(1))
        .atMost(AWAIT_TIMEOUT)
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(owner, Optional::isPresent)
        .orElseThrow();
  }
}
