package dev.ringo.storage.lsm;

/**
 * One occurrence of a key.
 *
 * @param chunk the number of the chunk in its domain
 * @param index the entry's index in the chunk's log
 * @param source the id of the {@link Source} that has the entry
 * @param offset where the entry begins in the replica
 * @param length the entry's size in bytes
 * @param isTombstone whether the entry only removes or updates others, and is no reason to list its
 *     key
 */
public record Posting(
    long chunk, long index, int source, long offset, int length, boolean isTombstone) {}
