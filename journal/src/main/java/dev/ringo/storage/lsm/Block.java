package dev.ringo.storage.lsm;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.IntPredicate;

/**
 * A position in a block of prefix-compressed records. As in LevelDB's tables, every 16th record is
 * a restart point: it is stored whole, which permits a binary search. Not thread-safe.
 */
final class Block {
  static final int RESTART_INTERVAL = 16;

  private final byte[] bytes;
  private final ByteBuffer fields;
  private final IndexRecord record;
  private final int count;
  private final int restarts;
  private int position;
  private int offset;

  /**
   * @param record receives the record at the position
   */
  Block(byte[] bytes, IndexRecord record) {
    this.bytes = bytes;
    this.record = record;
    this.fields = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    this.count = fields.getInt(bytes.length - Integer.BYTES);
    this.restarts = (count + RESTART_INTERVAL - 1) / RESTART_INTERVAL;
  }

  /** Returns the last number below {@code count} that matches, or 0. Matches must come first. */
  static int lastMatch(int count, IntPredicate matches) {
    int low = 0;
    int high = count - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (matches.test(middle)) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  int count() {
    return count;
  }

  int position() {
    return position;
  }

  /** Moves to the first record at or after a target, or else to the last record. */
  void seek(IndexRecord target) {
    IntPredicate isNotAfter =
        restart -> {
          moveTo(restart * RESTART_INTERVAL);
          return record.compare(target) <= 0;
        };
    moveTo(lastMatch(restarts, isNotAfter) * RESTART_INTERVAL);
    while (position + 1 < count && record.compare(target) < 0) {
      next();
    }
  }

  void moveTo(int target) {
    int restart = target / RESTART_INTERVAL;
    offset = fields.getInt(bytes.length - (1 + restarts - restart) * Integer.BYTES);
    position = restart * RESTART_INTERVAL - 1;
    while (position < target) {
      next();
    }
  }

  void next() {
    int shared = readLength();
    int rest = readLength();
    record.replaceSuffix(shared, bytes, offset, rest);
    offset += rest;
    position++;
  }

  private int readLength() {
    int first = bytes[offset++];
    return first >= 0 ? first : ((first & 0x7f) << 8) | (bytes[offset++] & 0xff);
  }
}
