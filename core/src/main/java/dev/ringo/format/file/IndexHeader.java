package dev.ringo.format.file;

import dev.ringo.format.TimeSpan;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * The header of a sealed replica's index file, which determines the offsets of the file's sections.
 *
 * @param keyed the number of entries that a get can find by their keys
 * @param keyBlocks the number of blocks of sorted keys, which take {@code keyBytes} with their
 *     offsets
 * @param times contains the timestamps of all user entries
 */
public record IndexHeader(
    int bodyCrc,
    long dataId,
    int entries,
    int keyed,
    int idempotent,
    int keyBlocks,
    int keyBytes,
    TimeSpan times) {

  /** The name of the index file in a replica's directory. */
  public static final String FILE = "index";

  public static final int BYTES = 56;
  private static final int MAGIC = 0x78646e69;
  private static final int BODY_CRC_OFFSET = 8;

  public int secondsOffset() {
    return BYTES + Long.BYTES * entries;
  }

  public int idempotentOffset() {
    return secondsOffset() + Long.BYTES * TimeIndex.blocksOf(entries);
  }

  public int oldestOffset() {
    return idempotentOffset() + Long.BYTES * idempotent;
  }

  public int keyCrcsOffset() {
    return oldestOffset() + Long.BYTES * TimeIndex.blocksOf(entries);
  }

  public int keysOffset() {
    return Math.addExact(keyCrcsOffset(), Integer.BYTES * entries);
  }

  public int length() {
    return Math.addExact(keysOffset(), keyBytes);
  }

  /**
   * Returns the time range of a sealed replica's entries; empty if the replica has no intact index.
   */
  public static Optional<TimeSpan> timeSpanOf(Path replica) throws IOException {
    Path file = replica.resolve(FILE);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    try (InputStream index = Files.newInputStream(file);
        EventReader data = EventReader.open(replica)) {
      long id = data.id();
      return of(ByteBuffer.wrap(index.readNBytes(BYTES)).order(ByteOrder.LITTLE_ENDIAN))
          .filter(header -> header.dataId == id)
          .map(IndexHeader::times);
    }
  }

  /** Completes a file whose body is written: adds this header, with the CRC of that body. */
  public void writeTo(ByteBuffer out) {
    out.putInt(0, MAGIC).putInt(BODY_CRC_OFFSET, crc(out, BYTES, length())).putLong(12, dataId);
    out.putInt(20, entries).putInt(24, keyed).putInt(28, idempotent);
    out.putInt(32, keyBlocks).putInt(36, keyBytes);
    out.putLong(40, times.since()).putLong(48, times.until());
    out.putInt(4, crc(out, BODY_CRC_OFFSET, BYTES));
  }

  public static Optional<IndexHeader> of(ByteBuffer in) {
    if (in.remaining() < BYTES
        || in.getInt(0) != MAGIC
        || in.getInt(4) != crc(in, BODY_CRC_OFFSET, BYTES)) {
      return Optional.empty();
    }
    return Optional.of(
        new IndexHeader(
            in.getInt(BODY_CRC_OFFSET),
            in.getLong(12),
            in.getInt(20),
            in.getInt(24),
            in.getInt(28),
            in.getInt(32),
            in.getInt(36),
            new TimeSpan(in.getLong(40), in.getLong(48))));
  }

  public static int crc(ByteBuffer bytes, int from, int to) {
    CRC32 crc = new CRC32();
    crc.update(bytes.slice(from, to - from));
    return (int) crc.getValue();
  }
}
