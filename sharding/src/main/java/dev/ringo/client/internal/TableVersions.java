package dev.ringo.client.internal;

import dev.ringo.replica.TableValue;
import dev.ringo.ring.DomainName;

/**
 * The versions of a table's entries as users see them: the indexes in the log of a partition,
 * raised above all versions of deleted tables with the same name.
 *
 * @param before a number that no version of the deleted tables exceeds
 */
record TableVersions(long before) {

  /** No partition has 2 to the power of this many entries. */
  private static final int BITS = 40;

  /** Returns the versions of a table with an internal name. */
  public static TableVersions of(DomainName table) {
    return new TableVersions((long) table.deletions() << BITS);
  }

  /** Returns the version of the entry at an index; 0 (no value) maps to 0. */
  long of(long index) {
    return index == 0 ? 0 : before + index;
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
    return version > before ? version - before : Long.MAX_VALUE;
  }
}
