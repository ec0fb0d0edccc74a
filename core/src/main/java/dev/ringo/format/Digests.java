package dev.ringo.format;

import java.nio.charset.StandardCharsets;
import java.security.InvalidKeyException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Standard message digests. They are cloned from prototypes because an algorithm lookup is slow.
 */
public final class Digests {

  private static final MessageDigest SHA_256 = of("SHA-256");
  private static final MessageDigest MD5 = of("MD5");

  private static final String HMAC = "HmacSHA256";
  private static final ThreadLocal<Mac> MACS = ThreadLocal.withInitial(Digests::newMac);

  private Digests() {}

  public static MessageDigest sha256() {
    return cloneOf(SHA_256);
  }

  public static MessageDigest md5() {
    return cloneOf(MD5);
  }

  /** Returns the HMAC-SHA256 (RFC 2104) of a text in UTF-8. The key must not be empty. */
  public static byte[] hmacSha256(byte[] key, String text) {
    Mac mac = MACS.get();
    try {
      mac.init(new SecretKeySpec(key, HMAC));
    } catch (InvalidKeyException e) {
      throw new AssertionError(e);
    }
    return mac.doFinal(text.getBytes(StandardCharsets.UTF_8));
  }

  private static Mac newMac() {
    try {
      return Mac.getInstance(HMAC);
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }

  private static MessageDigest cloneOf(MessageDigest prototype) {
    try {
      return (MessageDigest) prototype.clone();
    } catch (CloneNotSupportedException e) {
      // Some security providers have digests that cannot be copied.
      return of(prototype.getAlgorithm());
    }
  }

  private static MessageDigest of(String algorithm) {
    try {
      return MessageDigest.getInstance(algorithm);
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }
}
