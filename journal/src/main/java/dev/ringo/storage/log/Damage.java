package dev.ringo.storage.log;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.journal.FileCheck;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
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

  /** Maximum number of tracked entries. The next scrub finds the others again. */
  private static final int MAX_ENTRIES = 10_000;

  private final NavigableSet<Long> entries = new ConcurrentSkipListSet<>();
  private final List<Gap> gaps = new CopyOnWriteArrayList<>();
  private volatile long lastRequested;
  private volatile Runnable onFound = () -> {};

  /** Sets the listener, which is called on the reader's thread after new damage was recorded. */
  public void onFound(Runnable listener) {
    onFound = listener;
  }

  public void add(long index) {
    if (canTrack(index)) {
      entries.add(index);
      onFound.run();
    }
  }

  /** Whether an entry is not yet tracked and the limit has not been reached. */
  boolean canTrack(long index) {
    return entries.size() < MAX_ENTRIES && !entries.contains(index);
  }

  public void add(Gap gap) {
    gaps.add(gap);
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
    entries.remove(index);
  }

  public boolean has(long index) {
    return entries.contains(index);
  }

  boolean isEmpty() {
    return entries.isEmpty() && gaps.isEmpty();
  }

  public boolean hasUnknownKeys() {
    return !gaps.isEmpty() && gaps.stream().anyMatch(gap -> !gap.keysKnown());
  }

  public boolean hasGapIn(long from, long upTo) {
    return gaps.stream().anyMatch(gap -> gap.first() <= upTo && gap.last() >= from);
  }

  /** Returns a live view of the damaged entries' indexes, in ascending order. */
  public Iterable<Long> entries() {
    return entries;
  }

  public Optional<Long> entryAfter(long index) {
    return Optional.ofNullable(entries.higher(index));
  }

  /** Whether a part of the file has known damage. {@code offsets} returns an entry's offset. */
  boolean explains(FileCheck.Span span, LongUnaryOperator offsets) {
    LongPredicate isIn = offset -> offset >= span.from() && offset < span.to();
    try {
      for (long entry : entries) {
        if (isIn.test(offsets.applyAsLong(entry))) {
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
    return entries.size() + gaps.size();
  }

  /** Adds the damaged entries that were found in an earlier instance of the same log. */
  void inherit(Damage earlier) {
    earlier.entries.forEach(this::add);
    lastRequested = earlier.lastRequested;
  }

  Damage upTo(long last) {
    Damage shorter = new Damage();
    shorter.entries.addAll(entries.headSet(last, true));
    gaps.stream().filter(gap -> gap.first() <= last).forEach(shorter.gaps::add);
    return shorter;
  }
}
