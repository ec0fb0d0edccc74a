package dev.ringo.format;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * An iterator over the entries in a byte array, which must contain only whole entries.
 *
 * <pre>
 *   for (EntryScan scan = new EntryScan(bytes, 0); scan.next(); ) { ... scan.frame() ... }
 * </pre>
 */
public final class EntryScan {

  private final byte[] bytes;
  private int start;
  private int end;
  private Frame frame;
  private Frame idempotencyFrame;
  private Frame blocks;
  private Frame arrival;
  private Frame metadata;
  private Frame digest;
  private Frame terms;

  public EntryScan(byte[] bytes, int offset) {
    this.bytes = bytes;
    this.end = offset;
  }

  /** Moves to the next entry; false after the last one. Fails if the next one is damaged. */
  public boolean next() {
    if (end == bytes.length) {
      return false;
    }
    start = end;
    idempotencyFrame = null;
    blocks = null;
    arrival = null;
    metadata = null;
    digest = null;
    terms = null;
    do {
      frame = Frame.at(bytes, end);
      if (frame.has(Frame.ARRIVAL)) {
        arrival = frame;
      } else if (frame.has(Frame.VALUE_METADATA)) {
        metadata = frame;
      } else if (frame.has(Frame.DIGEST)) {
        digest = frame;
      } else if (frame.has(Frame.BLOCKS)) {
        blocks = frame;
      } else if (frame.has(Frame.TABLE_TERMS)) {
        terms = frame;
      } else if (!frame.endsEntry()) {
        idempotencyFrame = frame;
      }
      end += frame.length();
    } while (!frame.endsEntry());
    return true;
  }

  public int start() {
    return start;
  }

  public int end() {
    return end;
  }

  /** Returns the bytes of the whole entry. Fails if one of its CRCs is wrong. */
  public byte[] toByteArray() {
    verify();
    return Arrays.copyOfRange(bytes, start, end);
  }

  /** Fails if one of the entry's CRCs is wrong. */
  public void verify() {
    verifyUpTo(end);
  }

  private void verifyUpTo(int limit) {
    for (int at = start; at < limit; ) {
      at += Frame.at(bytes, at).verify().length();
    }
  }

  /** Like {@link #verify}, but accepts any value of an entry with the flag {@link Frame#HOLE}. */
  public void verifyUnlessHole() {
    if (frame.has(Frame.HOLE)) {
      verifyHead();
    } else {
      verify();
    }
  }

  private void verifyHead() {
    verifyUpTo(end - frame.length());
    if (!frame.hasIntactKey() || !Hole.isPossibleIn(frame)) {
      throw new DamagedEntryException(start, "more than an inline value is damaged");
    }
  }

  /**
   * Returns the entry for another replica, marked if it is a {@link Hole}. Fails at other damage.
   */
  public byte[] toByteArrayOrHole() {
    if (frame.isIntact()) {
      return toByteArray();
    }
    verifyHead();
    byte[] hole = Arrays.copyOfRange(bytes, start, end);
    new Frame(hole, hole.length - frame.length()).toggle(Frame.HOLE);
    return hole;
  }

  /** Returns this entry or, if it is a {@link Hole}, its {@link EntryHead} without the value. */
  public EntryScan withoutDamagedValue() {
    if (frame.isIntact()) {
      return this;
    }
    verifyHead();
    EntryScan head = EntryHead.of(bytes, start, end - frame.length());
    head.next();
    return head;
  }

  /**
   * Returns a hash of key, value and metadata, whether the value is inline or a blob. It omits the
   * {@link Metadata#time}, which a retry may have read from a clock again. For an entry with {@link
   * TableTerms}, it is their nonce.
   */
  public int contentHash() {
    return contentHashWith(metadata);
  }

  /** Returns the {@link #contentHash} that the entry would have with another metadata frame. */
  public int contentHashWith(Optional<Frame> otherMetadata) {
    return contentHashWith(otherMetadata.orElse(null));
  }

  private int contentHashWith(Frame fields) {
    if (terms != null) {
      return TableTerms.of(terms).nonce();
    }
    int hash =
        blobRef()
            .map(blob -> Frame.contentHash(frame.keyCrc(), blob.crc()))
            .orElseGet(frame::contentHash);
    boolean hasFields = fields != null && fields.valueLength() > "{}".length();
    return hasFields ? 31 * hash + fields.valueCrc() : hash;
  }

  /**
   * Returns the epoch second that queries use: the {@link Metadata#time}, or else that in the id.
   */
  public long second() {
    long chosen = metadata == null ? 0 : metadata.id().seconds();
    return chosen == 0 ? frame.id().seconds() : chosen;
  }

  /** Returns the frame that ends the entry, with the user's key and value if it is user data. */
  public Frame frame() {
    return frame;
  }

  public boolean hasIdempotencyKey() {
    return idempotencyFrame != null;
  }

  public Optional<IdempotencyKey> idempotencyKey() {
    return Optional.ofNullable(idempotencyFrame).map(IdempotencyKey::of);
  }

  /** Returns the arrival; empty if the entry's id tells it. Fails if it is unreadable. */
  public Optional<Arrival> arrival() {
    return Optional.ofNullable(arrival).map(Arrival::of);
  }

  /** Returns the terms of a table's entry, if it has any. Fails if they are unreadable. */
  public Optional<TableTerms> tableTerms() {
    return Optional.ofNullable(terms).map(TableTerms::of);
  }

  /** Returns the frame with the value's {@link Metadata}, if it has any. */
  public Optional<Frame> metadataFrame() {
    return Optional.ofNullable(metadata);
  }

  Optional<Frame> digestFrame() {
    return Optional.ofNullable(digest);
  }

  /** Returns a scan whose next entry is the {@link EntryHead} of the current one. */
  public EntryScan head() {
    return EntryHead.omitsValue(frame)
        ? EntryHead.of(bytes, start, end - frame.length())
        : new EntryScan(bytes, start);
  }

  /** Whether the value is a blob, stored in a separate file. */
  public boolean isBlob() {
    return frame.has(Frame.EXTERNAL);
  }

  /** Returns the blob reference, if any. Fails if it is unreadable. */
  public Optional<BlobRef> blobRef() {
    if (!isBlob()) {
      return Optional.empty();
    }
    if (blocks == null) {
      throw new DamagedEntryException(start, "large value without block checksums");
    }
    return Optional.of(BlobRef.of(frame.value(), blocks.value()));
  }

  /** Returns the size in bytes of the entry's last frame, its value's metadata and its blob. */
  public long storedBytes() {
    return frame.length() + blobLength() + (metadata == null ? 0 : metadata.length());
  }

  /** Returns the blob's length; 0 if there is none or its reference is unreadable. */
  public long blobLength() {
    try {
      return blobRef().map(BlobRef::length).orElse(0L);
    } catch (DamagedEntryException e) {
      return 0;
    }
  }

  /** Returns the frames that a reader needs. Fails if a CRC is wrong. */
  public byte[] forReader() {
    List<Frame> needed = new ArrayList<>();
    if (arrival != null) {
      needed.add(arrival);
    }
    if (metadata != null) {
      needed.add(metadata);
    }
    if (blobRef().isPresent()) {
      needed.add(blocks);
    } else if (digest != null && frame.has(Frame.OMITTED)) {
      needed.add(digest);
    }
    needed.add(frame);
    return Frame.concat(needed);
  }
}
