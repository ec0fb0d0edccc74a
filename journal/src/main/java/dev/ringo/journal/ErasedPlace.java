package dev.ringo.journal;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.EntryScan;
import dev.ringo.format.ErasedEntry;
import dev.ringo.format.ExternalValue;
import java.util.Optional;

/**
 * The place of an erased entry in a data file.
 *
 * @param hash the entry's hash, which its place keeps
 * @param storedBytes see {@link EntryScan#storedBytes}
 * @param external the value, if it is in a file of its own
 */
public record ErasedPlace(
    long place, int length, byte[] hash, long storedBytes, Optional<ExternalValue> external) {

  static ErasedPlace of(long place, byte[] entry) {
    EntryScan scan = new EntryScan(entry, 0);
    scan.next();
    return new ErasedPlace(
        place,
        entry.length,
        ErasedEntry.hash(entry, 0, entry.length),
        scan.storedBytes(),
        externalValue(scan));
  }

  /** Returns the value's own file; empty if its note is damaged, as then no entry needs it. */
  private static Optional<ExternalValue> externalValue(EntryScan entry) {
    try {
      return entry.externalValue();
    } catch (DamagedEntryException e) {
      return Optional.empty();
    }
  }
}
