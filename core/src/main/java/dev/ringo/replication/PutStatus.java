package dev.ringo.replication;

/**
 * The outcome of a put entry. With any status but {@link #STORED}, this request has not stored the
 * entry and never will.
 */
public enum PutStatus {
  STORED,
  NO_SUCH_DOMAIN,
  BUSY,
  TOO_MANY_IDEMPOTENCY_KEYS,
  FULL,
  FORGOTTEN,
  /** Another entry has this id. The entry can be put again with a new id. */
  ID_TAKEN,
  DAMAGED,
  /** The chunk is sealed. The domain's newest chunk takes the entry. */
  SEALED,
  UNAVAILABLE,
  /** The domain exists, but no node has a copy of the chunk. */
  NO_COPY,
  /** An entry with another key or value was put with this idempotency key. */
  IDEMPOTENCY_KEY_REUSED,
  /** Another entry with the same contents has the id of one that is {@link Appender.Origin#NEW}. */
  EQUAL_HAS_ID
}
