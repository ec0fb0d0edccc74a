package dev.ringo.replica;

import dev.ringo.format.Arrival;
import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.EntryScan;
import dev.ringo.format.Frame;
import dev.ringo.format.Placeholder;
import dev.ringo.format.file.MetadataCodec;
import dev.ringo.objects.Attributes;
import dev.ringo.replication.Batch;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.BuiltInTables;
import java.util.List;

/** Decides which entries a full store still takes: those that are needed to free space. Pure. */
public final class ReserveRule {
  private ReserveRule() {}

  /** Whether the current entry of a scan may use the reserve. */
  public static boolean admits(ChunkInfo chunk, EntryScan entry) {
    Frame frame = entry.frame();
    if (chunk.isTable()) {
      // Erasure, expiry and backups keep their records in the built-in tables.
      return frame.has(Frame.TOMBSTONE) || BuiltInTables.ALL.contains(chunk.domain().baseName());
    }
    // A replica that lags needs the compacted entries of the others before it can be compacted
    // itself.
    return (frame.has(Frame.ERASED) && frame.length() <= Placeholder.COMPACT_BYTES)
        || (frame.valueLength() == 0 && isNewDeletion(entry));
  }

  /** A restored deletion must not overtake the refused value that it deletes. */
  private static boolean isNewDeletion(EntryScan entry) {
    try {
      return entry.arrival().filter(Arrival::isRestored).isEmpty()
          && Attributes.of(MetadataCodec.fromEntry(entry)).isStepOfDeletion();
    } catch (DamagedEntryException | IllegalArgumentException e) {
      return false;
    }
  }

  static boolean admitsAll(ChunkInfo chunk, List<Batch> batches) {
    for (Batch batch : batches) {
      EntryScan scan = new EntryScan(batch.bytes(), 0);
      while (batch.kind().hasEntries() && scan.next()) {
        if (!admits(chunk, scan)) {
          return false;
        }
      }
    }
    return true;
  }
}
