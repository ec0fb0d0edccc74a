package dev.ringo.storage.index;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.EntryScan;
import dev.ringo.format.Frame;
import dev.ringo.format.file.BinarySearch;
import dev.ringo.format.file.IndexHead;
import dev.ringo.format.file.TimeIndex;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.IntSupplier;

/**
 * The index of a sealed chunk's entries, in a file that never changes. A damaged file is rebuilt
 * from the entries. Mapping the file checks its CRC, and each lookup checks that the index fits the
 * entries. The places of the few entries after the seal are in memory. Thread-safe. The format, as
 * in {@code docs/disk-format.md}:
 *
 * <pre>
 *   head | place of each entry | newest second up to each 16th entry | entries with a note
 *        | end of each bucket  | hash and slot of each entry with a key, bucket by bucket
 *        | oldest second from each 16th entry on
 * </pre>
 */
public final class IndexFile implements LogIndex {

  public static final String NAME = IndexHead.FILE;

  private final MappedFile file;
  private final IndexHead head;

  /** The places of the entries after the seal. Replaced when an entry is added. */
  private volatile long[] after;

  private IndexFile(MappedFile file, IndexHead head, long[] after) {
    this.file = file;
    this.head = head;
    this.after = after;
  }

  /** Opens a file; empty if it is missing, belongs to other data, or has a damaged head. */
  public static Optional<IndexFile> open(Path file, long dataId, Runnable onDamage) {
    try {
      long length = Files.size(file);
      return IndexHead.of(MappedFile.head(file, IndexHead.BYTES))
          .filter(head -> head.dataId() == dataId && head.length() == length)
          .map(
              head ->
                  new IndexFile(
                      new MappedFile(
                          file,
                          IndexHead.BYTES,
                          (int) length,
                          crc -> crc == head.bodyCrc(),
                          onDamage),
                      head,
                      new long[0]));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Returns this index with the places of the entries after the seal. */
  public IndexFile with(long[] placesAfter) {
    return new IndexFile(file, head, placesAfter);
  }

  private ByteBuffer body() {
    return file.bytes();
  }

  @Override
  public void check() {
    file.check();
  }

  /** Fails if the index is damaged; otherwise returns an error that blames the entry. */
  private DamagedEntryException doesNotFit(int slot) {
    check();
    return new DamagedEntryException(0, "entry " + (slot + 1) + " is not at its indexed offset");
  }

  public int entries() {
    return head.entries();
  }

  @Override
  public int size() {
    return head.entries() + after.length;
  }

  @Override
  public void add(long place) {
    long[] more = Arrays.copyOf(after, after.length + 1);
    more[after.length] = place;
    after = more;
  }

  @Override
  public void add(long place, boolean isKeyed, int hash, long second, boolean isNoted) {
    throw new IllegalStateException("user data after a seal");
  }

  /** Sealed entries are never cut off, so {@code count} is never below the number in the file. */
  @Override
  public IndexFile first(int count) {
    return with(Arrays.copyOf(after, count - head.entries()));
  }

  /** Also checks that the places rise, as the journal wrote the entries in the order of the log. */
  @Override
  public long place(int slot) {
    if (slot >= head.entries()) {
      return after[slot - head.entries()];
    }
    ByteBuffer body = body();
    long place = placeIn(body, slot);
    boolean isInOrder =
        place > (slot == 0 ? -1 : placeIn(body, slot - 1))
            && (slot + 1 == head.entries() || place < placeIn(body, slot + 1));
    if (!isInOrder) {
      throw doesNotFit(slot);
    }
    return place;
  }

  private static long placeIn(ByteBuffer body, int slot) {
    return body.getLong(IndexHead.BYTES + Long.BYTES * slot);
  }

  /** Checks that the entry ends before the next one, and that its key leads to it. */
  @Override
  public void verify(int slot, EntryScan entry) {
    if (slot >= head.entries()) {
      return;
    }
    ByteBuffer body = body();
    boolean isLast = slot + 1 == head.entries();
    int length = entry.end() - entry.start();
    boolean ends = isLast || place(slot) + length <= placeIn(body, slot + 1);
    boolean hasKey = head.keyed() > 0 && !entry.frame().has(Frame.SKIP);
    if (!ends || (hasKey && !isKeyed(body, slot, entry.frame().keyCrc()))) {
      throw doesNotFit(slot);
    }
  }

  private boolean isKeyed(ByteBuffer body, int slot, int hash) {
    Bucket bucket = bucket(body, hash);
    int at = BinarySearch.firstNotBelow(slot, bucket.from(), bucket.to(), i -> slotIn(body, i));
    return at < bucket.to() && slotIn(body, at) == slot && hashIn(body, at) == hash;
  }

  private int hashIn(ByteBuffer body, int keyed) {
    return body.getInt(head.keyedAt() + 2 * Integer.BYTES * keyed);
  }

  private int slotIn(ByteBuffer body, int keyed) {
    return body.getInt(head.keyedAt() + 2 * Integer.BYTES * keyed + Integer.BYTES);
  }

  @Override
  public IntSupplier walk(int hash, int from, int upTo) {
    ByteBuffer body = body();
    Bucket bucket = bucket(body, hash);
    int[] next = {bucket.from()};
    int[] before = {LogIndex.NONE};
    return () -> {
      while (next[0] < bucket.to()) {
        int keyed = next[0]++;
        int slot = slotIn(body, keyed);
        int found = hashIn(body, keyed);
        boolean isOfBucket = ((found ^ hash) & (head.buckets() - 1)) == 0;
        if (!isOfBucket || slot <= before[0] || slot >= head.entries()) {
          throw doesNotFit(slot);
        }
        before[0] = slot;
        if (slot > upTo) {
          break;
        }
        if (slot >= from && found == hash) {
          return slot;
        }
      }
      return LogIndex.NONE;
    };
  }

  /** The part of the file's list of hashes that has one bucket; {@code to} is not included. */
  private record Bucket(int from, int to) {}

  private Bucket bucket(ByteBuffer body, int hash) {
    int number = hash & (head.buckets() - 1);
    Bucket bucket = new Bucket(number == 0 ? 0 : endOf(body, number - 1), endOf(body, number));
    if (bucket.from() < 0 || bucket.to() < bucket.from() || bucket.to() > head.keyed()) {
      check();
      throw new DamagedEntryException(0, file + " does not match its entries");
    }
    return bucket;
  }

  private int endOf(ByteBuffer body, int bucket) {
    return body.getInt(head.bucketsAt() + Integer.BYTES * bucket);
  }

  @Override
  public long newestSecond(int slot) {
    int block = Math.min(slot, head.entries() - 1) / TimeIndex.BLOCK;
    return body().getLong(head.secondsAt() + Long.BYTES * block);
  }

  /** Returns the first slot of the first block whose second is not below {@code second}. */
  private int firstNotBelow(long second, int secondsAt) {
    ByteBuffer body = body();
    int blocks = TimeIndex.blocksOf(head.entries());
    return TimeIndex.BLOCK
        * BinarySearch.firstNotBelow(
            second, 0, blocks, block -> body.getLong(secondsAt + Long.BYTES * block));
  }

  @Override
  public int firstSince(long second) {
    int first = firstNotBelow(second, head.secondsAt());
    return first < head.entries() ? first : size();
  }

  @Override
  public int endBefore(long second) {
    return Math.min(head.entries(), firstNotBelow(second, head.oldestAt()));
  }

  @Override
  public long nextNoted(long from, long otherwise) {
    ByteBuffer body = body();
    int at =
        BinarySearch.firstNotBelow(
            from, 0, head.noted(), i -> body.getLong(head.notedAt() + Long.BYTES * i));
    return at < head.noted()
        ? Math.min(otherwise, body.getLong(head.notedAt() + Long.BYTES * at))
        : otherwise;
  }
}
