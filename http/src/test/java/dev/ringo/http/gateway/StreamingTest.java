package dev.ringo.http.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.model.Failure;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.Value;
import dev.ringo.model.ValuesResult;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The values of a key are sent page by page, at the pace of the reader. */
@Tag("system")
final class StreamingTest {

  private static final String TARGET = "/mon/data/D/K";
  private static final int VALUE = 200_000;

  @AutoClose
  private static final RunningGateway gateway =
      RunningGateway.with("ringo.http.max-reply-bytes = 1 MiB");

  @BeforeEach
  void reset() {
    gateway.ringo.reset();
    gateway.post("/mon/data/D?create", "");
  }

  private static void put(int values, int length) {
    byte[] value = new byte[length];
    try (Wire wire = gateway.connect()) {
      for (int i = 0; i < values; i++) {
        Arrays.fill(value, (byte) ('a' + i % 26));
        wire.post(TARGET, value);
      }
    }
  }

  private static String expected(int values, int length) {
    StringBuilder all = new StringBuilder();
    for (int i = 0; i < values; i++) {
      String letter = Character.toString('a' + i % 26);
      all.append(length).append(" ok ").append(letter.repeat(length));
    }
    return all.toString();
  }

  @ParameterizedTest
  @CsvSource({
    "1, 10",
    "3, 10",
    "4, 10",
    "1000, 1",
    "7, 0",
    "5, 16384",
    "5, 16383",
    "9, 50000",
    "2, 1048576"
  })
  void allValuesComeInOrder(int values, int length) {
    put(values, length);
    Reply reply = gateway.get(TARGET);
    assertThat(reply.isChunked()).isTrue();
    assertThat(reply.text()).isEqualTo(expected(values, length));
  }

  @Test
  void aShortReplyIsOneChunkWithoutALength() {
    String value = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n";
    gateway.post(TARGET, value);
    try (Wire wire = gateway.connect()) {
      for (int i = 0; i < 2; i++) {
        Reply reply = wire.get(TARGET);
        assertThat(reply.text()).isEqualTo(value.length() + " ok " + value);
        assertThat(reply.headers().keySet())
            .contains("transfer-encoding", "content-type", "x-request-id")
            .doesNotContain("content-length")
            .noneMatch(name -> name.matches("ringo-[0-9a-f]+"));
      }
      assertThat(wire.request("HEAD", TARGET).header("content-length"))
          .contains(Integer.toString(value.length() + 6));
    }
  }

  @Test
  void aLargeFirstValueHasItsLength() {
    put(2, VALUE);
    Reply reply = gateway.get(TARGET + "?single");
    assertThat(reply.header("content-length")).contains(Integer.toString(VALUE));
    assertThat(reply.text()).isEqualTo("a".repeat(VALUE));
  }

  @Test
  void pagesAreFetchedAsTheReaderTakesThem() {
    gateway.ringo.pageSize = 1;
    int values = 200;
    put(values, VALUE);
    try (Wire slow = Wire.withReceiveBuffer(gateway.address(), 8_192)) {
      slow.head("GET", TARGET);
      slow.readHead();
      // The kernel may buffer some pages. Others are fetched only when the page before is sent.
      assertThat(gateway.pagesOnceStable()).isLessThan(values / 2);
      assertThat(gateway.get(TARGET + "?single").status()).isEqualTo(200);
    }
    gateway.awaitBudgetsReleased();
  }

  @Test
  void aSlowReaderGetsEverything() throws Exception {
    gateway.ringo.pageSize = 2;
    int values = 30;
    put(values, VALUE);
    try (Wire slow = Wire.withReceiveBuffer(gateway.address(), 8_192)) {
      slow.head("GET", TARGET);
      gateway.pagesOnceStable();
      assertThat(slow.read().text()).isEqualTo(expected(values, VALUE));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {TARGET, TARGET + "?single"})
  void repliesInFlightAreBounded(String target) {
    put(1, VALUE);
    gateway.awaitBudgetsReleased();
    long others = gateway.budgets.replies().limit() - VALUE + 1;
    gateway.budgets.replies().forceAcquire(others);
    Reply busy = gateway.get(target);
    assertThat(busy.status()).isEqualTo(503);
    assertThat(busy.text()).startsWith("{\"code\":\"busy\"");
    assertThat(busy.header("retry-after")).contains("1");
    gateway.budgets.replies().release(others);
    assertThat(gateway.get(target).status()).isEqualTo(200);
    gateway.awaitBudgetsReleased();
  }

  @ParameterizedTest
  @CsvSource({"TIMEOUT, '0 timeout '", "BUSY, '0 error '", "NO_SUCH_DOMAIN, '0 error '"})
  void aFailureInTheMiddleIsTheLastItem(Reason reason, String item) {
    put(5, 10);
    gateway.ringo.nextAnswer =
        Optional.of(FakeRingo.done(new ValuesResult.Failed<>(new Failure(reason, "why"))));
    Reply reply = gateway.get(TARGET);
    assertThat(reply.status()).isEqualTo(200);
    assertThat(reply.text()).isEqualTo(expected(3, 10) + item);
  }

  @Test
  void aBugInTheMiddleIsTheLastItem() {
    put(5, 10);
    gateway.ringo.nextAnswer =
        Optional.of(CompletableFuture.failedFuture(new IllegalStateException("on purpose")));
    assertThat(gateway.get(TARGET).text()).isEqualTo(expected(3, 10) + "0 error ");

    gateway.ringo.nextAnswer =
        Optional.of(CompletableFuture.failedFuture(new IllegalStateException("on purpose")));
    assertThat(gateway.on(wire -> wire.request("GET", TARGET, "Accept: application/json")).text())
        .contains("\"internal\"");
  }

  @Test
  void anEmptyPageInTheMiddleIsSkipped() {
    put(4, 10);
    ValuesResult<Value> last = new ValuesResult.Found<>(List.of(), Optional.empty());
    gateway.ringo.nextAnswer = Optional.of(FakeRingo.done(last));
    assertThat(gateway.get(TARGET).text()).isEqualTo(expected(3, 10));
  }

  @Test
  void aHeadOfManyPagesFetchesNoMore() {
    gateway.ringo.pageSize = 1;
    put(50, 100);
    int before = gateway.ringo.pages.get();
    try (Wire wire = gateway.connect()) {
      assertThat(wire.request("HEAD", TARGET).status()).isEqualTo(200);
      assertThat(wire.get("/mon/ring/nodes").status()).isEqualTo(200);
    }
    assertThat(gateway.ringo.pages.get() - before).isLessThanOrEqualTo(2);
    gateway.awaitBudgetsReleased();
  }

  @Test
  void aReaderOfHttp10GetsTheBytesAlone() throws Exception {
    put(2, 10);
    try (Wire wire = gateway.connect()) {
      wire.send(("GET " + TARGET + " HTTP/1.0\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
      assertThat(wire.readHead().isChunked()).isFalse();
      byte[] body = wire.readExactly(expected(2, 10).length());
      assertThat(new String(body, StandardCharsets.US_ASCII)).isEqualTo(expected(2, 10));
      assertThat(wire.isClosed()).isTrue();
    }
  }
}
