package dev.ringo.format;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The frame that compaction leaves of a dead entry: an {@link ErasedEntry} that is shorter than the
 * entry, and has the entry's length after its hash. Replicas compact independently, so the same
 * entry may have a different length in each.
 */
public final class EntryStub {
  /** The offset of the entry's length in the frame's value. Other placeholders have zeros there. */
  private static final int LENGTH_OFFSET = 24;

  /** The length of a stub in bytes, unless a repair has padded it. */
  public static final int BYTES = Frame.OVERHEAD + LENGTH_OFFSET + Integer.BYTES;

  private EntryStub() {}

  /** Returns the stub of an entry, or an ordinary placeholder if that is shorter. */
  public static byte[] of(byte[] entry) {
    return entry.length < BYTES
        ? ErasedEntry.of(ErasedEntry.hash(entry, 0, entry.length), entry.length)
        : withLength(entry, BYTES);
  }

  private static byte[] withLength(byte[] entry, int length) {
    Frame plain = Frame.at(ErasedEntry.of(ErasedEntry.hash(entry, 0, entry.length), length), 0);
    ByteBuffer value = ByteBuffer.wrap(plain.value()).putInt(LENGTH_OFFSET, originalLength(entry));
    return Frame.encode(plain.id(), Frame.SKIP | Frame.ERASED, new byte[0], value.array());
  }

  public static boolean isStub(Frame frame) {
    return recordedLength(frame) > 0;
  }

  private static boolean isResizable(Frame frame) {
    return frame.has(Frame.ERASED) && frame.length() >= BYTES;
  }

  private static int recordedLength(Frame frame) {
    return isResizable(frame) ? ByteBuffer.wrap(frame.value()).getInt(LENGTH_OFFSET) : 0;
  }

  /** Returns the length in bytes with which an entry was appended. */
  public static int originalLength(byte[] entry) {
    int recorded = recordedLength(Frame.at(entry, 0));
    return recorded > 0 ? recorded : entry.length;
  }

  /** Returns the length in bytes that entries have if all their placeholders are stubs. */
  public static int minLength(byte[] entries) {
    int length = 0;
    for (EntryScan scan = new EntryScan(entries, 0); scan.next(); ) {
      length += isResizable(scan.frame()) ? BYTES : scan.end() - scan.start();
    }
    return length;
  }

  /**
   * Resizes the placeholders among another replica's entries so that the entries fill a range of
   * this replica's file. No placeholder becomes longer than its entry was.
   *
   * @return exactly {@code length} bytes with the same hashes; empty if that is impossible
   */
  public static Optional<byte[]> fit(byte[] entries, int length) {
    if (entries.length == length) {
      return Optional.of(entries);
    }
    int spare = length - minLength(entries);
    ByteArrayOutputStream fitted = new ByteArrayOutputStream();
    for (EntryScan scan = new EntryScan(entries, 0); spare >= 0 && scan.next(); ) {
      byte[] entry = scan.toByteArray();
      if (isResizable(scan.frame())) {
        int padding = Math.min(spare, originalLength(entry) - BYTES);
        spare -= padding;
        entry = entry.length == BYTES + padding ? entry : withLength(entry, BYTES + padding);
      }
      fitted.writeBytes(entry);
    }
    return spare == 0 ? Optional.of(fitted.toByteArray()) : Optional.empty();
  }
}
