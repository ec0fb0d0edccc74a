package dev.ringo.format;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;

/**
 * The frame that replaces an erased entry and its metadata frames. It has the entry's length, so
 * other entries keep their offsets, and the entry's hash, so replicas can be compared whether or
 * not they have erased it.
 */
public final class ErasedEntry {

  private static final int HASH_BYTES = 32;

  private ErasedEntry() {}

  /** Returns the frame that replaces an entry with this hash and length. */
  public static byte[] of(byte[] hash, int length) {
    EntryId hashPrefix = new EntryId(ByteBuffer.wrap(hash).getLong());
    byte[] hashSuffix = Arrays.copyOfRange(hash, Long.BYTES, Long.BYTES + length - Frame.OVERHEAD);
    return Frame.encode(hashPrefix, Frame.SKIP | Frame.ERASED, new byte[0], hashSuffix);
  }

  /**
   * Returns the hash of an entry, erased or not: its SHA-256, or as much of it as fits into the
   * frame that replaces a short entry.
   *
   * @param bytes hold the whole entry from {@code start} to {@code end}, which is not included
   */
  public static byte[] hash(byte[] bytes, int start, int end) {
    int length = Math.min(HASH_BYTES, Long.BYTES + end - start - Frame.OVERHEAD);
    Frame first = Frame.at(bytes, start);
    if (first.has(Frame.ERASED)) {
      return ByteBuffer.allocate(length)
          .putLong(first.id().value())
          .put(first.value(), 0, length - Long.BYTES)
          .array();
    }
    MessageDigest digest = Digests.sha256();
    digest.update(bytes, start, end - start);
    return Arrays.copyOf(digest.digest(), length);
  }
}
