package dev.ringo.format;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Digests that every Java platform has. Copies them, as looking up an algorithm is slow. */
public final class Digests {

  private static final MessageDigest SHA_256 = of("SHA-256");
  private static final MessageDigest MD5 = of("MD5");

  private Digests() {}

  public static MessageDigest sha256() {
    return copy(SHA_256);
  }

  public static MessageDigest md5() {
    return copy(MD5);
  }

  private static MessageDigest copy(MessageDigest unused) {
    try {
      return (MessageDigest) unused.clone();
    } catch (CloneNotSupportedException e) {
      // Some security providers have digests that cannot be copied.
      return of(unused.getAlgorithm());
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
