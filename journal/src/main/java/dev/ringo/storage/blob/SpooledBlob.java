package dev.ringo.storage.blob;

import dev.ringo.format.BlobRef;
import dev.ringo.format.EntryId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A blob that this node received, in a file that is needed until the replicas have the blob. */
public record SpooledBlob(EntryId id, BlobRef value, Path file, IncomingBlob.Listener listener) {

  public void delete() {
    listener.onEnd();
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      // The orphan cleaner deletes the file later.
    }
  }
}
