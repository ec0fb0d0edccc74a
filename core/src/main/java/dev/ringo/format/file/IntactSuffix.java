package dev.ringo.format.file;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.EntryScan;
import dev.ringo.format.Frame;

/**
 * The intact entries after the damage in a batch.
 *
 * @param from offset of the first one in the bytes; the end of the bytes if there are none
 * @param count number of intact entries
 */
public record IntactSuffix(int from, int count) {

  /** Size of a metadata frame that holds an idempotency key digest or an arrival time. */
  private static final int IDEMPOTENCY_FRAME_BYTES = Frame.OVERHEAD + 16;

  /** Minimum size of a blob's metadata frame: length, block size and one CRC. */
  private static final int MIN_BLOCKS_BYTES = Frame.OVERHEAD + 12 + Integer.BYTES;

  /**
   * Returns the longest suffix that consists solely of at most {@code max} entries, so that a frame
   * inside a damaged entry's value is not mistaken for an entry.
   */
  public static IntactSuffix after(byte[] bytes, int damagedAt, int max) {
    for (int from = damagedAt + 1; from <= bytes.length - Frame.OVERHEAD; from++) {
      if (Frame.hasMagicAt(bytes, from)) {
        int count = countFrom(bytes, from);
        if (count >= 0 && count <= max) {
          return new IntactSuffix(from, count);
        }
      }
    }
    return new IntactSuffix(bytes.length, 0);
  }

  /**
   * Whether only the entry's metadata frames are damaged. Otherwise its value may end with a frame,
   * whose last four bytes are the entry's own tail.
   */
  public boolean isOnlyMetadataDamaged(byte[] bytes, int damagedAt) {
    EntryScan first = new EntryScan(bytes, from);
    if (!first.next() || !Frame.hasTailBefore(bytes, from)) {
      return false;
    }
    int metadataBytes = from - damagedAt;
    boolean mayBeBlocks =
        first.isBlob() && metadataBytes >= MIN_BLOCKS_BYTES && metadataBytes % Integer.BYTES == 0;
    return metadataBytes == IDEMPOTENCY_FRAME_BYTES || mayBeBlocks;
  }

  /**
   * Drops the first entry if its value's metadata may be among the damaged bytes: they end like a
   * frame of JSON or a zeroed one, or are unrecognizable at both ends.
   */
  IntactSuffix withCompleteMetadata(byte[] bytes, int damagedAt) {
    EntryScan first = new EntryScan(bytes, from);
    if (from - damagedAt <= Frame.OVERHEAD || !first.next()) {
      return this;
    }
    byte last = bytes[from - Frame.MAGIC_BYTES - 1];
    boolean mayBeLost =
        mayEndMetadata(last)
            || (!Frame.hasTailBefore(bytes, from) && Frame.lengthAt(bytes, damagedAt) < 0);
    return mayBeLost && !Frame.at(bytes, from).has(Frame.VALUE_METADATA)
        ? new IntactSuffix(first.end(), count - 1)
        : this;
  }

  private static boolean mayEndMetadata(byte last) {
    return last == '}' || last == 0;
  }

  /**
   * Returns a replacement without content for the last damaged bytes, after which {@link
   * #withCompleteMetadata} keeps the same entries.
   */
  public static byte[] blank(byte[] damaged) {
    byte[] blank = new byte[damaged.length];
    int tail = damaged.length - Frame.MAGIC_BYTES;
    if (Frame.hasTailBefore(damaged, damaged.length)) {
      System.arraycopy(damaged, tail, blank, tail, Frame.MAGIC_BYTES);
    }
    if (tail > 0 && !mayEndMetadata(damaged[tail - 1])) {
      blank[tail - 1] = 1;
    }
    return blank;
  }

  /** Returns the number of entries up to the end; -1 if there is anything else. */
  private static int countFrom(byte[] bytes, int from) {
    int count = 0;
    try {
      for (EntryScan scan = new EntryScan(bytes, from); scan.next(); ) {
        count++;
      }
      return count;
    } catch (DamagedEntryException e) {
      return -1;
    }
  }
}
