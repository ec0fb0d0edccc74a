package dev.ringo.testkit.damage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A directory tree that can be restored with its inodes and modification times. With a plain copy,
 * a node would ignore its inventory.
 */
final class SavedDirectory {

  private final Path root;
  private final Map<Path, FileTime> modified = new LinkedHashMap<>();
  private final Map<Path, byte[]> contents = new HashMap<>();

  SavedDirectory(Path root) throws IOException {
    this.root = root;
    try (Stream<Path> paths = Files.walk(root)) {
      for (Path path : paths.toList()) {
        modified.put(path, Files.getLastModifiedTime(path));
        if (Files.isRegularFile(path)) {
          contents.put(path, Files.readAllBytes(path));
        }
      }
    }
  }

  /** Creates a tree of hard links. Those of earlier calls must no longer be in use. */
  void restoreTo(Path target) throws IOException {
    for (Path path : modified.keySet()) {
      Path restored = target.resolve(root.relativize(path));
      if (contents.containsKey(path)) {
        Files.createLink(restored, Files.write(path, contents.get(path)));
      } else {
        Files.createDirectory(restored);
      }
    }
    for (Path path : modified.keySet()) {
      Files.setLastModifiedTime(target.resolve(root.relativize(path)), modified.get(path));
    }
  }
}
