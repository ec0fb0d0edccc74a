package dev.ringo.storage.blob;

import dev.ringo.format.file.Disk;
import dev.ringo.format.file.FileAccess;
import dev.ringo.ring.ChunkId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The chunks that have received a blob since their blobs were last compared with their entries. A
 * put that is redirected from a full chunk leaves a blob there, to which no index leads an erasure.
 * Each chunk is an empty file. An erasure also adds chunks that it has to search again.
 * Thread-safe.
 */
public final class UncheckedBlobs {

  private final Path markers;
  private final FileAccess access;

  UncheckedBlobs(Path nodeDirectory, FileAccess access) {
    this.access = access;
    markers = nodeDirectory.resolve("unchecked-blobs");
  }

  /** Records that a chunk is about to receive a blob, or has just received one. */
  public synchronized void add(ChunkId chunk) throws IOException {
    Path marker = markers.resolve(chunk.directoryName());
    if (!Files.exists(marker)) {
      Files.createDirectories(markers);
      Files.write(marker, new byte[0]);
      try {
        sync();
      } catch (IOException e) {
        // The next call would take it for durable.
        Files.deleteIfExists(marker);
        throw e;
      }
    }
  }

  /** Syncs the markers that the previous process may have left unsynced. */
  void recover() throws IOException {
    if (Files.isDirectory(markers)) {
      access.forceDirectory(markers);
    }
  }

  private void sync() throws IOException {
    BackgroundSync own = BackgroundSync.start(() -> Disk.forceDirectory(markers));
    Disk.forceDirectory(markers.toAbsolutePath().getParent());
    own.await();
  }

  /** Removes a replica's chunk unless its directory now has a blob that is not needed. */
  synchronized void removeIfNoOrphans(Path directory, Set<String> needed) throws IOException {
    List<Path> blobs = BlobFiles.blobsIn(directory);
    if (blobs.stream().map(OrphanBlobCleaner::nameIn).allMatch(needed::contains)) {
      Files.deleteIfExists(markers.resolve(directory.getFileName()));
    }
  }

  public List<ChunkId> chunks() throws IOException {
    try (Stream<Path> files = Files.list(markers)) {
      return files
          .flatMap(file -> ChunkId.ofDirectory(file.getFileName().toString()).stream())
          .toList();
    } catch (NoSuchFileException e) {
      return List.of();
    }
  }
}
