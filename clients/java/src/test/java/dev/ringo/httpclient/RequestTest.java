package dev.ringo.httpclient;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class RequestTest {

  /** With question marks in their place, two such keys would be one. */
  @Test
  void anIdempotencyKeyThatJavaCannotSendIsRefused() {
    Domain<String, byte[]> domain = Ringo.connect("127.0.0.1:1").domain("d");
    assertThatThrownBy(() -> domain.put("k", new byte[1], "caf\u00e9"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("Idempotency-Key must contain only ASCII characters, not caf\u00e9");
  }
}
