package dev.ringo.format.file;

import dev.ringo.format.Digests;
import dev.ringo.ring.DomainName;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;

/**
 * An erasure of all entries of a key whose ids are not newer than {@code upTo}.
 *
 * @param key the hash of the key
 * @param upTo seconds since 1970
 * @param version a number that increases with each erasure in the cluster
 */
public record Erasure(DomainName domain, String key, long upTo, long version) {

  private static final int HASH_BYTES = 16;

  /**
   * Returns the hash that stands for a key.
   *
   * @param creation the random number of the domain's creation: a salt, so that no list of
   *     precomputed hashes helps to find the key
   */
  public static String hash(long creation, byte[] key) {
    MessageDigest digest = Digests.sha256();
    digest.update(ByteBuffer.allocate(Long.BYTES).putLong(0, creation));
    return HexFormat.of().formatHex(digest.digest(key), 0, HASH_BYTES);
  }

  static Erasure parse(String line) {
    String[] parts = line.split(" ", -1);
    return new Erasure(
        DomainName.of(HexFormat.of().parseHex(parts[3])),
        parts[2],
        Long.parseLong(parts[1]),
        Long.parseLong(parts[0]));
  }

  public String line() {
    String name = HexFormat.of().formatHex(domain.bytes());
    return version + " " + upTo + " " + key + " " + name + "\n";
  }
}
