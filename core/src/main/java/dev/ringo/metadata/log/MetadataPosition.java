package dev.ringo.metadata.log;

import java.nio.ByteBuffer;
import java.util.zip.CRC32;

/**
 * The end of a prefix of the committed log.
 *
 * @param term the Raft term of its last entry
 * @param offset the number of entries. Unlike a Raft index, it omits changes of the voters
 * @param checksum a chained CRC-32 of all entries, which reveals a copy that has diverged
 */
public record MetadataPosition(int term, long offset, int checksum) {

  MetadataPosition after(int entryTerm, byte[] entry) {
    CRC32 crc = new CRC32();
    crc.update(ByteBuffer.allocate(Integer.BYTES).putInt(checksum).flip());
    crc.update(entry);
    return new MetadataPosition(entryTerm, offset + 1, (int) crc.getValue());
  }

  boolean isBefore(MetadataPosition other) {
    return term == other.term ? offset < other.offset : term < other.term;
  }
}
