package dev.ringo.metadata.image;

/**
 * How far a store on disk is known to have run. It saves a checkpoint in its directory before it
 * records that in the log, so a directory with an older one was rolled back.
 *
 * @param checkpoint the log offset at which it last saved a checkpoint, or 0
 * @param rolledBackAt the log offset at which it last registered with an older one, or 0
 */
public record StoreHistory(long checkpoint, long rolledBackAt) {
  static final StoreHistory NONE = new StoreHistory(0, 0);

  StoreHistory afterStart(long foundCheckpoint, long offset) {
    return new StoreHistory(foundCheckpoint, foundCheckpoint < checkpoint ? offset : rolledBackAt);
  }
}
