package dev.ringo.storage.log;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.EntryScan;
import dev.ringo.format.Frame;
import dev.ringo.objects.search.EntrySummary;

/**
 * Reads the keys and locations of a log's user entries, in parts. No bytes are kept between parts,
 * so each part sees the erasures that preceded it. Not thread-safe.
 */
public final class KeyScan {
  /** Receives an entry's key, its index in the log, and its offset and size in bytes. */
  public interface Visitor {
    void visit(byte[] key, long index, long offset, int length, EntrySummary summary);
  }

  private static final int READ_AHEAD_BYTES = 128 * 1024;

  private final long last;
  private long next = 1;

  /** Where the previous entry ends. */
  private long end;

  private boolean hasUnlistedEntries;

  /** Creates a scan of the entries up to an index. */
  public KeyScan(long last) {
    this.last = last;
  }

  /**
   * Visits about {@code maxBytes} of further entries, and returns whether these were the last.
   *
   * @throws DamagedEntryException if a key is unreadable; the log then knows of the damage
   */
  public boolean advance(StoredLog log, int maxBytes, Visitor visitor) {
    LogScan scan = log.scan(READ_AHEAD_BYTES);
    for (long bytes = 0; next <= last && bytes < maxBytes; next++) {
      int slot = (int) next - 1;
      long offset = scan.index().offset(slot);
      if (offset != end && !hasUnlistedEntries) {
        hasUnlistedEntries = scan.store().mayHaveUserEntries(scan.reader(), end, offset);
      }
      EntryScan entry = scan.entryAt(slot);
      int length = entry.end() - entry.start();
      if (!entry.frame().has(Frame.SKIP)) {
        visitor.visit(
            scan.readChecked(slot, entry.frame()::key),
            next,
            offset,
            length,
            EntrySummary.of(entry));
      }
      end = offset + length;
      bytes += length;
    }
    return next > last;
  }

  /** Whether the store may hold user entries that are not in the log, such as truncated ones. */
  public boolean hasUnlistedEntries() {
    return hasUnlistedEntries;
  }
}
