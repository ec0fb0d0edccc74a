package dev.ringo.journal;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * Bytes that are appended to a data file. {@code docs/internals/formats.md} specifies the format.
 *
 * @param offset the position of the bytes in the data file
 */
record CommitRecord(DataFile file, long offset, ByteBuffer bytes) {

  static final int MAGIC = 0x52c0441d;

  /** Magic number, CRC, generation, id of the file, offset, and the lengths of name and bytes. */
  static final int HEADER_BYTES = 2 * Integer.BYTES + 3 * Long.BYTES + 2 * Integer.BYTES;

  /** The offset of the first byte that the CRC covers. */
  static final int CRC_FROM = 2 * Integer.BYTES;

  /**
   * Returns a record without bytes. It says that a file is durable up to an offset, and that direct
   * writes may have extended it.
   */
  static CommitRecord marker(DataFile file, long offset) {
    return new CommitRecord(file, offset, ByteBuffer.allocate(0));
  }

  /** Joins this record and the one that continues it. */
  CommitRecord followedBy(CommitRecord next) {
    ByteBuffer both = ByteBuffer.allocate(bytes.remaining() + next.bytes.remaining());
    return new CommitRecord(
        file, offset, both.put(bytes.duplicate()).put(next.bytes.duplicate()).flip());
  }

  Stream<ByteBuffer> encode(long generation) {
    byte[] name = file.directoryName().getBytes(StandardCharsets.UTF_8);
    ByteBuffer header =
        ByteBuffer.allocate(HEADER_BYTES + name.length).order(ByteOrder.LITTLE_ENDIAN);
    header.putInt(MAGIC).putInt(0).putLong(generation).putLong(file.id()).putLong(offset);
    header.putInt(name.length).putInt(bytes.remaining()).put(name).flip();
    CRC32 crc = new CRC32();
    crc.update(header.duplicate().position(CRC_FROM));
    crc.update(bytes.duplicate());
    header.putInt(Integer.BYTES, (int) crc.getValue());
    return Stream.of(header, bytes.duplicate());
  }
}
