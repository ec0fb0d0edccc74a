package dev.ringo.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ringo.forms.Form;
import dev.ringo.forms.StoredBytes;
import dev.ringo.node.Main;
import dev.ringo.ring.DomainName;
import dev.ringo.testkit.harness.GatewayClient;
import dev.ringo.testkit.harness.NodeSpec;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.ProcessNode;
import dev.ringo.testkit.history.DomainHistory;
import dev.ringo.testkit.history.DomainHistory.Outcome;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Keys that are erased while a node is away, and while one is killed. The remaining entries can
 * still be proven.
 */
@Tag("system")
@Tag(Form.TAG)
final class ErasureIT {

  private static final Form FORM = Form.byDefault(Form.PLAIN);
  private static final Duration AWAIT_TIMEOUT = Duration.ofMinutes(10);
  private static final int KEYS = 20;
  private static final int BLOB = 400_000;
  private static final String SECRET = "the secret of ";
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  @TempDir private Path directory;

  private final DomainHistory history = new DomainHistory();
  private final Random random = new Random();

  @Test
  void anErasedKeyLeavesNoTraceOnAnyNode() throws Exception {
    eraseAndKill(1);
  }

  @Test
  @Tag("nightly")
  void anErasedKeyLeavesNoTraceWheneverANodeIsKilled() throws Exception {
    eraseAndKill(4);
  }

  /** Kills a node before the erasure of the first round, and during those of the others. */
  private void eraseAndKill(int rounds) throws Exception {
    NodeSpec spec =
        NodeSpec.SMALL
            .withData(directory)
            .withSettings(FORM.settings("ringo.domain.chunk-size=200KiB"));
    try (ProcessHarness cluster = ProcessHarness.onLoopback(Path.of("target", "erasure"))) {
      cluster.start(3, spec);
      GatewayClient client = GatewayClient.of(cluster, "people", history, AWAIT_TIMEOUT);
      client.create();
      for (int round = 0; round < rounds; round++) {
        String person = "person-" + round + "@example.com";
        put(client, cluster.nodes(), person, round);
        Path before = proof(cluster.nodes().get(0), "");
        // The replicas of the last victim have to be in sync before another node is killed.
        cluster.awaitHealthy();
        FORM.awaitClosed(DomainName.of("people"), directory);
        assertThat(StoredBytes.filesWith(directory, SECRET + round))
            .anyMatch(it -> it.endsWith("data"));
        ProcessNode victim = cluster.nodes().get(random.nextInt(3));
        ProcessNode gateway =
            cluster.nodes().stream().filter(node -> node != victim).findAny().orElseThrow();
        CompletableFuture<HttpResponse<String>> erasure;
        if (round == 0) {
          victim.kill();
          erasure = erase(gateway, person);
        } else {
          erasure = erase(gateway, person);
          TimeUnit.MILLISECONDS.sleep(random.nextInt(1000));
          victim.kill();
        }
        assertThat(erasure.get(AWAIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS).statusCode())
            .isBetween(200, 202);
        ProcessNode back = cluster.start(spec.withId(victim.id()));
        Awaitility.await("all nodes have erased " + person)
            .atMost(AWAIT_TIMEOUT)
            .ignoreExceptions()
            .until(() -> newestErasure(back).path("done").size() == 3);

        assertThat(StoredBytes.filesWith(directory, SECRET + round)).isEmpty();
        assertThat(StoredBytes.filesWith(directory, person)).isEmpty();
        assertThat(client.peek(person, "")).contains(List.of());
        Path after = proof(back, earlierIn(before));
        assertThat(check(after, "--since", before.toString())).isZero();
        for (int key = 0; key < KEYS; key++) {
          assertThat(client.get("key" + key).orElseThrow()).hasSize(round + 1);
        }
      }
      String value = client.get("key1").orElseThrow().get(0);
      Path file = Files.writeString(directory.resolve("value"), value);
      assertThat(check(proof(cluster.nodes().get(0), "/key1"), file.toString())).isZero();
      assertThat(client.put("person-0@example.com", "new")).isEqualTo(Outcome.STORED);
      assertThat(client.peek("person-0@example.com", "")).contains(List.of("new"));
    }
  }

  /** Fetches a proof once the roots of all closed chunks are recorded. */
  private static Path proof(ProcessNode node, String what) throws IOException {
    Path file = Files.createTempFile(Path.of("target"), "proof", "");
    file.toFile().deleteOnExit();
    URI uri = node.gateway().resolve("/mon/proofs/people" + what);
    Awaitility.await("the proof " + uri)
        .atMost(AWAIT_TIMEOUT)
        .ignoreExceptions()
        .until(
            () ->
                HTTP.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofFile(file))
                        .statusCode()
                    == 200);
    return file;
  }

  /** Returns the query for a proof that the domain still has all entries of an earlier proof. */
  private static String earlierIn(Path proof) throws IOException {
    JsonNode log = new ObjectMapper().readTree(proof.toFile()).at("/signed/state/log");
    return "?chunk=%s&entries=%s".formatted(log.get("chunk"), log.get("entries"));
  }

  private static int check(Path proof, String... more) {
    String[] arguments =
        Stream.concat(Stream.of("check-proof", proof.toString()), Stream.of(more))
            .toArray(String[]::new);
    return Main.ringo(arguments).execute(arguments);
  }

  /** Puts values into several chunks, some of them into separate files. */
  private static void put(GatewayClient client, List<ProcessNode> nodes, String person, int round)
      throws Exception {
    for (int key = 0; key < KEYS; key++) {
      String value = "value " + round + " of " + key + " ".repeat(10_000);
      assertThat(client.put("key" + key, value)).isEqualTo(Outcome.STORED);
      if (key % 4 == 0) {
        String secret = key + SECRET + round;
        String all = key % 8 == 0 ? secret : secret.repeat(BLOB / secret.length());
        putInOneAttempt(nodes.get(key % nodes.size()), person, all);
      }
    }
  }

  /** Puts without a short timeout: a node keeps the file of a put that timed out for an hour. */
  private static void putInOneAttempt(ProcessNode node, String key, String value) throws Exception {
    HttpRequest request = to(node, key).POST(BodyPublishers.ofString(value)).build();
    assertThat(HTTP.send(request, BodyHandlers.ofString()).body()).startsWith("[\"ok\"");
  }

  private static HttpRequest.Builder to(ProcessNode node, String key) {
    return HttpRequest.newBuilder(
        node.gateway().resolve("/mon/data/people/" + key + "?timeout=60000"));
  }

  private static CompletableFuture<HttpResponse<String>> erase(ProcessNode node, String key) {
    return HTTP.sendAsync(to(node, key).DELETE().build(), BodyHandlers.ofString());
  }

  private static JsonNode newestErasure(ProcessNode node) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(node.gateway().resolve("/mon/erasures"))
            .timeout(AWAIT_TIMEOUT)
            .build();
    String lines = HTTP.send(request, BodyHandlers.ofString()).body();
    return new ObjectMapper().readTree(lines.lines().findFirst().orElseThrow());
  }
}
