package dev.ringo.metadata.image;

import dev.ringo.format.CodecTag;
import java.util.Optional;

/**
 * What a store has found in its data directory.
 *
 * @param checkpoint the last one that it has saved, or 0; empty if that is unreadable. See {@link
 *     StoreHistory}
 * @param failure present if the node runs without its store
 */
public record DiskState(Optional<Long> checkpoint, Writes writes, Optional<DiskFailure> failure) {

  /** Whether acknowledged writes are on the disk. */
  public enum Writes {
    @CodecTag(0)
    SYNCED,

    /** They may be only in the page cache. */
    @CodecTag(1)
    UNSYNCED,

    /** Some may have been only in the page cache when the machine went down. */
    @CodecTag(2)
    POSSIBLY_LOST
  }

  public static DiskState synced(long checkpoint) {
    return new DiskState(Optional.of(checkpoint), Writes.SYNCED, Optional.empty());
  }

  public static DiskState failed(DiskFailure failure) {
    return new DiskState(Optional.empty(), Writes.SYNCED, Optional.of(failure));
  }
}
