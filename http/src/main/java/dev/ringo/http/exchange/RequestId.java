package dev.ringo.http.exchange;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.headers.RawHeader;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The id of a request, in its reply and in log lines. */
public record RequestId(String text) {

  private static final String HEADER = "X-Request-Id";
  private static final Pattern SAFE_ID = Pattern.compile("([\\w.:+/=-]{1,128})");

  /** The header {@code traceparent} of W3C's Trace Context, with the id of the trace. */
  private static final Pattern TRACE = Pattern.compile("[\\da-f]{2}-([\\da-f]{32})-.*");

  /** Returns the sender's id for the request or else for its trace, or a random id. */
  public static RequestId of(HttpRequest request) {
    return of(name -> request.getHeader(name).map(HttpHeader::value));
  }

  /** Returns the id of a request, from its headers by their lower-case names. */
  public static RequestId of(Function<String, Optional<String>> headers) {
    return new RequestId(
        fromHeader(headers.apply("x-request-id"), SAFE_ID)
            .or(() -> fromHeader(headers.apply("traceparent"), TRACE))
            .orElseGet(() -> HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong())));
  }

  private static Optional<String> fromHeader(Optional<String> header, Pattern pattern) {
    return header.map(pattern::matcher).filter(Matcher::matches).map(value -> value.group(1));
  }

  public HttpHeader header() {
    return RawHeader.create(HEADER, text);
  }
}
