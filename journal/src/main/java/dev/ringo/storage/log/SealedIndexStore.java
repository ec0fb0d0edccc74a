package dev.ringo.storage.log;

import dev.ringo.journal.EntryFile;
import dev.ringo.storage.index.IndexFile;
import dev.ringo.storage.index.IndexWriter;
import dev.ringo.storage.index.OpenIndex;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes, opens and deletes the index file of a sealed replica. */
public final class SealedIndexStore {

  private static final Logger LOG = LoggerFactory.getLogger(SealedIndexStore.class);

  /** Names of the files that are derived from the entries. */
  public static final Set<String> FILES = Set.of(IndexFile.NAME, KeyOrder.FILE);

  private final EntryFile data;
  private final Path file;
  private final Executor writers;
  private final Runnable onDamage;
  private Optional<IndexFile> index;
  private boolean isBuilding;

  /**
   * @param onDamage called by any thread when the file turns out to be damaged
   */
  public SealedIndexStore(EntryFile data, Executor writers, Runnable onDamage) {
    this.data = data;
    this.file = data.sibling(IndexFile.NAME);
    this.writers = writers;
    this.onDamage = onDamage;
    this.index = open();
  }

  private Optional<IndexFile> open() {
    try {
      long id = data.id();
      return id == 0 ? Optional.empty() : IndexFile.open(file, id, onDamage);
    } catch (UncheckedIOException e) {
      LOG.warn("{} cannot be read: {}", file, e.toString());
      return Optional.empty();
    }
  }

  public Optional<IndexFile> index() {
    return index;
  }

  /** Writes the file for the entries up to a seal; empty if this is already in flight. */
  public Optional<CompletionStage<IndexFile>> build(OpenIndex entries, long seal) {
    if (isBuilding) {
      return Optional.empty();
    }
    isBuilding = true;
    // Read now, before another data file can take the place of this one.
    long id = data.id();
    return Optional.of(
        CompletableFuture.supplyAsync(
            () -> {
              try {
                IndexWriter.write(file, id, entries, (int) seal);
                return IndexFile.open(file, id, onDamage).orElseThrow();
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            },
            writers));
  }

  public boolean isBuilding() {
    return isBuilding;
  }

  public void built(IndexFile built) {
    index = Optional.of(built);
    isBuilding = false;
  }

  /** Records that the file could not be written. The next start tries again. */
  public void onBuildFailed(Throwable cause) {
    isBuilding = false;
    LOG.warn("{} cannot be written: {}", file, cause.toString());
  }

  /** Deletes all files that are derived from a replica's entries. */
  public static void delete(EntryFile data) throws IOException {
    for (String name : FILES) {
      Files.deleteIfExists(data.sibling(name));
    }
  }

  /** Deletes the damaged files. The replica rebuilds them when it starts again. */
  public void discard() {
    index = Optional.empty();
    discard(data);
  }

  /** Deletes the damaged files of a replica that has no actor. */
  static void discard(EntryFile data) {
    LOG.warn("{} is damaged and will be rebuilt", data.sibling(IndexFile.NAME));
    deleteOrLog(data);
  }

  /** Deletes the files, which the replica rebuilds when it starts again. */
  public void delete() {
    index = Optional.empty();
    deleteOrLog(data);
  }

  private static void deleteOrLog(EntryFile data) {
    try {
      delete(data);
    } catch (IOException e) {
      LOG.warn("{} cannot be deleted: {}", data.sibling(IndexFile.NAME), e.toString());
    }
  }
}
