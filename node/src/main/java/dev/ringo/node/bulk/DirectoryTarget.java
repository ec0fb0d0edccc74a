package dev.ringo.node.bulk;

import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.cli.remote.Connections;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A directory with a file for each value. {@link FileNames} defines the names. */
final class DirectoryTarget implements ExportTarget {

  private static final String FILE = "file";

  /** Number of files that are synced at the same time, which takes a tenth of the time. */
  private static final int SYNC_PARALLELISM = 8;

  private static final int MAX_ADDED = 10_000;

  private final Path directory;
  private final boolean isTable;
  private final Path part;

  /** The files since the last sync. */
  private final List<Path> added = new ArrayList<>();

  DirectoryTarget(Path directory, boolean isTable) {
    this.directory = directory;
    this.isTable = isTable;
    // No key has this name, as two hex digits follow a percent sign.
    this.part = directory.resolve("%part");
  }

  @Override
  public boolean exists() {
    try (Stream<Path> files = Files.list(directory)) {
      return files.findAny().isPresent();
    } catch (IOException e) {
      return Files.exists(directory) && !Files.isDirectory(directory);
    }
  }

  @Override
  public void resume(Map<?, ?> state, List<? extends Map<?, ?>> records) throws IOException {
    Files.createDirectories(directory);
    for (Map<?, ?> record : records) {
      Files.deleteIfExists(directory.resolve(String.valueOf(record.get(FILE))));
    }
  }

  @Override
  public void add(Entry entry, StateFile state) throws IOException {
    try (OutputStream out = Files.newOutputStream(part)) {
      entry.value().transferTo(out);
    }
    try {
      String name = free(entry.key());
      state.record(Map.of(FILE, name));
      Path file = directory.resolve(name);
      if (!isTable) {
        // The id of a table's entry is its version, and has no time.
        Files.setLastModifiedTime(part, FileTime.from(entry.id().seconds(), TimeUnit.SECONDS));
      }
      Files.move(part, file);
      added.add(file);
    } catch (FileSystemException e) {
      if (!String.valueOf(e.getReason()).contains("too long")) {
        throw e;
      }
      throw CommandFailure.failed(
          "the value of %s cannot be a file here (%s): export to JSON lines instead"
              .formatted(PercentEncoding.encode(entry.key()), e.getMessage()));
    }
    if (added.size() == MAX_ADDED) {
      sync();
    }
  }

  /** Returns an unused file name for a value of a key, and creates the directories above it. */
  private String free(byte[] key) throws IOException {
    String name = FileNames.of(key);
    try {
      Files.createDirectories(directory.resolve(name).getParent());
    } catch (FileSystemException e) {
      // A directory cannot be where a file is.
      name = FileNames.flat(key);
      Files.createDirectories(directory.resolve(name).getParent());
    }
    if (!isTaken(name)) {
      return name;
    }
    boolean isDirectory = Files.isDirectory(directory.resolve(name), LinkOption.NOFOLLOW_LINKS);
    long first = isDirectory ? 1 : 2;
    return FileNames.numbered(name, firstFree(name, first));
  }

  /** Returns the first unused number, by bisection, as the used numbers have no gaps. */
  private long firstFree(String name, long first) {
    long step = 1;
    while (isTaken(FileNames.numbered(name, first - 1 + step))) {
      step *= 2;
    }
    long taken = first - 1 + step / 2;
    long free = first - 1 + step;
    while (free - taken > 1) {
      long middle = (taken + free) / 2;
      if (isTaken(FileNames.numbered(name, middle))) {
        taken = middle;
      } else {
        free = middle;
      }
    }
    return free;
  }

  private boolean isTaken(String name) {
    return Files.exists(directory.resolve(name), LinkOption.NOFOLLOW_LINKS);
  }

  @Override
  public Map<String, Object> sync() throws IOException {
    Set<Path> directories = new HashSet<>();
    try (Connections<Path> syncs =
        new Connections<>(SYNC_PARALLELISM, file -> addDirectories(file, directories))) {
      for (Path file : added) {
        syncs.send(() -> force(file));
      }
      syncs.awaitAll();
    }
    for (Path changed : directories) {
      force(changed);
    }
    added.clear();
    return Map.of();
  }

  private void addDirectories(Path file, Set<Path> directories) {
    Path parent = file.getParent();
    while (parent.startsWith(directory) && directories.add(parent)) {
      parent = parent.getParent();
    }
  }

  private static Path force(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      channel.force(true);
    } catch (NoSuchFileException e) {
      // Another program has removed the file.
    }
    return file;
  }

  @Override
  public void close() throws IOException {
    Files.deleteIfExists(part);
  }
}
