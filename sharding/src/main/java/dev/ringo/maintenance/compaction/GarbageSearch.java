package dev.ringo.maintenance.compaction;

import dev.ringo.format.EntryScan;
import dev.ringo.format.Frame;
import dev.ringo.objects.CompactionRule;
import dev.ringo.objects.DeadEntries;
import dev.ringo.objects.ObjectEntry;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.retention.RetentionPolicy;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** One search for the dead entries of a closed replica. Blocks, and throws if it cannot tell. */
final class GarbageSearch {
  /**
   * The result of a search.
   *
   * @param indexes of the entries that may be removed
   * @param obsolete the indexes of those that stay, but that listings may skip
   * @param bytes the garbage that both count as, without those that are planned already
   * @param heldBytes further garbage, under a legal hold
   */
  record Garbage(BitSet indexes, BitSet obsolete, long bytes, long heldBytes) {}

  /** Limits the estimated memory of the entries of one key that are judged together. */
  private static final long MAX_SLICE_BYTES = 32 << 20;

  private static final int BYTES_PER_ENTRY = 768;

  private final KeyHistories histories;
  private final PublishedReplica replica;
  private final RetentionPolicy policy;
  private final BitSet planned;

  private final BitSet found = new BitSet();
  private final BitSet obsolete = new BitSet();
  private long bytes;
  private long heldBytes;

  /** Prepares a search. {@code planned} has the log indexes that no longer count as garbage. */
  GarbageSearch(
      KeyHistories histories, PublishedReplica replica, RetentionPolicy policy, BitSet planned) {
    this.histories = histories;
    this.replica = replica;
    this.policy = policy;
    this.planned = planned;
  }

  Garbage run() {
    BitSet all = new BitSet();
    all.set(1, Math.toIntExact(replica.seal()));
    return run(all);
  }

  /** Judges only the keys of some committed entries. The replica need not be closed. */
  Garbage run(BitSet indexes) {
    BitSet left = (BitSet) indexes.clone();
    List<byte[]> keys = new ArrayList<>();
    for (int index = left.nextSetBit(0); index >= 0; index = left.nextSetBit(index + 1)) {
      Frame frame = replica.stored().headAt(index).frame();
      if (!frame.has(Frame.SKIP)) {
        keys.add(frame.key());
        replica.stored().indexesOf(frame.key(), replica.permanentEntries()).forEach(left::clear);
      }
      if (keys.size() == KeyHistories.KEYS_PER_SEARCH) {
        histories.forEach(keys, this::judge);
        keys.clear();
      }
    }
    histories.forEach(keys, this::judge);
    return new Garbage(found, obsolete, bytes, heldBytes);
  }

  /** Judges a key's entries in slices of bounded size, each of which reads the history. */
  private void judge(byte[] key, Stream<ObjectEntry> history) {
    int[] indexes = replica.stored().indexesOf(key, replica.permanentEntries()).toArray();
    for (int next = 0; next < indexes.length; ) {
      Stream<ObjectEntry> entries = next == 0 ? history : histories.of(key);
      Map<Integer, ObjectEntry> slice = new HashMap<>();
      for (long size = 0; next < indexes.length && size < MAX_SLICE_BYTES; next++) {
        ObjectEntry entry = entryAt(indexes[next]);
        slice.put(indexes[next], entry);
        size += BYTES_PER_ENTRY + 2L * entry.metadata().size();
      }
      judge(key, slice, entries, IntStream.of(indexes).mapToObj(this::entryAt).iterator());
    }
  }

  /**
   * The history may come from a replica that is compacted already, so this one supplies its chunk.
   */
  private void judge(
      byte[] key,
      Map<Integer, ObjectEntry> slice,
      Stream<ObjectEntry> history,
      Iterator<ObjectEntry> own) {
    DeadEntries dead = new DeadEntries(slice.values());
    history
        .filter(entry -> entry.chunk() != replica.info().number())
        .forEach(
            entry -> {
              if (entry.chunk() > replica.info().number()) {
                own.forEachRemaining(dead::add);
              }
              dead.add(entry);
            });
    own.forEachRemaining(dead::add);
    for (int index : slice.keySet()) {
      ObjectEntry entry = slice.get(index);
      boolean isObsolete = replica.stored().isOnDisk() && dead.isObsolete(entry);
      if (!isObsolete && !dead.contains(entry)) {
        continue;
      }
      if (policy.holds(key)) {
        heldBytes += CompactionRule.garbageOf(entry);
      } else {
        (isObsolete ? obsolete : found).set(index);
        bytes += planned.get(index) ? 0 : CompactionRule.garbageOf(entry);
      }
    }
  }

  private ObjectEntry entryAt(int index) {
    EntryScan entry = replica.stored().headAt(index);
    if (entry.frame().has(Frame.SKIP)) {
      throw new IllegalStateException("entry " + index + " was erased during the search");
    }
    return KeyHistories.entryOf(entry, replica.info().number());
  }
}
