package dev.ringo.storage.index;

import dev.ringo.format.file.Disk;
import dev.ringo.format.file.IndexHeader;
import dev.ringo.format.file.TimeIndex;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;

/** The writer of an {@link IndexFile}. */
public final class IndexWriter {

  /** Smallest average number of hashes in a bucket. */
  private static final int LOAD_FACTOR = 2;

  private IndexWriter() {}

  /** Writes the file for a log's first {@code entries}, or replaces it. */
  public static void write(Path file, long dataId, OpenIndex index, int entries)
      throws IOException {
    long[] idempotent = index.idempotentUpTo(entries);
    int keyed = 0;
    for (int slot = 0; slot < entries; slot++) {
      keyed += index.isKeyed(slot) ? 1 : 0;
    }
    int buckets = Integer.highestOneBit(Math.max(1, keyed / LOAD_FACTOR));
    IndexHeader header = new IndexHeader(0, dataId, entries, keyed, idempotent.length, buckets);
    ByteBuffer out = ByteBuffer.allocate(header.length()).order(ByteOrder.LITTLE_ENDIAN);
    for (int slot = 0; slot < entries; slot++) {
      out.putLong(IndexHeader.BYTES + Long.BYTES * slot, index.offset(slot));
    }
    for (int block = 0; block < TimeIndex.blocksOf(entries); block++) {
      int last = Math.min(entries, (block + 1) * TimeIndex.BLOCK) - 1;
      out.putLong(header.secondsOffset() + Long.BYTES * block, index.newestSecond(last));
    }
    for (int i = 0; i < idempotent.length; i++) {
      out.putLong(header.idempotentOffset() + Long.BYTES * i, idempotent[i]);
    }
    putBuckets(out, header, index);
    long oldest = Long.MAX_VALUE;
    for (int block = TimeIndex.blocksOf(entries) - 1; block >= 0; block--) {
      oldest = Math.min(oldest, index.oldestSecondIn(block));
      out.putLong(header.oldestOffset() + Long.BYTES * block, oldest);
    }
    int bodyCrc = IndexHeader.crc(out, IndexHeader.BYTES, header.length());
    new IndexHeader(bodyCrc, dataId, entries, keyed, idempotent.length, buckets).writeTo(out);
    Disk.replace(file, out.array());
  }

  private static void putBuckets(ByteBuffer out, IndexHeader header, OpenIndex index) {
    int[] next = new int[header.buckets() + 1];
    for (int slot = 0; slot < header.entries(); slot++) {
      if (index.isKeyed(slot)) {
        next[(index.hash(slot) & (header.buckets() - 1)) + 1]++;
      }
    }
    for (int bucket = 0; bucket < header.buckets(); bucket++) {
      next[bucket + 1] += next[bucket];
      out.putInt(header.bucketsOffset() + Integer.BYTES * bucket, next[bucket + 1]);
    }
    for (int slot = 0; slot < header.entries(); slot++) {
      if (index.isKeyed(slot)) {
        int at = header.keyedOffset() + 8 * next[index.hash(slot) & (header.buckets() - 1)]++;
        out.putInt(at, index.hash(slot)).putInt(at + Integer.BYTES, slot);
      }
    }
  }
}
