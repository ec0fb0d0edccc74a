package dev.ringo.storage.lsm;

import dev.ringo.format.file.Disk;
import dev.ringo.journal.EntryFile;
import dev.ringo.journal.OpenFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The files of an index in a directory, which is created with the first file. */
public final class DiskStorage implements IndexStorage {
  /** The name in a node's directory. No persistence id maps to a short name with a dot. */
  public static final String DIRECTORY = "keys.index";

  private static final int MAX_OPEN_FILES = 256;

  /** The JDK keeps a native buffer of the size of each thread's largest write. */
  private static final int WRITE_BYTES = 256 * 1024;

  private interface Operation {
    void run() throws IOException;
  }

  private final Path directory;
  private final OpenFiles openFiles = new OpenFiles(MAX_OPEN_FILES);
  private final Map<String, EntryFile> readers = new ConcurrentHashMap<>();

  public DiskStorage(Path directory) {
    this.directory = directory;
  }

  @Override
  public Set<String> list() {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> file.getFileName().toString()).collect(Collectors.toSet());
    } catch (NoSuchFileException e) {
      return Set.of();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public byte[] read(String name, int offset, int length) {
    try {
      return readers
          .computeIfAbsent(name, any -> new EntryFile(directory.resolve(name), openFiles))
          .read(offset, length);
    } catch (UncheckedIOException e) {
      if (e.getCause() instanceof NoSuchFileException) {
        closeReader(name);
      }
      throw e;
    }
  }

  @Override
  public void create(String name, byte[] bytes, int length) {
    unchecked(
        () -> {
          try (FileChannel file =
              Disk.open(
                  prepare(name),
                  StandardOpenOption.CREATE,
                  StandardOpenOption.TRUNCATE_EXISTING,
                  StandardOpenOption.WRITE)) {
            for (int at = 0; at < length; at += WRITE_BYTES) {
              int count = Math.min(WRITE_BYTES, length - at);
              Disk.writeAll(file, at, ByteBuffer.wrap(bytes, at, count));
            }
          }
        });
  }

  private Path prepare(String name) throws IOException {
    if (!Files.isDirectory(directory)) {
      Disk.ensureDirectory(directory);
    }
    return directory.resolve(name);
  }

  @Override
  public void sync(String name) {
    unchecked(
        () -> {
          try (FileChannel file =
              FileChannel.open(directory.resolve(name), StandardOpenOption.WRITE)) {
            file.force(true);
          }
        });
  }

  @Override
  public void replace(String name, byte[] bytes) {
    unchecked(() -> Disk.replace(prepare(name), bytes));
    closeReader(name);
  }

  @Override
  public void delete(String name) {
    unchecked(() -> Files.deleteIfExists(directory.resolve(name)));
    closeReader(name);
  }

  @Override
  public void syncDirectory() {
    if (Files.isDirectory(directory)) {
      unchecked(() -> Disk.forceDirectory(directory));
    }
  }

  private void closeReader(String name) {
    Optional.ofNullable(readers.remove(name)).ifPresent(EntryFile::close);
  }

  @Override
  public void close() {
    readers.keySet().forEach(this::closeReader);
  }

  private static void unchecked(Operation operation) {
    try {
      operation.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
