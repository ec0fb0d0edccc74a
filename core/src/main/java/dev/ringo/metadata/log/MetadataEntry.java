package dev.ringo.metadata.log;

import dev.ringo.format.codec.BinaryCodec;
import dev.ringo.metadata.image.MetadataRecord;
import java.util.List;

/** The records that one member has proposed to the leader of a term. They apply one by one. */
record MetadataEntry(int term, RequestId request, List<MetadataRecord> records) {

  static final BinaryCodec<MetadataEntry> CODEC = BinaryCodec.of(MetadataEntry.class);

  /** Returns the entry with which a term begins. It differs between two copies of one voter. */
  static MetadataEntry firstOf(int term, long leaderProcess) {
    return new MetadataEntry(term, new RequestId(leaderProcess, 0), List.of());
  }

  /** Whether this begins a term, other than one of release 0.1.0. */
  boolean namesLeader() {
    return request.sequence() == 0 && request.process() != 0;
  }
}
