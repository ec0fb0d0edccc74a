package dev.ringo.http.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A malformed request is refused, and no byte after it counts as another request. */
@Tag("system")
final class MalformedRequestsTest {

  private static final String SECOND = "GET /mon/ring/nodes HTTP/1.1\r\nHost: x\r\n\r\n";
  private static final Pattern STATUS = Pattern.compile("HTTP/1\\.1 (\\d{3}) ");

  private static final Pattern REFUSAL = Pattern.compile("4..|501|505");

  @AutoClose
  private static final RunningGateway GATEWAY = RunningGateway.with("ringo.http.body-timeout = 2s");

  @BeforeEach
  void createDomain() {
    GATEWAY.ringo.reset();
    GATEWAY.post("/mon/data/D?create", "");
  }

  @AfterEach
  void theGatewayStillWorks() {
    assertThat(GATEWAY.ringo.entryCount()).isZero();
    assertThat(GATEWAY.get("/mon/ring/nodes").status()).isEqualTo(200);
  }

  private static List<String> malformed() {
    return MalformedRequests.list();
  }

  private static List<String> cutOff() {
    return MalformedRequests.cutOff();
  }

  /** Checks for at most one reply, an error, and for the end of the connection. */
  private static void isRefusedOnce(Wire wire) {
    String answers = wire.readToEnd();
    List<String> codes = STATUS.matcher(answers).results().map(code -> code.group(1)).toList();
    assertThat(codes).as(answers).hasSizeLessThan(2).allMatch(REFUSAL.asMatchPredicate());
  }

  @ParameterizedTest
  @MethodSource("malformed")
  void aMalformedRequestIsTheLastOne(String request) {
    try (Wire wire = GATEWAY.connect()) {
      wire.send((request + SECOND).getBytes(ISO_8859_1));
      isRefusedOnce(wire);
    }
  }

  @ParameterizedTest
  @MethodSource("cutOff")
  void aRequestThatIsTruncatedIsNotCarriedOut(String beginning) {
    try (Wire wire = GATEWAY.connect()) {
      wire.send(beginning.getBytes(ISO_8859_1));
      wire.endOutput();
      isRefusedOnce(wire);
    }
  }

  @Test
  void theReplyGivesTheReason() {
    try (Wire wire = GATEWAY.connect()) {
      wire.send((SECOND + "GET / HTTP/1.1\r\nContent-Length: +4\r\n\r\n").getBytes(ISO_8859_1));
      assertThat(wire.read().status()).isEqualTo(200);
      Reply refused = wire.read();
      assertThat(refused.status()).isEqualTo(400);
      assertThat(refused.text()).startsWith("{\"code\":\"unreadable\"").contains("Content-Length");
      assertThat(wire.isClosed()).isTrue();
    }
  }

  @Test
  void theCorpusHasHundredsOfRequests() {
    assertThat(malformed()).hasSizeGreaterThan(250).doesNotHaveDuplicates();
  }
}
