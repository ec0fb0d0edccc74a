package dev.ringo.storage.log;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.journal.FileCheck;
import dev.ringo.replication.ReplicaId;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;

/**
 * The known damage of a replica's log. Reads add to it, and repairs remove from it. Thread-safe.
 */
public final class Damage {

  /**
   * Consecutive entries, some of which can no longer be located because frame headers are damaged.
   *
   * @param keysKnown whether the keys of all these entries are known
   */
  public record Gap(long first, long last, long offset, int bytes, boolean keysKnown) {

    public boolean has(long index) {
      return first <= index && index <= last;
    }
  }

  private final BitSet entries = new BitSet();

  /** The damaged entries that none of the {@link #sources} can provide. */
  private final BitSet unfound = new BitSet();

  private final BitSet dead = new BitSet();
  private Set<ReplicaId> sources = Set.of();
  private volatile int count;
  private final AtomicBoolean hasGrown = new AtomicBoolean();
  private final List<Gap> gaps = new CopyOnWriteArrayList<>();
  private volatile long lastRequested;
  private volatile Runnable onFound = () -> {};

  /** Sets the listener, which is called on the reader's thread after new damage was recorded. */
  public void onFound(Runnable listener) {
    onFound = listener;
  }

  public void add(long index) {
    if (set(index, true)) {
      hasGrown.set(true);
      onFound.run();
    }
  }

  /** Adds a hole that came from another replica, and so says nothing about this disk. */
  void addCopied(long index) {
    set(index, true);
    onFound.run();
  }

  private synchronized boolean set(long index, boolean isDamaged) {
    if (has(index) == isDamaged) {
      return false;
    }
    entries.set((int) index, isDamaged);
    unfound.clear((int) index);
    count += isDamaged ? 1 : -1;
    return true;
  }

  /** Whether damage was found since the last call. */
  public boolean takeGrowth() {
    return hasGrown.getAndSet(false);
  }

  /**
   * Sets the other replicas that a repair can reach, and returns whether one of them is new. Then
   * no entry is unfound until they have been asked.
   */
  public synchronized boolean setSources(Set<ReplicaId> reachable) {
    boolean hasNew = !hasAsked(reachable);
    if (hasNew) {
      unfound.clear();
    }
    sources = reachable;
    return hasNew;
  }

  /** Whether the unfound entries were searched in all these replicas. */
  public synchronized boolean hasAsked(Set<ReplicaId> others) {
    return sources.containsAll(others);
  }

  /** Records that all sources have replied without the entries of a range. */
  public synchronized void markUnfound(long first, long last) {
    unfound.set((int) first, (int) last + 1);
  }

  public synchronized void markFound(long first, long last) {
    unfound.clear((int) first, (int) last + 1);
  }

  /** Whether all damage is in entries that are unfound, and have their offsets. */
  public synchronized boolean hasOnlyUnfound() {
    return gaps.isEmpty() && entries.equals(unfound);
  }

  public synchronized boolean isUnfound(long index) {
    return unfound.get((int) index);
  }

  /** Records that later entries have superseded some, so that their damage does no harm. */
  public synchronized void markDead(BitSet indexes) {
    dead.or(indexes);
  }

  public synchronized boolean isDead(long index) {
    return dead.get((int) index);
  }

  /** Returns the number of damaged entries that are dead. */
  public synchronized long deadCount() {
    return dead.stream().filter(entries::get).count();
  }

  /** Returns the indexes of the unfound entries. */
  public synchronized BitSet unfound() {
    return (BitSet) unfound.clone();
  }

  public void add(Gap gap) {
    gaps.add(gap);
    hasGrown.set(true);
    onFound.run();
  }

  /** Records that another replica asked for an entry that is damaged here. */
  public void markRequested(long index) {
    lastRequested = index;
  }

  /** Returns the entry that another replica asked for last; 0 if it is not damaged any more. */
  long blockedAt() {
    long index = lastRequested;
    boolean isDamaged = has(index) || gaps.stream().anyMatch(gap -> gap.has(index));
    return isDamaged ? index : 0;
  }

  void markRepaired(long index) {
    set(index, false);
  }

  public synchronized boolean has(long index) {
    return entries.get((int) index);
  }

  boolean isEmpty() {
    return count == 0 && gaps.isEmpty();
  }

  public boolean hasUnknownKeys() {
    return !gaps.isEmpty() && gaps.stream().anyMatch(gap -> !gap.keysKnown());
  }

  public boolean hasGapIn(long from, long upTo) {
    return gaps.stream().anyMatch(gap -> gap.first() <= upTo && gap.last() >= from);
  }

  /** Returns the damaged entries' indexes, in ascending order. */
  public synchronized List<Long> entries() {
    return entries.stream().asLongStream().boxed().toList();
  }

  public synchronized Optional<Long> entryAfter(long index) {
    return Optional.of((long) entries.nextSetBit((int) index + 1)).filter(next -> next >= 0);
  }

  /** Whether a part of the file has known damage. {@code offsets} returns an entry's offset. */
  boolean explains(FileCheck.Span span, LongUnaryOperator offsets) {
    LongPredicate isIn = offset -> offset >= span.from() && offset < span.to();
    try {
      for (long entry = entryAfter(0).orElse(0L); entry > 0; entry = entryAfter(entry).orElse(0L)) {
        // The metadata frames of a hole are intact, so the damage begins after its offset.
        if (offsets.applyAsLong(entry) < span.to()
            && Math.max(offsets.applyAsLong(entry) + 1, offsets.applyAsLong(entry + 1))
                > span.from()) {
          return true;
        }
      }
    } catch (DamagedEntryException e) {
      // The index is damaged. The scrubber asks again after the index was rebuilt.
      return true;
    }
    return gaps.stream().anyMatch(gap -> isIn.test(gap.offset()));
  }

  public List<Gap> gaps() {
    return List.copyOf(gaps);
  }

  int size() {
    return count + gaps.size();
  }

  /** Adds the damaged entries that were found in an earlier instance of the same log. */
  void inherit(Damage earlier) {
    earlier.entries().forEach(this::add);
    lastRequested = earlier.lastRequested;
  }

  Damage upTo(long last) {
    Damage shorter = new Damage();
    entries().stream().filter(index -> index <= last).forEach(shorter::add);
    gaps.stream().filter(gap -> gap.first() <= last).forEach(shorter.gaps::add);
    return shorter;
  }
}
