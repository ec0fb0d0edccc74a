package dev.ringo.format.file;

/**
 * What a store's space is needed for. Each use may take more of the reserve than the one before, so
 * none can take the room of the later ones.
 */
public enum SpaceUse {
  /** New values, which leave the whole reserve. */
  PUT(32, 0),
  /** Values that other replicas have: replication, repair and moves. */
  REPLICATION(24, 4),
  /** New entries that free space. */
  DELETION(16, 6),
  /** Entries that a commit waits for, as do all deletions and seals after them. */
  COMMIT(14, 8),
  /** The copy of a chunk that compaction writes. The rest is for control records and restarts. */
  COMPACTION(1, 8);

  private static final int SHARES = 32;

  private final int diskSharesLeft;
  private final int extraMemoryShares;

  SpaceUse(int diskSharesLeft, int extraMemoryShares) {
    this.diskSharesLeft = diskSharesLeft;
    this.extraMemoryShares = extraMemoryShares;
  }

  /** Returns the bytes of a disk's reserve that this use must leave free. */
  public long minFreeBytes(long reservedBytes) {
    return reservedBytes / SHARES * diskSharesLeft;
  }

  /** Returns the bytes by which this use may exceed a memory limit. */
  public long extraMemoryBytes(long maxBytes) {
    return maxBytes / SHARES * extraMemoryShares;
  }
}
