package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.LoggingTestKit;
import dev.ringo.client.RingoClient;
import dev.ringo.embedded.Services;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.CreateResult.Created;
import dev.ringo.model.GetOptions;
import dev.ringo.model.NodeReport;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult.Stored;
import dev.ringo.monitoring.ClusterHealth;
import dev.ringo.monitoring.ClusterHealth.State;
import dev.ringo.monitoring.LoadReport;
import dev.ringo.monitoring.LoadSpan;
import dev.ringo.ring.ChunkSpan;
import dev.ringo.ring.DomainName;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts and sums of all nodes, requested from a node that does not have them itself. */
@Tag("system")
final class StatusClientTest {

  /** Timeout for a node that is not yet known to be missing. */
  private static final Duration ONE_QUERY = Duration.ofSeconds(5);

  private static final DomainName DOMAIN = DomainName.of("d");
  private static final byte[] KEY = "key".getBytes(StandardCharsets.UTF_8);

  private static ClusterHealth awaitHealth(RingoClient client, State state) {
    return Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(() -> await(client.health(ONE_QUERY)), health -> health.state() == state);
  }

  /** Waits until a metric, summed over all nodes, has the expected value. */
  private static void awaitSum(
      RingoClient client, Function<LoadReport, long[]> figure, long wanted) {
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(
            () -> {
              List<NodeReport<LoadReport>> nodes =
                  await(client.load(LoadSpan.SHORT, LoadSpan.SHORT.retained(), ONE_QUERY));
              return nodes.stream()
                  .flatMap(node -> node.report().stream())
                  .mapToLong(report -> Arrays.stream(figure.apply(report)).sum())
                  .sum();
            },
            sum -> sum == wanted);
  }

  /** Waits for a health summary, because nodes cache their reports. */
  private static void awaitSummary(RingoClient client, String wanted) {
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .untilAsserted(
            () -> assertThat(await(client.health(ONE_QUERY)).summary()).startsWith(wanted));
  }

  @Test
  void anyNodeReportsTheLoadAndHealthOfAll() throws Exception {
    try (LocalCluster cluster =
        LocalCluster.start(
            3,
            0,
            Map.of(
                "ringo.replication.replace-after",
                "1 s",
                "akka.actor.testkit.typed.filter-leeway",
                "60 s"))) {
      RingoClient one = cluster.client(0);
      RingoClient other = cluster.client(1);
      assertThat(await(cluster.client(2).health(AWAIT_TIMEOUT)).nodes()).isEqualTo(3);
      assertThat(await(one.create(DOMAIN, CreateOptions.within(AWAIT_TIMEOUT))))
          .isInstanceOf(Created.class);
      for (int i = 0; i < 10; i++) {
        assertThat(await(one.put(DOMAIN, KEY, new byte[7], PutOptions.within(AWAIT_TIMEOUT))))
            .isInstanceOf(Stored.class);
      }
      await(one.get(DOMAIN, KEY, GetOptions.within(AWAIT_TIMEOUT)));
      await(other.get(DOMAIN, KEY, GetOptions.within(AWAIT_TIMEOUT)));
      await(other.put(DomainName.of("none"), KEY, KEY, PutOptions.within(AWAIT_TIMEOUT)));

      awaitSummary(other, "All 3 nodes are up, and 1 chunk is fully replicated.");
      assertThat(await(other.replicasOf(DOMAIN, new ChunkSpan(0, 0), AWAIT_TIMEOUT))).hasSize(3);
      assertThat(await(other.replicasOf(DOMAIN, new ChunkSpan(1, 9), AWAIT_TIMEOUT))).isEmpty();
      awaitSum(other, LoadReport::puts, 10);
      awaitSum(other, LoadReport::gets, 2);
      awaitSum(other, LoadReport::bytesIn, 100);
      awaitSum(other, LoadReport::bytesOut, 140);
      awaitSum(other, LoadReport::errors, 0);

      // Clusters of other tests in this JVM may log the same message about their own nodes.
      String crashed =
          Services.of(cluster.system(2)).member().view().self().orElseThrow().toString();
      ClusterHealth degraded =
          LoggingTestKit.warn("Missing: " + crashed)
              .expect(
                  cluster.system(0),
                  () -> {
                    cluster.crash(2);
                    return awaitHealth(other, State.UNDER_REPLICATED);
                  });
      assertThat(degraded.unavailable()).isZero();
      awaitSummary(
          other,
          "1 chunk is under-replicated: 3 nodes are required, and there are 2."
              + " Missing: ringo-");
    }
  }
}
