package dev.ringo.storage.log;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;

/**
 * The times when a log's entries arrived, by the monotonic clock. The ids of the entries would not
 * do, as their writers' wall clocks made them. Covers no time before this process began.
 * Thread-safe.
 */
final class ArrivalTimes {

  /** Least time between two marks. */
  static final Duration SPACING = Duration.ofSeconds(30);

  /** The part of its age by which an old mark has to be later than the one before it. */
  private static final int FINENESS = 16;

  /** Entries before {@code index} had arrived at {@code nanos}; the others had not. */
  private record Mark(long nanos, long index) {}

  private final Deque<Mark> marks = new ArrayDeque<>();
  private long lastNanos;

  /** Notes that the entries from an index on arrive at a time. */
  synchronized void arrived(long index, long nanos) {
    // The entries after this one were cut off.
    while (!marks.isEmpty() && marks.getLast().index() > index) {
      marks.removeLast();
    }
    if (marks.isEmpty() || nanos - marks.getLast().nanos() >= SPACING.toNanos()) {
      marks.addLast(new Mark(nanos, index));
      thinOut(nanos);
    }
    lastNanos = nanos;
  }

  /** Removes marks that are too close together for their age. Even after years, 200 are left. */
  private void thinOut(long now) {
    long kept = 2 * marks.getFirst().nanos() - now;
    for (Iterator<Mark> each = marks.iterator(); each.hasNext(); ) {
      long nanos = each.next().nanos();
      if (nanos - kept < (now - nanos) / FINENESS) {
        each.remove();
      } else {
        kept = nanos;
      }
    }
  }

  /** Returns an index before which all entries arrived before a time, or else {@code otherwise}. */
  synchronized long firstSince(long nanos, long otherwise) {
    if (marks.isEmpty()) {
      return otherwise;
    }
    if (lastNanos - nanos < 0) {
      return Long.MAX_VALUE;
    }
    long first = Math.min(marks.getFirst().index(), otherwise);
    for (Mark mark : marks) {
      if (mark.nanos() - nanos < 0) {
        first = mark.index();
      }
    }
    return first;
  }
}
