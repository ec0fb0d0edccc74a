package dev.ringo.replication;

import dev.ringo.format.CodecTag;

/** Which new entries a replica's store has room for, from most to least. */
public enum Capacity {
  @CodecTag(0)
  ALL,
  /** The store is full. Its reserve still takes entries that free space. */
  @CodecTag(1)
  DELETIONS,
  @CodecTag(2)
  NONE;

  public boolean isFull() {
    return this != ALL;
  }
}
