package dev.ringo.request.table;

import dev.ringo.replica.read.TableValue;
import dev.ringo.ring.DomainName;

/**
 * Maps a partition's log indexes to user-visible versions, which are higher than all versions of
 * deleted tables with the same name.
 *
 * @param base upper bound on the versions of the deleted tables
 */
record TableVersions(long base) {

  /** Number of version bits reserved for the log index. */
  private static final int BITS = 40;

  /** Returns the versions of a table with an internal name. */
  static TableVersions of(DomainName table) {
    return new TableVersions((long) table.deletions() << BITS);
  }

  /** Returns the version of the entry at an index; 0 (no value) maps to 0. */
  long of(long index) {
    return index == 0 ? 0 : base + index;
  }

  TableValue of(TableValue value) {
    return new TableValue(of(value.version()), value.frames());
  }

  /**
   * Returns the index of the entry with a version; {@link Long#MAX_VALUE}, which no entry has, for
   * that of a deleted table. Other conditions of a write stay as they are.
   */
  long indexOf(long version) {
    if (version <= 0) {
      return version;
    }
    return version > base ? version - base : Long.MAX_VALUE;
  }
}
