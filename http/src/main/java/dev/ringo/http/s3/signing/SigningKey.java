package dev.ringo.http.s3.signing;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ringo.format.Digests;
import java.security.MessageDigest;
import java.util.HexFormat;

/** The key that signs one request and its chunks. */
final class SigningKey {

  private final byte[] key;
  private final String context;

  /** Derives the key for a scope of the form {@code DAY/REGION/s3/aws4_request}. */
  SigningKey(String secret, String timestamp, String scope) {
    byte[] derived = ("AWS4" + secret).getBytes(UTF_8);
    for (String part : scope.split("/", -1)) {
      derived = Digests.hmacSha256(derived, part);
    }
    this.key = derived;
    this.context = "\n" + timestamp + "\n" + scope + "\n";
  }

  /** Returns the SHA-256 of a text in hex digits. */
  static String hash(String text) {
    return HexFormat.of().formatHex(Digests.sha256().digest(text.getBytes(UTF_8)));
  }

  /** Checks a signature in constant time. */
  boolean verifies(String signature, String algorithm, String hashes) {
    String expected =
        HexFormat.of().formatHex(Digests.hmacSha256(key, algorithm + context + hashes));
    return MessageDigest.isEqual(expected.getBytes(UTF_8), signature.getBytes(UTF_8));
  }
}
