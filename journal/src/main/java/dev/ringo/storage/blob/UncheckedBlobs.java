package dev.ringo.storage.blob;

import dev.ringo.ring.ChunkId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The chunks that have received a blob since their blobs were last compared with their entries. A
 * put that is redirected from a full chunk leaves a blob there, to which no index leads an erasure.
 * Each chunk is an empty file, which is not synced: {@link OrphanBlobCleaner} does not depend on it.
 * Thread-safe.
 */
public final class UncheckedBlobs {

  private final Path markers;

  UncheckedBlobs(Path nodeDirectory) {
    markers = nodeDirectory.resolve("unchecked-blobs");
  }

  /** Records that a chunk is about to receive a blob. */
  public void add(ChunkId chunk) throws IOException {
    Path marker = markers.resolve(chunk.directoryName());
    if (!Files.exists(marker)) {
      Files.createDirectories(markers);
      Files.write(marker, new byte[0]);
    }
  }

  /** Records that a replica's directory has no orphaned blob. */
  void remove(Path replicaDirectory) throws IOException {
    Files.deleteIfExists(markers.resolve(replicaDirectory.getFileName()));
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
