package dev.ringo.format;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.zip.CRC32;

/** Computes a blob's checksums incrementally. Not thread-safe. */
public final class ValueDigest {
  /** The polynomial of CRC-32. The highest bit is the coefficient of x^0. */
  private static final int POLYNOMIAL = 0xedb88320;

  private static final int X_TO_THE_8 = Integer.MIN_VALUE >>> Byte.SIZE;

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
    valueCrc = shift(valueCrc, inBlock) ^ (int) block.getValue();
    block.reset();
    inBlock = 0;
  }

  /**
   * Multiplies a CRC by x^(8 * bytes). The CRC of A followed by B is that of A, shifted by the
   * length of B, plus that of B (Kadatch and Jenkins, "Everything we know about CRC but afraid to
   * forget", 2010).
   */
  private static int shift(int crc, int bytes) {
    int shifted = crc;
    int power = X_TO_THE_8;
    for (int exponent = bytes; exponent > 0; exponent /= 2) {
      if (exponent % 2 == 1) {
        shifted = multiply(shifted, power);
      }
      power = multiply(power, power);
    }
    return shifted;
  }

  /** Multiplies modulo the polynomial, by Horner's rule. */
  private static int multiply(int a, int b) {
    int product = 0;
    for (int bit = 0; bit < Integer.SIZE; bit++) {
      product = (product >>> 1) ^ ((product & 1) * POLYNOMIAL) ^ (((a >>> bit) & 1) * b);
    }
    return product;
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
