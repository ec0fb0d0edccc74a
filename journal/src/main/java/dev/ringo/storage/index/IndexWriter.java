package dev.ringo.storage.index;

import dev.ringo.format.file.IndexHead;
import dev.ringo.format.file.TimeIndex;
import dev.ringo.format.file.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;

/** The writer of an {@link IndexFile}. */
public final class IndexWriter {

  /** Smallest average number of hashes in a bucket. */
  private static final int CHAIN = 2;

  private IndexWriter() {}

  /** Writes the file for a log's first {@code entries}, or replaces it. */
  public static void write(Path file, long dataId, OpenIndex index, int entries) throws IOException {
    long[] noted = index.notedUpTo(entries);
    int keyed = 0;
    for (int slot = 0; slot < entries; slot++) {
      keyed += index.isKeyed(slot) ? 1 : 0;
    }
    int buckets = Integer.highestOneBit(Math.max(1, keyed / CHAIN));
    IndexHead head = new IndexHead(0, dataId, entries, keyed, noted.length, buckets);
    ByteBuffer out = ByteBuffer.allocate(head.length()).order(ByteOrder.LITTLE_ENDIAN);
    for (int slot = 0; slot < entries; slot++) {
      out.putLong(IndexHead.BYTES + Long.BYTES * slot, index.place(slot));
    }
    for (int block = 0; block < TimeIndex.blocksOf(entries); block++) {
      int last = Math.min(entries, (block + 1) * TimeIndex.BLOCK) - 1;
      out.putLong(head.secondsAt() + Long.BYTES * block, index.newestSecond(last));
    }
    for (int i = 0; i < noted.length; i++) {
      out.putLong(head.notedAt() + Long.BYTES * i, noted[i]);
    }
    putBuckets(out, head, index);
    long oldest = Long.MAX_VALUE;
    for (int block = TimeIndex.blocksOf(entries) - 1; block >= 0; block--) {
      oldest = Math.min(oldest, index.oldestSecondIn(block));
      out.putLong(head.oldestAt() + Long.BYTES * block, oldest);
    }
    int bodyCrc = IndexHead.crc(out, IndexHead.BYTES, head.length());
    new IndexHead(bodyCrc, dataId, entries, keyed, noted.length, buckets).writeTo(out);
    Disk.replace(file, out.array());
  }

  private static void putBuckets(ByteBuffer out, IndexHead head, OpenIndex index) {
    int[] next = new int[head.buckets() + 1];
    for (int slot = 0; slot < head.entries(); slot++) {
      if (index.isKeyed(slot)) {
        next[(index.hash(slot) & (head.buckets() - 1)) + 1]++;
      }
    }
    for (int bucket = 0; bucket < head.buckets(); bucket++) {
      next[bucket + 1] += next[bucket];
      out.putInt(head.bucketsAt() + Integer.BYTES * bucket, next[bucket + 1]);
    }
    for (int slot = 0; slot < head.entries(); slot++) {
      if (index.isKeyed(slot)) {
        int at = head.keyedAt() + 8 * next[index.hash(slot) & (head.buckets() - 1)]++;
        out.putInt(at, index.hash(slot)).putInt(at + Integer.BYTES, slot);
      }
    }
  }
}
