package dev.ringo.format.file;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.EntryScan;
import dev.ringo.format.Frame;

/**
 * The intact entries after the damage in a batch.
 *
 * @param from place of the first one in the bytes; the end of the bytes if there are none
 * @param count number of intact entries
 */
public record IntactRest(int from, int count) {

  /** A note with the digest of an idempotency key. */
  private static final int NOTE_BYTES = Frame.OVERHEAD + 16;

  /** The shortest note on an external value: its length, the size of a block, and one CRC. */
  private static final int LEAST_BLOCKS_BYTES = Frame.OVERHEAD + 12 + Integer.BYTES;

  /**
   * Returns the longest rest that has nothing but entries, {@code most} at most. So a frame inside
   * the value of a damaged entry is not taken for an entry.
   */
  public static IntactRest after(byte[] bytes, int damagedAt, int most) {
    for (int from = damagedAt + 1; from <= bytes.length - Frame.OVERHEAD; from++) {
      if (Frame.hasMagicAt(bytes, from)) {
        int count = countFrom(bytes, from);
        if (count >= 0 && count <= most) {
          return new IntactRest(from, count);
        }
      }
    }
    return new IntactRest(bytes.length, 0);
  }

  /**
   * Whether the damaged entry lacks only its notes. Otherwise its value may end with a frame, whose
   * last four bytes are the entry's own tail.
   */
  public boolean lacksOnlyNotes(byte[] bytes, int damagedAt) {
    EntryScan first = new EntryScan(bytes, from);
    if (!first.next() || !Frame.hasTailBefore(bytes, from)) {
      return false;
    }
    int notes = from - damagedAt;
    boolean mayBeBlocks =
        first.isExternal() && notes >= LEAST_BLOCKS_BYTES && notes % Integer.BYTES == 0;
    return notes == NOTE_BYTES || mayBeBlocks;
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
