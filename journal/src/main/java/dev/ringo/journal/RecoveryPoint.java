package dev.ringo.journal;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.FieldReader;
import dev.ringo.format.FieldWriter;
import dev.ringo.format.Frame;
import dev.ringo.format.file.Disk;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A checkpoint of a data file's end, stored next to it in the file {@code end}, so that recovery
 * can skip everything before it. Without it, recovery scans the whole data file.
 *
 * @param id of the data file
 * @param offset the end offset
 * @param highest sequence number so far
 * @param deletedTo the last deleted sequence number
 */
record RecoveryPoint(long id, long offset, long highest, long deletedTo) {

  static final String NAME = "end";

  void write(Path directory) throws IOException {
    byte[] value =
        FieldWriter.encode(
            out -> {
              out.int64(id);
              out.int64(offset);
              out.int64(highest);
              out.int64(deletedTo);
            });
    byte[] frame = Frame.control(Frame.END, value);
    Disk.replace(directory.resolve(NAME), frame);
  }

  /**
   * Reads the recovery point in a directory; empty if there is no intact one for this data file.
   */
  static Optional<RecoveryPoint> read(Path directory, long id, long size) {
    Path file = directory.resolve(NAME);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    try {
      FieldReader in = new FieldReader(Frame.at(Files.readAllBytes(file), 0).value());
      RecoveryPoint end = new RecoveryPoint(in.int64(), in.int64(), in.int64(), in.int64());
      return Optional.of(end).filter(known -> known.id() == id && known.offset() <= size);
    } catch (IOException | DamagedEntryException | BufferUnderflowException e) {
      return Optional.empty();
    }
  }
}
