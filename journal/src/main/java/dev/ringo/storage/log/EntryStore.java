package dev.ringo.storage.log;

import dev.ringo.format.EntryScan;
import dev.ringo.journal.EntryFile;
import dev.ringo.replication.Batch;
import java.util.Optional;

/**
 * The bytes of a log's entries. One thread appends; any thread may read the entries whose indexes
 * it got from the log.
 */
public interface EntryStore {

  /**
   * Adds the entries of a batch, and returns the offset of the first one.
   *
   * @param fileOffset offset of the batch in the file of a journal on disk
   */
  long add(Batch batch, long fileOffset);

  /** Reads entries by offset. Not thread-safe. */
  interface Reader {

    /** Returns a scan whose next entry is the one at an offset. Fails if that entry is damaged. */
    EntryScan at(long offset);

    /** Like {@link #at}, for the {@link dev.ringo.format.EntryHead} of the entry. */
    default EntryScan headAt(long offset) {
      EntryScan entry = at(offset);
      entry.next();
      return entry.head();
    }
  }

  /**
   * Returns a reader that loads about {@code readAheadBytes} bytes at a time, for consecutive
   * entries.
   */
  Reader reader(int readAheadBytes);

  /** Whether user entries may lie between the end of an entry of the log and the next one. */
  default boolean mayHaveUserEntries(Reader reader, long from, long to) {
    return true;
  }

  /** Returns the journal's file with the entries; empty if they are in memory. */
  default Optional<EntryFile> journalFile() {
    return Optional.empty();
  }

  void close();
}
