package dev.ringo.storage.index;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.Frame;
import dev.ringo.format.file.BinarySearch;
import dev.ringo.format.file.IndexHeader;
import dev.ringo.objects.search.EntrySummary;
import dev.ringo.objects.search.IndexedEntry;
import dev.ringo.objects.search.Positions;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The key, index and summary of each entry of a log, sorted by key and index, in memory or in a
 * file. Within a block, each key omits the prefix that it shares with the key before. Immutable and
 * thread-safe. The format, as in {@code docs/internals/formats.md}:
 *
 * <pre>
 *   blocks | offset of each block
 * </pre>
 */
public final class SortedKeys {

  /** Size in bytes at which a block ends, after the key that reaches it. */
  private static final int BLOCK_BYTES = 2048;

  private static final int MAX_BLOCK_BYTES =
      BLOCK_BYTES + Frame.MAX_KEY_BYTES + EntrySummary.MAX_BYTES + 16;

  private final ByteBuffer bytes;
  private final int blocks;
  private final long upTo;
  private final Supplier<DamagedEntryException> onDamage;

  /**
   * @param onDamage called by any thread when a block is damaged; returns the error to throw
   */
  SortedKeys(ByteBuffer bytes, int blocks, long upTo, Supplier<DamagedEntryException> onDamage) {
    this.bytes = bytes.order(ByteOrder.LITTLE_ENDIAN);
    this.blocks = blocks;
    this.upTo = upTo;
    this.onDamage = onDamage;
  }

  /** Returns the size in bytes. */
  public int length() {
    return bytes.capacity();
  }

  int blocks() {
    return blocks;
  }

  void writeTo(ByteBuffer out, int offset) {
    out.put(offset, bytes, 0, length());
  }

  /** Encodes ascending records, whose positions are indexes, in memory. */
  public static SortedKeys of(long upTo, Iterator<IndexedEntry> keys) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream offsets = new ByteArrayOutputStream();
    ByteBuffer block = ByteBuffer.allocate(MAX_BLOCK_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    ByteBuffer offset = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    while (keys.hasNext()) {
      offsets.writeBytes(offset.putInt(0, out.size()).array());
      fill(block.clear().position(Integer.BYTES), keys);
      block.putInt(0, IndexHeader.crc(block, Integer.BYTES, block.position()));
      out.write(block.array(), 0, block.position());
    }
    out.writeBytes(offsets.toByteArray());
    return new SortedKeys(
        ByteBuffer.wrap(out.toByteArray()),
        offsets.size() / Integer.BYTES,
        upTo,
        () -> new DamagedEntryException(0, "the keys in memory are corrupt"));
  }

  private static void fill(ByteBuffer block, Iterator<IndexedEntry> keys) {
    byte[] before = {};
    while (keys.hasNext() && block.position() < BLOCK_BYTES) {
      IndexedEntry record = keys.next();
      byte[] key = record.key();
      int mismatch = Arrays.mismatch(before, key);
      int shared = mismatch < 0 ? key.length : mismatch;
      block.putShort((short) shared).putShort((short) (key.length - shared));
      block.put(key, shared, key.length - shared);
      record.summary().writeTo(block.putInt((int) record.position()));
      before = key;
    }
  }

  /** Returns the index of the last entry whose key is included. */
  public long upTo() {
    return upTo;
  }

  /** Returns the indexes of the records with the empty key. */
  public List<Long> withoutKey() {
    List<Long> indexes = new ArrayList<>();
    for (int number = 0; number < blocks; number++) {
      for (ByteBuffer block = block(number); block.hasRemaining(); ) {
        IndexedEntry record = recordIn(block, new byte[0], 0);
        if (record.key().length > 0) {
          return indexes;
        }
        indexes.add(record.position());
      }
    }
    return indexes;
  }

  /** Returns all records, with their indexes as positions. */
  public Iterator<IndexedEntry> all() {
    return from(0, new byte[0], 0, true);
  }

  /**
   * Returns the records from a position of a key on, in either direction.
   *
   * @param chunk the number of the log's chunk, for the positions
   */
  public Iterator<IndexedEntry> from(long chunk, byte[] key, long position, boolean isAscending) {
    // The first block that begins after the position. The block before it may contain it.
    int block =
        BinarySearch.lowerBound(
            1, 0, blocks, i -> recordIn(block(i), new byte[0], chunk).compare(key, position));
    int step = isAscending ? 1 : -1;
    Walk walk = new Walk(chunk, Math.max(0, block - 1), step);
    while (walk.hasNext() && step * walk.rest.element().compare(key, position) < 0) {
      walk.next();
    }
    return walk;
  }

  /** Reads the next record of a block. The records of one key share its array. */
  private static IndexedEntry recordIn(ByteBuffer block, byte[] before, long chunk) {
    int shared = block.getShort();
    int added = block.getShort();
    byte[] key = before;
    if (added > 0) {
      key = Arrays.copyOf(before, shared + added);
      block.get(key, shared, added);
    }
    return new IndexedEntry(key, Positions.of(chunk, block.getInt()), EntrySummary.read(block), 0);
  }

  private ByteBuffer block(int number) {
    int from = offsetOf(number);
    int to = offsetOf(number + 1);
    boolean isInBounds = from >= 0 && (long) from + Integer.BYTES < to && to <= offsetOf(blocks);
    if (!isInBounds || bytes.getInt(from) != IndexHeader.crc(bytes, from + Integer.BYTES, to)) {
      throw onDamage.get();
    }
    return bytes.slice(from, to - from).order(ByteOrder.LITTLE_ENDIAN).position(Integer.BYTES);
  }

  private int offsetOf(int block) {
    int offsetsAt = length() - Integer.BYTES * blocks;
    return block == blocks ? offsetsAt : bytes.getInt(offsetsAt + Integer.BYTES * block);
  }

  /** Reads the records one after the other, a block at a time. */
  private final class Walk implements Iterator<IndexedEntry> {
    private final long chunk;
    private final int step;
    private final Deque<IndexedEntry> rest = new ArrayDeque<>();
    private int nextBlock;

    Walk(long chunk, int firstBlock, int step) {
      this.chunk = chunk;
      this.nextBlock = firstBlock;
      this.step = step;
    }

    @Override
    public boolean hasNext() {
      if (rest.isEmpty() && nextBlock >= 0 && nextBlock < blocks) {
        Consumer<IndexedEntry> add = step > 0 ? rest::addLast : rest::addFirst;
        byte[] key = {};
        for (ByteBuffer block = block(nextBlock); block.hasRemaining(); ) {
          IndexedEntry record = recordIn(block, key, chunk);
          add.accept(record);
          key = record.key();
        }
        nextBlock += step;
      }
      return !rest.isEmpty();
    }

    @Override
    public IndexedEntry next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      return rest.remove();
    }
  }
}
