package dev.ringo.http.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.http.s3.signing.SdkSigner;
import dev.ringo.http.s3.signing.SdkSigner.Mode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A transfer times out only if it makes no progress. The pauses here simulate the link. */
final class SlowLinksTest {

  private static final SdkSigner SIGNER = new SdkSigner("any", "any");
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final int STEPS = 45;
  private static final String LARGE = "v".repeat(600_000);

  @TempDir private static Path directory;
  @AutoClose private static RealNode node;

  private final Map<Wire, byte[]> uploads = new LinkedHashMap<>();

  @BeforeAll
  static void start() {
    node =
        RealNode.with(
            """
            include "ringo-disk.conf"
            ringo.journal.directory = "%s"
            ringo.value.max = 5 MiB
            ringo.http { s3.port = 0, body-timeout = 3s }
            """
                .formatted(directory));
    node.eventually(() -> assertThat(s3("PUT", "/bucket").status()).isEqualTo(200));
    node.send("POST", "/mon/data/D?create", "");
    node.send("POST", "/mon/table/T?create", "");
  }

  @AfterEach
  void close() {
    uploads.keySet().forEach(Wire::close);
  }

  private static Reply s3(String method, String target) {
    try (Wire wire = new Wire(node.s3Address())) {
      wire.send(SIGNER.sign(Mode.HASHED, method, target, "").bytes());
      return wire.read();
    }
  }

  private void addS3(Mode mode, String target, String body) {
    uploads.put(new Wire(node.s3Address()), SIGNER.sign(mode, "PUT", target, body).bytes());
  }

  private void addNative(String request, String header, String body) {
    String head =
        request + " HTTP/1.1\r\nHost: test\r\nContent-Type: application/json\r\n" + header;
    uploads.put(node.connect(), (head + "\r\n\r\n" + body).getBytes(ISO_8859_1));
  }

  private void addNative(String request, String body) {
    addNative(request, "Content-Length: " + body.length(), body);
  }

  private void addUploadsOfEveryKind() {
    String id = s3("POST", "/bucket/parts?uploads").text().split("</?UploadId>", -1)[1];
    for (int part = 1; part <= 10; part++) {
      addS3(Mode.HASHED, "/bucket/parts?partNumber=" + part + "&uploadId=" + id, LARGE);
    }
    addS3(Mode.SIGNED_TRAILER, "/bucket/aws-chunked", LARGE);
    addS3(Mode.HASHED, "/bucket/split", LARGE.repeat(9));
    addNative("POST /mon/data/D/small", "v".repeat(10_000));
    addNative("POST /mon/data/D/large", LARGE);
    addNative(
        "POST /mon/data/D/chunk",
        "Transfer-Encoding: chunked",
        Integer.toHexString(2 * LARGE.length()) + "\r\n" + LARGE + LARGE + "\r\n0\r\n\r\n");
    addNative("POST /mon/data/D?batch&summary", "{\"key\":\"item\",\"text\":\"" + LARGE + "\"}\n");
    addNative("PUT /mon/table/T/key", "v".repeat(100_000));
  }

  private void send(int fromStep, int toStep) {
    uploads.forEach(
        (wire, bytes) ->
            wire.send(
                Arrays.copyOfRange(
                    bytes, bytes.length * fromStep / STEPS, bytes.length * toStep / STEPS)));
  }

  @Test
  void anUploadMayTakeLongerThanTheTimeout() throws InterruptedException {
    addUploadsOfEveryKind();
    for (int step = 0; step < STEPS; step++) {
      send(step, step + 1);
      Thread.sleep(PAUSE.toMillis());
    }

    assertThat(uploads.keySet().stream().map(Wire::read)).allMatch(reply -> reply.status() == 200);
    assertThat(s3("GET", "/bucket/aws-chunked").text()).isEqualTo(LARGE);
    assertThat(node.send("GET", "/mon/data/D/chunk?single", "").text()).isEqualTo(LARGE + LARGE);
  }

  @Test
  void anUploadThatStopsGetsAnErrorAndLeavesNothing() {
    addUploadsOfEveryKind();
    send(0, STEPS / 2);

    for (Wire wire : uploads.keySet()) {
      assertThat(wire.read().text())
          .containsAnyOf("RequestTimeout", "body-too-slow")
          .contains("ringo.http.body-timeout");
    }
    node.eventually(() -> assertThat(node.budgets.uploads().used()).isZero());
    node.eventually(() -> assertThat(directory.resolve("incoming")).isEmptyDirectory());
  }

  @Test
  @Tag("system")
  void aDownloadMayDrainTheSocketBufferSlowly() throws InterruptedException {
    try (RunningGateway gateway =
            RunningGateway.with(
                """
                ringo.http { body-timeout = 2s, heartbeat-interval = 1s, timeout.max = 2s }
                ringo.http.server.idle-timeout = 3s
                """);
        Wire wire = Wire.withReceiveBuffer(gateway.address(), 8_192)) {
      wire.post("/mon/data/D?create", "");
      for (int i = 0; i < 20; i++) {
        wire.post("/mon/data/D/K", LARGE);
      }
      wire.head("GET", "/mon/data/D/K");
      wire.readHead();
      long received = 0;
      for (int step = 0; step < STEPS; step++) {
        received += wire.readChunk().length;
        Thread.sleep(PAUSE.toMillis());
      }
      for (byte[] chunk = wire.readChunk(); chunk.length > 0; chunk = wire.readChunk()) {
        received += chunk.length;
      }
      assertThat(received).isEqualTo(20L * ("600000 ok " + LARGE).length());
    }
  }
}
