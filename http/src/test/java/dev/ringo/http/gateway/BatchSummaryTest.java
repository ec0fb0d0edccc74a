package dev.ringo.http.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.model.Failure;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.PutResult;
import dev.ringo.ring.DomainName;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Batches whose clients read only the status of the reply, like log shippers. */
@Tag("system")
final class BatchSummaryTest {

  private static final String TARGET = "/mon/data/D?batch&summary";
  private static final String LINES = "Content-Type: application/x-ndjson";

  @AutoClose
  private static final RunningGateway gateway =
      RunningGateway.with("ringo.http { body-timeout = 1s, timeout.max = 1s }");

  @BeforeEach
  void reset() {
    gateway.ringo.reset();
    gateway.post("/mon/data/D?create", "");
  }

  private static List<String> stored() {
    return gateway.ringo.stored(DomainName.of("D"), new byte[] {'a'}).stream()
        .map(value -> new String(value.bytes(), StandardCharsets.UTF_8))
        .toList();
  }

  @Test
  void aSummaryIsOneAnswerWhenAllIsStored() {
    String items = "{\"key\":\"a\",\"text\":\"1\"}\n{\"key\":\"a\",\"text\":\"2\"}";
    Reply reply = gateway.post(TARGET, items, LINES);
    assertThat(reply.status()).isEqualTo(200);
    assertThat(reply.text()).isEqualTo("{\"end\":true,\"items\":2,\"stored\":2}\n");
    assertThat(stored()).containsExactly("1", "2");
    gateway.awaitBudgetsReleased();
  }

  @ParameterizedTest
  @CsvSource({
    "BUSY, 503, busy",
    "FULL, 507, full",
    "IDEMPOTENCY_KEY_REUSED, 422, idempotency-key-reused",
    "NO_SUCH_DOMAIN, 404, no-such-domain",
    "TIMEOUT, 503, timeout"
  })
  void theStatusOfASummaryIsThatOfItsFailure(Reason reason, int status, String code) {
    gateway.ringo.putAnswer =
        Optional.of(FakeRingo.done(new PutResult.NotStored(new Failure(reason, "on purpose"))));
    Reply reply = gateway.post(TARGET, "{\"key\":\"a\",\"text\":\"1\"}", LINES);
    assertThat(reply.status()).isEqualTo(status);
    assertThat(reply.text())
        .isEqualTo(
            "{\"code\":\"%s\",\"message\":\"on purpose\",\"end\":true,\"items\":1,\"stored\":0}"
                .formatted(code));
    gateway.awaitBudgetsReleased();
  }

  @Test
  void aSummaryReportsTheRetryableFailure() {
    gateway.ringo.putAnswer = Optional.of(FakeRingo.done(new PutResult.Unknown("who knows")));
    String items = "{\"key\":\"a\",\"text\":\"1\"}\nnonsense\n";
    Reply reply = gateway.post(TARGET, items, LINES);
    assertThat(reply.status()).isEqualTo(503);
    assertThat(reply.text()).startsWith("{\"code\":\"timeout\"").contains("\"end\":false");
    gateway.ringo.reset();
    gateway.post("/mon/data/D?create", "");
    assertThat(gateway.post(TARGET, items, LINES).status()).isEqualTo(400);
    assertThat(stored()).containsExactly("1");
  }

  @Test
  void aBodyThatStopsIsAnError() {
    try (Wire wire = gateway.connect()) {
      wire.head("POST", TARGET, LINES, "Content-Length: 1000");
      wire.send("{\"key\":\"a\",\"text\":\"1\"}\n".getBytes(StandardCharsets.UTF_8));
      Reply reply = wire.read();
      assertThat(reply.status()).isEqualTo(408);
      assertThat(reply.text()).startsWith("{\"code\":\"body-too-slow\"").contains("\"stored\":1");
    }
    gateway.awaitBudgetsReleased();
  }
}
