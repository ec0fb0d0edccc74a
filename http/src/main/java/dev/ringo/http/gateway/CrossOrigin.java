package dev.ringo.http.gateway;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import dev.ringo.http.s3.signing.RequestHead;
import dev.ringo.retention.CorsRule;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * A request from a web page that a CORS rule allows, as in the Fetch standard.
 *
 * @param method the one that the page wants to use
 * @param headers those that a preflight request announces
 */
record CrossOrigin(CorsRule rule, String origin, String method, List<String> headers) {

  private static final Pattern LOOPBACK =
      Pattern.compile("https?://(localhost|127\\.0\\.0\\.1|\\[::1])(:\\d+)?");
  private static final int MAX_HEADERS = 128;
  private static final int MAX_ORIGIN_CHARS = 512;
  private static final Pattern PRINTABLE = Pattern.compile("[ -~]*");

  /**
   * Finds the first rule that allows a request. Without rules, any origin is allowed if requests
   * need a secret, and otherwise only pages from the user's own machine are.
   */
  static Optional<CrossOrigin> match(RequestHead head, List<CorsRule> rules, boolean areTokensOn) {
    String origin = head.header("origin").orElseThrow();
    boolean isPreflight = head.method().equals("OPTIONS");
    String method = head.header("access-control-request-method").orElse(head.method());
    String announced = isPreflight ? head.header("access-control-request-headers").orElse("") : "";
    List<String> headers =
        Stream.of(announced.split(",", MAX_HEADERS + 1))
            .map(String::strip)
            .filter(name -> !name.isEmpty())
            .toList();
    boolean allowsAny = rules.isEmpty() && (areTokensOn || LOOPBACK.matcher(origin).matches());
    return (allowsAny ? List.of(CorsRule.ANY) : rules)
        .stream()
            .filter(any -> headers.size() <= MAX_HEADERS && origin.length() <= MAX_ORIGIN_CHARS)
            .filter(rule -> rule.allows(origin, method, headers))
            .findFirst()
            .filter(any -> PRINTABLE.matcher(origin + announced).matches())
            .map(rule -> new CrossOrigin(rule, origin, method, headers));
  }

  boolean isFromLoopback() {
    return LOOPBACK.matcher(origin).matches();
  }

  HttpResponse addTo(HttpResponse reply) {
    // Cookies mean nothing here, but some upload libraries always send them, and then need their
    // origin back.
    boolean isWildcard = rule.origins().contains("*") && !rule.equals(CorsRule.ANY);
    List<String> exposed =
        rule.exposedHeaders().contains("*")
            ? StreamSupport.stream(reply.getHeaders().spliterator(), false)
                .map(HttpHeader::name)
                .toList()
            : rule.exposedHeaders();
    return reply.addHeaders(
        Stream.of(
                header("Allow-Origin", isWildcard ? "*" : origin),
                header("Allow-Credentials", isWildcard ? "" : "true"),
                header("Allow-Methods", method),
                header("Allow-Headers", String.join(", ", headers)),
                header("Expose-Headers", String.join(", ", exposed)),
                header("Max-Age", rule.maxAgeSeconds().map(String::valueOf).orElse("")))
            .filter(header -> !header.value().isEmpty())
            .toList());
  }

  private static HttpHeader header(String name, String value) {
    return RawHeader.create("Access-Control-" + name, value);
  }
}
