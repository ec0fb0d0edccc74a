package dev.ringo.testkit.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.node.failure.ExitCode;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import dev.ringo.testkit.harness.FreePorts;
import dev.ringo.testkit.harness.LoopDisks;
import dev.ringo.testkit.harness.NodeSpec;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.ProcessNode;
import dev.ringo.testkit.stores.RequestSigner;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * All nodes lose power and their unsynced writes, and a majority starts again, if possible without
 * the leader. No operator acts.
 */
@Tag("system")
final class PowerCutIT {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final int BUCKETS = 4;

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final int s3Port = FreePorts.choose(1)[0];
  @TempDir private Path data;
  private LoopDisks disks;

  @BeforeAll
  static void requireLoopDisks(@TempDir Path scratch) throws IOException {
    LoopDisks.whyUnsupported(scratch).ifPresent(Assumptions::abort);
  }

  @BeforeEach
  void prepareDisks() throws IOException {
    disks = new LoopDisks(data);
  }

  @AfterEach
  void unmountDisks() {
    disks.close();
  }

  @Test
  void twoOfThreeServeAtNewAddressesAndRefuseTheThirdOnceItIsForgotten() throws Exception {
    try (ProcessHarness cluster = ProcessHarness.onLoopback(Path.of("target", "power-cut-3"))) {
      NodeSpec off = cutPower(cluster, 3, cluster::changeAddresses).get(0);
      NodeId id = off.id().orElseThrow();
      Map<Path, Long> replicas = replicasOf(id);
      ProcessNode running = cluster.nodes().get(0);
      running.forget("ringo-" + id + "@127.0.0.1");
      send(running.gateway(), "DELETE", "/mon/data/before-0", "");

      ProcessNode returned = cluster.launch(off);

      assertThat(returned.awaitExit(LIMIT)).isEqualTo(ExitCode.FAILED);
      assertThat(returned.log()).contains("an operator has forgotten this node", "ringo salvage");
      // Its start may complete the files from its commit log.
      assertThat(replicas)
          .isNotEmpty()
          .allSatisfy(
              (file, size) -> assertThat(file.toFile().length()).isGreaterThanOrEqualTo(size));
      write(running, "later");

      cluster.nodes().forEach(ProcessNode::kill);
      ProcessNode alone = cluster.launch(off);
      assertThat(alone.awaitExit(LIMIT)).isEqualTo(ExitCode.FAILED);
      assertThat(alone.log()).contains("an operator has forgotten this node");
    }
  }

  @Test
  @Tag("nightly")
  void threeOfFiveServe() throws Exception {
    try (ProcessHarness cluster = ProcessHarness.onLoopback(Path.of("target", "power-cut-5"))) {
      cutPower(cluster, 5, () -> {});
    }
  }

  @Test
  @Tag("nightly")
  void aSingleNodeServesAgain() throws Exception {
    try (ProcessHarness cluster = ProcessHarness.onLoopback(Path.of("target", "power-cut-1"))) {
      cutPower(cluster, 1, () -> {});
    }
  }

  /** Checks that no request fails once the nodes are ready. Returns the nodes that stay off. */
  private List<NodeSpec> cutPower(ProcessHarness cluster, int count, Runnable whileOff)
      throws Exception {
    List<NodeSpec> specs =
        new ArrayList<>(
            Stream.generate(NodeId::random)
                .limit(count)
                .map(NodeSpec.SMALL.withData(data).withSettings(HeldReplicas.STAY_IN_SYNC)::withId)
                .toList());
    int off = count / 2;
    specs.set(
        off,
        specs
            .get(off)
            .withSettings(
                HeldReplicas.STAY_IN_SYNC,
                "ringo.http.s3.port=" + s3Port,
                "ringo.http.timeout.put=60s",
                "ringo.http.timeout.create=60s"));
    specs.forEach(spec -> disks.provide(spec.id().orElseThrow()));
    List<ProcessNode> nodes = cluster.start(specs);
    cluster.awaitHealthy();
    write(nodes.get(off), "before");
    if (off > 0) {
      // The nodes that return must be in sync.
      cluster.awaitHealthy();
    }

    nodes.forEach(ProcessNode::stop);
    nodes.forEach(ProcessNode::kill);
    nodes.forEach(killed -> disks.cutPower(killed.id()));
    whileOff.run();
    ProcessNode node = cluster.start(specs.subList(off, count)).get(0);

    write(node, "after");
    for (int i = 0; i < BUCKETS; i++) {
      assertThat(s3("GET", "/before-" + i + "/object", "")).isEqualTo("before");
      s3("PUT", "/before-" + i + "/second", "after");
      assertThat(s3("GET", "/before-" + i, "")).contains("<Key>object</Key>", "<Key>second</Key>");
    }
    assertThat(s3("GET", "/", "")).contains("before-0", "after-0");
    send(node.gateway(), "POST", "/mon/data/before/key", "after");
    assertThat(send(node.gateway(), "GET", "/mon/data/before/key", ""))
        .isEqualTo("6 ok before5 ok after");
    assertThat(send(node.gateway(), "GET", "/mon/table/before-map/key", "")).isEqualTo("before");
    return specs.subList(0, off);
  }

  /** Creates buckets, a domain and a table, each with a value. */
  private void write(ProcessNode node, String name) throws Exception {
    send(node.gateway(), "POST", "/mon/data/" + name + "?create&timeout=60000", "");
    send(node.gateway(), "POST", "/mon/data/" + name + "/key?timeout=60000", name);
    send(node.gateway(), "POST", "/mon/table/" + name + "-map?create&timeout=60000", "");
    send(node.gateway(), "PUT", "/mon/table/" + name + "-map/key?timeout=60000", name);
    for (int i = 0; i < BUCKETS; i++) {
      s3("PUT", "/" + name + "-" + i, "");
      s3("PUT", "/" + name + "-" + i + "/object", name);
    }
  }

  /** Returns the sizes of a node's data files. */
  private Map<Path, Long> replicasOf(NodeId node) throws IOException {
    try (Stream<Path> files = Files.walk(data.resolve(node.toString()))) {
      return files
          .filter(
              it ->
                  it.endsWith("data")
                      && it.getParent()
                          .getFileName()
                          .toString()
                          .startsWith(ChunkId.DIRECTORY_PREFIX))
          .collect(Collectors.toMap(it -> it, it -> it.toFile().length()));
    }
  }

  private String s3(String method, String path, String body) throws Exception {
    String host = "127.0.0.1:" + s3Port;
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://" + host + path));
    new RequestSigner("key", "secret")
        .headers(method, host, path, body.getBytes(UTF_8))
        .lines()
        .map(line -> line.split(":", 2))
        .forEach(header -> request.header(header[0], header[1]));
    return send(request, method, body);
  }

  private String send(URI gateway, String method, String path, String body) throws Exception {
    return send(HttpRequest.newBuilder(gateway.resolve(path)), method, body);
  }

  private String send(HttpRequest.Builder target, String method, String body) throws Exception {
    HttpRequest request =
        target.timeout(LIMIT).method(method, HttpRequest.BodyPublishers.ofString(body)).build();
    HttpResponse<String> reply = http.send(request, HttpResponse.BodyHandlers.ofString());
    assertThat(reply.statusCode()).as("%s: %s", request, reply.body()).isBetween(200, 299);
    return reply.body();
  }
}
