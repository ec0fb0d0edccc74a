package dev.ringo.http.s3.signing;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.ringo.format.Digests;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;

/** The key that signs one request and its chunks. */
final class SigningKey {

  /** The keys by secret and scope. Deriving one takes four of a request's five HMACs. */
  private static final Cache<Map.Entry<String, String>, byte[]> VERIFIED_KEYS =
      Caffeine.newBuilder().maximumSize(1000).expireAfterWrite(Duration.ofMinutes(1)).build();

  private final Map.Entry<String, String> source;
  private final boolean wasCached;
  private final byte[] key;
  private final String context;

  /** Derives the key for a scope of the form {@code DAY/REGION/s3/aws4_request}. */
  SigningKey(String secret, String timestamp, String scope) {
    this.source = Map.entry(secret, scope);
    byte[] cached = VERIFIED_KEYS.getIfPresent(source);
    this.wasCached = cached != null;
    this.key = wasCached ? cached : derive(secret, scope);
    this.context = "\n" + timestamp + "\n" + scope + "\n";
  }

  static byte[] derive(String secret, String scope) {
    byte[] derived = ("AWS4" + secret).getBytes(UTF_8);
    for (String part : scope.split("/", -1)) {
      derived = Digests.hmacSha256(derived, part);
    }
    return derived;
  }

  /** Returns the SHA-256 of a text in hex digits. */
  static String hash(String text) {
    return HexFormat.of().formatHex(Digests.sha256().digest(text.getBytes(UTF_8)));
  }

  String sign(String algorithm, String hashes) {
    return HexFormat.of().formatHex(Digests.hmacSha256(key, algorithm + context + hashes));
  }

  /** Checks a signature in constant time. */
  boolean verifies(String signature, String algorithm, String hashes) {
    String expected = sign(algorithm, hashes);
    boolean isValid = MessageDigest.isEqual(expected.getBytes(UTF_8), signature.getBytes(UTF_8));
    if (isValid && !wasCached) {
      // Only now, so that a sender without the secret cannot fill the cache.
      VERIFIED_KEYS.put(source, key);
    }
    return isValid;
  }
}
