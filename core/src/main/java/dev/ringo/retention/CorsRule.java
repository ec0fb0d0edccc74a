package dev.ringo.retention;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Cross-origin requests that browsers may send to a bucket. An origin or a header may have one
 * {@code *}, which matches any text.
 *
 * @param maxAgeSeconds how long a browser may cache the reply to a preflight request
 */
public record CorsRule(
    Optional<String> id,
    List<String> origins,
    List<String> methods,
    List<String> headers,
    List<String> exposedHeaders,
    Optional<Long> maxAgeSeconds) {

  /** Allows everything. */
  public static final CorsRule ANY =
      new CorsRule(
          Optional.empty(),
          List.of("*"),
          List.of("GET", "HEAD", "PUT", "POST", "DELETE"),
          List.of("*"),
          List.of("*"),
          Optional.empty());

  public boolean allows(String origin, String method, List<String> requestHeaders) {
    return methods.contains(method)
        && anyMatches(origins, origin)
        && requestHeaders.stream().allMatch(header -> anyMatches(headers, header));
  }

  private static boolean anyMatches(List<String> patterns, String text) {
    String lower = text.toLowerCase(Locale.ROOT);
    return patterns.stream()
        .map(pattern -> pattern.toLowerCase(Locale.ROOT).split("\\*", 2))
        .anyMatch(
            ends ->
                ends.length == 1
                    ? lower.equals(ends[0])
                    : lower.startsWith(ends[0])
                        && lower.substring(ends[0].length()).endsWith(ends[1]));
  }
}
