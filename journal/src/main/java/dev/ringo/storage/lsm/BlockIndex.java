package dev.ringo.storage.lsm;

import dev.ringo.format.FieldWriter;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.stream.IntStream;

/**
 * The end of a segment, which is searched in place: each block's end, checksum and separator. A
 * separator is above all records of earlier blocks, and not above any of its own block. Immutable.
 */
final class BlockIndex {
  private static final int ROW_BYTES = 3 * Integer.BYTES;

  /** Collects the blocks of a segment. */
  static final class Builder {
    private final ByteArrayOutputStream separators = new ByteArrayOutputStream();
    private final IntStream.Builder rows = IntStream.builder();
    private int blocks;

    int blocks() {
      return blocks;
    }

    void beginBlock(IndexRecord first, int separatorBytes) {
      separators.write(first.bytes(), 0, separatorBytes);
    }

    void endBlock(int end, int crc) {
      rows.add(end).add(crc).add(separators.size());
      blocks++;
    }

    byte[] build() {
      return FieldWriter.encode(
          out -> {
            out.int32(blocks);
            rows.build().forEach(out::int32);
            out.raw(separators.toByteArray());
          });
    }
  }

  private final byte[] bytes;
  private final ByteBuffer fields;
  private final int blocks;

  BlockIndex(byte[] bytes) {
    this.bytes = bytes;
    this.fields = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    this.blocks = fields.getInt(0);
  }

  int size() {
    return bytes.length;
  }

  int blocks() {
    return blocks;
  }

  /** Returns where a block begins, which is where the previous one ends. */
  int offset(int block) {
    return field(block - 1, 0);
  }

  int crc(int block) {
    return field(block, 1);
  }

  private int separatorAt(int block) {
    return Integer.BYTES + blocks * ROW_BYTES + field(block - 1, 2);
  }

  private int field(int block, int column) {
    return block < 0 ? 0 : fields.getInt(block * ROW_BYTES + (1 + column) * Integer.BYTES);
  }

  /** Returns the segment's first record, which is the first separator. */
  IndexRecord first() {
    IndexRecord first = new IndexRecord();
    first.replaceSuffix(0, bytes, separatorAt(0), separatorAt(1) - separatorAt(0));
    return first;
  }

  /** Returns the last block that may have records up to a target, or else the first one. */
  int blockOf(IndexRecord target) {
    return Block.lastMatch(
        blocks, block -> target.compare(bytes, separatorAt(block), separatorAt(block + 1)) >= 0);
  }
}
