package dev.ringo.replica.host;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replica.ReplicaOnDisk;
import dev.ringo.replica.host.ReplicaHost.FindReplicaReply.Found;
import dev.ringo.replication.ChunkState;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.EpochRuns;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.RingPosition;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The conditions under which an unreadable replica may be quarantined. */
final class QuarantineTest {

  private static final ReplicaId A = replica(1);
  private static final ReplicaId B = replica(2);
  private static final ReplicaId C = replica(3);
  private static final ReplicaId D = replica(4);
  private static final Epoch EPOCH = new Epoch(1, 1);
  private static final EpochRuns LOG = EpochRuns.EMPTY.plus(EPOCH, 5);

  private static ReplicaId replica(long node) {
    return new ReplicaId(new NodeId(new RingPosition(node, 0)), 1, 1);
  }

  /** A is unreadable, and C is out of sync. */
  private static boolean canReplace(Found other, ReplicaId... inSync) {
    return Quarantine.canReplace(
        other,
        A.node(),
        new ChunkState(
            ReplicaOnDisk.CHUNK,
            EPOCH,
            1,
            ChunkState.Status.ACTIVE,
            List.of(inSync),
            List.of(C),
            LOG.lastPosition(),
            false));
  }

  @Test
  void oneReadableReplicaInSyncIsEnough() {
    assertThat(canReplace(new Found(B, LOG, false, false, false), A, B, D)).isTrue();
    assertThat(canReplace(new Found(B, LOG, false, false, false), B)).isTrue();
  }

  /** This replica may have intact data where the other one is damaged. */
  @Test
  void notIfThatOneIsDamagedOrHasLostEntries() {
    assertThat(canReplace(new Found(B, LOG, false, true, false), A, B)).isFalse();
    assertThat(canReplace(new Found(B, LOG.upTo(4), false, false, false), A, B)).isFalse();
  }

  @Test
  void anyOtherReplicaMustBeListedAndClosed() {
    assertThat(canReplace(new Found(C, LOG, false, false, false), A, B)).isFalse();
    assertThat(canReplace(new Found(D, LOG, true, false, false), A, B)).isFalse();
    assertThat(canReplace(new Found(C, LOG, true, false, false), A, B)).isTrue();
  }

  @Test
  void theLastReplicaInSyncStays() {
    assertThat(canReplace(new Found(C, LOG, true, false, false), A)).isFalse();
  }
}
