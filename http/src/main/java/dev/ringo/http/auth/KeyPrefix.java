package dev.ringo.http.auth;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.ring.DomainName;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The objects that a permission applies to over S3: those of one bucket whose keys have a literal
 * prefix.
 *
 * @param latin1 the bytes of the prefix, one per character
 */
record KeyPrefix(NamePattern bucket, String latin1) {

  /**
   * Begins a key prefix in a stored token. No {@link NamePattern} begins so, whereas in those of
   * 0.1.0 a slash is part of the name.
   */
  private static final String MARK = "*/";

  private static final Pattern FORMAT =
      Pattern.compile(Pattern.quote(MARK) + "([^/*]+)/([^*]*)\\*");

  /** Parses an element of a token's rights; empty if it is no key prefix. */
  static Optional<KeyPrefix> parse(String stored) {
    Matcher parts = FORMAT.matcher(stored);
    if (!parts.matches()) {
      return Optional.empty();
    }
    return NamePattern.parse(parts.group(1))
        .flatMap(
            bucket ->
                PercentEncoding.decodeLatin1(parts.group(2)).map(it -> new KeyPrefix(bucket, it)));
  }

  /**
   * Returns how a token stores {@code NAME}, {@code NAME*} or {@code BUCKET/PREFIX*}; empty for any
   * other text.
   */
  static Optional<String> toStored(String given) {
    return given.contains("/")
        ? parse(MARK + given).map(any -> MARK + given)
        : NamePattern.parse(given).map(any -> given);
  }

  /** The inverse of {@link #toStored}. */
  static String fromStored(String stored) {
    return stored.startsWith(MARK) ? stored.substring(MARK.length()) : stored.replace("/", "%2F");
  }

  boolean covers(DomainName name, String key) {
    return bucket.covers(name) && new String(key.getBytes(UTF_8), ISO_8859_1).startsWith(latin1);
  }
}
