package dev.ringo.node.bulk;

import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.cli.Progress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.Optional;
import java.util.stream.Stream;

/** The files below a directory, sorted by their names. The key of a file is its path. */
final class DirectorySource extends ImportSource {

  private static final char REPLACEMENT_CHARACTER = '\uFFFD';

  private final Path directory;
  private final boolean namesAreEncoded;
  private final Deque<Iterator<Path>> open = new ArrayDeque<>();
  private long files;

  /** Opens a directory, whose file names are plain text or percent-encoded by an export. */
  DirectorySource(Path directory, boolean namesAreEncoded) throws IOException {
    this.directory = directory;
    this.namesAreEncoded = namesAreEncoded;
    open.push(sorted(directory));
  }

  private Iterator<Path> sorted(Path parent) throws IOException {
    Comparator<Path> order = namesAreEncoded ? FileNames.ORDER : Comparator.naturalOrder();
    try (Stream<Path> found = Files.list(parent)) {
      return found.sorted(order).toList().iterator();
    }
  }

  @Override
  Optional<Item> read() throws IOException {
    while (!open.isEmpty()) {
      if (!open.peek().hasNext()) {
        open.pop();
        continue;
      }
      Path found = open.peek().next();
      if (Files.isDirectory(found, LinkOption.NOFOLLOW_LINKS)) {
        open.push(sorted(found));
      } else if (Files.isRegularFile(found)) {
        files++;
        String name = directory.relativize(found).toString();
        return Optional.of(new Item(name, keyOf(name), new byte[0], Optional.of(found)));
      } else {
        System.err.println(
            "ringo import: skipping " + found + ": not a regular file or a link to one");
      }
    }
    return Optional.empty();
  }

  private byte[] keyOf(String name) {
    if (name.indexOf(REPLACEMENT_CHARACTER) >= 0) {
      throw CommandFailure.failed(
          name + " has a name that is not UTF-8: rename it, or put it with 'ringo put --file'");
    }
    try {
      return namesAreEncoded ? FileNames.key(name) : name.getBytes(StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      throw CommandFailure.failed(
          name + " is not a name that 'ringo export' writes; omit --encoded, or rename it");
    }
  }

  @Override
  String format() {
    return namesAreEncoded ? "files with encoded names" : "files";
  }

  @Override
  Progress.Unit unit() {
    return Progress.Unit.ENTRIES;
  }

  @Override
  long done() {
    return files;
  }

  @Override
  long total() throws IOException {
    try (Stream<Path> found = Files.walk(directory)) {
      return found.filter(Files::isRegularFile).count();
    }
  }

  @Override
  public void close() {
    open.clear();
  }
}
