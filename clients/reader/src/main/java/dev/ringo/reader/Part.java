package dev.ringo.reader;

import java.io.IOException;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A subset of a domain's entries that can be read independently, including on another machine with
 * the same directories.
 */
public interface Part extends Serializable {

  /**
   * Returns the entries in their order. Close the stream unless it is read to its end.
   *
   * @param missing receives messages about entries that are intact in no replica; the stream
   *     continues
   */
  Stream<Entry> entries(Consumer<String> missing);

  /** Returns the entries in their order, and throws an UncheckedIOException if any are missing. */
  default Stream<Entry> entries() {
    return entries(
        message -> {
          throw new UncheckedIOException(new IOException(message));
        });
  }
}
