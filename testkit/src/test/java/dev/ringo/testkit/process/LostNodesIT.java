package dev.ringo.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.client.RingoClient;
import dev.ringo.metadata.view.MissingNode;
import dev.ringo.monitoring.ClusterHealth;
import dev.ringo.node.Main;
import dev.ringo.node.failure.ExitCode;
import dev.ringo.ring.NodeId;
import dev.ringo.testkit.harness.ApplicationMember;
import dev.ringo.testkit.harness.NodeSpec;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.ProcessNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Simultaneous loss of at least half of the nodes. The others behave as the reliability page
 * describes in "When nodes are lost".
 */
@Tag("system")
final class LostNodesIT {

  private static final Duration LIMIT = Duration.ofMinutes(10);

  private final HttpClient http = HttpClient.newHttpClient();

  @TempDir private Path data;

  @Test
  @Tag("nightly")
  void twoOfFiveWaitForUnresponsiveNodesAndRefuseThemOnceTheyAreForgotten() throws Exception {
    try (ProcessHarness harness = ProcessHarness.onLoopback(Path.of("target", "three-of-five"))) {
      List<ProcessNode> nodes = harness.start(5, NodeSpec.SMALL);
      List<ProcessNode> lost = nodes.subList(0, 3);
      ProcessNode left = nodes.get(4);
      create(left, 4);
      awaitPut(left, "before");
      awaitStatus(left, 0, "ok");

      lost.forEach(ProcessNode::stop);
      awaitStatus(left, 1, "2 of 5 answer");
      // The value may still be stored later.
      assertThat(put(left, "unsure")).isNotEqualTo(200);
      // The get waits for the replicas until its timeout.
      assertThat(get(left, "never-put?timeout=3000")).contains("\"unavailable\"");

      // Nodes count as missing later than they stop answering.
      Awaitility.await()
          .atMost(LIMIT)
          .untilAsserted(() -> assertThat(forget(lost, left)).contains("may lose its last writes"));
      assertThat(forget(lost, left, "--yes")).contains("The cluster continues without them.");
      awaitPut(left, "alone");
      assertThat(get(left, "before")).isEqualTo("6 ok before");

      lost.forEach(ProcessNode::resume);
      for (ProcessNode node : lost) {
        assertThat(node.awaitExit(LIMIT)).isEqualTo(ExitCode.FAILED);
        assertThat(node.log()).contains("an operator has forgotten this node");
      }

      awaitPut(left, "after");
      assertThat(get(left, "before")).isEqualTo("6 ok before");
      assertThat(get(nodes.get(3), "alone")).isEqualTo("5 ok alone");
    }
  }

  @Test
  void ofTwoNodesOnlyTheVoterContinuesAlone() throws Exception {
    try (ProcessHarness harness = ProcessHarness.onLoopback(Path.of("target", "one-of-two"))) {
      NodeSpec onDisk = NodeSpec.SMALL.withData(data);
      List<ProcessNode> nodes = harness.start(2, onDisk);
      ProcessNode voter = nodes.get(0);
      create(voter, 1);
      awaitPut(voter, "before");
      awaitStatus(voter, 0, "ok");

      nodes.get(1).kill();
      awaitPut(voter, "alone");
      ProcessNode other = harness.start(onDisk.withId(nodes.get(1).id()));
      awaitStatus(voter, 0, "ok");
      assertThat(get(other, "alone")).isEqualTo("5 ok alone");

      voter.stop();
      awaitStatus(other, 1, "1 of 2 answer");
      assertThat(put(other, "unsure")).isNotEqualTo(200);
      assertThat(get(other, "before?single")).isEqualTo("before");
      voter.resume();
      awaitPut(other, "resumed");
      awaitStatus(voter, 0, "ok");

      other.stop();
      awaitPut(voter, "again");
      other.resume();
      awaitStatus(other, 0, "ok");
      for (String key : List.of("before", "alone", "resumed", "again")) {
        assertThat(get(other, key)).isEqualTo(key.length() + " ok " + key);
      }
    }
  }

  @Test
  @Tag("nightly")
  void aNodeKilledRightAfterItsStartIsRemoved() throws Exception {
    try (ProcessHarness harness = ProcessHarness.onLoopback(Path.of("target", "early-death"))) {
      List<ProcessNode> nodes = harness.start(3, NodeSpec.SMALL);
      nodes.get(0).kill();
      // The others continue only if they were voters by the time they were ready.
      Awaitility.await("a domain")
          .atMost(LIMIT)
          .until(() -> post(nodes.get(1), "/mon/data/f?create&nrepl=1", "").statusCode() == 200);
    }
  }

  @Test
  @Tag("nightly")
  void anApplicationWithoutReplicasKnowsTheMissingNodesAndForgetsThem() throws Exception {
    try (ProcessHarness harness = ProcessHarness.onLoopback(Path.of("target", "application"))) {
      List<ProcessNode> nodes = harness.start(3, NodeSpec.SMALL);
      try (ApplicationMember application = ApplicationMember.join(harness.joining())) {
        RingoClient client = application.client();
        awaitMissing(client, 3);
        nodes.get(2).terminate();
        awaitMissing(client, 2);

        // The leader has remained as the only voter.
        NodeId leader =
            Awaitility.await("one voter")
                .atMost(LIMIT)
                .until(
                    () ->
                        client
                            .health(Duration.ofSeconds(5))
                            .toCompletableFuture()
                            .join()
                            .metadata(),
                    it -> it.voters() == 1 && it.leader().isPresent())
                .leader()
                .orElseThrow()
                .id();
        int voter = nodes.get(0).id().equals(leader) ? 0 : 1;
        nodes.get(voter).stop();
        String silent = "ringo-" + leader + "@127.0.0.1";
        awaitMissing(client, 2, silent);
        assertThat(client.forget(List.of(silent), LIMIT).toCompletableFuture().join()).isTrue();
        awaitMissing(client, 1);
        create(nodes.get(1 - voter), 1);
      }
    }
  }

  /** Waits until a client reports the given node count and missing nodes. */
  private static void awaitMissing(RingoClient client, int nodes, String... missing) {
    Awaitility.await("missing nodes")
        .atMost(LIMIT)
        .untilAsserted(
            () -> {
              ClusterHealth health =
                  client.health(Duration.ofSeconds(5)).toCompletableFuture().join();
              assertThat(health.nodes()).isEqualTo(nodes);
              assertThat(health.missingNodes())
                  .extracting(MissingNode::name)
                  .containsExactly(missing);
            });
  }

  private static String forget(List<ProcessNode> lost, ProcessNode left, String... options) {
    Stream<String> names = lost.stream().map(node -> "ringo-" + node.id() + "@127.0.0.1");
    return ringo(
        List.of(options).contains("--yes") ? 0 : 1,
        Stream.of(
                Stream.of("forget", "--url", left.gateway().toString()), names, Stream.of(options))
            .flatMap(words -> words)
            .toArray(String[]::new));
  }

  /** Creates a domain. Retries, as on a busy machine a new node may have to join again. */
  private void create(ProcessNode node, int nrepl) {
    Awaitility.await("a domain")
        .atMost(LIMIT)
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(
            () -> {
              HttpResponse<String> answer =
                  post(node, "/mon/data/f?create&timeout=60000&nrepl=" + nrepl, "");
              assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
            });
  }

  private static void awaitStatus(ProcessNode node, int exitCode, String text) {
    Awaitility.await("status: " + text)
        .atMost(LIMIT)
        .until(
            () -> {
              String status = ringo(exitCode, "status", "--url", node.gateway().toString());
              return text.equals("ok") ? status.startsWith(text) : status.contains(text);
            });
  }

  private void awaitPut(ProcessNode node, String key) {
    Awaitility.await("a put of " + key)
        .atMost(LIMIT)
        // A node that continues may remove this one, whose gateway is closed while it joins again.
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> put(node, key) == 200);
  }

  /** Returns the output of a command, or an empty text if it ends with another exit code. */
  private static String ringo(int exitCode, String... arguments) {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    PrintStream out = System.out;
    System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
    try {
      boolean isExpected = Main.ringo(arguments).execute(arguments) == exitCode;
      return isExpected ? printed.toString(StandardCharsets.UTF_8) : "";
    } finally {
      System.setOut(out);
    }
  }

  /** Puts a key as its own value. Repetitions store it only once. */
  private int put(ProcessNode node, String key) throws Exception {
    return post(node, "/mon/data/f/" + key + "?timeout=3000", key).statusCode();
  }

  private HttpResponse<String> post(ProcessNode node, String path, String value) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(at(node, path))
            .header("Idempotency-Key", path)
            .POST(BodyPublishers.ofString(value))
            .build();
    return http.send(request, BodyHandlers.ofString());
  }

  private String get(ProcessNode node, String key) throws Exception {
    HttpRequest request = HttpRequest.newBuilder(at(node, "/mon/data/f/" + key)).build();
    return http.send(request, BodyHandlers.ofString()).body();
  }

  private static URI at(ProcessNode node, String path) {
    return node.gateway().resolve(path);
  }
}
