package dev.ringo.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replication.Epoch;
import dev.ringo.replication.LogPosition;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaSet;
import dev.ringo.replication.ReplicaSetAt;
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
  private static final ReplicaSetAt REPLICAS = list(1, A, B, C);

  private final OtherReplicas otherReplicas = new OtherReplicas(A, REPLICAS);

  private static ReplicaId replica(long node) {
    return new ReplicaId(new NodeId(new RingPosition(node, 0)), 1, 1);
  }

  private static ReplicaSetAt list(long epoch, ReplicaId... members) {
    return ReplicaSetAt.first(new Epoch(epoch, 1), new ReplicaSet(List.of(members)));
  }

  @Test
  void onlyIfAllOthersCanBeRead() {
    assertThat(otherReplicas.others()).containsExactlyInAnyOrder(B, C);
    otherReplicas.onReply(B, REPLICAS, 0);
    assertThat(otherReplicas.haveAll(none -> false)).isFalse();
    otherReplicas.onReply(C, REPLICAS, 0);
    assertThat(otherReplicas.haveAll(none -> false)).isTrue();
    otherReplicas.clearReplies();
    assertThat(otherReplicas.haveAll(none -> false)).isFalse();
  }

  /** This replica may have intact data where the other one is damaged. */
  @Test
  void notWhileAnotherOneIsDamaged() {
    otherReplicas.onReply(B, REPLICAS, 0);
    otherReplicas.onReply(C, REPLICAS, 2);
    assertThat(otherReplicas.haveAll(none -> false)).isFalse();
    otherReplicas.onReply(C, REPLICAS, 0);
    assertThat(otherReplicas.haveAll(none -> false)).isTrue();
  }

  @Test
  void thoseOfTheNewestReplicaSetCount() {
    otherReplicas.onReply(B, list(2, A, B, D), 0);
    otherReplicas.onReply(C, REPLICAS, 0);
    assertThat(otherReplicas.haveAll(none -> false)).isFalse();
    assertThat(otherReplicas.others()).containsExactlyInAnyOrder(B, D);
    otherReplicas.onReply(D, REPLICAS, 0);
    assertThat(otherReplicas.haveAll(none -> false)).isTrue();
  }

  @Test
  void aReplicaThatWasForgottenInAForcedRecoveryMayHaveEntriesOfItsOwn() {
    otherReplicas.onReply(B, list(2, B, C, D), 0);
    assertThat(otherReplicas.wasExcludedByForcedRecovery()).as("it was only replaced").isFalse();
    LogPosition barrier = new LogPosition(new Epoch(3, 1), 9);
    otherReplicas.onReply(B, new ReplicaSetAt(barrier, new ReplicaSet(List.of(B)), barrier), 0);
    assertThat(otherReplicas.wasExcludedByForcedRecovery()).isTrue();
    LogPosition later = new LogPosition(new Epoch(3, 1), 12);
    otherReplicas.onReply(B, new ReplicaSetAt(later, new ReplicaSet(List.of(A, B)), barrier), 0);
    assertThat(otherReplicas.wasExcludedByForcedRecovery()).as("it has handed them in").isFalse();
  }

  /** Otherwise no replica would ever answer for the chunk, although one has all of it. */
  @Test
  void lostReplicasAreNotAwaited() {
    assertThat(otherReplicas.haveAll(all -> true)).isFalse();
    otherReplicas.onReply(C, REPLICAS, 0);
    assertThat(otherReplicas.haveAll(C::equals)).isFalse();
    assertThat(otherReplicas.haveAll(B::equals)).isTrue();
    otherReplicas.onReply(B, REPLICAS, 1);
    assertThat(otherReplicas.haveAll(B::equals)).isFalse();
  }
}
