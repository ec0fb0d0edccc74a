package dev.ringo.metadata.host;

import dev.ringo.format.file.CheckedFile;
import dev.ringo.journal.UnsyncedWrites;
import dev.ringo.metadata.image.DiskState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code checkpoint} of a data directory; see {@link
 * dev.ringo.metadata.image.StoreHistory}. Thread-safe.
 */
final class CheckpointFile {

  private static final Logger LOG = LoggerFactory.getLogger(MetadataLog.class);

  private final Path file;
  private final Executor disk;
  private final UnsyncedWrites unsynced;
  private final DiskState.Writes writes;
  private final AtomicBoolean isSaving = new AtomicBoolean();
  private volatile Optional<Long> saved = Optional.empty();

  CheckpointFile(Path directory, boolean syncsEachWrite, Executor disk) {
    this.disk = disk;
    file = directory.resolve("checkpoint");
    unsynced = new UnsyncedWrites(directory);
    if (unsynced.mayBeLost()) {
      writes = DiskState.Writes.POSSIBLY_LOST;
    } else {
      writes = syncsEachWrite ? DiskState.Writes.SYNCED : DiskState.Writes.UNSYNCED;
    }
    try {
      saved = Optional.of(Files.notExists(file) ? 0 : Long.parseLong(CheckedFile.read(file)));
    } catch (IOException | NumberFormatException e) {
      LOG.warn("{} is unreadable, so this start cannot detect a rollback: {}", file, e.toString());
    }
  }

  DiskState state() {
    return new DiskState(saved, writes, Optional.empty());
  }

  /**
   * Saves a checkpoint in the background, unless one is being saved. The log must have recorded the
   * {@link #state}.
   */
  void save(long offset) {
    if (isSaving.compareAndSet(false, true)) {
      disk.execute(() -> write(offset));
    }
  }

  private void write(long offset) {
    try {
      unsynced.onLossRecorded();
      CheckedFile.replace(file, Long.toString(offset));
      saved = Optional.of(offset);
    } catch (IOException e) {
      // Health reports disk errors, and the log asks again.
      LOG.debug("{} cannot be written: {}", file, e.toString());
    } finally {
      isSaving.set(false);
    }
  }
}
