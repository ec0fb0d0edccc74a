package dev.ringo.http.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpMethod;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.model.headers.RawHeader;
import akka.http.javadsl.model.headers.RawRequestURI;
import dev.ringo.http.exchange.ErrorCode;
import dev.ringo.http.exchange.Replies;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Splits the head of a request to the HTTP port into its target and headers, without parsing any.
 */
final class NativeHead {

  /**
   * A 1,024-byte name and a 4,096-byte key take 15 KiB percent-encoded. The headroom lets the
   * gateway report an oversized key.
   */
  private static final int MAX_TARGET_BYTES = 32 * 1024;

  /** Fits the Last-Event-ID cursor of a watch on a table with 1,024 partitions. */
  private static final int MAX_VALUE_BYTES = 32 * 1024;

  /** These two fit 64 pairs of user metadata, with names of 128 characters. */
  private static final int MAX_HEADERS = 128;

  private static final int MAX_NAME_BYTES = 160;
  private static final int MAX_PARAMETERS = 256;

  private static final Pattern ORIGIN = Pattern.compile("^(?i:https?)://[^/?]*+/?");
  private static final Pattern HOST =
      Pattern.compile("([-\\w.~]{0,255}+|\\[[\\w:.%]{2,64}+])(:\\d{0,5}+)?");
  private static final Map<String, HttpMethod> METHODS =
      Stream.of("GET", "HEAD", "POST", "PUT", "DELETE", "PATCH", "OPTIONS")
          .collect(Collectors.toMap(name -> name, name -> HttpMethods.lookup(name).orElseThrow()));

  private static final HttpResponse TOO_LARGE =
      ErrorCode.UNREADABLE.reply(
          StatusCodes.REQUEST_HEADER_FIELDS_TOO_LARGE,
          "A request can have at most %d headers, with names of %d bytes and values of %d."
              .formatted(MAX_HEADERS, MAX_NAME_BYTES, MAX_VALUE_BYTES));
  private static final HttpResponse TARGET_TOO_LONG =
      ErrorCode.URI_TOO_LONG.reply(
          ("The request target must not exceed %d bytes or %d parameters. Before percent-encoding,"
                  + " names are limited to 1024 bytes and keys to 4096.")
              .formatted(MAX_TARGET_BYTES, MAX_PARAMETERS));
  private static final HttpResponse BAD_ESCAPE =
      ErrorCode.BAD_ESCAPE.reply(
          "In a path or parameter, '%' must be followed by two hex digits; encode a literal '%' as"
              + " %25.");

  private final List<HttpHeader> headers = new ArrayList<>();
  private final HttpMethod method;
  private final Optional<HttpResponse> refusal;

  NativeHead(RawHead head) {
    String text = head.text();
    int space = text.indexOf(' ');
    String target = text.substring(space + 1, text.indexOf(' ', space + 1));
    method = METHODS.get(text.substring(0, space));
    refusal =
        method == null
            ? Optional.of(Replies.wrongMethod(HttpMethods.GET, HttpMethods.HEAD, HttpMethods.POST))
            : addTarget(target).or(() -> addHeaders(head));
  }

  /** Returns the error for an invalid head, after which the connection must be closed. */
  Optional<HttpResponse> refusal() {
    return refusal.map(Replies::notStored);
  }

  /** Gives a valid head to a request. Its target is only in the header {@link RawRequestURI}. */
  HttpRequest applyTo(HttpRequest framed) {
    framed.getHeader("Expect").ifPresent(headers::add);
    return framed.withMethod(method).withHeaders(headers);
  }

  private Optional<HttpResponse> addTarget(String given) {
    // The target of a request to a proxy begins with a scheme and an authority.
    String target = given.startsWith("/") ? given : ORIGIN.matcher(given).replaceFirst("/");
    int parameters = 1;
    boolean isInQuery = false;
    for (int i = 0; i < target.length(); i++) {
      char c = target.charAt(i);
      isInQuery |= c == '?';
      parameters += isInQuery && c == '&' ? 1 : 0;
      if (c > '~' || c == '#') {
        return Optional.of(Framing.Fault.TARGET.reply());
      } else if (i == MAX_TARGET_BYTES || parameters > MAX_PARAMETERS) {
        return Optional.of(TARGET_TOO_LONG);
      } else if (c == '%' && !(isHexDigit(target, i + 1) && isHexDigit(target, i + 2))) {
        return Optional.of(BAD_ESCAPE);
      }
    }
    headers.add(RawRequestURI.create(target));
    return Optional.empty();
  }

  private static boolean isHexDigit(String text, int index) {
    return index < text.length() && Character.digit(text.charAt(index), 16) >= 0;
  }

  private Optional<HttpResponse> addHeaders(RawHead head) {
    String text = head.text();
    boolean hasHost = head.isVersion10();
    int count = 0;
    for (int at = text.indexOf('\n') + 1; text.charAt(at) != '\r'; ) {
      int colon = text.indexOf(':', at);
      int end = text.indexOf('\r', colon);
      String value = text.substring(colon + 1, end).trim();
      if (++count > MAX_HEADERS
          || colon - at > MAX_NAME_BYTES
          || value.length() > MAX_VALUE_BYTES) {
        return Optional.of(TOO_LARGE);
      }
      HttpHeader header = RawHeader.create(text.substring(at, colon), decode(value));
      if (header.is("host")) {
        hasHost = HOST.matcher(value).matches();
      }
      if (header.isNot("expect")) {
        headers.add(header);
      }
      at = end + 2;
    }
    return hasHost ? Optional.empty() : Optional.of(Framing.Fault.HOST.reply());
  }

  /** Browsers and Node.js send headers in Latin-1, and others in UTF-8. */
  private static String decode(String latin1) {
    String utf8 = new String(latin1.getBytes(ISO_8859_1), UTF_8);
    return (utf8.indexOf('\ufffd') < 0 ? utf8 : latin1).replace('\t', ' ');
  }
}
