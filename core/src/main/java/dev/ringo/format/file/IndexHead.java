package dev.ringo.format.file;

import dev.ringo.format.TimeSpan;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32;

/** The head of an {@link IndexFile}, which gives the places of the file's parts. */
public record IndexHead(int bodyCrc, long dataId, int entries, int keyed, int noted, int buckets) {

  /** The name of the index file in a replica's directory. */
  public static final String FILE = "index";

  public static final int BYTES = 40;
  private static final int MAGIC = 0x78646e69;
  private static final int BODY_CRC_AT = 8;

  /** Place of a 1 if the file has the oldest seconds. A file without them is rebuilt. */
  private static final int OLDEST_AT = 36;

  public int secondsAt() {
    return BYTES + Long.BYTES * entries;
  }

  public int notedAt() {
    return secondsAt() + Long.BYTES * TimeIndex.blocksOf(entries);
  }

  public int bucketsAt() {
    return notedAt() + Long.BYTES * noted;
  }

  public int keyedAt() {
    return bucketsAt() + Integer.BYTES * buckets;
  }

  public int oldestAt() {
    return Math.addExact(keyedAt(), Math.multiplyExact(2 * Integer.BYTES, keyed));
  }

  public int length() {
    return Math.addExact(oldestAt(), Long.BYTES * TimeIndex.blocksOf(entries));
  }

  /**
   * Returns the span of the seconds in the ids of a sealed copy's entries; empty if the copy has no
   * intact index.
   */
  public static Optional<TimeSpan> secondsOf(Path copy) throws IOException {
    Path file = copy.resolve(FILE);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    ByteBuffer index = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
    try (EventReader data = EventReader.open(copy)) {
      long id = data.id();
      return of(index)
          .filter(head -> head.dataId == id && head.entries > 0)
          .filter(head -> head.length() == index.capacity())
          .filter(head -> crc(index, BYTES, index.capacity()) == head.bodyCrc)
          .map(
              head ->
                  new TimeSpan(
                      index.getLong(head.oldestAt()),
                      index.getLong(head.notedAt() - Long.BYTES) + 1));
    }
  }

  public void writeTo(ByteBuffer out) {
    out.putInt(0, MAGIC).putInt(BODY_CRC_AT, bodyCrc).putLong(12, dataId);
    out.putInt(20, entries).putInt(24, keyed).putInt(28, noted).putInt(32, buckets);
    out.putInt(OLDEST_AT, 1);
    out.putInt(4, crc(out, BODY_CRC_AT, BYTES));
  }

  public static Optional<IndexHead> of(ByteBuffer in) {
    if (in.remaining() < BYTES
        || in.getInt(0) != MAGIC
        || in.getInt(4) != crc(in, BODY_CRC_AT, BYTES)
        || in.getInt(OLDEST_AT) != 1) {
      return Optional.empty();
    }
    return Optional.of(
        new IndexHead(
            in.getInt(BODY_CRC_AT),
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
