package dev.ringo.storage.lsm;

import dev.ringo.format.FieldReader;
import dev.ringo.format.FieldWriter;

/** An immutable file of sorted records, as the manifest describes it: without any key. */
final class Segment {
  /** The size of the file, and the offset and checksum of the {@link BlockIndex} at its end. */
  record Layout(int bytes, int indexOffset, int indexCrc) {}

  /** The inclusive ranges of the records' domains and sources. */
  record Bounds(long firstDomain, long lastDomain, int minSource, int maxSource) {
    boolean include(Source source) {
      return source.id() >= minSource
          && source.id() <= maxSource
          && Long.compareUnsigned(source.domain(), firstDomain) >= 0
          && Long.compareUnsigned(source.domain(), lastDomain) <= 0;
    }
  }

  final long number;
  final String name;
  final Layout layout;
  final Bounds bounds;

  /** Whether it may have records of removed sources. Writer only. */
  boolean hasDeadRecords;

  /** Whether it has left the index, so that its file may be gone. */
  volatile boolean isRetired;

  /** The first record; null until a search needs it. */
  volatile IndexRecord first;

  Segment(long number, Layout layout, Bounds bounds) {
    this.number = number;
    this.name = "segment-" + number;
    this.layout = layout;
    this.bounds = bounds;
  }

  void writeTo(FieldWriter out) {
    out.int64(number);
    out.int32(layout.bytes());
    out.int32(layout.indexOffset());
    out.int32(layout.indexCrc());
    out.int64(bounds.firstDomain());
    out.int64(bounds.lastDomain());
    out.int32(bounds.minSource());
    out.int32(bounds.maxSource());
    out.int8(hasDeadRecords ? 1 : 0);
  }

  static Segment read(FieldReader in) {
    Segment segment =
        new Segment(
            in.int64(),
            new Layout(in.int32(), in.int32(), in.int32()),
            new Bounds(in.int64(), in.int64(), in.int32(), in.int32()));
    segment.hasDeadRecords = in.int8() != 0;
    return segment;
  }
}
