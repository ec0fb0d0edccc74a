package dev.ringo.replication;

import static dev.ringo.replication.Scripts.A;
import static dev.ringo.replication.Scripts.B;
import static dev.ringo.replication.Scripts.C;
import static dev.ringo.replication.Scripts.D;
import static dev.ringo.replication.Scripts.first;
import static dev.ringo.replication.Scripts.frames;
import static dev.ringo.replication.Scripts.granted;
import static dev.ringo.replication.Scripts.log;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replication.Quorum.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Changes of the replica set while a chunk is owned. */
final class ReplicaSetChangeTest extends OwnershipScript {

  @Test
  void anUnneededLearnerIsClosed() {
    serve();
    ownership.addLearner(D);
    ownership.onGranted(D, granted(5, log(), first(A, B, C)));
    ownership.onMatched(D, 1, Capacity.ALL);
    assertThat(ownership.learners()).containsExactly(Map.entry(D, 1L));
    ownership.dropLearner(D);
    assertThat(happened())
        .containsExactly("open D", "committed 1, by all 0", "begin D at 1", "close D", "drop D");
    assertThat(ownership.learners()).isEmpty();
  }

  @Test
  void aLearnerDoesNotCount() {
    serve();
    ownership.addLearner(D);
    ownership.append(frames(2, 1), 1);
    ownership.onMatched(A, 2, Capacity.ALL);
    ownership.onMatched(D, 2, Capacity.ALL);
    assertThat(ownership.committed()).isEqualTo(1);
    ownership.onMatched(B, 2, Capacity.ALL);
    assertThat(ownership.committed()).isEqualTo(2);
  }

  @Test
  void replicasChangeByOneAndOnlyAfterTheChangeBeforeIsCommitted() {
    serve();
    excuse(D);
    assertThat(ownership.changeReplicaSet(new ReplicaSet(List.of(A, D)))).isFalse();
    assertThat(ownership.changeReplicaSet(new ReplicaSet(List.of(A, B, C, D)))).isTrue();
    assertThat(happened()).containsExactly("open D", "offer REPLICA_SET 2 to 2");
    assertThat(ownership.changeReplicaSet(new ReplicaSet(List.of(A, B, D)))).isFalse();

    ownership.onMatched(A, 2, Capacity.ALL);
    ownership.onMatched(B, 2, Capacity.ALL);
    assertThat(ownership.committed()).isEqualTo(1);
    ownership.onMatched(C, 2, Capacity.ALL);
    assertThat(ownership.changeReplicaSet(new ReplicaSet(List.of(A, B, D)))).isTrue();
  }

  /** Found by the simulation, seed 30008170: the owner was isolated while it removed a replica. */
  @Test
  void aRemovedReplicaMustStoreItsRemovalUnlessExcused() {
    serve();
    excuse();
    ownership.changeReplicaSet(new ReplicaSet(List.of(A, B)));
    ownership.onMatched(A, 2, Capacity.ALL);
    ownership.onMatched(B, 2, Capacity.ALL);
    assertThat(ownership.committed()).isEqualTo(1);
    ownership.onMatched(C, 2, Capacity.ALL);
    assertThat(ownership.committed()).isEqualTo(2);
  }

  @Test
  void aRemovedReplicaReceivesAppendsUntilItsRemovalIsCommitted() {
    serve();
    ownership.changeReplicaSet(new ReplicaSet(List.of(A, B)));
    ownership.onMatched(A, 2, Capacity.ALL);
    assertThat(happened()).doesNotContain("close C");
    ownership.onMatched(B, 2, Capacity.ALL);
    assertThat(happened()).contains("close C");
  }

  /** Found by the simulation, seed 1214: reads waited for ever. */
  @Test
  void aNewMemberJoinsTheReadRoundInFlight() {
    serve();
    ownership.addLearner(D);
    ownership.read();
    ownership.onConfirmed(A, 1);
    effects.clear();
    ownership.changeReplicaSet(new ReplicaSet(List.of(A, B, C, D)));
    assertThat(happened()).contains("confirm 1");
  }

  /** Found by the simulation: the last replies arrived while a larger replica set was in force. */
  @Test
  void aSmallerReplicaSetMayConfirmTheRoundInFlight() {
    serve();
    excuse(D);
    ownership.changeReplicaSet(new ReplicaSet(List.of(A, B, C, D)));
    ownership.onMatched(A, 2, Capacity.ALL);
    ownership.onMatched(B, 2, Capacity.ALL);
    ownership.onMatched(C, 2, Capacity.ALL);
    excuse(C, D);
    ownership.read();
    ownership.onConfirmed(A, 1);
    ownership.onConfirmed(B, 1);
    effects.clear();
    ownership.changeReplicaSet(new ReplicaSet(List.of(A, B, C)));
    assertThat(happened()).contains("confirmed 1");
  }

  /**
   * Found by the simulation, seed 20034028: one of two replicas was always sent to a lost source.
   */
  @Test
  void replicasThatFetchInTurnAllGetToAskEverySource() {
    serve();
    ownership.addLearner(D);
    List<Optional<Source>> forC = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      forC.add(ownership.source(C, 1));
      ownership.source(D, 1);
    }
    assertThat(forC)
        .containsExactlyInAnyOrder(Optional.of(new Source(A, 1)), Optional.of(new Source(B, 1)));
  }

  /** Found by the simulation, seed 33550: a replica always asked one source, which was gone. */
  @Test
  void aReplicaThatFetchesIsSentToAnotherOneEachTime() {
    serve();
    ownership.addLearner(D);
    List<Optional<Source>> named = List.of(ownership.source(D, 1), ownership.source(D, 1));
    assertThat(named)
        .containsExactlyInAnyOrder(Optional.of(new Source(A, 1)), Optional.of(new Source(B, 1)));
    assertThat(ownership.source(D, 2)).isEmpty();
  }
}
