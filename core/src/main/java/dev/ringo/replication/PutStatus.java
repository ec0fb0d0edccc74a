package dev.ringo.replication;

import dev.ringo.format.CodecTag;

/**
 * The outcome of a put entry. With any status but {@link #STORED}, this request has not stored the
 * entry and never will.
 */
public enum PutStatus {
  @CodecTag(0)
  STORED,
  @CodecTag(1)
  NO_SUCH_DOMAIN,
  @CodecTag(2)
  BUSY,
  @CodecTag(3)
  TOO_MANY_IDEMPOTENCY_KEYS,
  @CodecTag(4)
  FULL,
  @CodecTag(5)
  FORGOTTEN,
  /** Another entry has this id. The entry can be put again with a new id. */
  @CodecTag(6)
  ID_TAKEN,
  @CodecTag(7)
  DAMAGED,
  /** The chunk is sealed. The domain's newest chunk takes the entry. */
  @CodecTag(8)
  SEALED,
  @CodecTag(9)
  UNAVAILABLE,
  /** The domain exists, but no node has a replica of the chunk. */
  @CodecTag(10)
  NO_REPLICA,
  /** An entry with another key or value was put with this idempotency key. */
  @CodecTag(11)
  IDEMPOTENCY_KEY_REUSED,
  /** Another entry with the same contents has the id of one that is {@link Appender.Origin#NEW}. */
  @CodecTag(12)
  ID_TAKEN_BY_IDENTICAL,
  /** The entry's {@link PutCondition} is not met, or its key may have been written since. */
  @CodecTag(13)
  CONFLICT,
  /** The entry may destroy a version that a legal hold or a lock protects by now. */
  @CodecTag(14)
  PROTECTED,
  /** No in-sync replica can be recovered from its files. */
  @CodecTag(15)
  UNRECOVERABLE
}
