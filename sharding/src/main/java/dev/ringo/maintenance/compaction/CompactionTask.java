package dev.ringo.maintenance.compaction;

import dev.ringo.ring.DomainName;

/** An item of the {@link Compactor}. Each fails on its own, and holds up no other. */
sealed interface CompactionTask {

  /** Finds the buckets that have new entries, or are at their quotas. */
  record Poll() implements CompactionTask {
    @Override
    public String toString() {
      return "all buckets";
    }
  }

  /**
   * Work on one bucket.
   *
   * @param chunk the number of a chunk, or -1 if the action concerns the whole bucket
   */
  record OfBucket(Action action, DomainName bucket, long chunk) implements CompactionTask {
    OfBucket(Action action, DomainName bucket) {
      this(action, bucket, -1);
    }

    @Override
    public String toString() {
      return chunk < 0 ? "bucket " + bucket : "chunk " + chunk + " of " + bucket;
    }
  }

  enum Action {
    /** Adds the garbage that new entries have made to the ledger. */
    FOLLOW,
    /** Notes that a replica has changed. */
    TRACK,
    /** Notes that another node is compacting a chunk. */
    REQUEST,
    /** Picks the next replica whose estimate is worth a search. */
    SELECT,
    /** Searches a replica, and rewrites it after the delay. */
    COMPACT,
    /** Writes the ledger. */
    SAVE
  }
}
