package dev.ringo.replication;

import dev.ringo.format.EntryId;
import dev.ringo.format.EntryScan;
import java.io.ByteArrayOutputStream;
import java.util.List;

/** An entry in a write request, and whether to append it. */
public abstract class WrittenEntry {

  final int start;
  final int end;
  public final EntryId id;
  public final int contentHash;

  /** The index of the entry in the log, present or future; 0 if it has none. */
  public long index;

  /** Whether the entry has to be appended. */
  public boolean isNew;

  protected WrittenEntry(EntryScan scan, int contentHash) {
    this.start = scan.start();
    this.end = scan.end();
    this.id = scan.frame().id();
    this.contentHash = contentHash;
  }

  /**
   * Appends the new entries of a write.
   *
   * @param entries the bytes of all its entries
   * @return the bytes that were appended
   */
  public static byte[] append(
      Ownership ownership, byte[] entries, List<? extends WrittenEntry> all) {
    List<? extends WrittenEntry> fresh = all.stream().filter(entry -> entry.isNew).toList();
    byte[] bytes = fresh.size() == all.size() ? entries : bytesOf(fresh, entries);
    if (!fresh.isEmpty()) {
      ownership.append(bytes, fresh.size());
    }
    return bytes;
  }

  private static byte[] bytesOf(List<? extends WrittenEntry> selected, byte[] entries) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    selected.forEach(entry -> bytes.write(entries, entry.start, entry.end - entry.start));
    return bytes.toByteArray();
  }
}
