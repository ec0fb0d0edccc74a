package dev.ringo.http.s3.signing;

import dev.ringo.format.Digests;
import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.http.s3.exchange.HeaderDates;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Exception;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The signature of a request, from its Authorization header or its presigned URL. Specified in
 * "Authenticating Requests (AWS Signature Version 4)" of the S3 API reference. Any region is
 * accepted.
 */
public final class SignatureV4 implements Signature {

  static final String ALGORITHM = "AWS4-HMAC-SHA256";
  static final String PAYLOAD_HASH = "x-amz-content-sha256";
  static final String UNSIGNED_PAYLOAD = "UNSIGNED-PAYLOAD";

  private static final String SIGNATURE = "X-Amz-Signature";
  static final Duration MAX_SKEW = Duration.ofMinutes(15);
  public static final Duration MAX_VALIDITY = Duration.ofDays(7);
  private static final Pattern BLANKS = Pattern.compile("[ \t]+");

  /** Verified scopes are cached. */
  private static final int MAX_SCOPE_CHARS = 128;

  private static final String S3_SCOPE_END = "/s3/aws4_request";
  private static final String STS_SCOPE_END = "/sts/aws4_request";

  private final RequestHead head;
  private final boolean isPresigned;
  private final String keyId;
  private final String scope;
  private final String signedHeaders;
  private final String[] signedNames;
  private final String signature;
  private final String payloadHash;
  private final Instant time;
  private final String timestamp;

  /** Takes the fields by the names that they have in a presigned URL. */
  private SignatureV4(
      RequestHead head,
      boolean isPresigned,
      Map<String, String> fields,
      Optional<String> stsBodyHash) {
    this.head = head;
    this.isPresigned = isPresigned;
    signedHeaders = required(fields, "X-Amz-SignedHeaders");
    signedNames = signedHeaders.split(";", -1);
    signature = required(fields, SIGNATURE);
    payloadHash = stsBodyHash.orElseGet(this::declaredPayloadHash);
    Optional<String> amzDate =
        isPresigned ? Optional.of(required(fields, "X-Amz-Date")) : head.header("x-amz-date");
    time = parseTime(amzDate);
    timestamp = amzDate.isPresent() ? amzDate.get() : HeaderDates.TIMESTAMP.format(time);
    String credential = required(fields, "X-Amz-Credential");
    String scopeEnd = stsBodyHash.isPresent() ? STS_SCOPE_END : S3_SCOPE_END;
    int region = credential.lastIndexOf('/', credential.length() - scopeEnd.length() - 1);
    int day = credential.lastIndexOf('/', region - 1);
    if (!credential.endsWith(scopeEnd)
        || credential.length() - region > MAX_SCOPE_CHARS
        || day < 0
        || !timestamp.startsWith(credential.substring(day + 1, region) + "T")) {
      throw malformed(
          "The credential must be KEY/DAY/REGION" + scopeEnd + ", with the day of the request.");
    }
    keyId = credential.substring(0, day);
    scope = credential.substring(day + 1);
    checkSignedHeaders();
  }

  private String declaredPayloadHash() {
    return isPresigned
        ? head.effectiveHeaders().getOrDefault(PAYLOAD_HASH, UNSIGNED_PAYLOAD)
        : head.header(PAYLOAD_HASH)
            .orElseThrow(
                () ->
                    S3Error.INVALID_REQUEST.exception(
                        "The header " + PAYLOAD_HASH + " is required."));
  }

  /**
   * Reads the signature of a request, without verifying it.
   *
   * @throws S3Exception if it is missing or malformed, or omits a header that it has to cover
   */
  public static SignatureV4 of(RequestHead head) {
    return read(head, Optional.empty());
  }

  /** Like {@link #of}, for a request to STS, whose signature always covers its body. */
  public static SignatureV4 ofSts(RequestHead head, byte[] body) {
    return read(head, Optional.of(HexFormat.of().formatHex(Digests.sha256().digest(body))));
  }

  private static SignatureV4 read(RequestHead head, Optional<String> stsBodyHash) {
    String header = head.header("authorization").orElse("");
    String algorithm = head.parameters().getOrDefault("X-Amz-Algorithm", "");
    if (!header.isEmpty() && (!algorithm.isEmpty() || head.parameters().containsKey(SIGNATURE))) {
      throw S3Error.INVALID_ARGUMENT.exception(
          "A presigned request must not have an Authorization header.");
    } else if (algorithm.equals(ALGORITHM)) {
      return new SignatureV4(head, true, head.parameters(), stsBodyHash);
    } else if (header.startsWith(ALGORITHM + " ")) {
      Map<String, String> fields = new HashMap<>();
      for (String field : header.substring(ALGORITHM.length()).split(",", 3)) {
        String[] parts = field.trim().split("=", 2);
        fields.put("X-Amz-" + parts[0], parts.length == 1 ? "" : parts[1]);
      }
      return new SignatureV4(head, false, fields, stsBodyHash);
    }
    throw S3Error.INVALID_REQUEST.exception("The signature's algorithm must be " + ALGORITHM + ".");
  }

  /**
   * Returns a presigned URL for a get. The endpoint has a scheme and an authority, and the path is
   * not encoded.
   */
  public static String presign(
      URI endpoint,
      String path,
      Map<String, String> parameters,
      String keyId,
      String secret,
      Duration validity) {
    String timestamp = HeaderDates.TIMESTAMP.format(Instant.now());
    String scope = timestamp.substring(0, timestamp.indexOf('T')) + "/us-east-1" + S3_SCOPE_END;
    Map<String, String> query = new TreeMap<>(parameters);
    query.putAll(
        Map.of(
            "X-Amz-Algorithm",
            ALGORITHM,
            "X-Amz-Credential",
            keyId + "/" + scope,
            "X-Amz-Date",
            timestamp,
            "X-Amz-Expires",
            Long.toString(validity.toSeconds()),
            "X-Amz-SignedHeaders",
            "host",
            SIGNATURE,
            "pending"));
    String rawPath = encode(path).replace("%2F", "/");
    String hash =
        of(new RequestHead("GET", rawPath, path, query, Map.of("host", endpoint.getRawAuthority())))
            .canonicalHash(rawPath, true);
    query.put(SIGNATURE, new SigningKey(secret, timestamp, scope).sign(ALGORITHM, hash));
    StringJoiner url = new StringJoiner("&", endpoint + rawPath + "?", "");
    query.forEach((name, value) -> url.add(encode(name) + "=" + encode(value)));
    return url.toString();
  }

  private String required(Map<String, String> fields, String name) {
    String value = fields.getOrDefault(name, "");
    if (value.isEmpty()) {
      throw malformed(
          "The signature lacks its field " + name.substring(RequestHead.AMZ.length()) + ".");
    }
    return value;
  }

  private S3Exception malformed(String message) {
    return (isPresigned
            ? S3Error.AUTHORIZATION_QUERY_PARAMETERS_ERROR
            : S3Error.AUTHORIZATION_HEADER_MALFORMED)
        .exception(message);
  }

  private Instant parseTime(Optional<String> amzDate) {
    try {
      return amzDate.isPresent()
          ? HeaderDates.parseTimestamp(amzDate.get())
          : HeaderDates.parse(head.header("date").orElse(""));
    } catch (DateTimeParseException e) {
      throw S3Error.ACCESS_DENIED.exception("A signed request needs a valid X-Amz-Date or Date.");
    }
  }

  /** Keeps the holder of a presigned URL from adding a header, such as the source of a copy. */
  private void checkSignedHeaders() {
    Set<String> signed = new HashSet<>(Arrays.asList(signedNames));
    // Repeated names could inflate the canonical request to gigabytes.
    if (!signed.contains("host") || signed.size() < signedNames.length) {
      throw malformed("The signed headers must include host, and must be distinct.");
    }
    for (String name : head.headers().keySet()) {
      // The payload hash is always part of the canonical request.
      if (name.startsWith(RequestHead.AMZ)
          && !signed.contains(name)
          && !name.equals(PAYLOAD_HASH)) {
        throw S3Error.ACCESS_DENIED.exception("The header " + name + " must be signed.");
      }
    }
  }

  @Override
  public Optional<String> sessionToken() {
    return head.sessionToken();
  }

  @Override
  public boolean isVersion2() {
    return false;
  }

  @Override
  public String keyId() {
    return keyId;
  }

  @Override
  public void checkTime(Instant now) {
    Duration age = Duration.ofSeconds(now.getEpochSecond() - time.getEpochSecond());
    if (!isPresigned && age.abs().compareTo(MAX_SKEW) > 0) {
      throw S3Error.REQUEST_TIME_TOO_SKEWED.exception(
          "The clocks of the client and the node differ by more than 15 minutes.");
    } else if (isPresigned && (age.compareTo(validity()) >= 0 || age.plus(MAX_SKEW).isNegative())) {
      throw S3Error.ACCESS_DENIED.exception("The presigned URL has expired or is not valid yet.");
    }
  }

  private Duration validity() {
    try {
      long seconds = Long.parseLong(required(head.parameters(), "X-Amz-Expires"));
      if (seconds < 1 || seconds > MAX_VALIDITY.toSeconds()) {
        throw S3Error.ACCESS_DENIED.exception(
            "A presigned URL can be valid for 1 second to 7 days.");
      }
      return Duration.ofSeconds(seconds);
    } catch (NumberFormatException e) {
      throw malformed("X-Amz-Expires must be a number of seconds.");
    }
  }

  @Override
  public boolean isMadeWith(String secret) {
    SigningKey key = new SigningKey(secret, timestamp, scope);
    if (verifies(key, head.rawPath())) {
      return true;
    }
    // Browsers and proxies may escape other characters than the signer did.
    String path = encode(head.path()).replace("%2F", "/");
    return !path.equals(head.rawPath()) && verifies(key, path);
  }

  /** The specification sorts the values of a repeated parameter, but MinIO's Go client does not. */
  private boolean verifies(SigningKey key, String path) {
    return key.verifies(signature, ALGORITHM, canonicalHash(path, true))
        || (head.parameters().containsKey(RequestHead.REPEATABLE)
            && key.verifies(signature, ALGORITHM, canonicalHash(path, false)));
  }

  @Override
  public SignatureChain chain(String secret) {
    return new SignatureChain(new SigningKey(secret, timestamp, scope), signature);
  }

  private String canonicalQuery(boolean sortsValues) {
    Map<String, String> sorted = new TreeMap<>();
    head.parameters().forEach((name, value) -> sorted.put(encode(name), encode(value)));
    sorted.remove(SIGNATURE);
    sorted.computeIfPresent(
        RequestHead.REPEATABLE,
        (name, joined) -> {
          String[] values = joined.split("%0A", -1);
          if (sortsValues) {
            Arrays.sort(values);
          }
          return String.join("&" + name + "=", values);
        });
    StringJoiner query = new StringJoiner("&");
    sorted.forEach((name, value) -> query.add(name + "=" + value));
    return query.toString();
  }

  private String canonicalHash(String path, boolean sortsValues) {
    String query = head.parameters().isEmpty() ? "" : canonicalQuery(sortsValues);
    StringBuilder request = new StringBuilder(512);
    request.append(head.method()).append('\n').append(path).append('\n').append(query).append('\n');
    for (String name : signedNames) {
      // A proxy replaces this header by a length if it has the whole body.
      String absent = name.equals("transfer-encoding") ? "chunked" : "";
      String value = head.headers().getOrDefault(name, absent);
      boolean isCanonical = !value.contains("  ") && value.indexOf('\t') < 0;
      request
          .append(name)
          .append(':')
          .append(isCanonical ? value : BLANKS.matcher(value).replaceAll(" "))
          .append('\n');
    }
    request.append('\n').append(signedHeaders).append('\n').append(payloadHash);
    return SigningKey.hash(request.toString());
  }

  static String encode(String text) {
    return PercentEncoding.encode(text).replace("%2E", ".");
  }
}
