package dev.ringo.replication;

import static dev.ringo.replication.Scripts.A;
import static dev.ringo.replication.Scripts.B;
import static dev.ringo.replication.Scripts.C;
import static dev.ringo.replication.Scripts.epoch;
import static dev.ringo.replication.Scripts.frames;
import static dev.ringo.replication.Scripts.granted;
import static dev.ringo.replication.Scripts.log;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ringo.replication.Ownership.Phase;
import java.util.List;
import org.junit.jupiter.api.Test;

final class OwnershipTest extends OwnershipScript {

  @Test
  void itServesOnceItsBarrierIsOnEveryInSyncReplica() {
    ownership.start();
    ownership.onGranted(A, granted(5, log()));
    assertThat(happened()).containsExactly("open A", "open B", "open C");

    ownership.onGranted(C, granted(5, log()));
    assertThat(happened()).containsExactly("begin A at 0", "begin C at 0", "offer BARRIER 1 to 1");

    ownership.onMatched(A, 1, Capacity.ALL);
    ownership.onMatched(C, 1, Capacity.ALL);
    assertThat(happened()).isEmpty();
    match(1, B);
    assertThat(happened()).containsExactly("serving", "committed 1, by all 1");
  }

  @Test
  void anOwnerIsNotSettledWhileAReplicaIsOutOfSync() {
    serve();
    ownership.onMatched(C, 1, Capacity.ALL);
    assertThat(ownership.isSettled()).isFalse();
    ownership.change(List.of(A, B, C), List.of());
    decide();
    assertThat(ownership.isSettled()).isTrue();
    ownership.append(frames(2, 1), 1);
    assertThat(ownership.isSettled()).isFalse();
  }

  @Test
  void entriesOfOlderEpochsAreNotCommittedByCounting() {
    ownership.start();
    ownership.onGranted(A, granted(5, log(1, 2)));
    ownership.onGranted(B, granted(5, log(1, 2)));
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
  void aReplicaThatGrantsAgainWithoutItsLogIsGone() {
    ownership.onGranted(A, granted(5, log(1, 2)));
    ownership.onGranted(B, granted(5, log()));
    ownership.onGranted(A, granted(5, log()));
    assertThat(ownership.tracker.of(A).isGone).isTrue();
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

    ownership.onMatched(A, 3, Capacity.NONE);
    assertThat(ownership.hasCapacity()).isTrue();
    ownership.onMatched(B, 3, Capacity.NONE);
    assertThat(ownership.hasCapacity()).isFalse();

    assertThat(ownership.uncommittedBytes()).isZero();
    assertThat(ownership.holding(3)).containsExactly(A, B);
  }

  @Test
  void itWaitsForCapacityOnlyIfAReplicaHasTheEntryAndAnInSyncOneIsFull() {
    serve();
    ownership.append(frames(2, 1), 1);
    ownership.onMatched(B, 1, Capacity.NONE);
    assertThat(ownership.waitsForCapacity()).as("no replica has the entry").isFalse();
    ownership.onMatched(A, 2, Capacity.ALL);
    assertThat(ownership.waitsForCapacity()).as("B is full").isTrue();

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
    ownership.start();
    ChunkEnd end = new ChunkEnd(1, 2);
    ownership.onGranted(A, new Protocol.Granted(epoch(5), 0, log(1, 1), 0, end));
    ownership.onGranted(B, granted(5, log(1)));
    match(2, A, B);
    assertThat(ownership.isClosed()).isFalse();
    match(2, C);
    assertThat(ownership.phase()).isEqualTo(Phase.SERVING);
    assertThat(ownership.hasNext()).isTrue();
    assertThat(ownership.isClosed()).isTrue();
  }

  /** Puts that cannot be committed would use up the memory for the puts of all chunks. */
  @Test
  void anUnreachableReplicaDoesNotMakeUpForAFullOne() {
    serve();
    ownership.onMatched(B, 1, Capacity.NONE);
    assertThat(ownership.hasCapacity()).isTrue();

    ownership.tracker.of(C).isUnreachable = true;
    assertThat(ownership.hasCapacity()).isFalse();
  }

  @Test
  void anOutOfSyncReplicaIsNeededIfTheOthersWithRoomAreNoMajority() {
    serve();
    assertThat(ownership.isNeeded(C)).isFalse();

    ownership.onMatched(B, 1, Capacity.NONE);
    assertThat(ownership.isNeeded(C)).isTrue();
  }

  @Test
  void aStuckReplicaKeepsOnlyABoundedNumberOfTombstones() {
    serve();
    match(1, C);
    ownership.append(frames(2, 1), 100);
    match(101, A, B);
    assertThat(ownership.heldByTracked()).isEqualTo(1);

    ownership.append(frames(102, 1), 1_000_000);
    match(1_000_101, A, B);
    assertThat(ownership.heldByTracked()).isEqualTo(1_000_101 - Ownership.MAX_TOMBSTONE_LAG);

    match(50, C);
    assertThat(ownership.heldByTracked()).as("while it catches up").isEqualTo(50);
  }
}
