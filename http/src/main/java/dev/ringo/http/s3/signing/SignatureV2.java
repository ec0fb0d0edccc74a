package dev.ringo.http.s3.signing;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ringo.http.s3.exchange.HeaderDates;
import dev.ringo.http.s3.exchange.S3Error;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The older signature, which boto3 and s3cmd still put into presigned URLs. Specified in "Signing
 * and authenticating REST requests (AWS signature version 2)" of the S3 API reference.
 *
 * @param resource the bucket and the key, as a path that is encoded as it was sent
 * @param expires of a presigned URL, in seconds since 1970
 */
record SignatureV2(
    RequestHead head, String resource, String keyId, String signature, Optional<String> expires)
    implements Signature {

  /**
   * The signed parameters. With any that selects an operation missing here, the holder of a URL
   * could add it.
   */
  private static final Pattern SIGNED =
      Pattern.compile(
          "acl|attributes|cors|delete|events|legal-hold|lifecycle|location|logging|notification|object-lock|partNumber"
              + "|encryption|policy|requestPayment|response-.*|retention|tagging|uploadId|uploads|versionId|versioning|versions|website");

  static SignatureV2 of(RequestHead head, List<String> endpoints) {
    String resource =
        head.bucketInHost(endpoints).map(bucket -> "/" + bucket).orElse("") + head.rawPath();
    String header = head.header("authorization").orElse("");
    Map<String, String> query = head.parameters();
    int colon = header.lastIndexOf(':');
    if (colon > 0) {
      return new SignatureV2(
          head,
          resource,
          header.substring("AWS ".length(), colon),
          header.substring(colon + 1),
          Optional.empty());
    } else if (header.isEmpty()
        && query.containsKey("Signature")
        && query.getOrDefault("Expires", "").matches("[0-9]{1,18}")) {
      return new SignatureV2(
          head,
          resource,
          query.get("AWSAccessKeyId"),
          query.get("Signature").replace(' ', '+'),
          Optional.of(query.get("Expires")));
    }
    throw S3Error.ACCESS_DENIED.exception(
        "Signature V2 needs the header 'Authorization: AWS KEY:SIGNATURE', or AWSAccessKeyId, Signature and Expires.");
  }

  @Override
  public Optional<String> sessionToken() {
    return head.sessionToken();
  }

  @Override
  public boolean isVersion2() {
    return true;
  }

  @Override
  public void checkTime(Instant now) {
    if (expires.isPresent() && now.getEpochSecond() >= Long.parseLong(expires.get())) {
      throw S3Error.ACCESS_DENIED.exception("The presigned URL has expired.");
    } else if (expires.isEmpty()
        && Math.abs(now.getEpochSecond() - date().getEpochSecond())
            > SignatureV4.MAX_SKEW.toSeconds()) {
      throw S3Error.REQUEST_TIME_TOO_SKEWED.exception(
          "The clocks of the client and the node differ by more than 15 minutes.");
    }
  }

  private Instant date() {
    try {
      return HeaderDates.parse(head.header("x-amz-date").or(() -> head.header("date")).orElse(""));
    } catch (DateTimeParseException e) {
      throw S3Error.ACCESS_DENIED.exception("A signed request needs a valid X-Amz-Date or Date.");
    }
  }

  @Override
  public boolean isMadeWith(String secret) {
    // boto3 signs a bucket's path with a slash that it does not send.
    boolean isBucket =
        resource.length() > 1
            && resource.lastIndexOf('/') == 0
            && head.path().lastIndexOf('/') == 0;
    return verifies(signature, secret, textToSign(resource))
        || (isBucket && verifies(signature, secret, textToSign(resource + "/")));
  }

  private String textToSign(String path) {
    StringJoiner lines =
        new StringJoiner("\n")
            .add(head.method())
            .add(head.header("content-md5").orElse(""))
            .add(head.header("content-type").orElse(""))
            .add(
                expires.orElse(
                    head.header("x-amz-date").isPresent() ? "" : head.header("date").orElse("")));
    new TreeMap<>(head.effectiveHeaders())
        .forEach(
            (name, value) -> {
              if (name.startsWith(RequestHead.AMZ)) {
                lines.add(name + ":" + value);
              }
            });
    StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
    new TreeMap<>(head.parameters())
        .forEach(
            (name, value) -> {
              if (SIGNED.matcher(name).matches()) {
                query.add(canonical(name, value));
              }
            });
    return lines.add(path + query).toString();
  }

  /** Values are signed unescaped, so one could hide the next parameter, such as a version. */
  private static String canonical(String name, String value) {
    String pair = value.isEmpty() ? name : name + "=" + value;
    if (name.contains("=")
        || Stream.of(pair.split("&"))
            .skip(1)
            .anyMatch(it -> SIGNED.matcher(it.split("=", 2)[0]).matches())) {
      throw S3Error.ACCESS_DENIED.exception("This query is ambiguous in Signature V2. Use V4.");
    }
    return pair;
  }

  /** Checks the signature of a text in constant time. */
  static boolean verifies(String signature, String secret, String text) {
    try {
      Mac mac = Mac.getInstance("HmacSHA1");
      mac.init(new SecretKeySpec(secret.getBytes(UTF_8), mac.getAlgorithm()));
      return MessageDigest.isEqual(
          Base64.getEncoder().encode(mac.doFinal(text.getBytes(UTF_8))), signature.getBytes(UTF_8));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JDK lacks HMAC-SHA1", e);
    }
  }

  @Override
  public String toString() {
    return keyId;
  }
}
