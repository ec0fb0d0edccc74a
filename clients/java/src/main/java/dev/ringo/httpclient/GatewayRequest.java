package dev.ringo.httpclient;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.HashMap;
import java.util.Map;

/**
 * An immutable HTTP request that can be sent to any gateway with a {@link GatewayTransport}.
 *
 * @param target the path and query, percent-encoded
 * @param canRepeat whether the request may be retried after an attempt whose outcome is unknown
 */
public record GatewayRequest(
    String method,
    String target,
    Map<String, String> headers,
    RequestBody body,
    boolean canRepeat) {

  /** The header that is {@code true} if no put with this idempotency key can have been stored. */
  public static final String UNUSED_KEY = "Ringo-Unused-Key";

  /**
   * Validates the headers.
   *
   * @throws IllegalArgumentException if a value has control characters. The message omits the
   *     value, which may be a secret
   */
  public GatewayRequest {
    headers = Map.copyOf(headers);
    headers.forEach(GatewayRequest::validateHeader);
  }

  private static void validateHeader(String name, String value) {
    for (int i = 0; i < value.length(); i++) {
      char character = value.charAt(i);
      if (character < ' ' && character != '\t') {
        throw new IllegalArgumentException(name + " must be a single line of text");
      }
    }
  }

  /** Creates a request without headers or body. The target must be percent-encoded. */
  public static GatewayRequest of(String method, String target) {
    return new GatewayRequest(method, target, Map.of(), RequestBody.of(new byte[0]), true);
  }

  /** Adds a parameter, or a flag if the value is empty. */
  public GatewayRequest with(String name, String value) {
    String parameter = value.isEmpty() ? name : name + "=" + quote(value.getBytes(UTF_8));
    return withQuoted(parameter);
  }

  GatewayRequest withAll(Map<String, String> parameters) {
    GatewayRequest request = this;
    for (Map.Entry<String, String> parameter : parameters.entrySet()) {
      request = request.with(parameter.getKey(), parameter.getValue());
    }
    return request;
  }

  GatewayRequest withQuoted(String parameter) {
    String sign = target.indexOf('?') < 0 ? "?" : "&";
    return new GatewayRequest(method, target + sign + parameter, headers, body, canRepeat);
  }

  /** Sets the bearer token. */
  public GatewayRequest withToken(String token) {
    return withHeader("Authorization", "Bearer " + token);
  }

  /** Sets a header, whose value is sent as UTF-8. */
  public GatewayRequest withHeader(String name, String value) {
    Map<String, String> more = new HashMap<>(headers);
    more.put(name, value);
    return new GatewayRequest(method, target, more, body, canRepeat);
  }

  /** Sets the body. */
  public GatewayRequest withBody(RequestBody content) {
    return new GatewayRequest(method, target, headers, content, canRepeat);
  }

  /** Returns the request to send after an attempt that may have stored something. */
  GatewayRequest withUsedKey() {
    return headers.containsKey(UNUSED_KEY) ? withHeader(UNUSED_KEY, "false") : this;
  }

  boolean isReadOnly() {
    return method.equals("GET") || method.equals("HEAD");
  }

  /** Omits the headers, which may contain a token. */
  @Override
  public String toString() {
    return method + " " + target;
  }

  GatewayRequest once() {
    return new GatewayRequest(method, target, headers, body, false);
  }

  /** Encodes a name or key as a path segment. */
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
