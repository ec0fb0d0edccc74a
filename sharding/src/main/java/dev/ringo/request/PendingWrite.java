package dev.ringo.request;

import dev.ringo.entity.TableWrite;
import dev.ringo.format.Arrival;
import dev.ringo.format.ByteArrays;
import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.replication.PutCondition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** An entry that a client writes, and whether a chunk may have stored it already. */
public final class PendingWrite<T> extends PendingRequest<T> {

  /**
   * A blob counts this much less than its size in a batch, so that large puts share commits, but do
   * not overfill a chunk by much.
   */
  private static final int BLOB_DISCOUNT = 320;

  private final Function<String, T> unknown;
  private final int flags;
  private byte[] metadata;
  private final long condition;
  private long second;

  /** The entry's frames, which contain its id. */
  private byte[] entry;

  /**
   * The number of the chunk that may have stored the entry, or may still do so, because no reply
   * came; -1 if the entry is certainly not stored.
   */
  private long uncertainIn = -1;

  private boolean wasUncertain;
  private Optional<PutCondition> putCondition = Optional.empty();

  /**
   * Creates a write that was not sent yet.
   *
   * @param unknown creates the outcome of a write that may be stored, now or later
   * @param flags of the entry's frame
   * @param metadata frames before the entry's own frame
   * @param blobBytes bytes of the value that are stored outside the entry
   * @param condition see {@link TableWrite}; domains ignore it
   */
  public PendingWrite(
      Function<String, T> unknown,
      EntryId id,
      int flags,
      byte[] metadata,
      byte[] key,
      byte[] value,
      long blobBytes,
      long condition,
      long deadlineNanos) {
    super(
        deadlineNanos,
        metadata.length + Frame.OVERHEAD + key.length + value.length + blobBytes / BLOB_DISCOUNT);
    this.unknown = unknown;
    this.flags = flags;
    this.metadata = metadata;
    this.condition = condition;
    encode(id, key, value);
  }

  private void encode(EntryId id, byte[] key, byte[] value) {
    byte[] header = Frame.beforeValue(id, flags, key, value.length, Frame.crcOf(value));
    second = id.seconds();
    entry = ByteArrays.concat(List.of(metadata, header, value, Frame.afterValue()));
  }

  /** Returns an unsent copy of a put to a domain, with a condition. */
  public PendingWrite<T> onCondition(PutCondition read) {
    Frame frame = Frame.at(entry, metadata.length);
    PendingWrite<T> copy =
        new PendingWrite<>(
            unknown,
            frame.id(),
            flags,
            metadata,
            frame.key(),
            frame.value(),
            Math.max(0, bytes() - entry.length) * BLOB_DISCOUNT,
            condition,
            deadlineNanos());
    copy.putCondition = Optional.of(read);
    return copy;
  }

  public Optional<PutCondition> putCondition() {
    return putCondition;
  }

  public byte[] key() {
    return Frame.at(entry, metadata.length).key();
  }

  /** Gives a put that is certainly not stored an id with a later epoch second. */
  public void postdate(long later) {
    // A proof would otherwise state a time that has not come yet.
    if (later > second + 1) {
      recordArrival();
    }
    reassignId(EntryId.at(later));
  }

  public T unknown(String message) {
    return unknown.apply(message);
  }

  /**
   * Completes with an unknown outcome, because only the chunk's owner knows whether the entry was
   * stored.
   */
  @Override
  void abort(String message) {
    result().complete(unknown(message + ". The outcome of this write is unknown"));
  }

  /** Gives the entry another id. Only for entries that are certainly not stored. */
  public void reassignId(EntryId id) {
    Frame frame = Frame.at(entry, metadata.length);
    encode(id, frame.key(), frame.value());
  }

  /** Keeps the time of the current id in the entry, unless the entry has its arrival already. */
  void recordArrival() {
    if (!Frame.at(entry, 0).has(Frame.ARRIVAL)) {
      Frame frame = Frame.at(entry, metadata.length);
      byte[] arrival = new Arrival(second, false).metadataFrame();
      metadata =
          ByteBuffer.allocate(arrival.length + metadata.length).put(arrival).put(metadata).array();
      encode(frame.id(), frame.key(), frame.value());
    }
  }

  public Frame frame() {
    return Frame.at(entry, metadata.length);
  }

  public EntryId id() {
    return Frame.at(entry, metadata.length).id();
  }

  /** Returns the timestamp of the entry's id, in epoch seconds. */
  public long second() {
    return second;
  }

  byte[] entry() {
    return entry;
  }

  public long condition() {
    return condition;
  }

  /** Whether the entry may be stored, now or later. */
  public boolean isUncertain() {
    return uncertainIn >= 0;
  }

  /** Returns the number of the only chunk that may have stored the entry; -1 for none. */
  public long uncertainIn() {
    return uncertainIn;
  }

  void markUncertain(long chunk) {
    uncertainIn = chunk;
    wasUncertain = true;
  }

  /** Whether any message with the entry got no reply in time. */
  public boolean wasUncertain() {
    return wasUncertain;
  }

  /** Records that no message still in flight can store the entry. */
  public void markNotStored() {
    uncertainIn = -1;
  }
}
