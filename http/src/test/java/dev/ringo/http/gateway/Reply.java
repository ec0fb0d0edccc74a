package dev.ringo.http.gateway;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;

/**
 * A reply, as received.
 *
 * @param headers by their names in lower case
 */
record Reply(int status, Map<String, String> headers, String latin1) {

  /** Returns the body as UTF-8. */
  String text() {
    return new String(bytes(), StandardCharsets.UTF_8);
  }

  byte[] bytes() {
    return latin1.getBytes(StandardCharsets.ISO_8859_1);
  }

  Optional<String> header(String name) {
    return Optional.ofNullable(headers.get(name));
  }

  boolean isChunked() {
    return header("transfer-encoding").equals(Optional.of("chunked"));
  }
}
