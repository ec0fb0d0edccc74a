package dev.ringo.storage.lsm;

import dev.ringo.format.FieldReader;
import dev.ringo.format.FieldWriter;
import dev.ringo.ring.ChunkId;

/**
 * A replica whose keys are in the index. A chunk has at most one source.
 *
 * @param id positive, and never reused while a record refers to it
 * @param domain see {@link LsmIndex#hashOf}
 * @param records the number of its entries in the index
 * @param hasUnindexedEntries whether the replica may also store entries that are not in its log
 */
public record Source(
    int id,
    ChunkId chunk,
    long domain,
    Identity identity,
    long records,
    boolean hasUnindexedEntries) {
  /**
   * What determines the keys and offsets of a closed replica, apart from erasures.
   *
   * @param replica the replica's random number
   * @param dataFile the id of its data file; 0 in memory
   * @param seal the index of its seal
   */
  public record Identity(long replica, long dataFile, long seal) {}

  Source plusRecords(long count) {
    return new Source(id, chunk, domain, identity, records + count, hasUnindexedEntries);
  }

  Source withUnindexedEntries() {
    return new Source(id, chunk, domain, identity, records, true);
  }

  void writeTo(FieldWriter out) {
    out.int32(id);
    out.text(chunk.toString());
    out.int64(domain);
    out.int64(identity.replica());
    out.int64(identity.dataFile());
    out.int64(identity.seal());
    out.int64(records);
    out.int8(hasUnindexedEntries ? 1 : 0);
  }

  static Source read(FieldReader in) {
    return new Source(
        in.int32(),
        ChunkId.parse(in.text()),
        in.int64(),
        new Identity(in.int64(), in.int64(), in.int64()),
        in.int64(),
        in.int8() != 0);
  }
}
