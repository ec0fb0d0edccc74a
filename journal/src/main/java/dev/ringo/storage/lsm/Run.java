package dev.ringo.storage.lsm;

import java.util.ArrayList;
import java.util.List;

/** Segments in ascending order whose ranges of records do not overlap. Writer only. */
final class Run {
  /** Immutable, so that snapshots can share it. */
  private List<Segment> segments = List.of();

  private long bytes;

  Run(List<Segment> segments) {
    set(segments);
  }

  List<Segment> segments() {
    return segments;
  }

  long bytes() {
    return bytes;
  }

  /** Replaces the segments from {@code from} up to but excluding {@code to}. */
  void splice(int from, int to, List<Segment> replacement) {
    List<Segment> changed = new ArrayList<>(segments.subList(0, from));
    changed.addAll(replacement);
    changed.addAll(segments.subList(to, segments.size()));
    set(changed);
  }

  void set(List<Segment> changed) {
    segments = List.copyOf(changed);
    bytes = segments.stream().mapToLong(segment -> segment.layout.bytes()).sum();
  }
}
