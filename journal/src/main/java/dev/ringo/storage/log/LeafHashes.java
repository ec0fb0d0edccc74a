package dev.ringo.storage.log;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.EntryScan;
import dev.ringo.format.Placeholder;
import dev.ringo.proof.MerkleTree;
import dev.ringo.replication.Batch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * The leaves of a replica's {@link HashTree}, computed by reading its log from the beginning. The
 * log records which entries are damaged; a leaf with a damaged entry gets a hash that no other
 * replica has. Keeps no reference to the replica. Not thread-safe.
 */
public final class LeafHashes {

  /** Maximum size in bytes of a last leaf that is read to answer another node. */
  private static final int MAX_TAIL_BYTES = 16 * 1024 * 1024;

  /** The hash of a leaf with a damaged entry; random. */
  private final byte[] unreadable = new byte[MerkleTree.HASH_BYTES];

  private final List<byte[]> full = new ArrayList<>();

  /** The hashes of the entries in the last leaf, which is not full. */
  private List<byte[]> entries = new ArrayList<>();

  private boolean isReadable = true;
  private long next = 1;

  public LeafHashes() {
    ThreadLocalRandom.current().nextBytes(unreadable);
  }

  /** Returns the index of the first entry that was not read yet. */
  public long next() {
    return next;
  }

  /** Returns the number of entries in the full leaves. */
  public long covered() {
    return (long) full.size() * HashTree.LEAF;
  }

  /**
   * Reads about {@code bytes} more, and returns the number of bytes that it read.
   *
   * @param onBatch receives all batches that are read
   */
  public long read(StoredLog log, long upTo, int bytes, Consumer<Batch> onBatch) {
    long read = 0;
    while (next <= upTo && read < bytes) {
      long leafEnd = covered() + HashTree.LEAF;
      read += readSome(log, Math.min(upTo, leafEnd), (int) (bytes - read), onBatch);
      if (next > leafEnd) {
        full.add(leaf());
        entries = new ArrayList<>();
        isReadable = true;
      }
    }
    return read;
  }

  /** Releases the hashes needed only by further reads. No reads may follow. */
  public void end() {
    entries = List.of();
  }

  private byte[] leaf() {
    return isReadable ? MerkleTree.root(entries) : unreadable;
  }

  private long readSome(StoredLog log, long upTo, int bytes, Consumer<Batch> onBatch) {
    try {
      return add(log.read(next, upTo, Math.min(bytes, LocalLog.MAX_READ_BYTES)), onBatch);
    } catch (DamagedEntryException e) {
      return readOne(log, onBatch);
    }
  }

  private long readOne(StoredLog log, Consumer<Batch> onBatch) {
    try {
      return add(log.read(next, next, LocalLog.MAX_READ_BYTES), onBatch);
    } catch (DamagedEntryException e) {
      isReadable = false;
      next++;
      return 1;
    }
  }

  private long add(List<Batch> batches, Consumer<Batch> onBatch) {
    long bytes = 0;
    for (Batch batch : batches) {
      hashEntries(batch, entries);
      onBatch.accept(batch);
      bytes += batch.bytes().length;
      next = batch.last() + 1;
    }
    return Math.max(1, bytes);
  }

  private static void hashEntries(Batch batch, List<byte[]> hashes) {
    for (EntryScan scan = new EntryScan(batch.bytes(), 0); scan.next(); ) {
      hashes.add(MerkleTree.leaf(Placeholder.hash(batch.bytes(), scan.start(), scan.end())));
    }
  }

  /** Returns the tree up to an index; empty if that was not read, or the last leaf is too large. */
  public Optional<HashTree> tree(StoredLog log, long upTo) {
    int fullLeafCount = (int) (upTo / HashTree.LEAF);
    if (fullLeafCount > full.size()) {
      return Optional.empty();
    }
    List<byte[]> leaves = new ArrayList<>(full.subList(0, fullLeafCount));
    long from = (long) fullLeafCount * HashTree.LEAF + 1;
    if (from <= upTo) {
      LeafHashes last = new LeafHashes();
      last.next = from;
      long read = 0;
      while (last.next <= upTo && read < MAX_TAIL_BYTES) {
        read += last.readSome(log, upTo, MAX_TAIL_BYTES, batch -> {});
      }
      if (last.next <= upTo) {
        return Optional.empty();
      }
      leaves.add(last.leaf());
    }
    return Optional.of(HashTree.of(leaves));
  }

  /**
   * Returns the hashes over any part of the log up to an index. They are not thread-safe, read the
   * entries of some leaves again, and fail with a {@link DamagedEntryException} if one is damaged.
   *
   * @param upTo an index in a leaf that was read, or in the last leaf
   */
  public MerkleTree.Hashes hashes(StoredLog log, long upTo) {
    Map<Long, List<byte[]>> leaves = new HashMap<>();
    LongFunction<List<byte[]>> ofLeaf =
        leaf ->
            leaves.computeIfAbsent(
                leaf,
                any ->
                    entries(
                        log, leaf * HashTree.LEAF + 1, Math.min(upTo, (leaf + 1) * HashTree.LEAF)));
    return (from, to) -> {
      long leaf = from / HashTree.LEAF;
      if (to - from < HashTree.LEAF) {
        long begin = leaf * HashTree.LEAF;
        return MerkleTree.root(
            ofLeaf.apply(leaf).subList((int) (from - begin), (int) (to - begin)));
      }
      List<byte[]> leafHashes =
          new ArrayList<>(full.subList((int) leaf, (int) (to / HashTree.LEAF)));
      if (leafHashes.contains(unreadable)) {
        throw new DamagedEntryException(0, "an entry was damaged when it was last read");
      }
      if (to % HashTree.LEAF > 0) {
        leafHashes.add(
            MerkleTree.root(
                ofLeaf.apply(to / HashTree.LEAF).subList(0, (int) (to % HashTree.LEAF))));
      }
      return MerkleTree.root(leafHashes);
    };
  }

  private static List<byte[]> entries(StoredLog log, long from, long upTo) {
    List<byte[]> hashes = new ArrayList<>();
    for (long index = from; index <= upTo; ) {
      for (Batch batch : log.read(index, upTo, LocalLog.MAX_READ_BYTES)) {
        hashEntries(batch, hashes);
        index = batch.last() + 1;
      }
    }
    return hashes;
  }
}
