package dev.ringo.storage.blob;

import dev.ringo.format.BlobRef;
import dev.ringo.format.EntryId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** A blob that this node received, in a file that is needed until the replicas have the blob. */
public record SpooledBlob(EntryId id, BlobRef value, Path file, IncomingBlob.Listener listener) {

  /** Renames the file, so that this node serves it as a blob with the same content. Blocks. */
  public SpooledBlob renamedTo(BlobRef other) {
    try {
      Path renamed = file.resolveSibling(other.name());
      return new SpooledBlob(
          id,
          other,
          Files.move(file, renamed, StandardCopyOption.ATOMIC_MOVE),
          IncomingBlob.Listener.NONE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public void delete() {
    listener.onEnd();
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      // The orphan cleaner deletes the file later.
    }
  }
}
