package dev.ringo.node.bulk;

import dev.ringo.format.file.Disk;
import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.cli.Json;
import java.io.IOException;
import java.io.Writer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The progress of an export or import: a line with the state, and records of later steps. */
final class StateFile implements AutoCloseable {

  private final Optional<Path> file;
  private Optional<Writer> records = Optional.empty();

  StateFile(Optional<Path> file) {
    this.file = file.map(SymbolicLinks::refuse);
    file.ifPresent(it -> SymbolicLinks.refuse(Path.of(it + Disk.TEMP_SUFFIX)));
  }

  /** Returns the path of the file if it exists. */
  Optional<Path> existingPath() {
    return file.filter(Files::exists);
  }

  /** Reads the state and its records. Returns an empty list if the file does not exist. */
  List<Map<?, ?>> read() {
    List<Map<?, ?>> lines = new ArrayList<>();
    if (existingPath().isEmpty()) {
      return lines;
    }
    try (FileChannel channel =
        FileChannel.open(file.get(), StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
      byte[] bytes = Files.readAllBytes(file.get());
      int end = new String(bytes, StandardCharsets.ISO_8859_1).lastIndexOf('\n') + 1;
      for (String line : new String(bytes, 0, end, StandardCharsets.UTF_8).lines().toList()) {
        if (!(Json.parse(line) instanceof Map<?, ?> fields)) {
          throw new IOException("no object");
        }
        lines.add(fields);
      }
      if (bytes.length > 0 && (lines.isEmpty() || !lines.get(0).containsKey("domain"))) {
        throw new IOException("no domain");
      }
      // An incomplete last line was being written when the program was killed.
      channel.truncate(end);
      return lines;
    } catch (IOException e) {
      throw CommandFailure.failed(
          "%s is not a state of this command (%s): choose another --state"
              .formatted(file.get(), e.getMessage()));
    }
  }

  /** Replaces the state durably, and removes the records. */
  void write(Map<String, ?> state) throws IOException {
    close();
    if (file.isPresent()) {
      Disk.replace(file.get(), (Json.text(state) + '\n').getBytes(StandardCharsets.UTF_8));
    }
  }

  void delete() throws IOException {
    close();
    if (file.isPresent()) {
      Files.deleteIfExists(file.get());
    }
  }

  /** Appends a record. A crash of the machine may lose it before the next {@link #sync}. */
  void record(Map<String, ?> record) throws IOException {
    if (file.isEmpty()) {
      return;
    }
    if (records.isEmpty()) {
      records =
          Optional.of(
              Files.newBufferedWriter(
                  file.get(), StandardOpenOption.APPEND, LinkOption.NOFOLLOW_LINKS));
    }
    records.get().write(Json.text(record) + '\n');
    records.get().flush();
  }

  /** Makes the records durable. */
  void sync() throws IOException {
    if (records.isPresent()) {
      try (FileChannel channel =
          FileChannel.open(
              file.orElseThrow(), StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
        channel.force(false);
      }
    }
  }

  /** Whether progress is saved to a file that does not exist yet. */
  boolean isMissing() {
    return file.isPresent() && existingPath().isEmpty();
  }

  @Override
  public void close() throws IOException {
    if (records.isPresent()) {
      records.get().close();
      records = Optional.empty();
    }
  }
}
