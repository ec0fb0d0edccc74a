package dev.ringo.monitoring;

import dev.ringo.ring.ChunkId;

/** A way in which a node's replica differs from what its chunk's state says. */
public record Discrepancy(ChunkId chunk, Kind kind) {

  /** A node that has too many to report omits the last kinds first. */
  public enum Kind {
    /** It is out of sync, but closed, so it has all entries. */
    CLOSED,
    /** It does not exist. */
    MISSING,
    /** Its recovery keeps failing, so it answers no claim. */
    UNREADABLE,
    /**
     * Its files have lost events, or it is in sync without the state's committed position. Only an
     * unclean election can choose it.
     */
    TRUNCATED,
    /** It is not loaded yet, has failed its last check, or may have been rolled back. */
    UNVERIFIED
  }
}
