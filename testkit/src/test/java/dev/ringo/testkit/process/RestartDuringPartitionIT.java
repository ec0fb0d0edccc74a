package dev.ringo.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.ringo.testkit.harness.NodeSpec;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.ProcessNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The first node of a cluster in memory restarts while it is isolated. It knows only the addresses
 * of the others, and must not begin a cluster of its own.
 */
@Tag("nightly")
final class RestartDuringPartitionIT {

  private static final Duration LIMIT = Duration.ofMinutes(10);

  private final HttpClient http = HttpClient.newHttpClient();

  @Test
  void theFirstNodeFindsTheOthersWhenThePartitionHeals() throws Exception {
    try (ProcessHarness harness =
        ProcessHarness.inNamespaces(Path.of("target", "restart-in-cut"))) {
      assumeTrue(harness.canPartition(), "support for network partitions");
      List<ProcessNode> nodes = harness.start(3, NodeSpec.SMALL);
      URI other = nodes.get(1).gateway();
      // On a busy machine, a new node may be removed once, and join again.
      Awaitility.await("a domain")
          .atMost(LIMIT)
          .ignoreExceptionsInstanceOf(IOException.class)
          .untilAsserted(
              () ->
                  assertThat(post(other, "/mon/data/r?create&nrepl=2&timeout=60000", ""))
                      .contains("ok"));
      assertThat(post(other, "/mon/data/r/before?timeout=60000", "1")).contains("ok");

      ProcessNode first = nodes.get(0);
      harness.partition(List.of(first), nodes.subList(1, 3));
      first.kill();
      ProcessNode again = harness.launch(NodeSpec.SMALL.withId(first.id()).asFirst());
      Awaitility.await()
          .atMost(LIMIT)
          .until(() -> again.log().contains("whether a cluster exists"));
      Awaitility.await()
          .atMost(LIMIT)
          .until(
              () ->
                  nodes.get(1).log().contains("Removing")
                      || nodes.get(2).log().contains("Removing"));
      assertThat(post(other, "/mon/data/alone?create&nrepl=2&timeout=60000", "")).contains("ok");
      assertThat(post(other, "/mon/data/alone/k?timeout=60000", "2")).contains("ok");

      harness.heal();
      for (ProcessNode node : List.of(again, nodes.get(1), nodes.get(2))) {
        Awaitility.await("one cluster with all values")
            .atMost(LIMIT)
            // The gateway of a node is closed while the node joins again.
            .ignoreExceptionsInstanceOf(IOException.class)
            .untilAsserted(
                () -> {
                  assertThat(get(node.gateway(), "/mon/data/r/before")).isEqualTo("1 ok 1");
                  assertThat(get(node.gateway(), "/mon/data/alone/k")).isEqualTo("1 ok 2");
                });
      }
      // The two others are a majority, unless the process that was killed first still counts.
      nodes.get(1).kill();
      for (ProcessNode node : List.of(again, nodes.get(2))) {
        Awaitility.await("a new domain without the lost node")
            .atMost(LIMIT)
            .ignoreExceptionsInstanceOf(IOException.class)
            .untilAsserted(
                () -> {
                  String domain = "/mon/data/" + System.nanoTime();
                  assertThat(post(node.gateway(), domain + "?create&nrepl=1&timeout=5000", ""))
                      .contains("ok");
                });
      }
    }
  }

  private String post(URI gateway, String path, String value) throws Exception {
    return send(
        HttpRequest.newBuilder(gateway.resolve(path)).POST(BodyPublishers.ofString(value)).build());
  }

  private String get(URI gateway, String path) throws Exception {
    return send(HttpRequest.newBuilder(gateway.resolve(path)).build());
  }

  private String send(HttpRequest request) throws Exception {
    return http.send(request, BodyHandlers.ofString()).body();
  }
}
