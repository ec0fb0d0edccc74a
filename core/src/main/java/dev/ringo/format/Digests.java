package dev.ringo.format;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Standard message digests. They are cloned from prototypes because an algorithm lookup is slow.
 */
public final class Digests {

  private static final MessageDigest SHA_256 = of("SHA-256");
  private static final MessageDigest MD5 = of("MD5");

  private Digests() {}

  public static MessageDigest sha256() {
    return cloneOf(SHA_256);
  }

  public static MessageDigest md5() {
    return cloneOf(MD5);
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
