package dev.ringo.http.auth;

import dev.ringo.format.Digests;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Base64;

/**
 * The secret that a caller sends: the token's name, a dot, and 256 random bits. A fast hash is
 * enough, as the bits cannot be guessed.
 */
final class Secret {

  private static final SecureRandom RANDOM = new SecureRandom();
  private static final int BYTES = 32;

  private Secret() {}

  static String of(String name) {
    byte[] random = new byte[BYTES];
    RANDOM.nextBytes(random);
    return name + "." + Base64.getUrlEncoder().withoutPadding().encodeToString(random);
  }

  static byte[] hash(String secret) {
    return Digests.sha256().digest(secret.getBytes(StandardCharsets.UTF_8));
  }
}
