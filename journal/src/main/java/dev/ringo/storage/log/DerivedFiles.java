package dev.ringo.storage.log;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.file.ChunkFile;
import dev.ringo.storage.index.IndexFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The files that a replica derives from its {@code data}, and rebuilds if they are damaged. */
public final class DerivedFiles {

  private DerivedFiles() {}

  /** Returns messages about a replica's damaged files. A missing file is not damaged. */
  public static List<String> damage(ChunkFile chunk) throws IOException {
    return damage(chunk.directory(), chunk.id()).stream()
        .map(message -> chunk.name() + ": " + message)
        .toList();
  }

  static List<String> damage(Path directory, long dataId) {
    return Stream.of(
            damage(
                directory.resolve(IndexFile.NAME),
                "the index is damaged",
                file ->
                    IndexFile.open(file, dataId, () -> {})
                        .orElseThrow(DerivedFiles::invalidHeader)
                        .check()),
            damage(
                directory.resolve(KeyOrder.FILE),
                "the sorted keys are damaged",
                file ->
                    KeyOrder.open(file, dataId, () -> {})
                        .orElseThrow(DerivedFiles::invalidHeader)
                        .all()
                        .forEachRemaining(key -> {})))
        .flatMap(Optional::stream)
        .toList();
  }

  private static Optional<String> damage(Path file, String message, Consumer<Path> check) {
    try {
      if (Files.exists(file)) {
        check.accept(file);
      }
      return Optional.empty();
    } catch (DamagedEntryException e) {
      return Optional.of(message + ": " + e.getMessage());
    }
  }

  private static DamagedEntryException invalidHeader() {
    return new DamagedEntryException(0, "invalid header");
  }
}
