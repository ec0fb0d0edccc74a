package dev.ringo.storage.index;

import dev.ringo.format.file.IndexHeader;
import dev.ringo.format.file.TimeIndex;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** The writer of an {@link IndexFile}. */
public final class IndexWriter {

  private IndexWriter() {}

  /** Returns the file for a log's entries up to the last one that {@code keys} covers. */
  public static byte[] encode(long dataId, OpenIndex index, SortedKeys keys) {
    int entries = (int) keys.upTo();
    long[] idempotent = index.idempotentUpTo(entries);
    int keyed = 0;
    for (int slot = 0; slot < entries; slot++) {
      keyed += index.isKeyed(slot) ? 1 : 0;
    }
    IndexHeader header =
        new IndexHeader(
            0,
            dataId,
            entries,
            keyed,
            idempotent.length,
            keys.blocks(),
            keys.length(),
            index.times());
    ByteBuffer out = ByteBuffer.allocate(header.length()).order(ByteOrder.LITTLE_ENDIAN);
    for (int slot = 0; slot < entries; slot++) {
      out.putLong(IndexHeader.BYTES + Long.BYTES * slot, index.offset(slot));
      out.putInt(header.keyCrcsOffset() + Integer.BYTES * slot, index.hash(slot));
    }
    for (int block = 0; block < TimeIndex.blocksOf(entries); block++) {
      int last = Math.min(entries, (block + 1) * TimeIndex.BLOCK) - 1;
      out.putLong(header.secondsOffset() + Long.BYTES * block, index.newestSecond(last));
    }
    for (int i = 0; i < idempotent.length; i++) {
      out.putLong(header.idempotentOffset() + Long.BYTES * i, idempotent[i]);
    }

    long oldest = Long.MAX_VALUE;
    for (int block = TimeIndex.blocksOf(entries) - 1; block >= 0; block--) {
      oldest = Math.min(oldest, index.oldestSecondIn(block));
      out.putLong(header.oldestOffset() + Long.BYTES * block, oldest);
    }
    keys.writeTo(out, header.keysOffset());
    header.writeTo(out);
    return out.array();
  }
}
