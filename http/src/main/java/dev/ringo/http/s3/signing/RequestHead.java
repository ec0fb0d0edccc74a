package dev.ringo.http.s3.signing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ringo.http.exchange.Caller;
import dev.ringo.http.exchange.HostNames;
import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.http.s3.exchange.ChecksumAlgorithm;
import dev.ringo.http.s3.exchange.S3Body;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Exception;
import dev.ringo.http.s3.exchange.S3Request;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The request line and headers of an S3 request, without normalization.
 *
 * @param rawPath as it was sent
 * @param path decoded
 * @param parameters decoded; the values of {@link #REPEATABLE} are joined by line feeds
 * @param headers by lower-case name, repeated ones joined by commas
 */
public record RequestHead(
    String method,
    String rawPath,
    String path,
    Map<String, String> parameters,
    Map<String, String> headers) {

  static final String AMZ = "x-amz-";

  static final String SESSION_TOKEN = "x-amz-security-token";

  /** The only parameter that may be repeated. The order of its values has no meaning. */
  static final String REPEATABLE = "events";

  /** Maximum number of headers, and of parameters. */
  private static final int MAX_FIELDS = 256;

  /** The headers that only sign or frame a request. */
  private static final List<String> TRANSPORT =
      List.of(
          "authorization",
          "x-amz-algorithm",
          "x-amz-content-sha256",
          "x-amz-credential",
          "x-amz-date",
          "x-amz-decoded-content-length",
          "x-amz-expires",
          SESSION_TOKEN,
          "x-amz-signature",
          "x-amz-signedheaders",
          "x-amz-trailer",
          "x-amz-user-agent");

  /**
   * Parses a head whose lines are valid HTTP/1.1, or throws an S3 error.
   *
   * @param latin1 has one character for each byte
   */
  public static RequestHead parse(String latin1) {
    Iterator<String> lines =

        // Browsers and Node.js send headers in Latin-1.
        utf8(latin1.getBytes(ISO_8859_1)).orElse(latin1).lines().iterator();
    String[] words = lines.next().split(" ", -1);
    Map<String, String> headers = new LinkedHashMap<>();
    int count = 0;
    for (String line = lines.next(); !line.isEmpty(); line = lines.next()) {
      requireFew(++count);
      int colon = line.indexOf(':');
      headers.merge(
          line.substring(0, colon).toLowerCase(Locale.ROOT),
          line.substring(colon + 1).trim(),
          (first, next) -> first + "," + next);
    }
    // The target of a request to a proxy begins with a scheme and an authority.
    String target =
        words[1].startsWith("/") ? words[1] : words[1].replaceFirst("^https?://[^/?]*/?", "/");
    if (!target.startsWith("/")) {
      throw invalidUri();
    }
    String[] parts = target.split("\\?", 2);
    return new RequestHead(
        words[0],
        parts[0],
        decode(parts[0]),
        parts.length == 1 ? Map.of() : parseQuery(parts[1]),
        headers);
  }

  /** Parses a query or the body of a form, or throws an S3 error. */
  public static Map<String, String> parseQuery(String query) {
    Map<String, String> parameters = new LinkedHashMap<>();
    String[] pairs = query.replace('+', ' ').split("&", MAX_FIELDS + 1);
    requireFew(pairs.length);
    for (String pair : pairs) {
      String[] parts = pair.split("=", 2);
      String name = decode(parts[0]);
      String value = parts.length == 1 ? "" : decode(parts[1]);
      if (name.equals(REPEATABLE)) {
        parameters.merge(name, value, (first, next) -> first + "\n" + next);
      } else if (!pair.isEmpty() && parameters.put(name, value) != null) {
        // A signature does not cover the order of parameters, so none could be preferred.
        throw S3Error.INVALID_ARGUMENT.exception("A query parameter must not be repeated.");
      }
    }
    return parameters;
  }

  private static void requireFew(int fields) {
    if (fields > MAX_FIELDS) {
      throw S3Error.INVALID_REQUEST.exception(
          "A request can have at most " + MAX_FIELDS + " headers, and as many parameters.");
    }
  }

  private static String decode(String text) {
    return PercentEncoding.decode(text)
        .flatMap(RequestHead::utf8)
        .orElseThrow(RequestHead::invalidUri);
  }

  private static Optional<String> utf8(byte[] bytes) {
    String text = new String(bytes, UTF_8);
    return Arrays.equals(bytes, text.getBytes(UTF_8)) ? Optional.of(text) : Optional.empty();
  }

  private static S3Exception invalidUri() {
    return S3Error.INVALID_URI.exception("The target must be a path in percent-encoded UTF-8.");
  }

  public Optional<String> header(String lowerCaseName) {
    return Optional.ofNullable(headers.get(lowerCaseName));
  }

  Optional<String> sessionToken() {
    return header(SESSION_TOKEN)
        .or(() -> Optional.ofNullable(parameters.get("X-Amz-Security-Token")))
        .or(() -> Optional.ofNullable(parameters.get(SESSION_TOKEN)))
        .filter(it -> !it.isEmpty());
  }

  public boolean isRead() {
    return method.equals("GET") || method.equals("HEAD");
  }

  /** Returns the Host header in lower case, without a port or a trailing dot. */
  public String hostName() {
    return HostNames.nameIn(headers.getOrDefault("host", ""));
  }

  /** Returns the longest of the names that the host equals or is a subdomain of. */
  public Optional<String> endpoint(List<String> names) {
    String host = hostName();
    String longest = null;
    for (String name : names) {
      int start = host.length() - name.length();
      if (host.endsWith(name)
          && (start == 0 || host.charAt(start - 1) == '.')
          && (longest == null || name.length() > longest.length())) {
        longest = name;
      }
    }
    return Optional.ofNullable(longest);
  }

  /**
   * Returns a new map of the headers, and of the {@code x-amz-*} parameters that stand for headers.
   */
  public Map<String, String> effectiveHeaders() {
    Map<String, String> all = new LinkedHashMap<>(headers);
    parameters.forEach(
        (name, value) -> {
          if (standsForHeader(name)) {
            String other = all.put(name.toLowerCase(Locale.ROOT), value);
            if ((other != null && !other.equals(value))
                || name.chars().anyMatch(c -> c <= ' ' || c == ':' || c > '~')
                || value.chars().anyMatch(Character::isISOControl)) {
              throw S3Error.INVALID_ARGUMENT.exception(
                  "An x-amz- parameter must be valid as a header, and not contradict one.");
            }
          }
        });
    return all;
  }

  /**
   * Returns the {@link #effectiveHeaders} by which the body is verified. The AWS SDK for JavaScript
   * presigns URLs with the checksum of an empty body, which is dropped.
   */
  public Map<String, String> bodyHeaders() {
    Map<String, String> all = effectiveHeaders();
    // Some SDKs move this header into a presigned URL too.
    String md5 = parameters.getOrDefault("Content-MD5", parameters.get("content-md5"));
    if (md5 != null) {
      all.putIfAbsent("content-md5", md5);
    }
    String crc32 = ChecksumAlgorithm.CRC32.header();
    if (!headers.containsKey(crc32) && all.remove(crc32, "AAAAAA==")) {
      all.remove("x-amz-sdk-checksum-algorithm");
    }
    return all;
  }

  /** Returns the bucket that the host names, as a subdomain of an endpoint. */
  Optional<String> bucketInHost(List<String> endpoints) {
    Optional<String> endpoint = endpoint(endpoints);
    int end = endpoint.isEmpty() ? 0 : hostName().length() - endpoint.get().length() - 1;
    return end > 0 ? Optional.of(hostName().substring(0, end)) : Optional.empty();
  }

  /** Returns the bucket in either addressing style; an empty string for the service. */
  public String bucket(List<String> endpoints) {
    int slash = path.indexOf('/', 1);
    return bucketInHost(endpoints).orElse(path.substring(1, slash < 0 ? path.length() : slash));
  }

  /** Returns the key; an empty string for a bucket or the service. */
  public String key(List<String> endpoints) {
    int slash = bucketInHost(endpoints).isPresent() ? 0 : path.indexOf('/', 1);
    return slash < 0 ? "" : path.substring(slash + 1);
  }

  private static boolean standsForHeader(String parameter) {
    return parameter.regionMatches(true, 0, AMZ, 0, AMZ.length());
  }

  /**
   * Returns the request as operations see it.
   *
   * @param endpoints the host names whose subdomains are buckets
   */
  public S3Request toRequest(List<String> endpoints, Caller caller, S3Body body) {
    String bucket = bucket(endpoints);
    String key = key(endpoints);
    if (bucket.isEmpty() && !key.isEmpty()) {
      throw S3Error.INVALID_BUCKET_NAME.exception("The path must begin with the name of a bucket.");
    }
    Map<String, String> query = new LinkedHashMap<>(parameters);
    query.keySet().removeIf(RequestHead::standsForHeader);
    Map<String, String> fields = effectiveHeaders();
    TRANSPORT.forEach(fields::remove);
    fields.computeIfPresent("content-encoding", (name, codings) -> withoutAwsChunked(codings));
    fields.remove("content-encoding", "");
    return new S3Request(method, bucket, key, query, fields, caller, body);
  }

  private static String withoutAwsChunked(String codings) {
    return Stream.of(codings.split(",", -1))
        .filter(coding -> !coding.trim().equalsIgnoreCase("aws-chunked"))
        .collect(Collectors.joining(","))
        .trim();
  }

  /** Omits the target and the headers, which may contain a signature. */
  @Override
  public String toString() {
    return method;
  }
}
