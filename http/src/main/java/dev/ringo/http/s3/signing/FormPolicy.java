package dev.ringo.http.s3.signing;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ringo.format.Digests;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Exception;
import dev.ringo.http.s3.exchange.StrictJson;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The signed policy of a form upload, with Signature V2 or V4. Specified in "POST Policy" of the S3
 * API reference. Methods throw S3 errors.
 *
 * @param fields of the form, by lower-case name
 */
record FormPolicy(Map<String, String> fields) implements Signature {

  /** The allowed lengths of the file in bytes, inclusive. */
  record Lengths(long min, long max) {}

  private static final Pattern CREDENTIAL = Pattern.compile("(.+)/(\\d{8}/[^/]*+/s3/aws4_request)");

  /** The fields that need no condition. A checksum can only make an upload fail. */
  private static final Pattern EXEMPT =
      Pattern.compile(
          "awsaccesskeyid|policy|signature|x-amz-signature|x-amz-checksum-.*|x-ignore-.*");

  @Override
  public Optional<String> sessionToken() {
    return Optional.ofNullable(fields.get(RequestHead.SESSION_TOKEN)).filter(it -> !it.isEmpty());
  }

  @Override
  public boolean isVersion2() {
    return !fields.containsKey("x-amz-algorithm");
  }

  @Override
  public String keyId() {
    return isVersion2() ? required("awsaccesskeyid") : credential().group(1);
  }

  private Matcher credential() {
    Matcher credential = CREDENTIAL.matcher(required("x-amz-credential"));
    if (!required("x-amz-algorithm").equals(SignatureV4.ALGORITHM) || !credential.matches()) {
      throw S3Error.INVALID_ARGUMENT.exception(
          "The form needs "
              + SignatureV4.ALGORITHM
              + " and a credential KEY/DAY/REGION/s3/aws4_request.");
    }
    return credential;
  }

  String required(String name) {
    String value = fields.getOrDefault(name, "");
    if (value.isEmpty()) {
      throw S3Error.INVALID_ARGUMENT.exception(
          "The form needs the field '" + name + "' before its file.");
    }
    return value;
  }

  @Override
  public boolean isMadeWith(String secret) {
    if (isVersion2()) {
      return SignatureV2.verifies(required("signature"), secret, required("policy"));
    }
    String expected =
        HexFormat.of()
            .formatHex(
                Digests.hmacSha256(
                    SigningKey.derive(secret, credential().group(2)), required("policy")));
    return MessageDigest.isEqual(
        expected.getBytes(UTF_8), required("x-amz-signature").getBytes(UTF_8));
  }

  private JsonNode document() {
    try {
      return StrictJson.parse(
          Base64.getMimeDecoder().decode(required("policy")), S3Error.INVALID_POLICY_DOCUMENT);
    } catch (IllegalArgumentException e) {
      throw invalid("must be in base64");
    }
  }

  @Override
  public void checkTime(Instant now) {
    try {
      if (!now.isBefore(Instant.parse(document().path("expiration").asText()))) {
        throw S3Error.ACCESS_DENIED.exception("The policy has expired.");
      }
    } catch (DateTimeParseException e) {
      throw invalid("needs an expiration such as 2030-01-01T00:00:00Z");
    }
  }

  /** Checks that the fields meet all conditions, and that each has one. */
  Lengths check() {
    JsonNode conditions = document().path("conditions");
    if (!conditions.isArray()) {
      throw invalid("needs a list of conditions");
    }
    Set<String> unchecked = new TreeSet<>(fields.keySet());
    unchecked.removeIf(EXEMPT.asMatchPredicate());
    Lengths lengths = new Lengths(0, Long.MAX_VALUE);
    for (JsonNode condition : conditions) {
      String operator = condition.path(0).asText().toLowerCase(Locale.ROOT);
      if (condition.isObject() && !condition.isEmpty()) {
        condition
            .fieldNames()
            .forEachRemaining(name -> unchecked.remove(check("eq", name, condition.get(name))));
      } else if (condition.size() == 3 && operator.equals("content-length-range")) {
        long min = Math.max(lengths.min(), (long) Math.ceil(length(condition.get(1))));
        long max = Math.min(lengths.max(), (long) Math.floor(length(condition.get(2))));
        lengths = new Lengths(min, max);
      } else if (condition.size() == 3 && condition.path(1).asText().startsWith("$")) {
        unchecked.remove(check(operator, condition.get(1).asText().substring(1), condition.get(2)));
      } else {
        throw invalid("has the malformed condition " + condition);
      }
    }
    if (!unchecked.isEmpty()) {
      throw S3Error.ACCESS_DENIED.exception(
          "The policy has no condition for the fields " + unchecked + ".");
    }
    return lengths;
  }

  /** Returns the name of the field that it has checked. */
  private String check(String operator, String field, JsonNode operand) {
    if (!operand.isValueNode() || operand.isNull()) {
      throw invalid("must compare " + field + " with a string");
    }
    String name = field.toLowerCase(Locale.ROOT);
    String value = fields.getOrDefault(name, "");
    boolean isMet =
        switch (operator) {
          case "eq" -> value.equals(operand.asText());
          // Browsers use the last of several types.
          case "starts-with" ->
              (name.equals("content-type")
                      ? Stream.of(value.split(",", -1)).map(String::strip)
                      : Stream.of(value))
                  .allMatch(it -> it.startsWith(operand.asText()));
          default -> throw invalid("has the unknown operator " + operator);
        };
    if (!isMet) {
      throw S3Error.ACCESS_DENIED.exception(
          "The field '%s' does not meet the policy's condition: %s %s."
              .formatted(name, operator, operand));
    }
    return name;
  }

  /** Takes any JSON number, such as 1e7 or 104857.6, also in quotes. Exact up to 8 PiB. */
  private static double length(JsonNode bound) {
    double length = bound.isNumber() || bound.isTextual() ? bound.asDouble(-1) : -1;
    if (length < 0 || Double.isNaN(length)) {
      throw invalid("needs two non-negative numbers in content-length-range");
    }
    return length;
  }

  private static S3Exception invalid(String problem) {
    return S3Error.INVALID_POLICY_DOCUMENT.exception("The policy " + problem + ".");
  }

  @Override
  public String toString() {
    return fields.keySet().toString();
  }
}
