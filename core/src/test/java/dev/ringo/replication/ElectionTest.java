package dev.ringo.replication;

import static dev.ringo.replication.Scripts.A;
import static dev.ringo.replication.Scripts.B;
import static dev.ringo.replication.Scripts.C;
import static dev.ringo.replication.Scripts.at;
import static dev.ringo.replication.Scripts.epoch;
import static dev.ringo.replication.Scripts.granted;
import static dev.ringo.replication.Scripts.log;
import static dev.ringo.replication.Scripts.state;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ElectionTest extends OwnershipScript {
  private void grant(ReplicaId replica, int... epochs) {
    ownership.onGranted(replica, granted(5, log(epochs)));
  }

  private void assertIsNotElected() {
    ownership.elect(any -> false);
    assertThat(ownership.phase()).isEqualTo(Ownership.Phase.CLAIMING);
  }

  @Test
  void theNewerOfTwoInSyncLogsIsAdopted() {
    grant(A, 1, 1, 1);
    grant(B, 1, 2);

    assertThat(ownership.log()).isEqualTo(log(1, 2, 5));
  }

  @Test
  void oneInSyncReplicaIsEnoughOnceNoOtherIsAwaited() {
    grant(A, 1);
    assertThat(ownership.hasLog()).isFalse();

    ownership.elect(any -> false);
    assertThat(ownership.log()).isEqualTo(log(1, 5));
  }

  @Test
  void aMajorityThatIsOutOfSyncIsNotElected() {
    ownership = owner(state(at(1, 1), C));
    grant(A, 1);
    grant(B, 1);

    assertIsNotElected();
    assertThat(ownership.election().isBlocked(any -> false)).isFalse();
    assertThat(ownership.election().isBlocked(C::equals)).isTrue();
  }

  @Test
  void aReplicaWithoutTheRecordedPositionIsNeitherElectedNorRefilled() {
    ownership = owner(state(at(1, 2), A, B));
    grant(A, 1);
    assertIsNotElected();

    grant(B, 1, 1);
    assertThat(happened()).containsExactly("begin B at 2", "offer BARRIER 3 to 3");
  }

  @Test
  void committedEntriesThatTheElectedLogLacksAreNotTruncated() {
    grant(A, 1);
    grant(B, 1);
    effects.clear();

    ownership.onGranted(C, new Protocol.Granted(epoch(5), 0, log(1, 1), 2, ChunkEnd.NONE));

    assertThat(happened()).isEmpty();
  }

  @Test
  void anyClosedReplicaServesAloneWithoutABarrier() {
    ownership = owner(state(at(1, 1), B, C));

    ownership.onGranted(A, new Protocol.Granted(epoch(5), 0, log(1, 1, 1), 3, new ChunkEnd(2, 3)));
    match(3, A);

    assertThat(happened()).containsExactly("begin A at 3", "serving", "committed 3, by all 0");
    assertThat(ownership.read()).isZero();
  }

  @Test
  void anUncleanElectionWaitsForAllReplicas() {
    ownership = owner(state(at(3, 9)).acceptingLoss());
    grant(A, 1);
    grant(B, 1);
    assertIsNotElected();

    grant(C, 1, 2);
    assertThat(ownership.log().holds(at(2, 2))).isTrue();
  }
}
