package dev.ringo.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.testkit.harness.DiskFaults;
import dev.ringo.testkit.harness.GatewayClient;
import dev.ringo.testkit.harness.NodeSpec;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.ProcessNode;
import dev.ringo.testkit.history.DomainChecker;
import dev.ringo.testkit.history.DomainHistory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One of three disks has slow fsyncs: first that of another voter, then the metadata leader's. */
@Tag("system")
final class SlowDiskIT {
  /**
   * Below {@code ringo.replication.max-replica-lag}, so that no single write excludes a replica.
   */
  private static final Duration DELAY = Duration.ofMillis(500);

  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final int PUTS = 50;

  @TempDir private Path data;
  private final DomainHistory history = new DomainHistory();

  @Test
  void aSlowReplicaIsExcludedAndReturns() throws Exception {
    DiskFaults disks = new DiskFaults(data);
    try (ProcessHarness cluster = ProcessHarness.onLoopback(Path.of("target", "slow-disk"))) {
      List<ProcessNode> nodes = cluster.start(3, disks.injectInto(NodeSpec.SMALL.withData(data)));
      GatewayClient client = GatewayClient.of(cluster, "archive", history, LIMIT);
      client.create();
      measure("healthy", client);
      for (boolean isLeader : List.of(false, true)) {
        cluster.awaitHealthy(LIMIT);
        String leader =
            Awaitility.await("a leader")
                .atMost(LIMIT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(
                    () -> nodes.get(0).get("/mon/ring/health").at("/metadata/leader").asText(),
                    it -> !it.isEmpty());
        ProcessNode slow =
            nodes.stream()
                .filter(node -> leader.contains(node.id().toString()) == isLeader)
                .findFirst()
                .orElseThrow();
        Path directory = data.resolve(slow.id().toString());

        disks.delaySyncs(directory, DELAY);
        Awaitility.await("puts that do not wait for the slow disk")
            .atMost(LIMIT)
            .ignoreExceptionsInstanceOf(IOException.class)
            .untilAsserted(
                () -> {
                  assertThat(measure(isLeader ? "slow leader" : "slow voter", client))
                      .isLessThan(DELAY);
                  assertThat(isInSync(slow)).isFalse();
                });
        assertThat(client.get("key")).isPresent();

        disks.heal(directory);
        Awaitility.await("the replica to return")
            .atMost(LIMIT)
            .ignoreExceptionsInstanceOf(IOException.class)
            .until(() -> isInSync(slow));
      }
      assertThat(client.get("key")).isPresent();
      assertThat(DomainChecker.check(history).violations()).isEmpty();
    }
  }

  private static boolean isInSync(ProcessNode node) throws IOException {
    return HeldReplicas.on(node).get(0).required("in_sync").asBoolean();
  }

  /** Prints the latencies of some puts, and returns their median. */
  private Duration measure(String label, GatewayClient client) {
    long[] millis = new long[PUTS];
    for (int i = 0; i < PUTS; i++) {
      long start = System.nanoTime();
      assertThat(client.put("key", "value " + history.size()))
          .isEqualTo(DomainHistory.Outcome.STORED);
      millis[i] = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
    }
    System.out.println(label + ": puts took " + Arrays.toString(millis) + " ms");
    Arrays.sort(millis);
    return Duration.ofMillis(millis[PUTS / 2]);
  }
}
