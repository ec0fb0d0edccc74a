package dev.ringo.storage.lsm;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Files in memory whose writes can fail halfway, and whose unsynced changes a crash loses. */
final class CrashingStorage implements IndexStorage {
  final MemoryStorage files = new MemoryStorage(bytes -> {});
  private final Set<String> unsynced = new HashSet<>();
  private final Map<String, byte[]> deleted = new HashMap<>();

  /** The number of write steps that still succeed. */
  long stepsLeft = Long.MAX_VALUE;

  long segmentBytesWritten;
  long manifestBytesWritten;
  long reads;

  private void step() {
    if (stepsLeft-- <= 0) {
      throw new UncheckedIOException(new IOException("no space left"));
    }
  }

  void crash() {
    unsynced.forEach(name -> files.create(name, contents(name), contents(name).length / 2));
    deleted.forEach(files::replace);
    unsynced.clear();
    deleted.clear();
  }

  byte[] contents(String name) {
    return files.read(name, 0, Integer.MAX_VALUE);
  }

  /** Whether a file has a text, or could have it again after a crash. */
  boolean contains(String text) {
    return Stream.concat(list().stream().map(this::contents), deleted.values().stream())
        .anyMatch(bytes -> new String(bytes, StandardCharsets.ISO_8859_1).contains(text));
  }

  @Override
  public Set<String> list() {
    return new TreeSet<>(files.list());
  }

  @Override
  public byte[] read(String name, int offset, int length) {
    reads++;
    return files.read(name, offset, length);
  }

  @Override
  public void create(String name, byte[] bytes, int length) {
    unsynced.add(name);
    files.create(name, bytes, length / 2);
    step();
    files.create(name, bytes, length);
    segmentBytesWritten += length;
  }

  @Override
  public void sync(String name) {
    step();
    unsynced.remove(name);
  }

  @Override
  public void replace(String name, byte[] bytes) {
    step();
    files.replace(name, bytes);
    manifestBytesWritten += bytes.length;
    step();
  }

  @Override
  public void delete(String name) {
    step();
    if (files.list().contains(name)) {
      deleted.put(name, contents(name));
    }
    files.delete(name);
    unsynced.remove(name);
  }

  @Override
  public void syncDirectory() {
    step();
    deleted.clear();
  }

  @Override
  public void close() {}
}
