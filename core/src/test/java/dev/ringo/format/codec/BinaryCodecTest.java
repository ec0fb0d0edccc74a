package dev.ringo.format.codec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replication.Batch;
import dev.ringo.replication.ChunkEnd;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.EpochRuns;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaLog;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.RingPosition;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** The format of records on disk, which a new order of their components would change. */
final class BinaryCodecTest {

  private static final ReplicaId REPLICA = new ReplicaId(new NodeId(new RingPosition(1, 2)), 3, 4);
  private static final Epoch EPOCH = new Epoch(5, 6);

  /** Returns longs, ints and bytes, one after the other. */
  private static byte[] bytes(Object... parts) {
    ByteBuffer out = ByteBuffer.allocate(1_000).order(ByteOrder.LITTLE_ENDIAN);
    for (Object part : parts) {
      if (part instanceof Long number) {
        out.putLong(number);
      } else if (part instanceof Integer number) {
        out.putInt(number);
      } else {
        out.put((Byte) part);
      }
    }
    return Arrays.copyOf(out.array(), out.position());
  }

  private static <T> void check(Class<T> type, T value, byte[] expected) {
    assertThat(BinaryCodec.of(type).encode(value)).isEqualTo(expected);
    assertThat(BinaryCodec.of(type).read(expected)).usingRecursiveComparison().isEqualTo(value);
  }

  @Test
  void aGrantedClaimIsEncodedAsDocumented() {
    byte d = 'd';
    byte table = 2;
    byte no = 0;
    check(
        ReplicaLog.Claimed.class,
        new ReplicaLog.Claimed(
            REPLICA, EPOCH, new ChunkInfo(DomainName.of("d"), 13, 2, false, false, 14, 8)),
        bytes(1L, 2L, 3L, 4L, 5L, 6L, 1, d, 13L, 2, table, no, 14L, 8));
  }

  @Test
  void chunkEndEpochRunsAndBatchesAreEncodedAsDocumented() {
    check(ReplicaLog.Closed.class, new ReplicaLog.Closed(new ChunkEnd(8, 9)), bytes(8L, 9L));
    check(EpochRuns.class, EpochRuns.EMPTY.plus(EPOCH, 4), bytes(4L, 1, 1L, 5L, 6L));
    byte seal = 3;
    byte one = 1;
    check(
        Batch.class,
        new Batch(EPOCH, 7, 1, Batch.Kind.SEAL, new byte[] {1}),
        bytes(5L, 6L, 7L, 1, seal, 1, one));
  }
}
