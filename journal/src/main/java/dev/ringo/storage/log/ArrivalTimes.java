package dev.ringo.storage.log;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;

/**
 * The times when a log's entries arrived, by the monotonic clock. Entry ids are unsuitable because
 * they come from the writers' wall clocks. Covers no time before this process began. Thread-safe.
 */
final class ArrivalTimes {

  /** Minimum time between two marks. */
  static final Duration SPACING = Duration.ofSeconds(30);

  /**
   * An old mark is kept only if its distance from the previous one is at least its age divided by
   * this.
   */
  private static final int RESOLUTION = 16;

  /** Entries before {@code index} had arrived at {@code nanos}; the others had not. */
  private record Mark(long nanos, long index) {}

  private final Deque<Mark> marks = new ArrayDeque<>(1);
  private long lastNanos;

  /** Records that the entries from an index on arrive at a time. */
  synchronized void recordArrival(long index, long nanos) {
    // The entries after this one were truncated.
    while (!marks.isEmpty() && marks.getLast().index() > index) {
      marks.removeLast();
    }
    if (marks.isEmpty() || nanos - marks.getLast().nanos() >= SPACING.toNanos()) {
      marks.addLast(new Mark(nanos, index));
      downsample(nanos);
    }
    lastNanos = nanos;
  }

  /** Takes over the times of an earlier instance of the same log, which no longer changes. */
  synchronized void inherit(ArrivalTimes earlier) {
    if (!earlier.marks.isEmpty()) {
      marks.clear();
      marks.addAll(earlier.marks);
      lastNanos = earlier.lastNanos;
    }
  }

  /** Removes marks that are too close together for their age. Even after years, 200 are left. */
  private void downsample(long now) {
    long lastRetainedNanos = 2 * marks.getFirst().nanos() - now;
    for (Iterator<Mark> each = marks.iterator(); each.hasNext(); ) {
      long nanos = each.next().nanos();
      if (nanos - lastRetainedNanos < (now - nanos) / RESOLUTION) {
        each.remove();
      } else {
        lastRetainedNanos = nanos;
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
