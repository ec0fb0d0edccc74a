package dev.ringo.testkit.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** Searches the files of running nodes. */
final class FileSearch {
  private FileSearch() {}

  static List<Path> filesWith(Path directory, String text) {
    List<Path> files =
        Awaitility.await("a walk during which no node renames a file")
            .atMost(Duration.ofMinutes(10))
            .ignoreExceptionsInstanceOf(UncheckedIOException.class)
            .until(() -> allFiles(directory), found -> true);
    return files.stream().filter(file -> has(file, text)).toList();
  }

  private static List<Path> allFiles(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.toList();
    }
  }

  /** Whether a file contains a text. The node may delete the file meanwhile. */
  private static boolean has(Path file, String text) {
    try {
      return Files.isRegularFile(file)
          && Files.readString(file, StandardCharsets.ISO_8859_1).contains(text);
    } catch (IOException e) {
      return false;
    }
  }
}
