package dev.ringo.http.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stalled transfers, many more than the budgets could hold, do not make other requests fail. */
final class StalledTransfersTest {

  private static final int STALLED = 30;
  private static final byte[] LARGE = new byte[1_500_000];
  private static final byte[] INLINE = new byte[250_000];

  @TempDir private static Path directory;
  @AutoClose private static RealNode node;

  private final List<Wire> stalled = new ArrayList<>();

  @BeforeAll
  static void start() {
    node =
        RealNode.with(
            """
            include "ringo-disk.conf"
            ringo.journal.directory = "%s"
            ringo.http {
              max-upload-bytes = 3 MiB
              max-reply-bytes = 3 MiB
              body-timeout = 10 m
              server { idle-timeout = 11 m, socket-options.so-send-buffer-size = 16 KiB }
            }
            """
                .formatted(directory));
    new Random(1).nextBytes(LARGE);
    node.send("POST", "/mon/data/D?create", "");
    node.send("POST", "/mon/data/U?create", "");
    put("/mon/data/D/large", LARGE);
  }

  @AfterEach
  void closingReleasesAllMemory() {
    stalled.forEach(Wire::reset);
    node.eventually(
        () ->
            assertThat(node.send("GET", "/metrics", "").text().lines())
                .filteredOn(line -> line.startsWith("ringo_http_buffered_bytes"))
                .isNotEmpty()
                .allMatch(line -> line.endsWith(" 0.0")));
  }

  private static void put(String target, byte[] value) {
    try (Wire wire = node.connect()) {
      assertThat(wire.post(target, value).status()).isEqualTo(200);
    }
  }

  private Wire begin(String method, String target, String... headers) {
    Wire wire = node.connectWithReceiveBuffer(8_192);
    stalled.add(wire);
    wire.head(method, target, headers);
    return wire;
  }

  private Wire beginUpload(String target, int length) {
    Wire wire = begin("POST", target, "Expect: 100-continue", "Content-Length: " + length);
    assertThat(wire.readHead().status()).isEqualTo(100);
    return wire;
  }

  @Test
  void anUploadReservesNothingForItsAnnouncedLength() {
    for (int i = 0; i < STALLED; i++) {
      beginUpload("/mon/data/U/key", INLINE.length);
      beginUpload("/mon/data/U?batch", LARGE.length);
    }
    assertThat(node.budgets.uploads().used()).isZero();
  }

  @Test
  void aStalledLargeUploadHoldsNoMemoryAndCanContinue() {
    for (int i = 0; i < STALLED; i++) {
      beginUpload("/mon/data/U/" + i, LARGE.length).send(Arrays.copyOf(LARGE, 30_000));
    }
    put("/mon/data/U/other", LARGE);
    node.eventually(() -> assertThat(node.budgets.uploads().used()).isZero());

    stalled.get(0).send(Arrays.copyOfRange(LARGE, 30_000, LARGE.length));
    assertThat(stalled.get(0).read().status()).isEqualTo(200);
    assertThat(node.send("GET", "/mon/data/U/0?single", "").bytes()).isEqualTo(LARGE);
  }

  @Test
  void aTricklingUploadInMemoryYieldsToOthers() {
    Wire trickling = beginUpload("/mon/data/U/trickle", INLINE.length);
    trickling.send(new byte[200_000]);
    node.eventually(
        () -> assertThat(node.budgets.uploads().used()).isGreaterThanOrEqualTo(200_000));
    long others = node.budgets.uploads().limit() - INLINE.length;
    node.budgets.uploads().forceAcquire(others);
    try {
      node.eventually(
          () -> {
            trickling.send(new byte[1]);
            put("/mon/data/U/other", INLINE);
          });
    } finally {
      node.budgets.uploads().release(others);
    }
    assertThat(trickling.read().text()).contains("busy", "stalled");
    assertThat(node.send("GET", "/mon/data/U/trickle", "").text()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"Accept: */*", "Accept: application/json", "Range: bytes=70001-1400000"})
  void stalledDownloadsYieldTheirBlocksAndCanContinue(String header) {
    String target = "/mon/data/D/large" + (header.startsWith("Range") ? "?single" : "");
    Reply expected = node.send("GET", target, "", header);
    assertThat(expected.status()).isIn(200, 206);
    for (int i = 0; i < STALLED; i++) {
      begin("GET", target, header);
    }
    node.eventually(() -> assertThat(stalled).allMatch(Wire::hasReply));

    assertThat(Arrays.mismatch(node.send("GET", "/mon/data/D/large?single", "").bytes(), LARGE))
        .isEqualTo(-1);
    assertThat(node.budgets.replies().used()).isLessThan(INLINE.length);
    for (Wire wire : stalled.subList(0, 3)) {
      assertThat(Arrays.mismatch(wire.read().bytes(), expected.bytes())).isEqualTo(-1);
    }
  }

  @Test
  void aStalledScanIsAbortedWhenAnotherNeedsItsMemory() {
    Wire first = begin("GET", "/mon/data/D");
    node.eventually(() -> assertThat(node.budgets.replies().used()).isPositive());

    node.eventually(() -> assertThat(node.send("GET", "/mon/data/D", "").status()).isEqualTo(200));
    assertThatThrownBy(first::read).isInstanceOf(UncheckedIOException.class);
  }
}
