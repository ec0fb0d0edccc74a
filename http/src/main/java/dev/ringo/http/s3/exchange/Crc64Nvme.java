package dev.ringo.http.s3.exchange;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * CRC-64/NVME, by slicing-by-8 (Kounavis and Berry, 2005). The JDK lacks it, and the AWS SDK needs
 * a native library for it.
 */
final class Crc64Nvme implements java.util.zip.Checksum {

  /** The bit-reversed polynomial. */
  static final long POLYNOMIAL = 0x9a6c9329ac4bc9b5L;

  /** The remainders of each byte when it is followed by 0 to 7 zero bytes. */
  private static final long[][] REMAINDERS = new long[Long.BYTES][256];

  static {
    for (int value = 0; value < 256; value++) {
      long remainder = value;
      for (long[] table : REMAINDERS) {
        for (int bit = 0; bit < Byte.SIZE; bit++) {
          remainder = (remainder >>> 1) ^ ((remainder & 1) * POLYNOMIAL);
        }
        table[value] = remainder;
      }
    }
  }

  private long state = -1;

  @Override
  public void update(int value) {
    state = (state >>> Byte.SIZE) ^ REMAINDERS[0][((int) state ^ value) & 0xff];
  }

  @Override
  public void update(byte[] bytes, int offset, int length) {
    ByteBuffer input = ByteBuffer.wrap(bytes, offset, length).order(ByteOrder.LITTLE_ENDIAN);
    while (input.remaining() >= Long.BYTES) {
      long word = state ^ input.getLong();
      long next = 0;
      for (int following = Long.BYTES - 1; following >= 0; following--) {
        next ^= REMAINDERS[following][(int) word & 0xff];
        word >>>= Byte.SIZE;
      }
      state = next;
    }
    while (input.hasRemaining()) {
      update(input.get());
    }
  }

  @Override
  public long getValue() {
    return ~state;
  }

  @Override
  public void reset() {
    state = -1;
  }
}
