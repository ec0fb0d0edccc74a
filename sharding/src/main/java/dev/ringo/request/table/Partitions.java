package dev.ringo.request.table;

import dev.ringo.format.Frame;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.storage.log.LocalLog;
import java.util.List;
import java.util.stream.IntStream;

/** The chunks of a table's partitions, in order. */
record Partitions(ChunkInfo first, TableVersions versions, List<ChunkId> chunks) {

  /** Returns the table's internal name. */
  DomainName table() {
    return first.domain();
  }

  static Partitions of(ChunkInfo first) {
    return new Partitions(
        first,
        TableVersions.of(first.domain()),
        IntStream.range(0, first.partitions()).mapToObj(i -> first.at(i).id()).toList());
  }

  int numberOf(byte[] key) {
    return first.partitionOf(Frame.crcOf(key));
  }

  ChunkId chunkOf(byte[] key) {
    return chunks.get(numberOf(key));
  }

  /**
   * Returns the reply size limit per partition when all are queried concurrently: about 1 MiB in
   * total, but enough for a few maximum-size keys each.
   */
  int bytesPerPartition() {
    return Math.max(16 * 1024, Math.min(LocalLog.MAX_READ_BYTES, 1024 * 1024 / chunks.size()));
  }
}
