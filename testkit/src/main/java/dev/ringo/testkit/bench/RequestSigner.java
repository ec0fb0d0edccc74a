package dev.ringo.testkit.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ringo.format.Digests;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Signs requests and their bodies with AWS Signature Version 4. Unlike the SDK's signer, it handles
 * only paths without a query or escapes, so that it takes little CPU time from the servers.
 * Thread-safe.
 */
public final class RequestSigner {
  private static final String HMAC = "HmacSHA256";
  private static final String SIGNED_HEADERS = "host;x-amz-content-sha256;x-amz-date";
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private final String accessKey;
  private final String secret;

  /** One for each day of the run, by credential scope. */
  private final Map<String, byte[]> signingKeys = new ConcurrentHashMap<>();

  public RequestSigner(String accessKey, String secret) {
    this.accessKey = accessKey;
    this.secret = secret;
  }

  /** Returns the header lines that authenticate a request and its body. */
  public String headers(String method, String host, String path, byte[] body) {
    return sign(method, host, path, sha256(body));
  }

  /** Leaves the body unsigned, as a presigned URL does. */
  String headers(String method, String host, String path) {
    return sign(method, host, path, "UNSIGNED-PAYLOAD");
  }

  private String sign(String method, String host, String path, String bodyHash) {
    String time = TIME.format(Instant.now());
    String scope = time.substring(0, time.indexOf('T')) + "/us-east-1/s3/aws4_request";

    String hashHeader = "x-amz-content-sha256:" + bodyHash;
    String timeHeader = "x-amz-date:" + time;
    String canonical =
        String.join(
            "\n",
            method,
            path,
            "",
            "host:" + host,
            hashHeader,
            timeHeader,
            "",
            SIGNED_HEADERS,
            bodyHash);
    byte[] signature =
        hmac(
            signingKeys.computeIfAbsent(scope, this::signingKey),
            String.join("\n", "AWS4-HMAC-SHA256", time, scope, sha256(canonical.getBytes(UTF_8))));
    String authorization =
        "Authorization: AWS4-HMAC-SHA256 Credential=%s/%s, SignedHeaders=%s, Signature=%s"
            .formatted(accessKey, scope, SIGNED_HEADERS, HexFormat.of().formatHex(signature));
    return String.join("\r\n", hashHeader, timeHeader, authorization, "");
  }

  private byte[] signingKey(String scope) {
    byte[] key = ("AWS4" + secret).getBytes(UTF_8);
    for (String part : scope.split("/", -1)) {
      key = hmac(key, part);
    }
    return key;
  }

  private static String sha256(byte[] bytes) {
    return HexFormat.of().formatHex(Digests.sha256().digest(bytes));
  }

  private static byte[] hmac(byte[] key, String text) {
    try {
      Mac mac = Mac.getInstance(HMAC);
      mac.init(new SecretKeySpec(key, HMAC));
      return mac.doFinal(text.getBytes(UTF_8));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }
}
