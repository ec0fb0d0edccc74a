package dev.ringo.client.internal;

import dev.ringo.format.Frame;
import dev.ringo.storage.log.CopyLog;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The chunks of a table's partitions, in order.
 *
 * @param table the table's internal name
 */
record Partitions(DomainName table, TableVersions versions, List<ChunkId> chunks) {

  static Partitions of(ChunkInfo first) {
    return new Partitions(
        first.domain(),
        TableVersions.of(first.domain()),
        IntStream.range(0, first.partitions()).mapToObj(i -> first.at(i).id()).toList());
  }

  int numberOf(byte[] key) {
    return Integer.remainderUnsigned(Frame.crcOf(key), chunks.size());
  }

  ChunkId chunkOf(byte[] key) {
    return chunks.get(numberOf(key));
  }

  /**
   * Returns the bytes of each answer if all partitions are asked at once: about 1 MiB in all, but
   * room for some of the longest keys.
   */
  int bytesOfEach() {
    return Math.max(16 * 1024, Math.min(CopyLog.MAX_READ_BYTES, 1024 * 1024 / chunks.size()));
  }
}
