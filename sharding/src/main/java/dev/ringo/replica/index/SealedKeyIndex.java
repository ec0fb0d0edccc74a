package dev.ringo.replica.index;

import dev.ringo.objects.search.IndexSearch;
import dev.ringo.objects.search.IndexedEntry;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.DomainName;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiPredicate;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * A node's sorted index over the keys of its closed replicas. It is derived data, so it may cover
 * only some of them. Thread-safe.
 */
public interface SealedKeyIndex {

  /**
   * The location of one entry.
   *
   * @param chunk the number of the chunk in its domain
   * @param index the entry's index in the chunk's log
   * @param offset where the entry begins in this node's replica
   * @param length the entry's size in bytes, including its metadata frames
   */
  record Hit(long chunk, long index, long offset, int length) {}

  /**
   * A consistent view of one domain: its results are complete for exactly the chunks in {@link
   * #chunks}. Reads block on a node with a disk, and throw {@link
   * dev.ringo.format.DamagedEntryException} instead of returning an incomplete result.
   */
  interface View extends AutoCloseable {

    /** Changes whenever the sets of chunks do. Never 0, and never reused for other sets. */
    long version();

    /** Returns the numbers of the covered chunks, in constant time. Must not be modified. */
    BitSet chunks();

    /**
     * Returns the covered chunks whose replicas may also store user entries that the index does not
     * list, such as entries that were truncated from the log.
     */
    BitSet chunksWithUnindexedEntries();

    /** Returns a key's entries in log order, from a chunk and an index in it on. */
    Iterator<Hit> find(byte[] key, long fromChunk, long fromIndex);

    /** Returns a key's entries in reverse log order, in the chunks up to {@code lastChunk}. */
    Iterator<Hit> findNewestFirst(byte[] key, long lastChunk);

    /** Returns the distinct keys from a key on, in unsigned byte order, of the accepted chunks. */
    Iterator<byte[]> keys(byte[] from, LongPredicate isChunkAccepted);

    /** Returns the covered chunks as one index. Listings skip those that are not accepted. */
    IndexSearch.Index search(
        LongPredicate isChunkAccepted, BiPredicate<ChunkInfo, IndexedEntry> isErased);

    /**
     * Reads and verifies an entry with one disk read, without loading a passivated replica.
     *
     * @return the entry as a read of its key from the replica returns it; empty if it was erased
     */
    Optional<byte[]> read(byte[] key, Hit hit);

    @Override
    void close();
  }

  /**
   * The progress of indexing, and the work since the node started.
   *
   * @param indexed closed replicas that are covered
   * @param pending closed replicas that wait to be indexed
   * @param entries entries in the index
   * @param bytes size of the index
   * @param probes searches for a key or a range of keys
   * @param blockReads index blocks that searches examined, cached or not
   */
  record Stats(
      long indexed, long pending, long entries, long bytes, long probes, long blockReads) {}

  /** Returns the current view of a domain, without I/O; in constant time unless it has changed. */
  View open(DomainName domain);

  /**
   * Removes a key's erased entries, and its entries in replicas that are gone, from all files of
   * the index. Call it after the entries were overwritten in the replicas. Completes once that is
   * durable, including for files that were being written.
   */
  CompletionStage<Void> purge(DomainName domain, byte[] key);

  /**
   * Returns the matching keys of a domain in all files of the index, including those of replicas
   * that are gone. Tests every key of the domain, on a background thread. It finds each key that is
   * in a file both at the call and at completion. If it fails at a damaged file, it can be
   * repeated.
   */
  CompletionStage<List<byte[]>> findStoredKeys(DomainName domain, Predicate<byte[]> matches);

  /** Completes once views reflect the files that the index had when the node started. */
  CompletionStage<Void> whenLoaded();

  Stats stats();
}
