package dev.ringo.storage.log;

/** The log of one copy of a domain's chunk or of a table's partition. Any thread may read it. */
public sealed interface CopyLog permits StoredLog, TableLog {

  /** Largest size of the entries in one answer, unless the first entry alone is longer. */
  int MAX_READ_BYTES = 128 * 1024;

  /** Returns the number of entries that users put; for a table, of the keys that have a value. */
  long entries();

  long entryBytes();

  /** Returns the number of places known to be damaged. Other entries can still be read. */
  int damagedPlaces();

  /** Returns the index of a damaged entry that another copy needs; 0 if there is none. */
  long blockedAt();
}
