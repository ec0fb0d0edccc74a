package dev.ringo.storage.lsm;

import java.io.UncheckedIOException;
import java.util.Set;

/**
 * The files of an index. One thread at a time writes, and any thread may read. All methods throw
 * {@link UncheckedIOException} on failure.
 */
public interface IndexStorage extends AutoCloseable {
  Set<String> list();

  /** Reads a range; returns fewer bytes at the end of the file. */
  byte[] read(String name, int offset, int length);

  /** Creates a file from the first bytes of an array. It is not durable before {@link #sync}. */
  void create(String name, byte[] bytes, int length);

  void sync(String name);

  /** Creates or replaces a file atomically and durably. */
  void replace(String name, byte[] bytes);

  /** Deletes a file if it exists, and closes it even if it is being read. */
  void delete(String name);

  /** Makes earlier creations and deletions durable. */
  void syncDirectory();

  @Override
  void close();
}
