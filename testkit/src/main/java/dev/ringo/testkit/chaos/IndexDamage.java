package dev.ringo.testkit.chaos;

import dev.ringo.testkit.harness.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/** Ways to damage the key index of a node that is not running. */
enum IndexDamage {
  /** One byte changes in each file but the smallest, which is usually the manifest. */
  CORRUPT,
  /** A file loses its second half, as if the node had stopped while writing it. */
  TRUNCATE,
  /** The index is gone. */
  DELETE,
  /** The index returns to the state of an earlier {@link #save}. */
  ROLL_BACK;

  private static final String INDEX = "keys.index";

  /** Keeps a copy of a node's index for {@link #ROLL_BACK}. The node may be changing it. */
  static void save(Path nodeDirectory) {
    replace(savedIndexOf(nodeDirectory), nodeDirectory.resolve(INDEX));
  }

  void applyTo(Path nodeDirectory, Random random) {
    Path index = nodeDirectory.resolve(INDEX);
    try {
      List<Path> files = filesBySize(index);
      if (files.isEmpty()) {
        return;
      }
      switch (this) {
        case CORRUPT -> {
          for (Path file : files.subList(1, files.size())) {
            byte[] bytes = Files.readAllBytes(file);
            bytes[random.nextInt(bytes.length)]++;
            Files.write(file, bytes);
          }
        }
        case TRUNCATE -> {
          Path file = files.get(random.nextInt(files.size()));
          byte[] bytes = Files.readAllBytes(file);
          Files.write(file, Arrays.copyOf(bytes, bytes.length / 2));
        }
        case DELETE -> Directories.delete(index);
        case ROLL_BACK -> replace(index, savedIndexOf(nodeDirectory));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Path savedIndexOf(Path nodeDirectory) {
    return nodeDirectory.resolveSibling("saved-index-" + nodeDirectory.getFileName());
  }

  private static void replace(Path target, Path source) {
    try {
      Directories.delete(Files.createDirectories(target));
      Files.createDirectory(target);
      for (Path file : filesBySize(source)) {
        Files.copy(file, target.resolve(file.getFileName()));
      }
    } catch (NoSuchFileException e) {
      // A merge has replaced a file. The incomplete copy is a fault like any other.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the files that are not empty, the smallest first. */
  private static List<Path> filesBySize(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(file -> Map.entry(file, file.toFile().length()))
          .filter(file -> file.getValue() > 0)
          .sorted(Map.Entry.comparingByValue())
          .map(Map.Entry::getKey)
          .toList();
    }
  }
}
