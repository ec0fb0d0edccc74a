package dev.ringo.storage.lsm;

import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Records that wait to be written, in one array. They are sorted most significant digit first, with
 * digits of five bytes that are packed into a {@code long} with the record's number, so sorting
 * allocates nothing per record. Not thread-safe.
 */
final class SortBuffer {
  private static final int DIGIT_BYTES = 5;
  private static final int NUMBER_BITS = Long.SIZE - 1 - 8 * DIGIT_BYTES;
  private static final int NUMBER_MASK = (1 << NUMBER_BITS) - 1;

  private byte[] bytes = new byte[1024];
  private int[] starts = new int[64];
  private int count;
  private int longest;

  void add(IndexRecord record) {
    if (count == NUMBER_MASK) {
      throw new IllegalStateException("the sort buffer was not flushed");
    }
    int end = size() + record.length();
    if (end > bytes.length) {
      bytes = Arrays.copyOf(bytes, end + end / 2);
    }
    if (count + 1 == starts.length) {
      starts = Arrays.copyOf(starts, 2 * count);
    }
    System.arraycopy(record.bytes(), 0, bytes, size(), record.length());
    starts[++count] = end;
    longest = Math.max(longest, record.length());
  }

  /** Returns the total size of the records in bytes. */
  int size() {
    return starts[count];
  }

  /** Passes the records in ascending order, in a buffer that is reused. */
  void forEachSorted(Consumer<IndexRecord> action) {
    long[] order = new long[count];
    Arrays.setAll(order, number -> number);
    sort(order, 0, count, 0);
    IndexRecord record = new IndexRecord();
    for (long item : order) {
      int number = (int) (item & NUMBER_MASK);
      record.replaceSuffix(0, bytes, starts[number], starts[number + 1] - starts[number]);
      action.accept(record);
    }
  }

  private void sort(long[] order, int from, int to, int depth) {
    for (int i = from; i < to; i++) {
      int number = (int) (order[i] & NUMBER_MASK);
      order[i] = (digit(number, depth) << NUMBER_BITS) | number;
    }
    Arrays.sort(order, from, to);
    int first = from;
    for (int i = from + 1; i <= to; i++) {
      if (i == to || (order[i] >>> NUMBER_BITS) != (order[first] >>> NUMBER_BITS)) {
        if (i - first > 1 && depth < longest) {
          sort(order, first, i, depth + DIGIT_BYTES);
        }
        first = i;
      }
    }
  }

  /** Padding with zeros is safe, because no record is a prefix of another. */
  private long digit(int number, int depth) {
    long digit = 0;
    int from = starts[number] + depth;
    int end = starts[number + 1];
    for (int at = from; at < from + DIGIT_BYTES; at++) {
      digit = (digit << 8) | (at < end ? bytes[at] & 0xff : 0);
    }
    return digit;
  }
}
