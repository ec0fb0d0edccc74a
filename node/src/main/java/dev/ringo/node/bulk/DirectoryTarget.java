package dev.ringo.node.bulk;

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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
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

  /** Number of values that share one sync of the state file. */
  private static final int MAX_STAGED = 256;

  private final Path directory;
  private final boolean isTable;
  private final StateFile stateFile;

  /** The names for the values in temporary files, in their order and by their lower case. */
  private final Map<String, String> staged = new LinkedHashMap<>();

  /** The files since the last sync. */
  private final List<Path> added = new ArrayList<>();

  DirectoryTarget(Path directory, boolean isTable, StateFile stateFile) {
    this.directory = directory;
    this.isTable = isTable;
    this.stateFile = stateFile;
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
      Path file = directory.resolve(String.valueOf(record.get(FILE)));
      Files.deleteIfExists(file);
      // The deletion must be durable before its record is removed.
      added.add(file);
    }
  }

  @Override
  public void add(Entry entry) throws IOException {
    String name;
    try {
      name = reserve(entry.key());
    } catch (FileSystemException e) {
      throw explained(e);
    }
    Path part = part(staged.size());
    try (OutputStream out = Files.newOutputStream(part)) {
      entry.value().transferTo(out);
    }
    if (!isTable) {
      // The id of a table's entry is its version, and has no time.
      Files.setLastModifiedTime(part, FileTime.from(entry.id().seconds(), TimeUnit.SECONDS));
    }
    staged.put(folded(name), name);
    if (staged.size() == MAX_STAGED) {
      publish();
    }
    if (added.size() >= MAX_ADDED) {
      sync();
    }
  }

  /** No key has this name, as two hex digits follow a percent sign. */
  private Path part(int number) {
    return directory.resolve("%part" + number);
  }

  /** The file system may ignore case. */
  private static String folded(String name) {
    return name.toLowerCase(Locale.ROOT);
  }

  /** Returns a free name. If a staged name may be in its way, lets the file system decide. */
  private String reserve(byte[] key) throws IOException {
    String path = folded(FileNames.of(key));
    for (int slash = path.indexOf('/'); slash >= 0; slash = path.indexOf('/', slash + 1)) {
      if (staged.containsKey(path.substring(0, slash))) {
        publish();
      }
    }
    String name = free(key);
    if (!staged.containsKey(folded(name))) {
      return name;
    }
    publish();
    return free(key);
  }

  /**
   * Gives the staged values their names. These are recorded durably first, so that a resumed export
   * finds every file after its position, even after a power failure.
   */
  private void publish() throws IOException {
    List<String> names = List.copyOf(staged.values());
    staged.clear();
    for (String name : names) {
      stateFile.record(Map.of(FILE, name));
    }
    stateFile.sync();
    try {
      for (int i = 0; i < names.size(); i++) {
        added.add(Files.move(part(i), directory.resolve(names.get(i))));
      }
    } catch (FileSystemException e) {
      throw explained(e);
    }
  }

  private static CommandFailure explained(FileSystemException failure) throws IOException {
    if (!String.valueOf(failure.getReason()).contains("too long")) {
      throw failure;
    }
    return CommandFailure.failed(
        "a value cannot be a file here (%s): export to JSON lines instead"
            .formatted(failure.getMessage()));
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
    return name.equals(staged.get(folded(name)))
        || Files.exists(directory.resolve(name), LinkOption.NOFOLLOW_LINKS);
  }

  @Override
  public Map<String, Object> sync() throws IOException {
    publish();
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
    for (int i = 0; i < MAX_STAGED; i++) {
      Files.deleteIfExists(part(i));
    }
  }
}
