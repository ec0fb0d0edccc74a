package dev.ringo.client;

import dev.ringo.format.EntryId;
import dev.ringo.format.ExternalValue;
import dev.ringo.ring.ChunkId;
import java.util.Optional;

/**
 * A value of a key, with the id of its entry. The bytes of a small value are in memory, checked,
 * and may be changed by the caller; a large one is read with {@link RingoClient#stream}.
 */
public final class Value {

  /** The place of a large value. */
  public record Elsewhere(ChunkId chunk, ExternalValue value) {}

  private final EntryId entry;
  private final byte[] bytes;
  private final Elsewhere elsewhere;

  public Value(EntryId entry, byte[] bytes) {
    this.entry = entry;
    this.bytes = bytes;
    this.elsewhere = null;
  }

  /** Creates a large value, which the nodes with copies of the chunk store in a file of its own. */
  public Value(EntryId entry, ChunkId chunk, ExternalValue value) {
    this.entry = entry;
    this.bytes = null;
    this.elsewhere = new Elsewhere(chunk, value);
  }

  public EntryId entry() {
    return entry;
  }

  public long length() {
    return elsewhere == null ? bytes.length : elsewhere.value().length();
  }

  public boolean isHere() {
    return elsewhere == null;
  }

  /**
   * Returns the bytes of a small value.
   *
   * @throws IllegalStateException if the value is a large one
   */
  public byte[] bytes() {
    if (bytes == null) {
      throw new IllegalStateException(
          "a value of " + length() + " bytes must be read with RingoClient.stream");
    }
    return bytes;
  }

  public Optional<Elsewhere> elsewhere() {
    return Optional.ofNullable(elsewhere);
  }
}
