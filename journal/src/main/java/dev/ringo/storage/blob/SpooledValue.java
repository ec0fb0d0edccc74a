package dev.ringo.storage.blob;

import dev.ringo.format.EntryId;
import dev.ringo.format.ExternalValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A value that this node received, in a file that is needed until the copies have the value. */
public record SpooledValue(EntryId id, ExternalValue value, Path file) {

  public void delete() {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      // The cleaner of leftovers deletes the file later.
    }
  }
}
