package dev.ringo.httpclient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class GatewayRequestTest {

  @Test
  void aTokenIsNeverPrinted() {
    GatewayRequest request = GatewayRequest.of("GET", "/a");
    assertThat(request.withToken("secret")).hasToString("GET /a");
    assertThatThrownBy(() -> request.withToken("secret\r\nHost: other"))
        .hasMessage("Authorization must be a single line of text");
  }

  @Test
  void aNonAsciiIdempotencyKeyIsRejected() {
    Domain<String, byte[]> domain = Ringo.connect("127.0.0.1:1").domain("d");
    assertThatThrownBy(() -> domain.put("k", new byte[1], "caf\u00e9"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("Idempotency-Key must contain only ASCII characters, not caf\u00e9");
  }
}
