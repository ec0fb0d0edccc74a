package dev.ringo.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ringo.forms.Form;
import dev.ringo.httpclient.GatewayRequest;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.testkit.harness.GatewayClient;
import dev.ringo.testkit.harness.NodeSpec;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.ProcessNode;
import dev.ringo.testkit.history.DomainChecker;
import dev.ringo.testkit.history.DomainHistory;
import dev.ringo.testkit.history.DomainHistory.Outcome;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A full disk, simulated by a limit for the size of files (setrlimit, RLIMIT_FSIZE). */
@Tag("system")
final class DiskFullIT {

  private static final Duration AWAIT_TIMEOUT = Duration.ofMinutes(10);
  private static final Duration SHORT = Duration.ofSeconds(5);
  private static final int LARGEST_FILE = 300_000;
  private static final String VALUE = "v".repeat(50_000);
  private static final DomainName EVENTS = DomainName.of("events");

  @TempDir private Path data;

  private final DomainHistory full = new DomainHistory();
  private final DomainHistory other = new DomainHistory();

  @Test
  void aDomainWithoutSpaceIsPausedAloneAndRecovers() throws Exception {
    NodeSpec spec = NodeSpec.SMALL.withData(data);
    try (ProcessHarness cluster = ProcessHarness.onLoopback(Path.of("target", "disk-full"))) {
      ProcessNode node = cluster.start(spec);
      GatewayClient fills = GatewayClient.of(cluster, "full", full, SHORT);
      GatewayClient continues = GatewayClient.of(cluster, "other", other, AWAIT_TIMEOUT);
      GatewayClient patient = GatewayClient.of(cluster, "full", full, AWAIT_TIMEOUT);
      patient.create();
      continues.create();
      assertThat(patient.put("key", "before")).isEqualTo(Outcome.STORED);

      limitFiles(node, Integer.toString(LARGEST_FILE));
      int stored = 0;
      // A put that is only slow has no reply either.
      while (fills.put("key", stored + VALUE) == Outcome.STORED || diskErrorOf(node).isEmpty()) {
        stored++;
        assertThat(stored).isLessThan(LARGEST_FILE / VALUE.length());
      }
      assertThat(continues.put("key", "while the other one is full")).isEqualTo(Outcome.STORED);
      assertThat(patient.get("key")).isPresent();
      assertThat(node.log()).contains("could not be written");
      assertThat(diskErrorOf(node)).contains("could not be written", "data");

      limitFiles(node, "unlimited");
      assertThat(patient.put("key", "after")).isEqualTo(Outcome.STORED);
      assertThat(patient.get("key").orElseThrow()).contains("before", "after");
      assertThat(diskErrorOf(node)).isEmpty();

      node.kill();
      cluster.start(spec.withId(node.id()));
      assertThat(patient.get("key").orElseThrow()).contains("before", "after");
      assertThat(continues.get("key")).isPresent();
      assertThat(DomainChecker.check(full).violations()).isEmpty();
      assertThat(DomainChecker.check(other).violations()).isEmpty();
    }
  }

  /** The disk is a 200 MiB in-memory file system, filled by an unrelated file. */
  @Test
  @Tag("nightly")
  void aNodeWithAFullDiskStartsReadOnlyAndAcceptsWritesOnceSpaceIsFreed() throws Exception {
    String directory = data.toString();
    assumeTrue(
        run("mount", "-t", "tmpfs", "-o", "size=200m", "ringo-test", directory),
        "a file system can be mounted");
    NodeSpec spec =
        NodeSpec.SMALL
            .withData(data)
            .withSettings(
                Form.COMPRESSED.settings(
                    "ringo.store.min-free-space=64MiB",
                    "ringo.value.max=8MiB",
                    "ringo.domain.chunk-size=200KiB"));
    try (ProcessHarness cluster = ProcessHarness.onLoopback(Path.of("target", "disk-reserve"))) {
      ProcessNode node = cluster.start(spec);
      GatewayClient client = GatewayClient.of(cluster, "other", other, SHORT);
      GatewayClient patient = GatewayClient.of(cluster, "other", other, AWAIT_TIMEOUT);
      patient.create();
      assertThat(patient.put("key", "before")).isEqualTo(Outcome.STORED);
      GatewayClient events = GatewayClient.of(cluster, EVENTS.toString(), full, AWAIT_TIMEOUT);
      events.create();
      setCompression(node, "off");
      for (int i = 0; i < 6; i++) {
        assertThat(events.put("key", i + VALUE)).isEqualTo(Outcome.STORED);
      }
      Form.PLAIN.awaitClosed(EVENTS, data);

      Path filler = data.resolve("filler");
      long free = Files.getFileStore(data).getUsableSpace();
      Files.write(filler, new byte[(int) (free - (40 << 20))]);
      AtomicInteger puts = new AtomicInteger();
      Awaitility.await("no values to be taken")
          .atMost(AWAIT_TIMEOUT)
          .until(
              () ->
                  client.put("full", "x" + puts.incrementAndGet()) != Outcome.STORED
                      && !diskErrorOf(node).isEmpty());
      assertThat(diskErrorOf(node)).contains("ringo.store.min-free-space");

      node.kill();
      ProcessNode again = cluster.start(spec.withId(node.id()));
      assertThat(patient.get("key").orElseThrow()).contains("before");
      assertThat(diskErrorOf(again)).contains("ringo.store.min-free-space");

      assertThatThrownBy(() -> Files.write(filler, new byte[64 << 20], StandardOpenOption.APPEND))
          .hasMessageContaining("No space");
      assertThatTheMetadataLogContinues(again);
      setCompression(again, "on");
      Awaitility.await("the pause")
          .atMost(AWAIT_TIMEOUT)
          .untilAsserted(
              () -> assertThat(compressionJob(again).toString()).contains("paused", "no space"));
      Form.PLAIN.awaitClosed(EVENTS, data);

      Files.delete(filler);
      assertThat(patient.put("key", "after")).isEqualTo(Outcome.STORED);
      Awaitility.await().atMost(AWAIT_TIMEOUT).until(() -> diskErrorOf(again).isEmpty());
      Form.COMPRESSED.awaitClosed(EVENTS, data);
      assertThat(events.get("key").orElseThrow()).hasSize(6);
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .until(() -> compressionJob(again).path("failed").asInt(1) == 0);
    } finally {
      assertThat(run("umount", "-l", directory)).isTrue();
    }
  }

  /** As after an upgrade from a version that reserved none. */
  @Test
  @Tag("nightly")
  void aNodeWithoutAnyInodesStartsAndDeletesADomainOnceItHasAFew() throws Exception {
    String directory = data.toString();
    assumeTrue(
        run("mount", "-t", "tmpfs", "-o", "size=2g,nr_inodes=1000", "ringo-test", directory),
        "a file system can be mounted");
    NodeSpec spec = NodeSpec.SMALL.withData(data);
    try (ProcessHarness cluster = ProcessHarness.onLoopback(Path.of("target", "disk-inodes"))) {
      ProcessNode node = cluster.start(spec);
      GatewayClient client = GatewayClient.of(cluster, "other", other, Duration.ofMinutes(1));
      client.create();
      assertThat(client.put("key", "before")).isEqualTo(Outcome.STORED);
      node.kill();
      Path own = data.resolve(node.id().toString());
      Path filler = Files.move(own.resolve("inode-reserve"), data.resolve("filler"));
      assertThatThrownBy(
              () -> {
                while (true) {
                  Files.createTempFile(filler, "", "");
                }
              })
          .hasMessageContaining("No space");

      ProcessNode again = cluster.start(spec.withId(node.id()));
      assertThat(client.get("key").orElseThrow()).contains("before");
      assertThat(diskErrorOf(again)).contains("out of inodes");
      HttpRequest delete =
          HttpRequest.newBuilder(again.gateway().resolve("/mon/data/other")).DELETE().build();
      assertThat(
              HttpClient.newHttpClient()
                  .send(delete, HttpResponse.BodyHandlers.discarding())
                  .statusCode())
          .isEqualTo(200);
      for (int file = 0; file < 10; file++) {
        Files.delete(filler.resolve(Integer.toString(file)));
      }
      Path replica = own.resolve(ChunkId.of(0, DomainName.of("other")).directoryName());
      Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> Files.notExists(replica));
    } finally {
      assertThat(run("umount", "-l", directory)).isTrue();
    }
  }

  /** The first node attracts all replicas, and has space for small values only. */
  @Test
  @Tag("nightly")
  void largeValuesGoToAnotherNodeIfTheyNoLongerFit(@TempDir Path spacious) throws Exception {
    String directory = data.toString();
    assumeTrue(
        run("mount", "-t", "tmpfs", "-o", "size=68m", "ringo-test", directory),
        "a file system can be mounted");
    String[] settings = {
      "ringo.store.min-free-space=62MiB",
      "ringo.store.capacity=500000TB",
      "ringo.journal.commit-log-size=1MiB"
    };
    try (ProcessHarness cluster = ProcessHarness.onLoopback(Path.of("target", "disk-headroom"))) {
      cluster.start(NodeSpec.SMALL.withData(data).withSettings(settings));
      ProcessNode second = cluster.start(NodeSpec.SMALL.withData(spacious));
      GatewayClient client =
          new GatewayClient(() -> List.of(second.gateway()), "other", other, Duration.ofMinutes(1));
      client.create("replicas=1");
      AtomicInteger puts = new AtomicInteger();
      Awaitility.await("a large value to be stored")
          .atMost(Duration.ofMinutes(2))
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofSeconds(1))
          .until(
              () -> client.put("key", puts.incrementAndGet() + VALUE.repeat(50)),
              Outcome.STORED::equals);
    } finally {
      assertThat(run("umount", "-l", directory)).isTrue();
    }
  }

  /** Commits enough records for a snapshot. */
  private static void assertThatTheMetadataLogContinues(ProcessNode node) throws Exception {
    HttpClient http = HttpClient.newHttpClient();
    for (int days = 1; days <= 200; days++) {
      URI change = node.gateway().resolve("/mon/retention/other?keep=" + days + "d");
      HttpRequest request =
          HttpRequest.newBuilder(change).POST(HttpRequest.BodyPublishers.noBody()).build();
      assertThat(http.send(request, HttpResponse.BodyHandlers.ofString()).body())
          .contains(days + "d");
    }
  }

  private static void setCompression(ProcessNode node, String setting) throws IOException {
    node.send(GatewayRequest.of("POST", "/mon/compression/" + EVENTS + "?compression=" + setting));
  }

  private static JsonNode compressionJob(ProcessNode node) throws IOException {
    for (JsonNode job : node.get("/mon/ring/jobs").path("jobs")) {
      if (job.path("name").asText().equals("compression")) {
        return job;
      }
    }
    throw new AssertionError("the node has no job compression");
  }

  private static boolean run(String... command) throws Exception {
    return new ProcessBuilder(command).inheritIO().start().waitFor() == 0;
  }

  private static String diskErrorOf(ProcessNode node) throws Exception {
    return node.get("/mon/ring/nodes?detail").get(0).get("disk_error").asText();
  }

  private static void limitFiles(ProcessNode node, String bytes) throws Exception {
    String pid = Long.toString(node.pid());
    int exitCode =
        new ProcessBuilder(List.of("prlimit", "--pid", pid, "--fsize=" + bytes + ":unlimited"))
            .inheritIO()
            .start()
            .waitFor();
    if (exitCode != 0) {
      throw new IOException("prlimit ended with " + exitCode);
    }
  }
}
