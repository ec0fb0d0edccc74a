package dev.ringo.storage.lsm;

import dev.ringo.objects.search.EntrySummary;
import dev.ringo.objects.search.IndexedEntry;
import dev.ringo.objects.search.Positions;

/**
 * One occurrence of a key.
 *
 * @param chunk the number of the chunk in its domain
 * @param index the entry's index in the chunk's log
 * @param source the id of the {@link Source} that has the entry
 * @param offset where the entry begins in the replica
 * @param length the entry's size in bytes
 */
public record Posting(
    long chunk, long index, int source, long offset, int length, EntrySummary summary) {

  public IndexedEntry toEntry(byte[] key) {
    return new IndexedEntry(key, Positions.of(chunk, index), summary, offset);
  }
}
