package dev.ringo.journal;

import dev.ringo.format.file.Disk;
import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.FieldReader;
import dev.ringo.format.FieldWriter;
import dev.ringo.format.Frame;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A former end of a data file, stored in the file {@code end} beside it, so that a start need not
 * read the part before it. Derived: without it, a start reads the whole data file.
 *
 * @param id of the data file
 * @param place of the end
 * @param highest sequence number so far
 * @param deletedTo the last deleted sequence number
 */
record KnownEnd(long id, long place, long highest, long deletedTo) {

  static final String NAME = "end";

  void write(Path directory) throws IOException {
    byte[] value =
        FieldWriter.written(
            out -> {
              out.int64(id);
              out.int64(place);
              out.int64(highest);
              out.int64(deletedTo);
            });
    byte[] frame = Frame.control(Frame.END, value);
    Disk.replace(directory.resolve(NAME), frame);
  }

  /** Reads the known end in a directory; empty if there is none for this data file. */
  static Optional<KnownEnd> read(Path directory, long id, long size) throws IOException {
    Path file = directory.resolve(NAME);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    try {
      FieldReader in = new FieldReader(Frame.at(Files.readAllBytes(file), 0).value());
      KnownEnd end = new KnownEnd(in.int64(), in.int64(), in.int64(), in.int64());
      return Optional.of(end).filter(known -> known.id() == id && known.place() <= size);
    } catch (DamagedEntryException | BufferUnderflowException e) {
      return Optional.empty();
    }
  }
}
