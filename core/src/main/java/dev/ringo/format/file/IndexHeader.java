package dev.ringo.format.file;

import dev.ringo.format.TimeSpan;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32;

/** The header of an {@link IndexFile}, which determines the offsets of the file's sections. */
public record IndexHeader(
    int bodyCrc, long dataId, int entries, int keyed, int idempotent, int buckets) {

  /** The name of the index file in a replica's directory. */
  public static final String FILE = "index";

  public static final int BYTES = 40;
  private static final int MAGIC = 0x78646e69;
  private static final int BODY_CRC_OFFSET = 8;

  /**
   * Offset of the flag that marks a file with the oldest-seconds section. A file without it is
   * rebuilt.
   */
  private static final int OLDEST_FLAG_OFFSET = 36;

  public int secondsOffset() {
    return BYTES + Long.BYTES * entries;
  }

  public int idempotentOffset() {
    return secondsOffset() + Long.BYTES * TimeIndex.blocksOf(entries);
  }

  public int bucketsOffset() {
    return idempotentOffset() + Long.BYTES * idempotent;
  }

  public int keyedOffset() {
    return bucketsOffset() + Integer.BYTES * buckets;
  }

  public int oldestOffset() {
    return Math.addExact(keyedOffset(), Math.multiplyExact(2 * Integer.BYTES, keyed));
  }

  public int length() {
    return Math.addExact(oldestOffset(), Long.BYTES * TimeIndex.blocksOf(entries));
  }

  /**
   * Returns the time range of a sealed replica's entries; empty if the replica has no intact index.
   */
  public static Optional<TimeSpan> timeSpanOf(Path replica) throws IOException {
    Path file = replica.resolve(FILE);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    ByteBuffer index = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
    try (EventReader data = EventReader.open(replica)) {
      long id = data.id();
      return of(index)
          .filter(header -> header.dataId == id && header.entries > 0)
          .filter(header -> header.length() == index.capacity())
          .filter(header -> crc(index, BYTES, index.capacity()) == header.bodyCrc)
          .map(
              header ->
                  new TimeSpan(
                      index.getLong(header.oldestOffset()),
                      index.getLong(header.idempotentOffset() - Long.BYTES) + 1));
    }
  }

  public void writeTo(ByteBuffer out) {
    out.putInt(0, MAGIC).putInt(BODY_CRC_OFFSET, bodyCrc).putLong(12, dataId);
    out.putInt(20, entries).putInt(24, keyed).putInt(28, idempotent).putInt(32, buckets);
    out.putInt(OLDEST_FLAG_OFFSET, 1);
    out.putInt(4, crc(out, BODY_CRC_OFFSET, BYTES));
  }

  public static Optional<IndexHeader> of(ByteBuffer in) {
    if (in.remaining() < BYTES
        || in.getInt(0) != MAGIC
        || in.getInt(4) != crc(in, BODY_CRC_OFFSET, BYTES)
        || in.getInt(OLDEST_FLAG_OFFSET) != 1) {
      return Optional.empty();
    }
    return Optional.of(
        new IndexHeader(
            in.getInt(BODY_CRC_OFFSET),
            in.getLong(12),
            in.getInt(20),
            in.getInt(24),
            in.getInt(28),
            in.getInt(32)));
  }

  public static int crc(ByteBuffer bytes, int from, int to) {
    CRC32 crc = new CRC32();
    crc.update(bytes.slice(from, to - from));
    return (int) crc.getValue();
  }
}
