package dev.ringo.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.testkit.harness.FreePorts;
import dev.ringo.testkit.harness.NodeSpec;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.ProcessNode;
import dev.ringo.testkit.harness.SystemCommand;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node names the cause of an operator's mistake. */
@Tag("nightly")
final class DiagnosticsIT {

  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final Path LOGS = Path.of("target", "diagnostics");
  private static final String PATIENT =
      "akka.cluster.failure-detector.acceptable-heartbeat-pause=60s";

  @TempDir private static Path data;
  private static ProcessHarness cluster;
  private static ProcessNode node;

  @BeforeAll
  static void start() {
    cluster = ProcessHarness.onLoopback(LOGS);
    node = cluster.start(NodeSpec.SMALL.withData(data).withSettings(PATIENT));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void aNodeOnAClonedDirectorySaysWhyItIsRefused(@TempDir Path copy) throws Exception {
    node.stop();
    try {
      SystemCommand.run(
          List.of("cp", "-R", data.resolve(node.id().toString()).toString(), copy.toString()), "");
    } finally {
      node.resume();
    }
    Path log = LOGS.resolve("clone.log");
    List<String> start =
        List.of(
            "start",
            "--until-stdin-ends",
            "--data=" + copy,
            "--port=" + FreePorts.choose(1)[0],
            "--http-port=0",
            "--set=" + PATIENT);
    Process clone = NodeSpec.SMALL.program(start).redirectError(log.toFile()).start();
    try {
      Awaitility.await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(log)
                      .content()
                      .contains(
                          "This directory was last used at " + node.cluster(),
                          "the member at " + node.cluster() + " is node " + node.id() + " too",
                          "start with an empty one"));
    } finally {
      clone.destroyForcibly().waitFor();
    }
  }

  @Test
  void theZoneOptionShowsInTheRingAndInAWarning() throws Exception {
    int[] ports = FreePorts.choose(2);
    List<String> start =
        List.of(
            "start",
            "--until-stdin-ends",
            "--in-memory",
            "--port=" + ports[0],
            "--http-port=" + ports[1],
            "--zone=rack-1",
            "--set=ringo.store.zone=overridden");
    URI ring = URI.create("http://127.0.0.1:" + ports[1] + "/mon/ring/");
    Process alone =
        NodeSpec.SMALL.program(start).redirectError(LOGS.resolve("zone.log").toFile()).start();
    try {
      Awaitility.await()
          .atMost(TIMEOUT)
          .ignoreExceptionsInstanceOf(IOException.class)
          .untilAsserted(
              () -> {
                assertThat(read(ring.resolve("nodes?detail"))).contains("\"zone\":\"rack-1\"");
                assertThat(read(ring.resolve("health")))
                    .contains("\"critical_zones\":[\"rack-1\"]");
              });
    } finally {
      alone.destroyForcibly().waitFor();
    }
  }

  private static String read(URI uri) throws IOException {
    try (InputStream body = uri.toURL().openStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void healthNamesALackOfFileDescriptors() throws IOException {
    assertThat(health()).doesNotContain("descriptors");
    String usual = prlimit("--nofile", "--output=SOFT", "--noheadings");
    Awaitility.await()
        .atMost(TIMEOUT)
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(
            () -> {
              // This opens the connection for the next request.
              health();
              prlimit("--nofile=3:");
              try {
                // The first replies come from a cache.
                assertThat(
                        Awaitility.await()
                            .atMost(TIMEOUT)
                            .until(DiagnosticsIT::health, it -> it.contains("descriptors")))
                    .contains("has run out of file descriptors", "ulimit -n")
                    .doesNotContain("Mount point");
              } finally {
                prlimit("--nofile=" + usual + ":");
              }
            });
    Awaitility.await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(health()).doesNotContain("descriptors"));
  }

  private static String health() throws IOException {
    return node.get("/mon/ring/health").toString();
  }

  private static String prlimit(String... options) {
    return SystemCommand.run(
        Stream.concat(Stream.of("prlimit", "--pid=" + node.pid()), Stream.of(options)).toList(),
        "");
  }
}
