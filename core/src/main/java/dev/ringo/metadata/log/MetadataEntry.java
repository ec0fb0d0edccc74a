package dev.ringo.metadata.log;

import dev.ringo.format.codec.BinaryCodec;
import dev.ringo.metadata.image.MetadataRecord;
import java.util.List;

/** The records that one member has proposed to the leader of a term. They apply one by one. */
record MetadataEntry(int term, RequestId request, List<MetadataRecord> records) {

  static final BinaryCodec<MetadataEntry> CODEC = BinaryCodec.of(MetadataEntry.class);

  /** Returns the entry with which a term begins. */
  static MetadataEntry firstOf(int term) {
    return new MetadataEntry(term, new RequestId(0, 0), List.of());
  }
}
