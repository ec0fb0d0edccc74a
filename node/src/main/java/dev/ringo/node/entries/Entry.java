package dev.ringo.node.entries;

import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.format.Metadata;
import dev.ringo.format.TableTerms;
import dev.ringo.format.file.MetadataCodec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.Optional;

/** An entry of a domain. The head is its frames up to the value. The value can be read once. */
public record Entry(byte[] head, EntryId id, byte[] key, long length, InputStream value) {

  private static final int BLOCK_BYTES = 1 << 17;

  /** Returns an entry whose value is in memory. */
  public static Entry of(EntryId id, byte[] key, Metadata metadata, byte[] value) {
    return of(id, key, metadata, value.length, Frame.crcOf(value), new ByteArrayInputStream(value));
  }

  /** Returns an entry whose value is a stream with a known length and checksum. */
  public static Entry of(
      EntryId id, byte[] key, Metadata metadata, long length, int crc, InputStream value) {
    ByteArrayOutputStream head = new ByteArrayOutputStream();
    head.writeBytes(MetadataCodec.toFrame(metadata));
    head.writeBytes(Frame.beforeValue(id, 0, key, (int) length, crc));
    return new Entry(head.toByteArray(), id, key, length, value);
  }

  /** Returns an entry of a table. A deadline is in a frame before it, as in a replica. */
  public static Entry ofTable(long version, byte[] key, byte[] value, Optional<Instant> deadline) {
    EntryId id = new EntryId(version);
    ByteArrayOutputStream head = new ByteArrayOutputStream();
    deadline
        .map(it -> new TableTerms(TableTerms.Operation.SET, false, 0, it.toEpochMilli(), 0))
        .ifPresent(terms -> head.writeBytes(terms.metadataFrame()));
    head.writeBytes(Frame.beforeValue(id, 0, key, value.length, Frame.crcOf(value)));
    return new Entry(head.toByteArray(), id, key, value.length, new ByteArrayInputStream(value));
  }

  /** Returns when a table's key expires. */
  public Optional<Instant> deadline() {
    return head.length > Frame.OVERHEAD
        ? TableTerms.ofEntry(head).flatMap(TableTerms::deadline).map(Instant::ofEpochMilli)
        : Optional.empty();
  }

  /** Returns the value's metadata, whose frame begins the head if there is any. */
  public Metadata metadata() {
    return head.length > Frame.OVERHEAD && new Frame(head, 0).has(Frame.VALUE_METADATA)
        ? MetadataCodec.fromFrame(Frame.at(head, 0))
        : Metadata.NONE;
  }

  public int valueCrc() {
    Frame first = new Frame(head, 0);
    return new Frame(head, first.has(Frame.VALUE_METADATA) ? first.length() : 0).valueCrc();
  }

  public Entry withValue(InputStream other) {
    return new Entry(head, id, key, length, other);
  }

  /**
   * Reads and closes a value that fits into memory, with less copying than {@code readAllBytes}.
   */
  public byte[] readValue() throws IOException {
    byte[] bytes = new byte[Math.toIntExact(length)];
    try (value) {
      if (value.readNBytes(bytes, 0, bytes.length) < bytes.length || value.read() >= 0) {
        throw new IOException("the value differs from its declared length");
      }
    }
    return bytes;
  }

  /** Copies the value in large blocks. Those of {@code transferTo} cost a system call per 8 KiB. */
  public void copyValueTo(OutputStream out) throws IOException {
    byte[] block = new byte[(int) Math.min(BLOCK_BYTES, length + 1)];
    for (int size; (size = value.readNBytes(block, 0, block.length)) > 0; ) {
      out.write(block, 0, size);
    }
  }

  public void copyTo(OutputStream out) throws IOException {
    out.write(head);
    copyValueTo(out);
    out.write(Frame.afterValue());
  }
}
