package dev.ringo.replication;

import static dev.ringo.replication.Scripts.A;
import static dev.ringo.replication.Scripts.B;
import static dev.ringo.replication.Scripts.C;
import static dev.ringo.replication.Scripts.epoch;
import static dev.ringo.replication.Scripts.first;
import static dev.ringo.replication.Scripts.frames;
import static dev.ringo.replication.Scripts.granted;
import static dev.ringo.replication.Scripts.log;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ringo.replication.Ownership.Phase;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class OwnershipTest extends OwnershipScript {

  @Test
  void itServesOnceItsBarrierIsOnEveryReplicaThatIsNotExcused() {
    ownership.start(Set.of(), true);
    ownership.onGranted(A, granted(5, log(), first(A, B, C)));
    assertThat(happened()).containsExactly("open A", "open B", "open C");

    ownership.onGranted(C, granted(5, log(), first(A, B, C)));
    assertThat(happened()).containsExactly("begin A at 0", "begin C at 0", "offer BARRIER 1 to 1");

    ownership.onMatched(A, 1, Capacity.ALL);
    ownership.onMatched(C, 1, Capacity.ALL);
    assertThat(happened()).isEmpty();
    excuse(B);
    assertThat(happened()).containsExactly("serving", "committed 1, by all 0");
  }

  @Test
  void aMajorityDoesNotElectBeforeARequiredReplicaHasGranted() {
    ownership.requireGrants(Set.of(B));
    ownership.start(Set.of(), true);
    ownership.onGranted(A, granted(5, log(), first(A, B, C)));
    ownership.onGranted(C, granted(5, log(), first(A, B, C)));
    assertThat(ownership.phase()).isEqualTo(Phase.CLAIMING);
    ownership.onGranted(B, granted(5, log(), first(A, B, C)));
    assertThat(ownership.phase()).isEqualTo(Phase.RECOVERING);
  }

  @Test
  void aMajorityIsNeededWhoeverIsExcused() {
    ownership.start(Set.of(), true);
    ownership.onGranted(A, granted(5, log(), first(A, B, C)));
    ownership.onGranted(C, granted(5, log(), first(A, B, C)));
    excuse(B, C);
    ownership.onMatched(A, 1, Capacity.ALL);
    assertThat(ownership.phase()).isEqualTo(Phase.RECOVERING);
    excuse(B);
    ownership.onMatched(C, 1, Capacity.ALL);
    assertThat(ownership.phase()).isEqualTo(Phase.SERVING);
  }

  @Test
  void aReplicaIsNeededIfThoseAheadOfItAreNoMajority() {
    serve();
    excuse();
    assertThat(ownership.isNeeded(C)).isFalse();
    excuse(B);
    assertThat(List.of(B, C)).filteredOn(ownership::isNeeded).containsExactly(C);
    excuse();
    ownership.onMatched(B, 1, Capacity.NONE);
    assertThat(List.of(B, C)).filteredOn(ownership::isNeeded).containsExactly(C);
    ownership.append(frames(2, 1), 1);
    ownership.onMatched(A, 2, Capacity.ALL);
    ownership.onMatched(B, 1, Capacity.ALL);
    assertThat(List.of(B, C)).filteredOn(ownership::isNeeded).containsExactly(B);
  }

  /**
   * Found by the simulation, seed 50001165: the dead replica had the entry, the live one did not.
   */
  @Test
  void earlierAcksOfAnUnreachableReplicaDoNotCount() {
    serve();
    excuse();
    ownership.append(frames(2, 1), 1);
    ownership.onMatched(A, 2, Capacity.ALL);
    ownership.onMatched(B, 2, Capacity.ALL);
    excuse(B, C);
    assertThat(ownership.committed()).isEqualTo(1);
    excuse(C);
    assertThat(ownership.committed()).isEqualTo(2);
  }

  /**
   * Found by the simulation, seed 121535973: the two replicas with the entry were isolated and
   * forgotten, and the third one was full.
   */
  @Test
  void acksOfUnreachableReplicasDoNotCountEvenIfNoneMayBeExcluded() {
    serve();
    excuse();
    ownership.append(frames(2, 1), 1);
    ownership.onMatched(A, 2, Capacity.ALL);
    ownership.onMatched(B, 2, Capacity.ALL);
    ownership.excuse(Set.of(A, B), Set.of(), replica -> false);
    ownership.onMatched(C, 1, Capacity.NONE);
    assertThat(ownership.committed()).isEqualTo(1);
  }

  @Test
  void aReplicaThatIsNoLongerExcusedIsAwaitedAgain() {
    serve();
    ownership.append(frames(2, 1), 1);
    excuse();
    ownership.onMatched(A, 2, Capacity.ALL);
    ownership.onMatched(B, 2, Capacity.ALL);
    assertThat(ownership.committed()).isEqualTo(1);
    ownership.onMatched(C, 2, Capacity.ALL);
    assertThat(ownership.committed()).isEqualTo(2);
  }

  @Test
  void aSlowReplicaIsWaitedForIfTheOthersInSyncAreNoMajority() {
    serve();
    assertThat(ownership.excuse(Set.of(), Set.of(C), replica -> true)).containsExactly(C);
    assertThat(ownership.excuse(Set.of(B), Set.of(C), replica -> true)).containsExactly(B);
    ownership.append(frames(2, 1), 1);
    ownership.onMatched(A, 2, Capacity.ALL);
    assertThat(ownership.committed()).isEqualTo(1);
    ownership.onMatched(C, 2, Capacity.ALL);
    assertThat(ownership.committed()).isEqualTo(2);
  }

  /**
   * Otherwise the owner would not notice when the replica is back, and could be without it in a
   * later network partition.
   */
  @Test
  void anOwnerIsNotSettledWhileAReplicaIsExcused() {
    serve();
    ownership.onMatched(C, 1, Capacity.ALL);
    assertThat(ownership.isSettled()).isFalse();
    excuse();
    assertThat(ownership.isSettled()).isTrue();
    ownership.append(frames(2, 1), 1);
    assertThat(ownership.isSettled()).isFalse();
  }

  @Test
  void aPossiblyIsolatedOwnerExcludesNoReplica() {
    serve();
    assertThat(ownership.excuse(Set.of(B), Set.of(C), replica -> false)).isEmpty();
    ownership.append(frames(2, 1), 1);
    ownership.onMatched(A, 2, Capacity.ALL);
    ownership.onMatched(B, 2, Capacity.ALL);
    assertThat(ownership.committed()).isEqualTo(1);
  }

  @Test
  void aReadIsConfirmedByEveryReplicaThatIsNotExcused() {
    serve();
    excuse();
    ownership.read();
    ownership.onConfirmed(A, 1);
    ownership.onConfirmed(B, 1);
    assertThat(happened()).doesNotContain("confirmed 1");
    excuse(C);
    assertThat(happened()).contains("confirmed 1");
  }

  @Test
  void anOwnerWhoseMajorityIsGoneClaimsAgain() {
    serve();
    ownership.markGone(C);
    assertThat(happened()).isEmpty();
    ownership.markGone(B);
    assertThat(happened()).containsExactly("lost to 5");
  }

  @Test
  void entriesOfOlderEpochsAreNotCommittedByCounting() {
    ownership.start(Set.of(), true);
    ownership.onGranted(A, granted(5, log(1, 2), first(A, B, C)));
    ownership.onGranted(B, granted(5, log(1, 2), first(A, B, C)));
    effects.clear();
    ownership.onMatched(A, 2, Capacity.ALL);
    ownership.onMatched(B, 2, Capacity.ALL);
    ownership.onMatched(C, 2, Capacity.ALL);
    assertThat(ownership.committed()).isZero();

    ownership.onMatched(A, 3, Capacity.ALL);
    ownership.onMatched(B, 3, Capacity.ALL);
    ownership.onMatched(C, 3, Capacity.ALL);
    assertThat(ownership.committed()).isEqualTo(3);
  }

  @Test
  void aHigherEpochEndsIt() {
    serve();
    ownership.onRefused(epoch(4));
    assertThat(happened()).isEmpty();
    ownership.onRefused(epoch(6));
    assertThat(happened()).containsExactly("lost to 6");
    assertThatThrownBy(() -> ownership.append(frames(2, 1), 1))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void aReadWaitsForARoundThatBeginsAfterIt() {
    serve();
    assertThat(ownership.read()).isEqualTo(1);
    assertThat(ownership.read()).isEqualTo(2);
    assertThat(happened()).containsExactly("confirm 1");
    ownership.onConfirmed(A, 1);
    ownership.onConfirmed(A, 1);
    assertThat(happened()).isEmpty();
    ownership.onConfirmed(B, 1);
    assertThat(happened()).containsExactly("confirmed 1", "confirm 2");
  }

  @Test
  void itReportsUncommittedBytesAndCapacity() {
    serve();
    byte[] bytes = frames(2, 2);
    assertThat(ownership.append(bytes, 2)).isEqualTo(2);
    assertThat(ownership.uncommittedBytes()).isEqualTo(bytes.length);
    excuse();
    ownership.onMatched(A, 3, Capacity.NONE);
    assertThat(ownership.hasCapacity()).isTrue();
    ownership.onMatched(B, 3, Capacity.NONE);
    assertThat(ownership.hasCapacity()).isFalse();
    excuse(C);
    assertThat(ownership.uncommittedBytes()).isZero();
    assertThat(ownership.holding(3)).containsExactly(A, B);
  }

  /** Puts that cannot be committed would use up the memory for the puts of all chunks. */
  @Test
  void anUnreachableReplicaDoesNotMakeUpForAFullOne() {
    serve();
    excuse(B, C);
    assertThat(ownership.hasCapacity()).as("no replica is full").isTrue();
    excuse(C);
    ownership.onMatched(B, 1, Capacity.NONE);
    assertThat(ownership.hasCapacity()).isFalse();
    excuse();
    assertThat(ownership.hasCapacity()).isTrue();
  }

  @Test
  void itWaitsForCapacityOnlyIfAReplicaHasTheEntryAndNoMajorityCanTakeIt() {
    serve();
    ownership.append(frames(2, 1), 1);
    ownership.onMatched(B, 1, Capacity.NONE);
    assertThat(ownership.waitsForCapacity()).as("no replica has the entry").isFalse();
    ownership.onMatched(A, 2, Capacity.ALL);
    assertThat(ownership.waitsForCapacity()).as("C is away").isTrue();
    excuse(A);
    assertThat(ownership.waitsForCapacity()).as("the replica with the entry is away").isFalse();
    excuse(C);
    ownership.onMatched(B, 1, Capacity.ALL);
    assertThat(ownership.waitsForCapacity()).as("B is only slow").isFalse();
  }

  @Test
  void aSealedChunkTakesNoMoreAndIsClosedOnceItsEndIsCommitted() {
    serve();
    happened();
    ownership.seal();
    ownership.seal();
    assertThat(happened()).containsExactly("offer SEAL 2 to 2");
    assertThat(ownership.isSealed()).isTrue();
    assertThatThrownBy(() -> ownership.append(frames(1, 1), 1))
        .isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(ownership::next).isInstanceOf(IllegalStateException.class);
    ownership.onMatched(A, 2, Capacity.ALL);
    ownership.onMatched(B, 2, Capacity.ALL);
    assertThat(ownership.isSealCommitted()).isTrue();
    happened();
    ownership.next();
    ownership.next();
    assertThat(happened()).containsExactly("offer NEXT 3 to 3");
    assertThat(ownership.isClosed()).isFalse();
    ownership.onMatched(A, 3, Capacity.ALL);
    ownership.onMatched(B, 3, Capacity.ALL);
    assertThat(ownership.isClosed()).isTrue();
  }

  @Test
  void theNextOwnerFindsTheChunkEnded() {
    ownership.start(Set.of(), true);
    ChunkEnd end = new ChunkEnd(1, 2);
    ownership.onGranted(A, new Protocol.Granted(epoch(5), 0, log(1, 1), first(A, B, C), 0, end));
    ownership.onGranted(B, granted(5, log(1), first(A, B, C)));
    ownership.onMatched(A, 3, Capacity.ALL);
    ownership.onMatched(B, 3, Capacity.ALL);
    excuse(C);
    assertThat(ownership.phase()).isEqualTo(Phase.SERVING);
    assertThat(ownership.hasNext()).isTrue();
    assertThat(ownership.isClosed()).isTrue();
  }
}
