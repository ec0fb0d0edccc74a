package dev.ringo.storage.lsm;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A position in the union of some runs. A record that several runs have, as they do during a merge,
 * appears once. Not thread-safe.
 */
final class MergingCursor {
  private final RunCursor[] cursors;
  private final boolean isAscending;

  /** The cursors in the order of their records, which are distinct; invalid ones are last. */
  private final RunCursor[] order;

  /**
   * Starts at the first record at or after a bound or, if descending, at the last one before it.
   */
  MergingCursor(
      SegmentFiles files,
      List<List<Segment>> runs,
      IndexRecord bound,
      boolean isAscending,
      Runnable onBlockRead) {
    this.isAscending = isAscending;
    cursors = new RunCursor[runs.size()];
    order = new RunCursor[runs.size()];
    for (int i = cursors.length - 1; i >= 0; i--) {
      cursors[i] = new RunCursor(files, runs.get(i), onBlockRead);
      if (isAscending) {
        cursors[i].seek(bound);
      } else {
        cursors[i].seekBefore(bound);
      }
      order[i] = cursors[i];
      sink(i);
    }
  }

  boolean isValid() {
    return order.length > 0 && order[0].isValid();
  }

  IndexRecord record() {
    return order[0].record();
  }

  Segment segment() {
    return order[0].segment();
  }

  void next() {
    advance(order[0]);
    sink(0);
  }

  /** Moves an ascending cursor forward to the first record at or after a target. */
  void skipTo(IndexRecord target) {
    while (isValid() && record().compare(target) < 0) {
      order[0].skipTo(target);
      sink(0);
    }
  }

  /**
   * Moves an ascending cursor forward to the first record that may be listable, or past the end.
   */
  void skipToListable() {
    Arrays.stream(cursors)
        .flatMap(cursor -> cursor.peekListable().stream())
        .min(IndexRecord::compare)
        .ifPresentOrElse(this::skipTo, () -> List.of(cursors).forEach(RunCursor::movePastEnd));
  }

  /**
   * Moves an ascending cursor past a segment that begins here, if it has a minimum size and no
   * other run has a record in its range.
   */
  Optional<Segment> skipWholeSegment(int minBytes) {
    RunCursor first = order[0];
    if (!first.isAtSegmentStart() || first.segment().layout.bytes() < minBytes) {
      return Optional.empty();
    }
    Segment segment = first.segment();
    first.moveToSegmentEnd();
    if (order.length > 1 && order[1].isValid() && record().compare(order[1].record()) >= 0) {
      first.moveToSegmentStart();
      return Optional.empty();
    }
    next();
    return Optional.of(segment);
  }

  /** Returns how many segments of a run have only records that were passed or are in other runs. */
  int passedSegments(int run) {
    return cursors[run].passedSegments();
  }

  private void advance(RunCursor cursor) {
    if (isAscending) {
      cursor.next();
    } else {
      cursor.previous();
    }
  }

  /** Moves a cursor to its place among those after it. With few runs, this beats a heap. */
  private void sink(int from) {
    RunCursor cursor = order[from];
    int at = from;
    while (at + 1 < order.length && order[at + 1].isValid()) {
      if (cursor.isValid()) {
        int comparison = cursor.record().compare(order[at + 1].record());
        if (comparison == 0) {
          advance(cursor);
        } else if ((comparison < 0) == isAscending) {
          break;
        }
      }
      order[at] = order[at + 1];
      at++;
    }
    order[at] = cursor;
  }
}
