package dev.ringo.entity;

import dev.ringo.replica.CopyReader.ReadStatus;

/**
 * The outcome of an entry of a table. With any status but {@link #STORED}, this request has not
 * stored the entry and never will.
 */
public enum TableStatus {
  STORED,
  /** The entry's condition does not hold. */
  CONFLICT,
  NO_SUCH_TABLE,
  BUSY,
  FULL,
  FORGOTTEN,
  /** Another entry has this id. The entry can be written again with a new id. */
  ID_TAKEN,
  DAMAGED,
  UNAVAILABLE,
  /** The table exists, but no node has a copy of the partition. */
  NO_COPY;

  /** Returns the status of entries whose owner does not serve. */
  static TableStatus of(ReadStatus refusal) {
    return switch (refusal) {
      case BUSY -> BUSY;
      case NO_COPY -> NO_COPY;
      case NO_SUCH_DOMAIN -> NO_SUCH_TABLE;
      case UNAVAILABLE, OK, DAMAGED, UNSORTED -> UNAVAILABLE;
    };
  }
}
