package dev.ringo.format;

import java.util.Arrays;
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
  private Frame note;
  private Frame blocks;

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
    note = null;
    blocks = null;
    do {
      frame = Frame.at(bytes, end);
      if (frame.has(Frame.BLOCKS)) {
        blocks = frame;
      } else if (!frame.endsEntry()) {
        note = frame;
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
  public byte[] copy() {
    for (int at = start; at < end; ) {
      at += Frame.at(bytes, at).checked().length();
    }
    return Arrays.copyOfRange(bytes, start, end);
  }

  /** Returns a hash of the user's key and value, also if the value is in a file of its own. */
  public int contentHash() {
    return externalValue()
        .map(external -> Frame.contentHash(frame.keyCrc(), external.crc()))
        .orElseGet(frame::contentHash);
  }

  /** Returns the frame that ends the entry, with the user's key and value if it is user data. */
  public Frame frame() {
    return frame;
  }

  public boolean hasIdempotencyKey() {
    return note != null;
  }

  public Optional<IdempotencyKey> idempotencyKey() {
    return Optional.ofNullable(note).map(IdempotencyKey::of);
  }

  /** Whether the user's value is in a file of its own. */
  public boolean isExternal() {
    return frame.has(Frame.EXTERNAL);
  }

  /** Returns the description of an external value. Fails if it cannot be read. */
  public Optional<ExternalValue> externalValue() {
    if (!isExternal()) {
      return Optional.empty();
    }
    if (blocks == null) {
      throw new DamagedEntryException(start, "large value without block checksums");
    }
    return Optional.of(ExternalValue.of(frame.value(), blocks.value()));
  }

  /** Returns the bytes of the entry's last frame, and of the file of its value. */
  public long storedBytes() {
    return frame.length() + (isExternal() ? externalLength() : 0);
  }

  /** Returns the length in the note; 0 if the note cannot be read. */
  private long externalLength() {
    try {
      return externalValue().map(ExternalValue::length).orElse(0L);
    } catch (DamagedEntryException e) {
      return 0;
    }
  }

  /** Returns the frames that a reader needs. Fails if a CRC is wrong. */
  public byte[] forReader() {
    if (!isExternal()) {
      return frame.copy();
    }
    externalValue();
    byte[] first = blocks.copy();
    byte[] second = frame.copy();
    byte[] both = Arrays.copyOf(first, first.length + second.length);
    System.arraycopy(second, 0, both, first.length, second.length);
    return both;
  }
}
