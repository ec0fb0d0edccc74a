package dev.ringo.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replication.Copies;
import dev.ringo.replication.CopiesAt;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.LogPosition;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.RingPosition;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The conditions under which an unreadable copy may be given up. */
final class QuarantineTest {

  private static final ReplicaId A = replica(1);
  private static final ReplicaId B = replica(2);
  private static final ReplicaId C = replica(3);
  private static final ReplicaId D = replica(4);
  private static final CopiesAt COPIES = list(1, A, B, C);

  private final OtherCopies otherCopies = new OtherCopies(A, COPIES);

  private static ReplicaId replica(long node) {
    return new ReplicaId(new NodeId(new RingPosition(node, 0)), 1, 1);
  }

  private static CopiesAt list(long epoch, ReplicaId... members) {
    return CopiesAt.first(new Epoch(epoch, 1), new Copies(List.of(members)));
  }

  @Test
  void onlyIfAllOthersCanBeRead() {
    assertThat(otherCopies.others()).containsExactlyInAnyOrder(B, C);
    otherCopies.answered(B, COPIES, 0);
    assertThat(otherCopies.haveAll(none -> false)).isFalse();
    otherCopies.answered(C, COPIES, 0);
    assertThat(otherCopies.haveAll(none -> false)).isTrue();
    otherCopies.forget();
    assertThat(otherCopies.haveAll(none -> false)).isFalse();
  }

  /** This copy may have intact data where the other one is damaged. */
  @Test
  void notWhileAnotherOneIsDamaged() {
    otherCopies.answered(B, COPIES, 0);
    otherCopies.answered(C, COPIES, 2);
    assertThat(otherCopies.haveAll(none -> false)).isFalse();
    otherCopies.answered(C, COPIES, 0);
    assertThat(otherCopies.haveAll(none -> false)).isTrue();
  }

  @Test
  void thoseOfTheNewestListCount() {
    otherCopies.answered(B, list(2, A, B, D), 0);
    otherCopies.answered(C, COPIES, 0);
    assertThat(otherCopies.haveAll(none -> false)).isFalse();
    assertThat(otherCopies.others()).containsExactlyInAnyOrder(B, D);
    otherCopies.answered(D, COPIES, 0);
    assertThat(otherCopies.haveAll(none -> false)).isTrue();
  }

  @Test
  void aCopyThatWasGivenUpInAForcedRecoveryMayHaveEntriesOfItsOwn() {
    otherCopies.answered(B, list(2, B, C, D), 0);
    assertThat(otherCopies.wentOnWithoutIt()).as("it was only replaced").isFalse();
    LogPosition barrier = new LogPosition(new Epoch(3, 1), 9);
    otherCopies.answered(B, new CopiesAt(barrier, new Copies(List.of(B)), barrier), 0);
    assertThat(otherCopies.wentOnWithoutIt()).isTrue();
    LogPosition later = new LogPosition(new Epoch(3, 1), 12);
    otherCopies.answered(B, new CopiesAt(later, new Copies(List.of(A, B)), barrier), 0);
    assertThat(otherCopies.wentOnWithoutIt()).as("it has handed them in").isFalse();
  }

  /** Otherwise no copy would ever answer for the chunk, although one has all of it. */
  @Test
  void whatIsGoneForGoodIsNotWaitedFor() {
    assertThat(otherCopies.haveAll(all -> true)).isFalse();
    otherCopies.answered(C, COPIES, 0);
    assertThat(otherCopies.haveAll(C::equals)).isFalse();
    assertThat(otherCopies.haveAll(B::equals)).isTrue();
    otherCopies.answered(B, COPIES, 1);
    assertThat(otherCopies.haveAll(B::equals)).isFalse();
  }
}
