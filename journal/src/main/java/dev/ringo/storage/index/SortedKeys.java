package dev.ringo.storage.index;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.Frame;
import dev.ringo.format.file.BinarySearch;
import dev.ringo.format.file.IndexHeader;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.Supplier;

/**
 * Distinct keys in the order of their unsigned bytes, in memory or in a file. Within a block, each
 * key omits the prefix that it shares with the key before. Immutable and thread-safe. The format,
 * as in {@code docs/disk-format.md}:
 *
 * <pre>
 *   header | blocks | offset of each block
 * </pre>
 */
public final class SortedKeys {

  /**
   * The header.
   *
   * @param upTo index of the last entry whose key is included
   * @param offsetsAt start of the trailing list of block offsets
   */
  public record Header(long dataId, long upTo, int blocks, int offsetsAt) {

    public static final int BYTES = 32;
    private static final int MAGIC = 0x7379656b;

    public int length() {
      return offsetsAt + Integer.BYTES * blocks;
    }

    void writeTo(ByteBuffer out) {
      out.putInt(0, MAGIC).putLong(8, dataId).putLong(16, upTo);
      out.putInt(24, blocks).putInt(28, offsetsAt);
      out.putInt(4, IndexHeader.crc(out, 8, BYTES));
    }

    /** Whether a header is intact and belongs to a file of {@code length} bytes. */
    public static boolean isValid(ByteBuffer in, long length) {
      return in.capacity() >= BYTES
          && in.getInt(0) == MAGIC
          && in.getInt(4) == IndexHeader.crc(in, 8, BYTES)
          && of(in).length() == length;
    }

    public static Header of(ByteBuffer in) {
      return new Header(in.getLong(8), in.getLong(16), in.getInt(24), in.getInt(28));
    }
  }

  /** Size in bytes at which a block ends, after the key that reaches it. */
  private static final int BLOCK_BYTES = 4096;

  private static final int MAX_BLOCK_BYTES = BLOCK_BYTES + Frame.MAX_KEY_BYTES + 16;

  private final Supplier<ByteBuffer> bytes;
  private final Header header;
  private final Supplier<DamagedEntryException> onDamage;

  /**
   * @param onDamage called by any thread when a block is damaged; returns the error to throw
   */
  public SortedKeys(
      Supplier<ByteBuffer> bytes, Header header, Supplier<DamagedEntryException> onDamage) {
    this.bytes = bytes;
    this.header = header;
    this.onDamage = onDamage;
  }

  /** Returns keys in memory. */
  public static SortedKeys of(byte[] encode) {
    ByteBuffer bytes = ByteBuffer.wrap(encode).order(ByteOrder.LITTLE_ENDIAN);
    return new SortedKeys(
        () -> bytes,
        Header.of(bytes),
        () -> new DamagedEntryException(0, "the keys in memory are corrupt"));
  }

  /** Returns the size in bytes. */
  public int length() {
    return header.length();
  }

  /** Encodes keys, each of which must be greater than the key before. */
  public static byte[] encode(long dataId, long upTo, Iterator<byte[]> keys) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(new byte[Header.BYTES]);
    ByteArrayOutputStream offsets = new ByteArrayOutputStream();
    ByteBuffer block = ByteBuffer.allocate(MAX_BLOCK_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    ByteBuffer offset = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    while (keys.hasNext()) {
      offsets.writeBytes(offset.putInt(0, out.size()).array());
      fill(block.clear().position(Integer.BYTES), keys);
      block.putInt(0, IndexHeader.crc(block, Integer.BYTES, block.position()));
      out.write(block.array(), 0, block.position());
    }
    int offsetsAt = out.size();
    out.writeBytes(offsets.toByteArray());
    byte[] all = out.toByteArray();
    new Header(dataId, upTo, offsets.size() / Integer.BYTES, offsetsAt)
        .writeTo(ByteBuffer.wrap(all).order(ByteOrder.LITTLE_ENDIAN));
    return all;
  }

  private static void fill(ByteBuffer block, Iterator<byte[]> keys) {
    byte[] before = {};
    while (keys.hasNext() && block.position() < BLOCK_BYTES) {
      byte[] key = keys.next();
      int shared = Math.max(0, Arrays.mismatch(before, key));
      block.putShort((short) shared).putShort((short) (key.length - shared));
      block.put(key, shared, key.length - shared);
      before = key;
    }
  }

  public long dataId() {
    return header.dataId();
  }

  public long upTo() {
    return header.upTo();
  }

  /** Returns the keys that are not below {@code min}. */
  public Iterator<byte[]> from(byte[] min) {
    // The first block whose first key is greater. The block before it may contain {@code min}.
    int block =
        BinarySearch.lowerBound(
            1, 0, header.blocks(), i -> Arrays.compareUnsigned(keyIn(block(i), new byte[0]), min));
    return new Walk(Math.max(0, block - 1), min);
  }

  /** Reads the next key of a block. */
  private static byte[] keyIn(ByteBuffer block, byte[] before) {
    int shared = block.getShort();
    byte[] key = Arrays.copyOf(before, shared + block.getShort());
    block.get(key, shared, key.length - shared);
    return key;
  }

  private ByteBuffer block(int number) {
    ByteBuffer all = bytes.get();
    int from = offsetOf(all, number);
    int to = offsetOf(all, number + 1);
    boolean isInBounds =
        from >= Header.BYTES && from + Integer.BYTES < to && to <= header.offsetsAt();
    if (!isInBounds || all.getInt(from) != IndexHeader.crc(all, from + Integer.BYTES, to)) {
      throw onDamage.get();
    }
    return all.slice(from, to - from).order(ByteOrder.LITTLE_ENDIAN).position(Integer.BYTES);
  }

  private int offsetOf(ByteBuffer all, int number) {
    return number == header.blocks()
        ? header.offsetsAt()
        : all.getInt(header.offsetsAt() + Integer.BYTES * number);
  }

  /** Reads the keys one after the other, a block at a time. */
  private final class Walk implements Iterator<byte[]> {
    private int nextBlock;
    private ByteBuffer block = ByteBuffer.allocate(0);
    private byte[] next = {};

    Walk(int firstBlock, byte[] min) {
      nextBlock = firstBlock;
      do {
        advance();
      } while (next != null && Arrays.compareUnsigned(next, min) < 0);
    }

    private void advance() {
      if (block.hasRemaining()) {
        next = keyIn(block, next);
      } else if (nextBlock < header.blocks()) {
        block = block(nextBlock++);
        next = keyIn(block, next);
      } else {
        next = null;
      }
    }

    @Override
    public boolean hasNext() {
      return next != null;
    }

    @Override
    public byte[] next() {
      if (next == null) {
        throw new NoSuchElementException();
      }
      byte[] key = next;
      advance();
      return key;
    }
  }
}
