package dev.ringo.metadata.storage;

import java.util.List;

/**
 * A sequence of frames. Each write is atomic, and durable when it returns. After an {@link
 * java.io.UncheckedIOException}, it may or may not have happened, and the storage must be opened
 * again. Not thread-safe.
 */
public interface LogStorage {

  /** Returns all frames, or none if the storage is new or was damaged. Never returns only some. */
  List<byte[]> read();

  void append(byte[] frame);

  /** Replaces all frames. */
  void replace(List<byte[]> frames);
}
