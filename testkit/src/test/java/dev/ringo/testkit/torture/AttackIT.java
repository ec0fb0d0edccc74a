package dev.ringo.testkit.torture;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ringo.testkit.harness.FreePorts;
import dev.ringo.testkit.harness.NodeSpec;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.ProcessNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Strangers and the holder of one token attack a node with a heap of 256 MB in all known ways at
 * once. Another token's client, the administrator and the probes never retry, and never fail.
 */
@Tag("nightly")
final class AttackIT {

  private static final String ADMIN = "s".repeat(32);

  /**
   * The timeout of the good requests. They wait behind a fixed amount of hostile work, which takes
   * as long as the machine needs for it.
   */
  private static final int PATIENCE_SECONDS = 120;

  @TempDir private Path directory;
  private InetSocketAddress http;
  private InetSocketAddress s3;

  private record Token(String name, String bearer, String secretKey) {}

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void aSmallNodeKeepsServingOthers() throws Exception {
    int s3Port = FreePorts.choose(1)[0];
    try (ProcessHarness cluster = ProcessHarness.onLoopback(Path.of("target", "attack"))) {
      ProcessNode node =
          cluster.start(
              NodeSpec.small("256m")
                  .withData(directory)
                  .withSettings(
                      "ringo.http.tokens=on",
                      "ringo.http.timeout.put=" + PATIENCE_SECONDS + "s",
                      "ringo.http.timeout.get=" + PATIENCE_SECONDS + "s",
                      "ringo.http.timeout.monitoring=" + PATIENCE_SECONDS + "s",
                      "ringo.http.timeout.max=" + PATIENCE_SECONDS + "s",
                      "ringo.http.server.idle-timeout=" + 2 * PATIENCE_SECONDS + "s",
                      "ringo.http.s3.port=" + s3Port,
                      "ringo.http.access-log=" + directory.resolve("access.log"),
                      "ringo.http.admin-token-file="
                          + Files.writeString(directory.resolve("token"), ADMIN)));
      http = new InetSocketAddress(node.gateway().getHost(), node.gateway().getPort());
      s3 = new InetSocketAddress(node.gateway().getHost(), s3Port);
      Token good = prepare("good");
      Token evil = prepare("evil");

      int rounds = attack(attacks(evil), good);

      assertThat(node.isAlive()).isTrue();
      // Akka HTTP logs each reply that is aborted for lack of memory.
      assertThat(node.log().lines().filter(line -> line.contains(" ERROR ")))
          .allMatch(line -> line.matches(".*(need the reply's memory|too many puts in flight).*"));
      System.out.printf(
          "AttackIT: %d rounds, %.0f connections shed%n", rounds, metric("connections_shed_total"));
      assertThat(metric("connections_shed_total")).isGreaterThan(500);
      Awaitility.await()
          .atMost(Duration.ofMinutes(2))
          .untilAsserted(
              () -> {
                assertThat(metric("connections ")).isEqualTo(1);
                assertThat(metric("buffered_bytes")).isZero();
              });
    }
  }

  private List<Attack> attacks(Token evil) throws GeneralSecurityException {
    String bearer = "Authorization: Bearer " + evil.bearer();
    String large = "X-Long: " + "a".repeat(120_000);
    String chunked = "Transfer-Encoding: chunked";
    String form = "--b\r\nContent-Disposition: form-data; name=\"a\"\r\n\r\n" + "a".repeat(32_000);
    String deletion =
        "<Delete>%s</Delete>"
            .formatted("<Object><Key>%s</Key></Object>".formatted(">".repeat(1000)).repeat(1000));
    String elements = "<Delete>" + "<a/>".repeat(99_000) + "</Delete>";
    return List.of(
        new Attack("silence", http, 1300, ""),
        new Attack("a long header", s3, 400, head("GET /", large)),
        new Attack("an endless head", http, 300, "GET / HTTP/1.1\r\n" + large),
        new Attack(
            "charsets", http, 100, head("GET /alive", "Accept-Charset: " + "a,".repeat(15_000))),
        new Attack("pipelining", http, 50, head("GET /openapi.yaml").repeat(2000)),
        new Attack("wrong tokens", http, 200, head("GET /mon/data", "Authorization: Bearer a.b")),
        new Attack("tiny chunks", s3, 200, head("PUT /a/b", chunked) + "1\r\na\r\n".repeat(20_000)),
        new Attack(
            "a stalled form",
            s3,
            300,
            head("POST /good", "Content-Type: multipart/form-data; boundary=b", length(99_999))
                + form),
        new Attack("idle connections", http, 900, head("GET /mon/data/evil/small", bearer)),
        new Attack("streams", http, 300, head("GET /mon/data/evil?events", bearer)),
        new Attack("unread scans", http, 100, head("GET /mon/data/evil", bearer)),
        new Attack("unread values", s3, 100, head(signed(evil, "GET", "/evil/inline")).repeat(30)),
        new Attack("unread downloads", s3, 100, head(signed(evil, "GET", "/evil/large"))),
        new Attack(
            "copies",
            http,
            30,
            head(
                "PUT /mon/s3/evil/copy",
                bearer,
                "Ringo-Command: s3",
                "x-amz-copy-source: evil/large")),
        new Attack(
            "unread deletions",
            s3,
            20,
            head(signed(evil, "POST", "/evil?delete"), length(deletion.length())) + deletion),
        new Attack(
            "many elements",
            s3,
            20,
            head(signed(evil, "POST", "/evil?delete"), length(elements.length())) + elements),
        new Attack(
            "stalled uploads",
            s3,
            200,
            head(signed(evil, "PUT", "/evil/stalled"), length(250_000)) + "a".repeat(240_000)),
        new Attack(
            "stalled batches",
            http,
            50,
            head(
                    "POST /mon/data/evil?batch",
                    bearer,
                    "Content-Type: application/json",
                    length(9_999_999))
                + "{\"key\":\"a\",\"other\":\""
                + "a".repeat(900_000)));
  }

  /** Returns the number of rounds that the good client has made meanwhile. */
  private int attack(List<Attack> attacks, Token good) throws Exception {
    CountDownLatch mounted = new CountDownLatch(attacks.size());
    CountDownLatch end = new CountDownLatch(1);
    ExecutorService threads = Executors.newCachedThreadPool();
    List<Future<?>> running = new ArrayList<>();
    int rounds = 0;
    try {
      for (Attack attack : attacks) {
        running.add(
            threads.submit(
                () -> {
                  attack.run(mounted, end);
                  return null;
                }));
      }
      // The last round begins when all attacks hold their last connections.
      for (boolean isLast = false; !isLast; rounds++) {
        isLast = mounted.getCount() == 0 || running.stream().anyMatch(Future::isDone);
        work(good, rounds);
      }
    } finally {
      end.countDown();
      threads.shutdown();
    }
    for (Future<?> attack : running) {
      attack.get(2, TimeUnit.MINUTES);
    }
    return rounds;
  }

  private void work(Token good, int round) throws IOException, GeneralSecurityException {
    String bearer = "Authorization: Bearer " + good.bearer();
    for (int size : List.of(100, 200_000, 2_000_000)) {
      String value = Integer.toString(round % 10).repeat(size);
      send(s3, signed(good, "PUT", "/good/" + size), value);
      assertThat(send(s3, signed(good, "GET", "/good/" + size), "").equals(value)).isTrue();
    }
    send(http, "POST /mon/data/good/" + round, "value", bearer);
    assertThat(send(http, "GET /mon/data/good/" + round + "?latest", "", bearer))
        .isEqualTo("value");
    send(http, "GET /mon/data/good?follow&limit=1&versions", "", bearer);
    send(http, "GET /mon/data/good?keys", "", bearer);
    send(http, "GET /ready", "");
    admin("GET /mon/ring/health");
  }

  private Token prepare(String name) throws IOException, GeneralSecurityException {
    JsonNode made =
        new ObjectMapper().readTree(admin("POST /mon/tokens/%s?s3&admin=%1$s".formatted(name)));
    Token token =
        new Token(name, made.get("token").asText(), made.get("secret_access_key").asText());
    // A new node is slow.
    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(() -> send(s3, signed(token, "PUT", "/" + name), ""));
    send(s3, signed(token, "PUT", "/" + name + "/small"), "v");
    send(s3, signed(token, "PUT", "/" + name + "/inline"), "v".repeat(250_000));
    send(s3, signed(token, "PUT", "/" + name + "/large"), "v".repeat(8_000_000));
    return token;
  }

  /** Returns the sum of the series whose names begin with a text. */
  private double metric(String start) throws IOException {
    return admin("GET /metrics")
        .lines()
        .filter(line -> line.startsWith("ringo_http_" + start))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .sum();
  }

  private String admin(String request) throws IOException {
    return send(http, request, "", "Authorization: Bearer " + ADMIN);
  }

  /** Sends a request that must succeed on a new connection, and returns the reply's body. */
  private static String send(InetSocketAddress port, String request, String body, String... headers)
      throws IOException {
    List<String> all = new ArrayList<>(List.of(headers));
    all.addAll(List.of(length(body.length()), "Connection: close"));
    try (Socket socket = new Socket(port.getAddress(), port.getPort())) {
      socket.setSoTimeout(PATIENCE_SECONDS * 1000);
      String head = head(request, all.toArray(String[]::new));
      socket.getOutputStream().write((head + body).getBytes(ISO_8859_1));
      String[] reply =
          new String(socket.getInputStream().readAllBytes(), ISO_8859_1).split("\r\n\r\n", 2);
      assertThat(reply[0])
          .as("%s: %.500s", request, reply[reply.length - 1])
          .startsWith("HTTP/1.1 20");
      return reply[1];
    } catch (IOException e) {
      throw new IOException(request, e);
    }
  }

  private static String head(String request, String... headers) {
    StringBuilder head = new StringBuilder(request + " HTTP/1.1\r\nHost: localhost\r\n");
    List.of(headers).forEach(header -> head.append(header).append("\r\n"));
    return head + "\r\n";
  }

  private static String length(int bytes) {
    return "Content-Length: " + bytes;
  }

  /** Returns a method and a target that is presigned with Signature V2. */
  private static String signed(Token token, String method, String resource)
      throws GeneralSecurityException {
    Mac mac = Mac.getInstance("HmacSHA1");
    mac.init(new SecretKeySpec(token.secretKey().getBytes(ISO_8859_1), "HmacSHA1"));
    byte[] signature = mac.doFinal((method + "\n\n\n9999999999\n" + resource).getBytes(ISO_8859_1));
    return "%s %s%sAWSAccessKeyId=%s&Expires=9999999999&Signature=%s"
        .formatted(
            method,
            resource,
            resource.contains("?") ? "&" : "?",
            token.name(),
            URLEncoder.encode(Base64.getEncoder().encodeToString(signature), ISO_8859_1));
  }
}
