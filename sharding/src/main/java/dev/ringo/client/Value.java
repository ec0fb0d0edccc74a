package dev.ringo.client;

import dev.ringo.format.Arrival;
import dev.ringo.format.BlobRef;
import dev.ringo.format.EntryId;
import dev.ringo.ring.ChunkId;
import java.util.Optional;

/**
 * A value of a key, with the id of its entry. The bytes of an inline value are in memory, verified,
 * and may be changed by the caller; a blob is read with {@link RingoClient#stream}.
 */
public final class Value {

  /** The location of a blob. */
  public record BlobLocation(ChunkId chunk, BlobRef value) {}

  private final EntryId entry;
  private final byte[] bytes;
  private final BlobLocation blobLocation;
  private final Optional<Arrival> arrival;

  public Value(EntryId entry, byte[] bytes) {
    this(entry, bytes, null, Optional.empty());
  }

  /** Creates a reference to a blob, which the chunk's replicas store in a separate file. */
  public Value(EntryId entry, ChunkId chunk, BlobRef value) {
    this(entry, null, new BlobLocation(chunk, value), Optional.empty());
  }

  private Value(EntryId entry, byte[] bytes, BlobLocation blobLocation, Optional<Arrival> arrival) {
    this.entry = entry;
    this.bytes = bytes;
    this.blobLocation = blobLocation;
    this.arrival = arrival;
  }

  public Value withArrival(Arrival actual) {
    return new Value(entry, bytes, blobLocation, Optional.of(actual));
  }

  /** Returns when the entry reached the cluster, if its id has another time. */
  public Optional<Arrival> arrival() {
    return arrival;
  }

  public EntryId entry() {
    return entry;
  }

  public long length() {
    return blobLocation == null ? bytes.length : blobLocation.value().length();
  }

  public boolean isInline() {
    return blobLocation == null;
  }

  /**
   * Returns the bytes of an inline value.
   *
   * @throws IllegalStateException if the value is a blob
   */
  public byte[] bytes() {
    if (bytes == null) {
      throw new IllegalStateException(
          "a value of " + length() + " bytes must be read with RingoClient.stream");
    }
    return bytes;
  }

  public Optional<BlobLocation> blobLocation() {
    return Optional.ofNullable(blobLocation);
  }
}
