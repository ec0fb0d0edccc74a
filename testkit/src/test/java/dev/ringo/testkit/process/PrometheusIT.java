package dev.ringo.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ringo.testkit.harness.FreePorts;
import dev.ringo.testkit.harness.NodeSpec;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.ProcessNode;
import dev.ringo.testkit.harness.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A real Prometheus with the configuration and the alerts in {@code docs/prometheus}. It notices a
 * node's failure and its recovery. Needs Debian's package {@code prometheus}.
 */
@Tag("nightly")
final class PrometheusIT {

  private static final Path FILES = Path.of("..", "docs", "prometheus");
  private static final String NODE_MISSING = "RingoNodeMissing";
  private static final ConditionFactory EVENTUALLY =
      Awaitility.await().atMost(Duration.ofMinutes(2));

  private final HttpClient http = HttpClient.newHttpClient();
  private final ObjectMapper json = new ObjectMapper();

  @TempDir private Path directory;
  private URI prometheus;

  @Test
  void aNodeFailureRaisesAnAlertThatClearsOnRecovery() throws Exception {
    Programs.assumeInstalled("prometheus");
    try (ProcessHarness cluster = ProcessHarness.onLoopback(Path.of("target", "prometheus"))) {
      NodeSpec spec = NodeSpec.SMALL.withData(directory.resolve("data"));
      List<ProcessNode> nodes = cluster.start(3, spec);
      Process server = startPrometheus(nodes);
      try {
        EVENTUALLY.untilAsserted(() -> assertThat(values("up == 1")).hasSize(3));
        EVENTUALLY.untilAsserted(() -> assertThat(values("ringo_cluster_nodes == 3")).hasSize(3));
        assertThat(firing()).doesNotContain(NODE_MISSING);

        ProcessNode killed = nodes.get(2);
        killed.kill();
        EVENTUALLY.untilAsserted(
            () ->
                assertThat(firing()).contains(NODE_MISSING, "RingoNodeDown", "RingoBackupTooOld"));

        cluster.start(spec.withId(killed.id()));
        EVENTUALLY.untilAsserted(() -> assertThat(firing()).doesNotContain(NODE_MISSING));
      } finally {
        server.destroyForcibly().waitFor();
      }
    }
  }

  @Test
  void theAlertsOfAStandbyFireAndClear() throws Exception {
    Programs.assumeInstalled("prometheus");
    Path output = directory.resolve("promtool.log");
    Process test =
        new ProcessBuilder("promtool", "test", "rules", "src/test/resources/alerts-test.yml")
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      EVENTUALLY.until(() -> !test.isAlive());
      assertThat(test.exitValue()).as(Files.readString(output)).isZero();
    } finally {
      test.destroyForcibly();
    }
  }

  /** Starts Prometheus with these files. Changes only addresses, and times that are too long. */
  private Process startPrometheus(List<ProcessNode> nodes) throws IOException {
    String targets =
        nodes.stream()
            .map(node -> '"' + node.gateway().getAuthority() + '"')
            .collect(Collectors.joining(", "));
    copy(
        "prometheus.yml",
        "interval: 15s",
        "interval: 1s",
        "targets: .*",
        "targets: [" + targets + "]");
    copy("alerts.yml", "for: \\d+[mh]", "for: 1s");
    prometheus = URI.create("http://127.0.0.1:" + FreePorts.choose(1)[0]);
    return new ProcessBuilder(
            "prometheus",
            "--config.file=" + directory.resolve("prometheus.yml"),
            "--storage.tsdb.path=" + directory.resolve("series"),
            "--web.listen-address=" + prometheus.getAuthority())
        .redirectErrorStream(true)
        .redirectOutput(Path.of("target", "prometheus", "prometheus.log").toFile())
        .start();
  }

  private void copy(String name, String... replacements) throws IOException {
    String text = Files.readString(FILES.resolve(name));
    for (int i = 0; i < replacements.length; i += 2) {
      assertThat(text).containsPattern(replacements[i]);
      text = text.replaceAll(replacements[i], replacements[i + 1]);
    }
    Files.writeString(directory.resolve(name), text);
  }

  private List<String> values(String query) {
    return results(
            "/api/v1/query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8), "result")
        .map(series -> series.get("value").get(1).asText())
        .toList();
  }

  private List<String> firing() {
    return results("/api/v1/alerts", "alerts")
        .filter(alert -> alert.get("state").asText().equals("firing"))
        .map(alert -> alert.get("labels").get("alertname").asText())
        .toList();
  }

  private Stream<JsonNode> results(String path, String field) {
    try {
      HttpRequest request =
          HttpRequest.newBuilder(prometheus.resolve(path)).timeout(Duration.ofSeconds(10)).build();
      JsonNode reply = json.readTree(http.send(request, BodyHandlers.ofString()).body());
      return StreamSupport.stream(reply.get("data").get(field).spliterator(), false);
    } catch (IOException notYet) {
      throw new AssertionError("Prometheus does not answer", notYet);
    } catch (InterruptedException e) {
      throw new UncheckedIOException(new IOException(e));
    }
  }
}
