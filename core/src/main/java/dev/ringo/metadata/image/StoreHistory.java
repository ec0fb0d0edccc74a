package dev.ringo.metadata.image;

import java.util.Optional;

/**
 * How far a store on disk is known to have run. It saves a checkpoint in its directory before it
 * records that in the log, so a directory with an older one was rolled back.
 *
 * @param checkpoint the log offset at which it last saved a checkpoint, or 0
 * @param rolledBackAt the log offset at which it last registered with an older one or with lost
 *     writes, or 0
 * @param failure present while the store is retired
 */
public record StoreHistory(long checkpoint, long rolledBackAt, Optional<DiskFailure> failure) {
  static final StoreHistory NONE = new StoreHistory(0, 0, Optional.empty());

  boolean isNewerThan(DiskState found) {
    return found.checkpoint().orElse(checkpoint) < checkpoint;
  }

  /** A failed disk loses unsynced writes as a power failure does. */
  StoreHistory afterStart(DiskState found, long offset) {
    boolean hasLostWrites =
        found.writes() == DiskState.Writes.POSSIBLY_LOST
            || (found.writes() == DiskState.Writes.UNSYNCED && failure.isPresent());
    return new StoreHistory(
        found.checkpoint().orElse(checkpoint),
        hasLostWrites || isNewerThan(found) ? offset : rolledBackAt,
        found.failure());
  }

  StoreHistory withCheckpoint(long saved) {
    return new StoreHistory(saved, rolledBackAt, failure);
  }

  StoreHistory retired(DiskFailure cause) {
    return new StoreHistory(checkpoint, rolledBackAt, Optional.of(cause));
  }
}
