package dev.ringo.maintenance.erasure;

import dev.ringo.format.BlobRef;
import dev.ringo.format.Frame;
import dev.ringo.format.file.EntryReader;
import dev.ringo.format.file.Erasure;
import dev.ringo.format.file.EventReader;
import dev.ringo.journal.ErasureFilter;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.storage.blob.BlobFiles;
import dev.ringo.storage.blob.OrphanBlobCleaner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The bytes that a pass cannot attribute to a key: damaged parts of files, entries that may yet be
 * discarded, and blobs without an entry. They may be needed for a repair or by a put in flight, so
 * they stay, and an erasure that may cover them is not complete. Not thread-safe.
 */
final class Leftovers {

  /**
   * A file that may hold an erased value.
   *
   * @param second the earliest epoch second at which the value can have been put
   */
  record Leftover(DomainName domain, ChunkId chunk, Path file, long second, String remedy) {

    boolean delays(Erasure erasure) {
      return domain.equals(erasure.domain()) && second <= erasure.upTo();
    }

    @Override
    public String toString() {
      return file + " may hold an erased value: " + remedy;
    }
  }

  private static final String DAMAGED = "it is damaged, and has to be repaired or rebuilt";

  private static final String ORPHANED =
      "no entry references it yet, and it is deleted about an hour after its put";

  private static final String OUT_OF_SYNC = "it is out of sync, and has to catch up";

  private final Map<Path, Leftover> byFile = new HashMap<>();
  private final BlobFiles files;

  Leftovers(BlobFiles files) {
    this.files = files;
  }

  /** Adds all blobs of a chunk, until a later search finds their entries. */
  void addBlobs(DomainName domain, ChunkId chunk) throws IOException {
    for (Path file : BlobFiles.blobsIn(files.directoryOf(chunk))) {
      String name = OrphanBlobCleaner.nameIn(file);
      if (BlobRef.isName(name)) {
        Path whole = files.fileOf(chunk, name);
        byFile.put(whole, new Leftover(domain, chunk, whole, BlobRef.uploadSecond(name), ORPHANED));
      }
    }
  }

  /** Returns a filter that also records what the search of a replica's directory finds. */
  ErasureFilter observe(
      DomainName domain,
      ChunkId chunk,
      Path directory,
      DiscardedPuts discarded,
      ErasureFilter filter) {
    if (discarded.mayGrow()) {
      Path data = directory.resolve(EventReader.DATA_FILE);
      byFile.put(data, new Leftover(domain, chunk, data, 0, OUT_OF_SYNC));
    }
    return new ErasureFilter() {
      @Override
      public Set<Long> offsetsIn(long fileId) {
        return fileId == discarded.fileId() ? discarded.offsets() : Set.of();
      }

      @Override
      public boolean isErased(Frame entry) {
        boolean isErased = filter.isErased(entry);
        if (!isErased && entry.has(Frame.EXTERNAL)) {
          byFile.remove(files.fileOf(chunk, BlobRef.nameIn(entry.value())));
        }
        return isErased;
      }

      @Override
      public void onUnerasableDamage() {
        byFile.put(directory, new Leftover(domain, chunk, directory, 0, DAMAGED));
      }
    };
  }

  /**
   * Deletes the old blobs of a chunk whose entry no search has found. The orphan cleaner skips a
   * chunk with a quarantined replica.
   */
  void deleteOldOrphans(ChunkId chunk) throws IOException {
    Path directory = files.directoryOf(chunk);
    List<Path> orphans =
        BlobFiles.blobsIn(directory).stream()
            .filter(it -> byFile.containsKey(files.fileOf(chunk, OrphanBlobCleaner.nameIn(it))))
            .toList();
    // The replica may have caught up since its search.
    Set<String> needed =
        !orphans.isEmpty() && EventReader.existsIn(directory)
            ? EntryReader.blobNamesOf(directory)
            : Set.of();
    for (Path file : orphans) {
      if (!needed.contains(OrphanBlobCleaner.nameIn(file))) {
        files.deleteIfOlder(file, Instant.now().minus(OrphanBlobCleaner.GRACE_PERIOD));
      }
    }
  }

  boolean isDamaged(Path directory) {
    return byFile.containsKey(directory);
  }

  /**
   * Returns the leftovers that still exist. Makes later passes search their chunks, and the orphan
   * cleaner look at their blobs within its grace period.
   */
  List<Leftover> remaining() throws IOException {
    List<Leftover> remaining = new ArrayList<>();
    for (Leftover leftover : byFile.values()) {
      String name = leftover.file().getFileName().toString();
      if (BlobRef.isName(name)
          ? files.hasAnyFile(leftover.chunk(), name)
          : Files.exists(leftover.file())) {
        files.unchecked().add(leftover.chunk());
        if (BlobRef.isName(name)) {
          files.suspectOrphan(leftover.chunk(), name, Instant.now());
        }
        remaining.add(leftover);
      }
    }
    return remaining;
  }
}
