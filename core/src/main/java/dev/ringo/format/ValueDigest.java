package dev.ringo.format;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.zip.CRC32;

/** Computes a blob's checksums incrementally. Not thread-safe. */
public final class ValueDigest {
  private static final CrcPolynomial CRC_32 = new CrcPolynomial(0xedb88320L, Integer.SIZE);

  private final MessageDigest md5 = Digests.md5();
  private final MessageDigest sha256 = Digests.sha256();
  private final CRC32 block = new CRC32();
  private int[] crcs = new int[16];
  private int valueCrc;
  private int blocks;
  private int inBlock;
  private long length;

  /** Adds the next bytes; does not change the buffer. */
  public void add(ByteBuffer bytes) {
    md5.update(bytes.duplicate());
    sha256.update(bytes.duplicate());
    ByteBuffer remaining = bytes.duplicate();
    while (remaining.hasRemaining()) {
      int part = Math.min(remaining.remaining(), BlobRef.BLOCK_BYTES - inBlock);
      block.update(remaining.slice(remaining.position(), part));
      remaining.position(remaining.position() + part);
      inBlock += part;
      length += part;
      if (inBlock == BlobRef.BLOCK_BYTES) {
        endBlock();
      }
    }
  }

  private void endBlock() {
    if (blocks == crcs.length) {
      crcs = Arrays.copyOf(crcs, 2 * blocks);
    }
    crcs[blocks++] = (int) block.getValue();
    valueCrc = (int) CRC_32.combine(Integer.toUnsignedLong(valueCrc), block.getValue(), inBlock);
    block.reset();
    inBlock = 0;
  }

  public long length() {
    return length;
  }

  /** Returns the blob reference. No bytes may be added afterwards. */
  public BlobRef describe(EntryId id) {
    if (inBlock > 0) {
      endBlock();
    }
    return BlobRef.of(
        id, md5.digest(), sha256.digest(), valueCrc, length, Arrays.copyOf(crcs, blocks));
  }
}
