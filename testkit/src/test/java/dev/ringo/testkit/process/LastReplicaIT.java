package dev.ringo.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.node.Main;
import dev.ringo.node.failure.ExitCode;
import dev.ringo.testkit.harness.NodeSpec;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.ProcessNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The drill of {@code docs/operations/recover.md#most-nodes-are-lost}: two of three disks are lost
 * for good.
 */
@Tag("nightly")
final class LastReplicaIT {

  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final String PRICE = "/mon/table/prices/tea";

  @TempDir private Path root;

  @AutoClose
  private final ProcessHarness harness =
      ProcessHarness.onLoopback(Path.of("target", "last-replica")).encrypted();

  private NodeSpec spec;
  private HttpClient http;

  /** The node that gets the requests. */
  private ProcessNode target;

  private String token = harness.access().orElseThrow().token();

  private record Run(int exitCode, String out) {}

  @Test
  void everythingWorksFromTheLastReplicaAfterOneCommand() throws Exception {
    spec =
        NodeSpec.SMALL
            .withData(root)
            .withSettings("ringo.domain.chunk-size=20000", "ringo.ring.rebalance-delay=1s");
    http = HttpClient.newBuilder().sslContext(harness.access().orElseThrow().trust()).build();
    List<ProcessNode> nodes = harness.start(3, spec);
    ProcessNode survivor = nodes.get(2);
    List<ProcessNode> lost = nodes.subList(0, 2);
    target = survivor;
    String revoked = fill();

    survivor.kill();
    target = lost.get(0);
    long lostVersion = setPrice("lost");
    lost.forEach(ProcessNode::kill);
    target = survivor;
    forgetAfterRestart(lost);
    assertThat(await("GET", PRICE, "", 200).body()).isEqualTo("old");
    long version = setPrice("new");
    assertThat(version).isGreaterThan(lostVersion);
    useEverything();

    target.kill();
    target = harness.start(spec.withId(survivor.id()));
    await("GET", "/ready", "", 200);
    assertThat(run("status").out()).contains("Add nodes").doesNotContain("Missing", "Restart");

    target.kill();
    List<ProcessNode> returned = returnAsMajority(lost);
    target = harness.start(spec.withId(survivor.id()));
    for (ProcessNode node : returned) {
      assertThat(node.awaitExit(LIMIT)).isEqualTo(ExitCode.FAILED);
      assertThat(node.log()).contains("an operator has forgotten this node");
    }
    List<ProcessNode> added = harness.start(2, spec);
    harness.awaitHealthy(LIMIT);
    assertRecovered(version, revoked);

    replaceDisksBeforeForgetting(added, survivor);
    assertRecovered(version, revoked);
  }

  /** Uses each built-in table, and returns a token to revoke. */
  private String fill() throws IOException {
    harness.awaitHealthy(LIMIT);
    // Unlike the token of the harness, this one exists only in the metadata log.
    token = ringo("token", "create", "operator", "--admin", "*").strip();
    // Unlike the command, this also succeeds if an attempt that timed out has created it.
    await("POST", "/mon/data/letters?create", "", 200);
    for (String key : List.of("first", "private", "mistake", "last")) {
      ringo("put", "letters", key, "x".repeat(12_000));
    }
    ringo("table", "create", "prices", "--partitions", "2");
    setPrice("old");
    ringo("erase", "letters", "mistake");
    Files.writeString(root.resolve("before"), ringo("prove", "letters"));
    ringo("backup", root.resolve("backup").toString());
    String reader = ringo("token", "create", "reader", "--read", "*").strip();
    harness.awaitHealthy(LIMIT);
    return reader;
  }

  private void forgetAfterRestart(List<ProcessNode> lost) {
    NodeSpec same = spec.withId(target.id());
    CompletableFuture<ProcessNode> start = CompletableFuture.supplyAsync(() -> harness.start(same));
    awaitStatus("reaches no majority", "ringo forget");
    await("GET", "/ready", "", 503);
    await("GET", PRICE, "", 503);
    assertThat(await("GET", PRICE + "?partial", "", 200).body()).isEqualTo("old");
    assertThat(ringo("get", "letters", "last", "--single")).startsWith("xxx");
    await("GET", "/mon/data/letters/mistake?partial", "", 503);
    Run unconfirmed =
        Awaitility.await("the forecast")
            .atMost(LIMIT)
            .until(
                () -> run("forget", name(lost.get(0)), name(lost.get(1))),
                it -> !it.out().isEmpty());
    assertThat(unconfirmed.exitCode()).isOne();
    assertThat(unconfirmed.out()).contains("may lose its last writes", "revoked token");
    assertThat(start).isNotDone();
    ringo("forget", name(lost.get(0)), name(lost.get(1)), "--yes");
    target = start.join();
    await("GET", "/ready", "", 200);
    assertThat(target.log()).contains(name(lost.get(0)) + " was forgotten");
  }

  private void useEverything() {
    assertThat(ringo("get", "letters", "first")).startsWith("xxx");
    ringo("put", "letters", "after", "the loss");
    ringo("token", "revoke", "reader");
    ringo("confirm-recovery");
    ringo("erase", "letters", "private");
    ringo("prove", "letters", "--since", root.resolve("before").toString());
    ringo("table", "create", "stock", "--partitions", "1");
    ringo("backup", root.resolve("backup").toString());
  }

  /** The forgotten nodes form a cluster of their own, and continue the old log in new epochs. */
  private List<ProcessNode> returnAsMajority(List<ProcessNode> lost) {
    List<ProcessNode> returned =
        harness.start(lost.stream().map(node -> spec.withId(node.id())).toList());
    target = returned.get(0);
    setPrice("stale");
    return returned;
  }

  /** Loses the disks again. This time the survivor keeps running, and new stores start first. */
  private void replaceDisksBeforeForgetting(List<ProcessNode> lost, ProcessNode survivor)
      throws IOException {
    lost.forEach(ProcessNode::kill);
    NodeSpec empty = spec.withData(Files.createDirectory(root.resolve("new")));
    List.of(empty.withId(lost.get(0).id()), empty).forEach(harness::launch);
    target = survivor;
    awaitStatus("reaches no majority", name(lost.get(0)), name(lost.get(1)));
    ringo("forget", name(lost.get(0)), name(lost.get(1)), "--yes");
    harness.awaitHealthy(LIMIT);
  }

  private void assertRecovered(long version, String revoked) {
    String operator = token;
    for (ProcessNode node : harness.nodes()) {
      target = node;
      HttpResponse<String> price = await("GET", PRICE, "", 200);
      assertThat(price.body()).isEqualTo("new");
      assertThat(versionOf(price)).isEqualTo(version);
      assertThat(ringo("get", "letters", "after")).contains("the loss");
      await("GET", "/mon/data/letters/private?single", "", 404);
      token = revoked;
      await("GET", PRICE, "", 401);
      token = operator;
    }
  }

  private static String name(ProcessNode node) {
    return "ringo-" + node.id() + "@127.0.0.1";
  }

  private long setPrice(String price) {
    await("PUT", PRICE, price, 200);
    return versionOf(await("GET", PRICE, "", 200));
  }

  private static long versionOf(HttpResponse<String> reply) {
    return Long.parseLong(reply.headers().firstValue("ETag").orElseThrow().replace("\"", ""));
  }

  /** Repeats a request until its reply has a status. */
  private HttpResponse<String> await(String method, String path, String body, int status) {
    HttpRequest request =
        HttpRequest.newBuilder(target.gateway().resolve(path))
            .header("Authorization", "Bearer " + token)
            .method(method, BodyPublishers.ofString(body))
            .build();
    return Awaitility.await(method + " " + path)
        .atMost(LIMIT)
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> http.send(request, BodyHandlers.ofString()), it -> it.statusCode() == status);
  }

  private void awaitStatus(String... texts) {
    Awaitility.await()
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(() -> assertThat(run("status").out()).contains(texts));
  }

  /** Repeats a command until it succeeds, as it may time out on a busy machine. */
  private String ringo(String... arguments) {
    return Awaitility.await("ringo " + arguments[0])
        .atMost(LIMIT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> run(arguments), run -> run.exitCode() == 0)
        .out();
  }

  private Run run(String... command) throws IOException {
    String[] arguments =
        Stream.concat(
                Stream.of(command),
                Stream.of(
                    "--url=" + target.gateway(),
                    "--ca=" + harness.certificatesOf(target.id()).resolve("ca.crt"),
                    "--token-file=" + Files.writeString(root.resolve("token"), token)))
            .toArray(String[]::new);
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    PrintStream out = System.out;
    System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
    try {
      int exitCode = Main.ringo(arguments).execute(arguments);
      return new Run(exitCode, printed.toString(StandardCharsets.UTF_8));
    } finally {
      System.setOut(out);
    }
  }
}
