package dev.ringo.http.gateway.data;

import dev.ringo.http.exchange.Parameters;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** The range of keys that a key listing requests. The delimiter is empty if there is none. */
record KeyQuery(byte[] prefix, byte[] delimiter, Optional<byte[]> after, long limit) {

  static KeyQuery of(Parameters parameters) {
    return new KeyQuery(
        bytes(parameters, "prefix").orElse(new byte[0]),
        bytes(parameters, "delimiter").orElse(new byte[0]),
        bytes(parameters, "after").filter(key -> key.length > 0),
        parameters.limit());
  }

  private static Optional<byte[]> bytes(Parameters parameters, String name) {
    return parameters.latin1(name).map(text -> text.getBytes(StandardCharsets.ISO_8859_1));
  }
}
