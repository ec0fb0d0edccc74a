package dev.ringo.testkit.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ringo.node.Main;
import dev.ringo.node.failure.ExitCode;
import dev.ringo.testkit.harness.FreePorts;
import dev.ringo.testkit.harness.NodeSpec;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.ProcessNode;
import dev.ringo.testkit.stores.RequestSigner;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What the last of three nodes serves over HTTP and S3, as in {@code
 * docs/operations/troubleshooting.md#read-from-a-minority}.
 */
@Tag("system")
final class MinorityIT {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  /**
   * Less than the gateway's timeouts below, so that a request which waits for one fails the test.
   */
  private static final Duration REPLY_LIMIT = Duration.ofSeconds(50);

  private static final String LETTERS = "/mon/data/letters";
  private static final String PRICES = "/mon/table/prices";
  private static final String PAGE = "p".repeat(30_000);
  private static final String LARGE = "l".repeat(5 << 20);

  @TempDir private Path root;

  @AutoClose
  private final ProcessHarness harness = ProcessHarness.onLoopback(Path.of("target", "minority"));

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final int s3Port = FreePorts.choose(1)[0];

  /** The contents of S3 objects, by the paths of their versions. */
  private final Map<String, String> versions = new HashMap<>();

  private ProcessNode survivor;
  private String deletedVersion;
  private String secondId;

  @Test
  void theLastNodeReadsOnceTheOthersAreDead() throws Exception {
    killAndRead(startAndFill());
  }

  @Test
  @Tag("nightly")
  void theLastNodeReadsWhetherTheOthersAreSilentOrDeadAndAfterARestart() throws Exception {
    List<ProcessNode> others = startAndFill();

    others.forEach(ProcessNode::stop);
    assertThat(stale(get(LETTERS + "/last?single"))).as("a read in flight").isEqualTo("word");
    assertServesAlone(false);

    others.forEach(ProcessNode::resume);
    harness.awaitHealthy(LIMIT);
    awaitStatus(LETTERS + "/unknown?single", 404);
    assertThat(get(LETTERS + "/twice?latest").headers().firstValue("Ringo-Stale")).isEmpty();

    killAndRead(others);

    survivor.kill();
    NodeSpec again =
        spec("ringo.http.s3.port=" + s3Port, "ringo.http.s3.stale-reads=on").withId(survivor.id());
    harness.launch(again);
    awaitStatus(LETTERS + "/last?single", 200);
    Awaitility.await("all replicas to load")
        .atMost(LIMIT)
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(() -> assertServesAlone(true));
  }

  /** Returns the two nodes other than the survivor. */
  private List<ProcessNode> startAndFill() throws Exception {
    List<ProcessNode> nodes =
        harness.start(List.of(spec(), spec(), spec("ringo.http.s3.port=" + s3Port)));
    survivor = nodes.get(2);
    harness.awaitHealthy(LIMIT);
    fillBucket();
    fillDomainAndTable();
    return nodes.subList(0, 2);
  }

  private void killAndRead(List<ProcessNode> others) throws Exception {
    others.forEach(ProcessNode::kill);
    assertThat(stale(get(LETTERS + "/last?single"))).isEqualTo("word");
    assertServesAlone(false);
  }

  private NodeSpec spec(String... more) {
    Stream<String> common =
        Stream.of(
            HeldReplicas.STAY_IN_SYNC,
            "ringo.domain.chunk-size=20000",
            "ringo.http.timeout.get=60s",
            "ringo.http.timeout.put=60s",
            "ringo.http.timeout.create=60s");
    return NodeSpec.SMALL
        .withData(root)
        .withSettings(Stream.concat(common, Stream.of(more)).toArray(String[]::new));
  }

  private void fillBucket() throws Exception {
    ok(s3("PUT", "/files", ""));
    ok(s3("PUT", "/files/unversioned", "null"));
    ok(
        s3(
            "PUT",
            "/files?versioning",
            "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"));
    for (String content : List.of("old", PAGE, LARGE, "new")) {
      versions.put(versionOf(s3("PUT", "/files/report", content)), content);
    }
    deletedVersion = versionOf(s3("PUT", "/files/report", "deleted"));
    ok(s3("DELETE", deletedVersion, ""));
    ok(s3("DELETE", "/files/hidden", ""));

    String upload =
        "/files/film?uploadId="
            + find("<UploadId>(.*?)<", ok(s3("POST", "/files/film?uploads", "")));
    StringBuilder parts = new StringBuilder("<CompleteMultipartUpload>");
    for (int part = 1; part <= 2; part++) {
      String etag =
          s3("PUT", upload + "&partNumber=" + part, part == 1 ? LARGE : "end")
              .headers()
              .firstValue("ETag")
              .orElseThrow();
      parts.append("<Part><PartNumber>%d</PartNumber><ETag>%s</ETag></Part>".formatted(part, etag));
    }
    ok(s3("POST", upload, parts + "</CompleteMultipartUpload>"));
    versions.put(versionOf(s3("HEAD", "/files/film", "")), LARGE + "end");
  }

  private void fillDomainAndTable() throws Exception {
    ok(send("POST", PRICES + "?create&partitions=2", ""));
    ok(send("PUT", PRICES + "/tea", "3"));
    ok(send("POST", "/mon/data/dropped?create", ""));
    ok(send("POST", "/mon/data/dropped/key", "value"));
    ok(send("DELETE", "/mon/data/dropped", ""));
    ok(send("POST", LETTERS + "?create", ""));
    ok(send("POST", LETTERS + "/twice", "one"));
    ok(send("POST", LETTERS + "/private", "secret"));
    ok(send("POST", LETTERS + "/page", PAGE));
    ok(send("POST", LETTERS + "/large", LARGE));
    secondId = find("\"(\\w+)\"]", ok(send("POST", LETTERS + "/twice", "two")));
    ok(send("DELETE", LETTERS + "/private", ""));
    ok(send("POST", LETTERS + "/last", "word"));
    Awaitility.await("the replicas to learn of the last commit")
        .atMost(LIMIT)
        .until(
            () -> {
              for (JsonNode replica : survivor.get("/mon/domains/domain?name=letters&detail")) {
                if (!replica.required("committed").equals(replica.required("last"))) {
                  return false;
                }
              }
              return true;
            });
  }

  private void assertServesAlone(boolean hasStaleReads) throws Exception {
    assertReadsValues();
    assertReadsNewestValuesOnRequest();
    assertReadsObjects(hasStaleReads);
    assertRefusesTheRest();
    for (String path :
        List.of("/", "/alive", "/metrics", "/mon/ring/nodes", "/mon/ring/health", "/mon/data")) {
      ok(get(path));
    }
    assertThat(ringo("get", "letters", "twice", "--single")).isZero();
    assertThat(ringo("table", "get", "prices", "tea", "--partial")).isZero();
    assertThat(ringo("get", "letters", "unknown", "--partial")).isEqualTo(ExitCode.FAILED);
  }

  private void assertReadsValues() throws Exception {
    assertThat(stale(get(LETTERS + "/twice?single"))).isEqualTo("one");
    assertThat(stale(get(LETTERS + "/twice?version=" + secondId))).isEqualTo("two");
    assertThat(stale(get(LETTERS + "/page?single"))).isEqualTo(PAGE);
    assertThat(stale(get(LETTERS + "/large?single"))).isEqualTo(LARGE);
    assertThat(stale(get("/mon/data/files/report?single"))).isEqualTo("old");
    HttpResponse<String> all = get(LETTERS + "/twice");
    assertThat(stale(all)).isEqualTo("3 ok one3 ok two");
    assertThat(all.headers().firstValue("Ringo-Incomplete")).isPresent();
    assertThat(stale(get(LETTERS + "?versions")))
        .contains("twice", "large", "last", "\"code\":\"incomplete\"")
        .doesNotContain("private");
    assertThat(stale(get("/mon/data/files?versions")))
        .contains("report", "film", "\"code\":\"incomplete\"");
    assertThat(stale(get(LETTERS + "?versions&partial"))).contains("\"end\":true,\"entries\":5");
  }

  private void assertReadsNewestValuesOnRequest() throws Exception {
    Map<String, String> reads =
        Map.of(
            LETTERS + "/twice?latest",
            "two",
            LETTERS + "?keys",
            "\"keys\":4",
            PRICES + "/tea?timeout=60000",
            "3",
            PRICES + "?keys",
            "tea",
            PRICES + "?timeout=60000",
            "tea");
    for (Map.Entry<String, String> read : reads.entrySet()) {
      assertRefused(get(read.getKey()));
      assertThat(stale(get(read.getKey() + "&read=any"))).contains(read.getValue());
      assertThat(stale(get(read.getKey() + "&partial"))).contains(read.getValue());
    }
  }

  private void assertReadsObjects(boolean hasStaleReads) throws Exception {
    for (Map.Entry<String, String> version : versions.entrySet()) {
      assertThat(stale(s3("GET", version.getKey(), ""))).isEqualTo(version.getValue());
      stale(s3("HEAD", version.getKey(), ""));
    }
    String[] optIn = hasStaleReads ? new String[0] : new String[] {"Ringo-Read: any"};
    Map<String, String> reads =
        Map.of(
            "/files/report",
            "new",
            "/files/unversioned?versionId=null",
            "null",
            "/files?list-type=2",
            "<KeyCount>3<",
            "/files?versions",
            "hidden",
            "/",
            "files");
    for (Map.Entry<String, String> read : reads.entrySet()) {
      if (!hasStaleReads) {
        assertRefused(s3("GET", read.getKey(), ""));
      }
      assertThat(stale(s3("GET", read.getKey(), "", optIn))).contains(read.getValue());
    }
    for (String path :
        List.of(deletedVersion, "/files/hidden", "/files/unknown", "/unknown/key", "/unknown")) {
      assertRefused(s3("GET", path, "", optIn));
    }
    assertRefused(s3("PUT", "/files/report", "newer", optIn));
    assertRefused(s3("PUT", "/more", "", optIn));
  }

  private void assertRefusesTheRest() throws Exception {
    for (String path :
        List.of(
            LETTERS + "/unknown",
            LETTERS + "/private",
            "/mon/data/dropped/key",
            "/mon/data/unknown",
            PRICES + "/unknown",
            "/mon/table/unknown/key",
            "/mon/table/unknown")) {
      assertRefused(get(path));
      assertRefused(get(path + "?partial"));
    }
    for (String path :
        List.of(
            LETTERS + "?follow",
            LETTERS + "?from=99:2",
            PRICES + "?watch",
            "/mon/proofs/letters",
            "/ready")) {
      assertRefused(get(path));
    }
    assertRefused(send("POST", LETTERS + "/unknown", "value"));
    assertRefused(send("POST", "/mon/data/more?create", ""));
    assertRefused(send("DELETE", LETTERS + "/last", ""));
    assertRefused(send("PUT", PRICES + "/tea", "4"));
  }

  private static void assertRefused(HttpResponse<String> reply) {
    assertThat(reply.statusCode()).as("%s: %.300s", reply, reply.body()).isEqualTo(503);
    assertThat(reply.body()).as("%s", reply).contains("majority", "ringo forget");
  }

  private static String ok(HttpResponse<String> reply) {
    assertThat(reply.statusCode()).as("%s: %.300s", reply, reply.body()).isBetween(200, 299);
    return reply.body();
  }

  private static String stale(HttpResponse<String> reply) {
    String body = ok(reply);
    assertThat(reply.headers().firstValue("Ringo-Stale")).as("%s", reply).contains("true");
    return body;
  }

  private static String versionOf(HttpResponse<String> reply) {
    ok(reply);
    return reply.uri().getPath()
        + "?versionId="
        + reply.headers().firstValue("x-amz-version-id").orElseThrow();
  }

  private static String find(String pattern, String text) {
    Matcher matcher = Pattern.compile(pattern).matcher(text);
    assertThat(matcher.find()).as(text).isTrue();
    return matcher.group(1);
  }

  private void awaitStatus(String path, int status) {
    Awaitility.await(path)
        .atMost(LIMIT)
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> get(path), reply -> reply.statusCode() == status);
  }

  private int ringo(String... command) {
    String[] arguments =
        Stream.concat(Stream.of(command), Stream.of("--url=" + survivor.gateway()))
            .toArray(String[]::new);
    return Main.ringo(arguments).execute(arguments);
  }

  private HttpResponse<String> get(String path) throws Exception {
    return send("GET", path, "");
  }

  /** Without tokens, a signature has to be well-formed only. */
  private HttpResponse<String> s3(String method, String path, String body, String... headers)
      throws Exception {
    String host = "127.0.0.1:" + s3Port;
    String signed =
        new RequestSigner("key", "secret").headers(method, host, path, body.getBytes(UTF_8));
    return send(
        method,
        "http://" + host + path,
        body,
        Stream.concat(signed.lines(), Stream.of(headers)).toArray(String[]::new));
  }

  private HttpResponse<String> send(String method, String path, String body, String... headers)
      throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(survivor.gateway().resolve(path))
            .timeout(REPLY_LIMIT)
            .method(method, BodyPublishers.ofString(body));
    Stream.of(headers).forEach(line -> request.headers(line.split(": ?", 2)));
    return http.send(request.build(), BodyHandlers.ofString());
  }
}
