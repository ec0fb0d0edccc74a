package dev.ringo.metadata.log;

import java.util.List;
import java.util.Optional;

/**
 * Tells whether two committed logs have one history, without their entries, like Kafka's leader
 * epochs (KIP-101). One process appends all entries of a segment. So logs agree up to an offset if
 * they have it in the same segment.
 *
 * @param segments the positions of the first entries of the latest segments, in ascending order
 */
record Lineage(List<MetadataPosition> segments, MetadataPosition end) {

  private static final int SEGMENTS_PER_MESSAGE = 8;

  enum Match {
    /** One log is a prefix of the other. */
    CONSISTENT,
    DIVERGED,
    /** The shorter log ends before the given segments of the longer one. */
    UNKNOWN
  }

  /** Returns the part that a message carries. */
  Lineage tail() {
    int size = segments.size();
    return new Lineage(segments.subList(Math.max(0, size - SEGMENTS_PER_MESSAGE), size), end);
  }

  Match compare(Lineage other) {
    long offset = Math.min(end.offset(), other.end.offset());
    return segmentAt(offset)
        .flatMap(own -> other.segmentAt(offset).map(own::equals))
        .map(isSame -> isSame ? Match.CONSISTENT : Match.DIVERGED)
        .orElse(offset == 0 ? Match.CONSISTENT : Match.UNKNOWN);
  }

  Optional<MetadataPosition> segmentAt(long offset) {
    for (int i = segments.size() - 1; i >= 0; i--) {
      if (segments.get(i).offset() <= offset) {
        return Optional.of(segments.get(i));
      }
    }
    return Optional.empty();
  }
}
