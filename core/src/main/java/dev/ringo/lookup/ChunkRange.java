package dev.ringo.lookup;

/**
 * A part of a domain's log: consecutive whole chunks, or a part of one chunk.
 *
 * @param first the number of the first chunk
 * @param last the number of the last chunk, inclusive
 * @param from the first index; 1 unless the range is a single chunk
 * @param upTo the last index in a chunk that was open when the get began; 0 for sealed chunks
 * @param entryBytes the size of an entry in the range that did not fit into a reply; 0 if unknown
 */
public record ChunkRange(long first, long last, long from, long upTo, int entryBytes) {

  /** Returns a range of whole sealed chunks. */
  public static ChunkRange sealed(long first, long last) {
    return new ChunkRange(first, last, 1, 0, 0);
  }

  public boolean contains(long chunk) {
    return chunk >= first && chunk <= last;
  }

  public boolean isSingleChunk() {
    return first == last;
  }

  public boolean isSealed() {
    return upTo == 0;
  }
}
