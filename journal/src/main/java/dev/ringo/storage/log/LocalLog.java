package dev.ringo.storage.log;

/** The log of one replica of a domain's chunk or of a table's partition. Any thread may read it. */
public sealed interface LocalLog permits StoredLog, TableLog {

  /** Maximum size of the entries in one reply, unless the first entry alone is larger. */
  int MAX_READ_BYTES = 128 * 1024;

  /** Returns the number of entries that users put; for a table, of the keys that have a value. */
  long entries();

  long entryBytes();

  /**
   * Returns the part of {@link #entryBytes} in a bucket's small tombstones and manifests, which can
   * stay for ever. May include truncated and erased ones.
   */
  default long bookkeepingBytes() {
    return 0;
  }

  /** Returns the number of locations known to be damaged. Other entries can still be read. */
  int damageCount();

  /** Returns the index of a damaged entry that another replica needs; 0 if there is none. */
  long blockedAt();
}
