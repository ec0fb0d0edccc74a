package dev.ringo.journal;

import dev.ringo.format.file.Disk;
import dev.ringo.format.file.InfoFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Moves or deletes a data file and its companion files. Unrelated files are left in place. */
final class DataFileRemoval {

  /** The rank of unrelated files, which are never removed. */
  private static final int NEVER = 4;

  private DataFileRemoval() {}

  private static List<Path> filesIn(Path directory, Set<String> derived) throws IOException {
    try (Stream<Path> found = Files.list(directory)) {
      return found.sorted(Comparator.comparing(file -> rankOf(file, derived))).toList();
    }
  }

  static void delete(Path directory) throws IOException {
    List<Path> files = filesIn(directory, Set.of());
    for (Path file : files) {
      if (rankOf(file, Set.of()) < NEVER) {
        Files.delete(file);
      }
    }
    if (rankOf(files.get(files.size() - 1), Set.of()) < NEVER) {
      Files.delete(directory);
    }
  }

  /** Moves the files to a directory, which must not exist. */
  static void move(Path directory, Path to, Set<String> derived) throws IOException {
    Path root = to.toAbsolutePath().getParent();
    List<Path> files = filesIn(directory, derived);
    if (files.stream().allMatch(file -> rankOf(file, derived) < NEVER)) {
      // Moved as a whole, because a crash must not separate the events from their snapshots.
      Files.move(directory, to, StandardCopyOption.ATOMIC_MOVE);
      Disk.forceDirectory(root);
      Disk.forceDirectory(to);
      return;
    }
    Disk.createDirectory(to);
    Disk.forceDirectory(root);
    for (Path file : files) {
      if (rankOf(file, derived) < NEVER) {
        Files.move(file, to.resolve(file.getFileName()), StandardCopyOption.ATOMIC_MOVE);
      }
    }
    Disk.forceDirectory(directory);
    Disk.forceDirectory(to);
  }

  /**
   * Returns a file's rank in the removal order. Snapshots go first: after a crash, events without
   * them count as damaged.
   */
  private static int rankOf(Path file, Set<String> derived) {
    String name = file.getFileName().toString();
    if (derived.contains(name) || name.equals(Erasure.NAME) || name.equals(FileJournal.OBSOLETE)) {
      return 0;
    } else if (name.equals(RecoveryPoint.NAME) || name.startsWith(FileSnapshots.PREFIX)) {
      return 1;
    }
    return name.equals(DataFile.NAME) ? 2 : name.equals(InfoFile.NAME) ? 3 : NEVER;
  }
}
