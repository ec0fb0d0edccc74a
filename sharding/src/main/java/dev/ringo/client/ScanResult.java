package dev.ringo.client;

import dev.ringo.format.Frame;
import java.util.List;
import java.util.Optional;

/** A page of a {@link Scan}. */
public sealed interface ScanResult {

  /**
   * An entry.
   *
   * @param next the position after the entry
   */
  record Entry(byte[] key, Value value, ScanCursor next) {

    /**
     * Returns the bytes before the value in a {@link Frame} that contains the value inline, even if
     * it is stored as a blob.
     */
    public byte[] beforeValue() {
      if (value.length() > Integer.MAX_VALUE) {
        throw new ReadException(
            new Failure(
                Failure.Reason.INVALID,
                "the object "
                    + value.entry()
                    + " has 2 GiB or more, which a frame cannot hold: get it by its key, and continue the scan from "
                    + next));
      }
      return Frame.beforeValue(value.entry(), 0, key, (int) value.length(), value.crc());
    }
  }

  /**
   * A page of entries, possibly empty.
   *
   * @param later the scan that continues after these entries, including those that are put later
   * @param more the rest of this scan; empty at its end
   */
  record Page(List<Entry> entries, Scan later, Optional<Scan> more) implements ScanResult {

    public Page {
      entries = List.copyOf(entries);
    }

    /** Returns the position after the entries. */
    public ScanCursor next() {
      return later.from();
    }
  }

  record ScanFailed(Failure failure) implements ScanResult, FailedResult {}
}
