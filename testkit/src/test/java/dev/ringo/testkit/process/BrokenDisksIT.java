package dev.ringo.testkit.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.testkit.harness.Directories;
import dev.ringo.testkit.harness.DiskFaults;
import dev.ringo.testkit.harness.FreePorts;
import dev.ringo.testkit.harness.GatewayClient;
import dev.ringo.testkit.harness.NodeSpec;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.ProcessNode;
import dev.ringo.testkit.history.DomainChecker;
import dev.ringo.testkit.history.DomainHistory;
import dev.ringo.testkit.history.DomainHistory.Outcome;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The data disks of a cluster of three break, and are repaired or replaced, under load. */
@Tag("system")
final class BrokenDisksIT {

  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String LARGE = "0123456789".repeat(100_000);

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final int[] s3Ports = FreePorts.choose(3);
  private final DomainHistory history = new DomainHistory();
  private final AtomicInteger puts = new AtomicInteger();
  private final List<NodeSpec> specs = new ArrayList<>();
  private final List<ProcessNode> nodes = new ArrayList<>();
  private final List<String> objects = new ArrayList<>();

  @TempDir private Path root;
  private ProcessHarness cluster;
  private DiskFaults faults;
  private GatewayClient client;
  private CompletableFuture<Void> load;
  private volatile boolean isLoadStopped;

  @AfterEach
  void stop() {
    isLoadStopped = true;
    cluster.close();
  }

  @Test
  void twoOfThreeDataDisksBreakAndAreReplaced() throws Exception {
    start(ProcessHarness.onLoopback(Path.of("target", "broken-disks")), true);
    s3(0, "PUT", "/bucket", "");
    writeAndReadObjects(0);

    faults.fail(data(0));
    faults.makeReadOnly(data(1));
    awaitRetired(2, 0);
    assertThat(health(2).path("summary").asText())
        .contains(nodes.get(0).id() + "@127.0.0.1 (its disk returns errors)", "is read-only");
    assertThat(
            send(HttpRequest.newBuilder(nodes.get(0).gateway().resolve("/metrics")), "GET", "")
                .body())
        .contains("ringo_cluster_stores_retired 2");
    writeAndReadObjects(1);

    nodes.get(0).kill();
    nodes.set(0, cluster.start(specs.get(0)));
    awaitRetired(2, 0);
    writeAndReadObjects(0);

    nodes.get(1).kill();
    replaceDisk(0);
    replaceDisk(1);
    nodes.set(1, cluster.start(specs.get(1)));
    cluster.awaitHealthy(LIMIT);

    // Only the new disks are left.
    Files.move(data(2), root.resolve("vanished"));
    awaitRetired(1, 0);
    writeAndReadObjects(2);
    checkHistory();
  }

  @Test
  @Tag("nightly")
  void hangingDisksAreRetiredAndReturnWithTheirReplicas() throws Exception {
    start(ProcessHarness.onLoopback(Path.of("target", "hanging-disks")).encrypted(), true);
    GatewayClient single = GatewayClient.of(cluster, "single", new DomainHistory(), LIMIT);
    single.create("nrepl=0");
    assertThat(single.put("key", "only copy")).isEqualTo(Outcome.STORED);
    String replica = ChunkId.of(0, DomainName.of("single")).directoryName();
    int holder =
        IntStream.range(0, 3)
            .filter(it -> Files.exists(data(it).resolve(replica)))
            .findAny()
            .orElseThrow();
    List<Path> hanging = List.of(data(holder), data((holder + 1) % 3));

    hanging.forEach(faults::hang);
    awaitRetired(2, 0);
    hanging.forEach(faults::heal);
    cluster.awaitHealthy(LIMIT);

    assertThat(single.get("key").orElseThrow()).containsExactly("only copy");
    checkHistory();
  }

  @Test
  @Tag("nightly")
  void aNodeWithItsLogOnTheBrokenDiskStaysOutUntilItHasAnother() throws Exception {
    start(ProcessHarness.onLoopback(Path.of("target", "broken-log")), false);

    faults.fail(data(0));
    awaitRetired(1, 1);
    Awaitility.await("the old store to close")
        .atMost(LIMIT)
        .until(
            () ->
                nodes.get(0).log().contains("still has no working disk: its disk returns errors"));
    replaceDisk(0);
    cluster.awaitHealthy(LIMIT);

    assertThat(cluster.nodes()).isEqualTo(nodes);
    checkHistory();
  }

  @Test
  @Tag("nightly")
  void aStoreIsRetiredWhileItsDiskCannotBeReadOrItsJournalCannotBeOpened() throws Exception {
    start(ProcessHarness.onLoopback(Path.of("target", "unreadable-disk")), true);
    faults.failUncachedReads(data(0));
    awaitRetired(1, 0);

    Path segment = data(0).resolve("commit-0");
    faults.fail(segment);
    faults.heal(data(0));
    Awaitility.await("the journal to fail")
        .atMost(LIMIT)
        .until(
            () ->
                nodes
                    .get(0)
                    .log()
                    .matches("(?s).*its journal cannot be opened.*serves as a gateway.*"));

    faults.heal(segment);
    cluster.awaitHealthy(LIMIT);
    assertThat(cluster.nodes()).isEqualTo(nodes);
    checkHistory();
  }

  private void start(ProcessHarness harness, boolean hasMetadataDisks) throws IOException {
    cluster = harness;
    faults = new DiskFaults(root);
    for (int i = 0; i < 3; i++) {
      specs.add(
          faults
              .injectInto(NodeSpec.SMALL)
              .withId(NodeId.random())
              .withData(root)
              .withSettings(
                  "ringo.metadata.directory="
                      + (hasMetadataDisks ? root.resolve("metadata-" + i) : ""),
                  "ringo.http.s3.port=" + s3Ports[i],
                  HeldReplicas.STAY_IN_SYNC,
                  "ringo.http.timeout.put=60s",
                  "ringo.http.timeout.create=60s",
                  "ringo.store.stall-timeout=5s",
                  "ringo.node.disk-probation=2s"));
    }
    nodes.addAll(cluster.start(specs));
    cluster.awaitHealthy(LIMIT);
    client = GatewayClient.of(cluster, "load", history, LIMIT);
    client.create();
    load = CompletableFuture.runAsync(this::putAndGet, task -> new Thread(task).start());
    awaitPuts();
  }

  private void putAndGet() {
    while (!isLoadStopped) {
      long begin = System.nanoTime();
      String key = "key-" + puts.get() / 100;
      assertThat(client.put(key, "value " + puts)).isEqualTo(Outcome.STORED);
      assertThat(client.get(key).orElseThrow()).contains("value " + puts);
      puts.incrementAndGet();
      Duration took = Duration.ofNanos(System.nanoTime() - begin);
      if (took.toSeconds() > 0) {
        System.out.println("A put and a get took " + took.toMillis() + " ms");
      }
    }
  }

  private void awaitPuts() {
    int before = puts.get();
    Awaitility.await("puts").atMost(LIMIT).until(() -> puts.get() > before + 20 || load.isDone());
    assertThat(load).isNotDone();
  }

  private void checkHistory() {
    isLoadStopped = true;
    load.join();
    for (int i = 0; i <= puts.get() / 100; i++) {
      assertThat(client.get("key-" + i)).isPresent();
    }
    assertThat(DomainChecker.check(history).violations()).isEmpty();
  }

  private Path data(int node) {
    return root.resolve(nodes.get(node).id().toString());
  }

  private void replaceDisk(int node) throws IOException {
    Directories.delete(data(node));
    Files.createDirectory(data(node));
    faults.heal(data(node));
  }

  private JsonNode health(int node) throws IOException {
    return nodes.get(node).get("/mon/ring/health");
  }

  /**
   * Waits until all but the first {@code missing} nodes vote, serve, and report the retired stores.
   */
  private void awaitRetired(int retired, int missing) {
    Awaitility.await()
        .atMost(LIMIT)
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(
            () -> {
              for (int node = missing; node < 3; node++) {
                JsonNode health = health(node);
                assertThat(health.path("retired_stores")).hasSize(retired);
                assertThat(health.path("missing_nodes")).hasSize(missing);
                assertThat(health.path("nodes").asInt()).isEqualTo(3 - retired);
                assertThat(health.path("metadata").path("voters_up").asInt())
                    .isEqualTo(3 - missing);
              }
            });
    awaitPuts();
  }

  /** Puts a large and a multipart object through a node, and reads all objects through it. */
  private void writeAndReadObjects(int node) throws Exception {
    String whole = "/bucket/whole-" + objects.size();
    String parts = "/bucket/parts-" + objects.size();
    objects.addAll(List.of(whole, parts));
    s3(node, "PUT", whole, LARGE);
    String upload =
        "uploadId=" + s3(node, "POST", parts + "?uploads=", "").body().split("</?UploadId>", -1)[1];
    String tag =
        s3(node, "PUT", parts + "?partNumber=1&" + upload, LARGE)
            .headers()
            .firstValue("ETag")
            .orElseThrow();
    s3(
        node,
        "POST",
        parts + "?" + upload,
        "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>"
            + tag
            + "</ETag></Part></CompleteMultipartUpload>");
    for (String object : objects) {
      assertThat(s3(node, "GET", object, "").body()).isEqualTo(LARGE);
    }
    assertThat(s3(node, "GET", "/bucket", "").body().split("<Key>", -1))
        .hasSize(objects.size() + 1);
  }

  private HttpResponse<String> s3(int node, String method, String path, String body)
      throws Exception {
    String host = "127.0.0.1:" + s3Ports[node];
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://" + host + path));
    new RequestSigner("key", "secret")
        .headers(method, host, path, body.getBytes(UTF_8))
        .lines()
        .map(line -> line.split(":", 2))
        .forEach(header -> request.header(header[0], header[1]));
    return send(request, method, body);
  }

  private HttpResponse<String> send(HttpRequest.Builder target, String method, String body)
      throws Exception {
    HttpRequest request =
        target.timeout(LIMIT).method(method, HttpRequest.BodyPublishers.ofString(body)).build();
    HttpResponse<String> reply = http.send(request, HttpResponse.BodyHandlers.ofString());
    assertThat(reply.statusCode()).as("%s: %s", request, reply.body()).isEqualTo(200);
    return reply;
  }
}
