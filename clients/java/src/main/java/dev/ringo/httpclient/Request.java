package dev.ringo.httpclient;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.HashMap;
import java.util.Map;

/**
 * A request to any node.
 *
 * @param target the path with its query
 * @param canRepeat whether another attempt may follow an attempt that may have done something
 */
record Request(
    String method,
    String target,
    Map<String, String> headers,
    BodyPublisher body,
    boolean canRepeat) {

  static Request of(String method, String path) {
    return new Request(method, path, Map.of(), BodyPublishers.noBody(), true);
  }

  /** Adds a parameter, or a flag if the value is empty. */
  Request with(String name, String value) {
    String parameter = value.isEmpty() ? name : name + "=" + quote(value.getBytes(UTF_8));
    return withQuoted(parameter);
  }

  Request withQuoted(String parameter) {
    String sign = target.indexOf('?') < 0 ? "?" : "&";
    return new Request(method, target + sign + parameter, headers, body, canRepeat);
  }

  /** Adds a header, whose characters beyond ASCII Java would send as question marks. */
  Request withHeader(String name, String value) {
    if (value.chars().anyMatch(character -> character > 0x7E)) {
      throw new IllegalArgumentException(name + " must contain only ASCII characters, not " + value);
    }
    Map<String, String> more = new HashMap<>(headers);
    more.put(name, value);
    return new Request(method, target, more, body, canRepeat);
  }

  Request withBody(BodyPublisher publisher) {
    return new Request(method, target, headers, publisher, canRepeat);
  }

  Request once() {
    return new Request(method, target, headers, body, false);
  }

  /** A name or key as it stands in a path. */
  static String segment(byte[] name) {
    if (name.length == 0) {
      throw new IllegalArgumentException("A name or key must not be empty");
    }
    String quoted = quote(name);
    return quoted.matches("\\.{1,2}") ? quoted.replace(".", "%2E") : quoted;
  }

  static String quote(byte[] bytes) {
    StringBuilder quoted = new StringBuilder();
    for (byte each : bytes) {
      char character = (char) (each & 0xFF);
      if (character < 128
          && (Character.isLetterOrDigit(character) || "-._~".indexOf(character) >= 0)) {
        quoted.append(character);
      } else {
        quoted.append(String.format("%%%02X", (int) character));
      }
    }
    return quoted.toString();
  }

  static byte[] unquote(Object quoted) {
    String text = (String) quoted;
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length());
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) == '%') {
        bytes.write(Integer.parseInt(text, i + 1, i + 3, 16));
        i += 2;
      } else {
        bytes.write(text.charAt(i));
      }
    }
    return bytes.toByteArray();
  }
}
