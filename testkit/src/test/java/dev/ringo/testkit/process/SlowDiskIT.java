package dev.ringo.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.testkit.harness.DiskFaults;
import dev.ringo.testkit.harness.NodeSpec;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.ProcessNode;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * No request is retried, and the nodes' timeouts exceed that of a request. So one that waits for a
 * held disk, for a stalled replica's exclusion or for a resend fails.
 */
@Tag("system")
final class SlowDiskIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final int DOMAINS = 6;
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @TempDir private Path data;
  private final AtomicInteger keys = new AtomicInteger();

  @Test
  void requestsWaitNeitherForAHeldDiskNorForAPlannedStop() throws Exception {
    holdADiskAndStopTheLeader(false);
  }

  @Test
  @Tag("nightly")
  void requestsWaitNeitherForAHeldDiskNorForARestartOrJoin() throws Exception {
    holdADiskAndStopTheLeader(true);
  }

  private void holdADiskAndStopTheLeader(boolean thenNodesJoin) throws Exception {
    DiskFaults disks = new DiskFaults(data);
    NodeSpec spec =
        disks
            .injectInto(NodeSpec.SMALL.withData(data))
            .withSettings(
                "ringo.domain.chunk-size=100000",
                "ringo.store.stall-timeout=10m",
                "ringo.ring.rebalance-delay=2s",
                "ringo.replication.max-replica-lag=30s",
                "ringo.client.attempt-timeout=30s",
                "ringo.client.failover-attempt-timeout=30s");
    try (ProcessHarness cluster = ProcessHarness.onLoopback(Path.of("target", "slow-disk"))) {
      List<ProcessNode> nodes = cluster.start(3, spec);
      cluster.awaitHealthy(LIMIT);
      for (int domain = 0; domain < DOMAINS; domain++) {
        send(nodes.get(0), "POST", "d" + domain + "?create&", "");
      }
      ProcessNode slow = leaderOf(nodes);
      List<ProcessNode> others = nodes.stream().filter(it -> it != slow).toList();

      disks.hang(data.resolve(slow.id().toString()));
      await()
          .until(
              () ->
                  others
                      .get(0)
                      .get("/mon/ring/health")
                      .path("slow_stores")
                      .toString()
                      .contains(slow.id().toString()));
      for (int domain = 0; domain < DOMAINS; domain++) {
        // The large value fills the chunk.
        putAndGet(others.get(domain % 2), domain, 1_000_000);
        for (ProcessNode gateway : nodes) {
          putAndGet(gateway, domain, 100);
        }
      }
      disks.heal(data.resolve(slow.id().toString()));
      await().until(() -> slow.get("/mon/ring/health").path("state").asText().equals("ok"));

      ProcessNode leader = leaderOf(nodes);
      underLoad(slow, () -> assertThat(leader.terminate()).isZero());
      if (thenNodesJoin) {
        underLoad(
            slow,
            () -> {
              cluster.start(spec.withId(leader.id()));
              cluster.start(spec);
              cluster.awaitHealthy(LIMIT);
              await().during(Duration.ofSeconds(1)).until(() -> isBalanced(slow));
            });
      }
    }
  }

  private void underLoad(ProcessNode gateway, Runnable change) throws Exception {
    ExecutorService clients = Executors.newCachedThreadPool();
    try {
      List<Future<Integer>> running =
          IntStream.range(0, DOMAINS)
              .mapToObj(
                  domain ->
                      clients.submit(
                          () -> {
                            do {
                              putAndGet(gateway, domain, 100);
                            } while (!clients.isShutdown());
                            return domain;
                          }))
              .toList();
      change.run();
      clients.shutdown();
      for (Future<Integer> client : running) {
        putAndGet(gateway, client.get(), 1_000_000);
      }
    } finally {
      clients.shutdownNow();
    }
  }

  private static ConditionFactory await() {
    return Awaitility.await().atMost(LIMIT).ignoreExceptionsInstanceOf(IOException.class);
  }

  private static boolean isBalanced(ProcessNode observer) throws IOException {
    return !observer.get("/mon/ring/nodes?detail").findValuesAsText("shards").contains("0")
        && observer.get("/mon/ring/health").path("misplaced_owners").asInt(-1) == 0;
  }

  private static ProcessNode leaderOf(List<ProcessNode> nodes) throws IOException {
    String leader = nodes.get(0).get("/mon/ring/health").at("/metadata/leader").asText();
    return nodes.stream().filter(it -> leader.contains(it.id().toString())).findAny().orElseThrow();
  }

  private void putAndGet(ProcessNode gateway, int domain, int bytes) throws Exception {
    String path = "d" + domain + "/" + keys.incrementAndGet() + "?";
    String value = path + "x".repeat(bytes);
    assertThat(send(gateway, "POST", path, value)).startsWith("[\"ok\"");
    assertThat(send(gateway, "GET", path + "single&", "")).isEqualTo(value);
  }

  private static String send(ProcessNode gateway, String method, String path, String body)
      throws Exception {
    HttpResponse<String> response =
        HTTP.send(
            HttpRequest.newBuilder(gateway.gateway().resolve("/mon/data/" + path + "timeout=20000"))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .timeout(LIMIT)
                .build(),
            HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode())
        .as("%s %s at %s: %.300s", method, path, gateway, response.body())
        .isEqualTo(200);
    return response.body();
  }
}
