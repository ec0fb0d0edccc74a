package dev.ringo.storage.index;

import dev.ringo.format.EntryScan;
import java.util.function.IntSupplier;

/**
 * The offsets of a log's entries, by slot (index minus 1) and by key hash. One thread writes. Any
 * thread may read, and sees every entry whose index it got from the log.
 */
public interface LogIndex {

  int NONE = -1;

  /** Adds an entry that is not user data. */
  void add(long offset);

  /**
   * Adds an entry that is user data.
   *
   * @param isKeyed whether the entry can be found by the hash of its key
   * @param second second in the entry's id
   * @param hasIdempotencyKey whether the entry was put with an idempotency key
   */
  void add(long offset, boolean isKeyed, int hash, long second, boolean hasIdempotencyKey);

  /** Checks the index file, if there is one. Fails if the file is damaged; it is then rebuilt. */
  default void check() {}

  /** Checks that the entry found at a slot's offset belongs to the slot. */
  default void verify(int slot, EntryScan entry) {}

  /** Returns the number of slots in use. Writer thread only. */
  int size();

  long offset(int slot);

  /** Returns the slots with a hash from one to another, ascending, and then {@link #NONE}. */
  IntSupplier walk(int hash, int from, int upTo);

  /** Returns the newest second in the ids of the entries up to a slot, or a little after it. */
  long newestSecond(int slot);

  /** Returns a slot before which no entry has an id of this second or a later one. */
  int firstSince(long second);

  /** Returns a slot from which on all entries have ids of this second or later ones. */
  int endBefore(long second);

  /** Returns the next index of an entry with an idempotency key, {@code otherwise} at most. */
  long nextIdempotent(long from, long otherwise);

  LogIndex first(int count);
}
