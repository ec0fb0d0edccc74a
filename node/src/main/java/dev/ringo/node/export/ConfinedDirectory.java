package dev.ringo.node.export;

import dev.ringo.node.failure.CommandFailure;
import dev.ringo.node.files.SymbolicLinks;
import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Set;

/**
 * Reads and changes files only below a root, even if somebody replaces a subdirectory by a symbolic
 * link meanwhile. Each change is relative to a directory that was opened without following links.
 * Where Java cannot do that, a change requires that no other user can write on the way.
 */
public record ConfinedDirectory(Path root) {

  private interface Change {
    void apply(SecureDirectoryStream<Path> top, SecureDirectoryStream<Path> parent)
        throws IOException;
  }

  /**
   * Opens a file by its real path below the root, which must be a real path too. Where Java cannot
   * open it relative to its directory, {@link WatchedPath} proves that no link was on the way.
   */
  public SeekableByteChannel read(Path file) throws IOException {
    Set<OpenOption> options = Set.of(StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS);
    try (DirectoryStream<Path> opened = Files.newDirectoryStream(root)) {
      if (opened instanceof SecureDirectoryStream<Path> top) {
        try (SecureDirectoryStream<Path> below = open(top, file.getParent(), root.getNameCount())) {
          return below.newByteChannel(file.getFileName(), options);
        }
      }
    }
    return new WatchedPath(root, file).open(() -> Files.newByteChannel(file, options));
  }

  /** Renames an entry of the root itself. Replaces an existing file. */
  void move(Path source, Path target) throws IOException {
    if (!trySecurely(
        target, (top, parent) -> top.move(source.getFileName(), parent, target.getFileName()))) {
      Files.move(source, target, StandardCopyOption.ATOMIC_MOVE);
    }
  }

  void deleteIfExists(Path file) throws IOException {
    if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)
        && !trySecurely(file, (top, parent) -> parent.deleteFile(file.getFileName()))) {
      Files.delete(file);
    }
  }

  /** Deletes a directory and those above it while they are empty, but never the root. */
  void deleteWhileEmpty(Path directory) throws IOException {
    for (Path step = directory; !step.equals(root) && isEmpty(step); step = step.getParent()) {
      Path name = step.getFileName();
      if (!trySecurely(step, (top, parent) -> parent.deleteDirectory(name))) {
        Files.delete(step);
      }
    }
  }

  private static boolean isEmpty(Path directory) throws IOException {
    if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
      return false;
    }
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
      return !files.iterator().hasNext();
    }
  }

  /** Java has no {@code mkdirat}, so each directory starts under a temporary name in the root. */
  void createDirectories(Path directory, Path temporary) throws IOException {
    if (!directory.equals(root) && !Files.isDirectory(directory)) {
      createDirectories(directory.getParent(), temporary);
      Files.deleteIfExists(temporary);
      move(Files.createDirectory(temporary), directory);
    }
  }

  /** Returns false if the caller has to make the change by path, which is then safe. */
  private boolean trySecurely(Path file, Change change) throws IOException {
    Path realRoot = root.toRealPath();
    Path parent = file.getParent().toRealPath();
    if (!parent.startsWith(realRoot)) {
      throw SymbolicLinks.refusal(file.getParent());
    }
    try (DirectoryStream<Path> opened = Files.newDirectoryStream(realRoot)) {
      if (opened instanceof SecureDirectoryStream<Path> top) {
        try (SecureDirectoryStream<Path> below = open(top, parent, realRoot.getNameCount())) {
          change.apply(top, below);
        }
        return true;
      }
    }
    for (Path step = file.getParent(); !step.equals(root); step = step.getParent()) {
      requirePrivate(step.getParent());
    }
    return false;
  }

  private static SecureDirectoryStream<Path> open(
      SecureDirectoryStream<Path> top, Path path, int topDepth) throws IOException {
    SecureDirectoryStream<Path> current = top.newDirectoryStream(Path.of("."));
    for (int i = topDepth; i < path.getNameCount(); i++) {
      try (SecureDirectoryStream<Path> above = current) {
        current = above.newDirectoryStream(path.getName(i), LinkOption.NOFOLLOW_LINKS);
      }
    }
    return current;
  }

  private static void requirePrivate(Path directory) throws IOException {
    PosixFileAttributes found = Files.readAttributes(directory, PosixFileAttributes.class);
    if (!found.owner().getName().equals(System.getProperty("user.name"))
        || found.permissions().contains(PosixFilePermission.GROUP_WRITE)
        || found.permissions().contains(PosixFilePermission.OTHERS_WRITE)) {
      throw CommandFailure.failed(
          "other users could put a symbolic link into "
              + directory
              + ": choose a directory that only you can write to");
    }
  }
}
