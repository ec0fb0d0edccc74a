package dev.ringo.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.file.ChunkFile;
import dev.ringo.forms.FileDamage;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.testkit.harness.GatewayClient;
import dev.ringo.testkit.harness.NodeSpec;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.ProcessNode;
import dev.ringo.testkit.history.DomainChecker;
import dev.ringo.testkit.history.DomainHistory;
import dev.ringo.testkit.history.DomainHistory.Outcome;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes whose directories were lost, copied, or are in use. */
@Tag("system")
final class DirectoriesIT {

  private static final Duration AWAIT_TIMEOUT = Duration.ofMinutes(10);
  private static final int KEYS = 20;

  @TempDir private Path data;
  @TempDir private Path other;

  private final DomainHistory history = new DomainHistory();

  @Test
  @Tag("nightly")
  void aWipedDirectoryIsRebuiltWithoutDataLoss() throws Exception {
    NodeSpec spec = NodeSpec.SMALL.withData(data);
    try (ProcessHarness cluster = ProcessHarness.onLoopback(Path.of("target", "emptied"))) {
      List<ProcessNode> nodes = cluster.start(3, spec);
      GatewayClient client = GatewayClient.of(cluster, "archive", history, AWAIT_TIMEOUT);
      client.create();
      putAll(client);

      nodes.get(1).kill();
      empty(data.resolve(nodes.get(1).id().toString()));
      putAll(client);
      ProcessNode emptied = cluster.start(spec.withId(nodes.get(1).id()));
      Awaitility.await("the emptied node has a replica that is in sync")
          .atMost(AWAIT_TIMEOUT)
          .ignoreExceptionsInstanceOf(IOException.class)
          .until(() -> HeldReplicas.inSync(cluster, 3).contains(emptied));
      nodes.get(2).kill();
      putAll(client);
      IntStream.range(0, KEYS).forEach(key -> assertThat(client.get("key" + key)).isPresent());
      assertThat(DomainChecker.check(history).violations()).isEmpty();
    }
  }

  @Test
  void aLockedDuplicatedOrForeignDirectoryIsRefused() throws Exception {
    NodeSpec spec = NodeSpec.SMALL.withData(data);
    try (ProcessHarness cluster = ProcessHarness.onLoopback(Path.of("target", "copied"))) {
      ProcessNode node = cluster.start(spec);
      Path directory = data.resolve(node.id().toString());

      assertThat(startOn(directory)).contains("is in use by another process");

      Path empty = Files.createDirectory(other.resolve(NodeId.random().toString()));
      assertThat(startOn(empty)).contains("does not say which cluster the node belongs to");

      Path renamed = other.resolve(NodeId.random().toString());
      copy(directory, renamed);
      assertThat(startOn(renamed)).contains("must be named after it");

      Path copied = other.resolve(node.id().toString());
      copy(directory, copied);
      assertThat(startOn(copied, "--join", node.cluster()))
          .contains("is node " + node.id() + " too");
    }
  }

  @Test
  @Tag("nightly")
  void dataFilesCanBeReadAndVerifiedOffline() throws Exception {
    NodeSpec spec = NodeSpec.SMALL.withData(data);
    try (ProcessHarness cluster = ProcessHarness.onLoopback(Path.of("target", "directories"))) {
      ProcessNode node = cluster.start(spec);
      GatewayClient client = GatewayClient.of(cluster, "archive", history, AWAIT_TIMEOUT);
      client.create();
      putAll(client);
      // One long attempt: a node keeps the file of a put that timed out for an hour.
      HttpRequest large =
          HttpRequest.newBuilder(node.gateway().resolve("/mon/data/archive/large?timeout=60000"))
              .POST(BodyPublishers.ofString("x".repeat(1_000_000)))
              .build();
      assertThat(HttpClient.newHttpClient().send(large, BodyHandlers.ofString()).body())
          .startsWith("[\"ok\"");
      String directory = data.resolve(node.id().toString()).toString();
      assertThat(ringo(0, "info", directory)).contains("in use yes", "archive");
      assertThat(ringo(0, "verify", directory)).contains(" " + (KEYS + 1) + " entries");
      assertThat(ringo(0, "cat", directory, "archive").lines()).hasSize(KEYS + 1);

      node.kill();
      Path events = ChunkFile.of(Path.of(directory), DomainName.of("archive"), 0).resolve("data");
      // Damages the value of an entry in the middle of the file.
      FileDamage.change(events, "value 9");
      Path value = valueIn(events.getParent());
      byte[] longValue = Files.readAllBytes(value);
      longValue[300_000] ^= 1;
      Files.write(value, longValue);
      Files.writeString(events.resolveSibling("snapshot-1-1"), "no frame ".repeat(10));
      assertThat(ringo(1, "verify", directory))
          .contains("archive chunk 0", "CRC mismatch", "the newest snapshot is damaged")
          .contains(value.getFileName() + " is damaged between bytes 262144 and 524288");
      assertThat(ringo(1, "cat", directory, "archive").lines().filter(line -> line.startsWith("{")))
          .hasSize(KEYS - 1);
    }
  }

  private static Path valueIn(Path copy) throws IOException {
    try (Stream<Path> files = Files.list(copy)) {
      return files
          .filter(file -> file.getFileName().toString().startsWith("value-"))
          .findFirst()
          .orElseThrow();
    }
  }

  private String ringo(int exitCode, String... arguments) throws Exception {
    Path output = other.resolve("output");
    Process process = start(output, List.of(arguments));
    assertThat(process.waitFor(AWAIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    assertThat(Files.readString(output)).isNotEmpty();
    assertThat(process.exitValue()).isEqualTo(exitCode);
    return Files.readString(output);
  }

  private static Process start(Path output, List<String> arguments) throws IOException {
    return NodeSpec.SMALL
        .program(arguments)
        .redirectErrorStream(true)
        .redirectOutput(output.toFile())
        .start();
  }

  /** Returns the error message of a node that does not start. */
  private String startOn(Path directory, String... arguments) throws Exception {
    Path output = other.resolve("output");
    List<String> command = new ArrayList<>(List.of("start", "--data", directory.toString()));
    command.addAll(List.of("--port=0", "--http-port=0"));
    command.addAll(List.of(arguments));
    Process process = start(output, command);
    try {
      assertThat(process.waitFor(AWAIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
      assertThat(process.exitValue()).isNotZero();
      return Files.readString(output);
    } finally {
      process.destroyForcibly();
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
  }

  private void putAll(GatewayClient client) {
    for (int key = 0; key < KEYS; key++) {
      assertThat(client.put("key" + key, "value " + history.size())).isEqualTo(Outcome.STORED);
    }
  }

  private static void empty(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted((a, b) -> b.compareTo(a)).toList()) {
        if (!file.equals(directory)) {
          Files.delete(file);
        }
      }
    }
  }
}
