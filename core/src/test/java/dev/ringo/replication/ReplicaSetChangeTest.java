package dev.ringo.replication;

import static dev.ringo.replication.Scripts.A;
import static dev.ringo.replication.Scripts.B;
import static dev.ringo.replication.Scripts.C;
import static dev.ringo.replication.Scripts.D;
import static dev.ringo.replication.Scripts.frames;
import static dev.ringo.replication.Scripts.granted;
import static dev.ringo.replication.Scripts.log;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replication.ReplicaTracker.Source;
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
    ownership.onGranted(D, granted(5, log()));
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

  @Test
  void aReplicaIsAwaitedAndKeptUntilItsRemovalIsRecorded() {
    serveWith(A, B, C);
    ownership.change(List.of(A, B), List.of(C));
    match(append(), A, B);
    ownership.read();
    ownership.onConfirmed(A, 1);
    ownership.onConfirmed(B, 1);
    assertThat(happened()).containsExactly("propose [A, B]", "offer DATA 2 to 2", "confirm 1");
    assertThat(ownership.change(List.of(A), List.of())).as("a second change").isFalse();

    decide();
    assertThat(happened())
        .containsExactly("close C", "drop C", "committed 2, by all 2", "confirmed 1");
  }

  @Test
  void aReplicaIsAdmittedWithAllCommittedEntriesAndAwaitedAtOnce() {
    serve();
    assertThat(ownership.change(List.of(A, B, C), List.of())).isFalse();
    match(1, C);
    assertThat(ownership.change(List.of(A, B, C), List.of())).isTrue();

    match(append(), A, B);
    assertThat(ownership.committed()).isEqualTo(1);
    match(2, C);
    assertThat(ownership.committed()).isEqualTo(2);
  }

  @Test
  void aLearnerJoinsTheReadRoundInFlight() {
    serve();
    ownership.read();
    effects.clear();

    ownership.addLearner(D);

    assertThat(happened()).contains("confirm 1");
  }
}
