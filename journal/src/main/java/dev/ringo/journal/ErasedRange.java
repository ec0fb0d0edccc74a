package dev.ringo.journal;

import dev.ringo.format.BlobRef;
import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.EntryScan;
import dev.ringo.format.Placeholder;
import java.util.Optional;

/**
 * The byte range of an erased entry in a data file.
 *
 * @param hash the entry's hash, which the replacement frame retains
 * @param storedBytes see {@link EntryScan#storedBytes}
 * @param blob the entry's blob, if any
 */
public record ErasedRange(
    long offset, int length, byte[] hash, long storedBytes, Optional<BlobRef> blob) {

  static ErasedRange of(long offset, byte[] entry) {
    EntryScan scan = new EntryScan(entry, 0);
    scan.next();
    return new ErasedRange(
        offset,
        entry.length,
        Placeholder.hash(entry, 0, entry.length),
        scan.storedBytes(),
        blobRef(scan));
  }

  /**
   * Returns the blob reference; empty if its metadata is damaged, in which case no entry references
   * the blob.
   */
  private static Optional<BlobRef> blobRef(EntryScan entry) {
    try {
      return entry.blobRef();
    } catch (DamagedEntryException e) {
      return Optional.empty();
    }
  }
}
