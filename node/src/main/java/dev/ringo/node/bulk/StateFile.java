package dev.ringo.node.bulk;

import dev.ringo.format.file.Disk;
import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.cli.Json;
import java.io.IOException;
import java.io.Writer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The progress of an export or import: a line with the state, and notes on later steps. */
final class StateFile implements AutoCloseable {

  private final Optional<Path> file;
  private Optional<Writer> notes = Optional.empty();

  StateFile(Optional<Path> file) {
    this.file = file;
  }

  /** Returns the path of the file if it exists. */
  Optional<Path> written() {
    return file.filter(Files::exists);
  }

  /** Reads the state and its notes. Returns an empty list if the file does not exist. */
  List<Map<?, ?>> read() {
    List<Map<?, ?>> lines = new ArrayList<>();
    if (written().isEmpty()) {
      return lines;
    }
    try (FileChannel channel = FileChannel.open(file.get(), StandardOpenOption.WRITE)) {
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

  /** Replaces the state durably, and removes the notes. */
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

  /** Appends a note. A crash of the machine may lose it. */
  void note(Map<String, ?> note) throws IOException {
    if (file.isEmpty()) {
      return;
    }
    if (notes.isEmpty()) {
      notes = Optional.of(Files.newBufferedWriter(file.get(), StandardOpenOption.APPEND));
    }
    notes.get().write(Json.text(note) + '\n');
    notes.get().flush();
  }

  @Override
  public void close() throws IOException {
    if (notes.isPresent()) {
      notes.get().close();
      notes = Optional.empty();
    }
  }
}
