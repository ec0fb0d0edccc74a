package dev.ringo.format.file;

import dev.ringo.format.Digests;
import dev.ringo.format.EntryId;
import dev.ringo.ring.DomainName;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * An erasure of all entries of a key whose ids are not newer than {@code upTo}, or of one entry.
 *
 * @param id the {@link #hash} of the key, or the result of {@link #idOf} for one entry
 * @param upTo seconds since 1970
 * @param timeMillis when the erasure was requested, in milliseconds since 1970
 */
public record Erasure(DomainName domain, String id, long upTo, long timeMillis) {

  private static final int HASH_BYTES = 16;
  private static final char SEPARATOR = '-';
  private static final Pattern ID = Pattern.compile("\\p{XDigit}{32}(-\\p{XDigit}{1,16})?");

  public Erasure {
    if (!ID.matcher(id).matches()) {
      throw new IllegalArgumentException("not the id of an erasure: " + id);
    }
  }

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

  /** Returns the id of the erasure of one entry. */
  public static String idOf(String keyHash, EntryId entry) {
    return keyHash + SEPARATOR + entry;
  }

  /** Returns the id of the erasure of a key, or of only one of its entries. */
  public static String idOf(long creation, byte[] key, Optional<EntryId> entry) {
    String hash = hash(creation, key);
    return entry.map(only -> idOf(hash, only)).orElse(hash);
  }

  /** Returns the only entry that the erasure with an id covers; empty for the erasure of a key. */
  public static Optional<EntryId> entryIn(String id) {
    int at = id.indexOf(SEPARATOR);
    return at < 0
        ? Optional.empty()
        : Optional.of(new EntryId(Long.parseUnsignedLong(id.substring(at + 1), 16)));
  }

  /** Whether it covers an entry of its key. */
  public boolean covers(EntryId entry) {
    return entryIn(id).map(entry::equals).orElse(entry.seconds() <= upTo);
  }

  public boolean isOfOneEntry() {
    return id.indexOf(SEPARATOR) >= 0;
  }

  public String keyHash() {
    return isOfOneEntry() ? id.substring(0, id.indexOf(SEPARATOR)) : id;
  }
}
