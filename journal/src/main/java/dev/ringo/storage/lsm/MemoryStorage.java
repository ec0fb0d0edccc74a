package dev.ringo.storage.lsm;

import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;

/** The files of an index in the heap, for a node without a disk. */
public final class MemoryStorage implements IndexStorage {
  private final Map<String, byte[]> files = new ConcurrentHashMap<>();
  private final LongConsumer memory;

  /**
   * @param memory receives the bytes by which the files grow or shrink
   */
  public MemoryStorage(LongConsumer memory) {
    this.memory = memory;
  }

  @Override
  public Set<String> list() {
    return Set.copyOf(files.keySet());
  }

  @Override
  public byte[] read(String name, int offset, int length) {
    byte[] file = files.get(name);
    if (file == null) {
      throw new UncheckedIOException(new NoSuchFileException(name));
    }
    int from = Math.min(offset, file.length);
    return Arrays.copyOfRange(file, from, from + Math.min(length, file.length - from));
  }

  @Override
  public void create(String name, byte[] bytes, int length) {
    memory.accept(length - sizeOf(files.put(name, Arrays.copyOf(bytes, length))));
  }

  @Override
  public void replace(String name, byte[] bytes) {
    create(name, bytes, bytes.length);
  }

  @Override
  public void delete(String name) {
    memory.accept(-sizeOf(files.remove(name)));
  }

  private static long sizeOf(byte[] file) {
    return file == null ? 0 : file.length;
  }

  @Override
  public void sync(String name) {}

  @Override
  public void syncDirectory() {}

  @Override
  public void close() {}
}
