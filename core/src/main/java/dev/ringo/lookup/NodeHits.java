package dev.ringo.lookup;

import java.util.List;

/**
 * A key's values in one node's index.
 *
 * @param chunks the covered chunks before {@code nextChunk} that have the key
 * @param nextChunk the chunk from which on this result says nothing; {@link ChunkSet#NONE} if it
 *     extends to the end of the search
 */
public record NodeHits<V>(List<ChunkHits<V>> chunks, long nextChunk) {}
