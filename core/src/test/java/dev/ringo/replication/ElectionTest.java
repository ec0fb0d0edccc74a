package dev.ringo.replication;

import static dev.ringo.replication.Scripts.A;
import static dev.ringo.replication.Scripts.B;
import static dev.ringo.replication.Scripts.C;
import static dev.ringo.replication.Scripts.D;
import static dev.ringo.replication.Scripts.epoch;
import static dev.ringo.replication.Scripts.first;
import static dev.ringo.replication.Scripts.granted;
import static dev.ringo.replication.Scripts.listed;
import static dev.ringo.replication.Scripts.log;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replication.Ownership.Phase;
import dev.ringo.replication.Quorum.Source;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The choice of the log that a new owner continues. */
final class ElectionTest extends OwnershipScript {

  @Test
  void ifTheMajorityIsGoneItContinuesFromAllThatIsLeft() {
    ownership.start(Set.of(), true);
    ownership.onGranted(B, granted(5, log(1, 1), first(A, B, C)));
    ownership.markGone(A);
    assertThat(ownership.phase()).isEqualTo(Phase.CLAIMING);

    ownership.markGone(C);
    assertThat(ownership.phase()).isEqualTo(Phase.RECOVERING);
    assertThat(ownership.replicas().members()).containsExactly(B);
    assertThat(ownership.replicaSetAt().forced()).isEqualTo(Scripts.at(5, 3));
    ownership.onMatched(B, 3, Capacity.ALL);
    assertThat(ownership.phase()).isEqualTo(Phase.SERVING);
  }

  @Test
  void aSurvivorThatHasNotGrantedYetIsWaitedFor() {
    Ownership five = owner(first(A, B, C, D, Scripts.replica(5)));
    five.start(Set.of(), true);
    five.onGranted(B, granted(5, log(1), first(A, B, C, D, Scripts.replica(5))));
    five.markGone(A);
    five.markGone(C);
    five.markGone(Scripts.replica(5));
    assertThat(five.phase()).isEqualTo(Phase.CLAIMING);
    five.onGranted(D, granted(5, log(1, 1), first(A, B, C, D, Scripts.replica(5))));
    assertThat(five.log().last()).isEqualTo(3);
    assertThat(five.replicas().members()).containsExactly(B, D);
  }

  @Test
  void laterReplicaSetsRecordAForcedRecovery() {
    ownership.start(Set.of(), true);
    ReplicaSetAt recovered =
        new ReplicaSetAt(Scripts.at(3, 2), new ReplicaSet(List.of(A, B)), Scripts.at(3, 2));
    ownership.onGranted(A, granted(5, log(1, 3), recovered));
    ownership.onGranted(B, granted(5, log(1, 3), recovered));
    assertThat(ownership.replicaSetAt().forced()).isEqualTo(Scripts.at(3, 2));
  }

  private static Protocol.Granted continuedAlone(EpochRuns log, long forced, ReplicaId... members) {
    LogPosition barrier = log.positionAt(forced);
    return granted(5, log, new ReplicaSetAt(barrier, new ReplicaSet(List.of(members)), barrier));
  }

  @Test
  void aForciblyRecoveredReplicaDoesNotVoteForALogWithoutTheRecovery() {
    ownership.start(Set.of(), true);
    ownership.onGranted(A, granted(5, log(1, 1, 3, 3), first(A, B, C)));
    ownership.onGranted(B, continuedAlone(log(1, 1, 2), 3, B));
    assertThat(ownership.log()).isEqualTo(log(1, 1, 2, 5));
    assertThat(ownership.replicas().members()).containsExactly(B);
    assertThat(happened()).doesNotContain("begin A at 3");
  }

  @Test
  void aReplicaThatContinuedAloneIsNotTruncatedForAnotherLog() {
    ownership.start(Set.of(), true);
    ownership.onGranted(A, granted(5, log(1, 3), first(A, B, C)));
    ownership.onGranted(B, granted(5, log(1, 3), first(A, B, C)));
    ownership.onGranted(C, continuedAlone(log(1, 2, 2), 2, C));
    assertThat(happened()).doesNotContain("begin C at 2").contains("begin A at 2", "begin B at 2");
    assertThat(ownership.isGone(C)).isTrue();
    ownership.onMatched(A, 3, Capacity.ALL);
    ownership.onMatched(B, 3, Capacity.ALL);
    assertThat(ownership.phase()).isEqualTo(Phase.SERVING);
    assertThat(ownership.changeReplicaSet(ownership.replicas().without(C))).isTrue();
    ownership.onMatched(A, 4, Capacity.ALL);
    ownership.onMatched(B, 4, Capacity.ALL);
    assertThat(happened()).contains("close C", "drop C");
  }

  @Test
  void aSurvivorOfAnEarlierForcedRecoveryIsPreferred() {
    ownership.start(Set.of(), true);
    ownership.onGranted(A, granted(5, log(1, 1, 4), first(A, B, C)));
    ownership.onGranted(B, continuedAlone(log(1, 1, 2), 3, B, D));
    ownership.markGone(C);
    ownership.markGone(D);
    assertThat(ownership.log()).isEqualTo(log(1, 1, 2, 5));
    assertThat(ownership.replicas().members()).containsExactly(B);
  }

  /** Its owner may have moved the replica to a node that had none when the nodes were asked. */
  @Test
  void aReplicaGoneSinceTheSurveyPreventsForcedRecovery() {
    ownership.start(Set.of(A, B), true);
    ownership.onGranted(A, granted(5, log(), first(A, B, C)));
    ownership.markGone(C);
    assertThat(ownership.needsForce()).isFalse();
    ownership.markGone(B);
    assertThat(ownership.phase()).isEqualTo(Phase.CLAIMING);
    assertThat(ownership.needsForce()).isTrue();
  }

  /**
   * A and B returned after they had been forgotten, continued with D, and are now lost permanently.
   */
  @Test
  void aReplicaThatLacksAForcedRecoveryAndContinuedLaterIsNotTruncated() {
    Ownership of = owner(first(A, B, C, D));
    of.start(Set.of(), true);
    of.onGranted(C, continuedAlone(log(1, 1, 2), 3, C, D));
    of.onGranted(D, granted(5, log(1, 1, 4, 4), first(A, B, D)));
    of.markGone(A);
    of.markGone(B);
    assertThat(of.phase()).isEqualTo(Phase.RECOVERING);
    assertThat(of.replicas().members()).containsExactly(C);
    assertThat(happened()).contains("begin C at 3").doesNotContain("begin D at 3");
  }

  @Test
  void replicasWithLaterCommitsAreElectedWithoutTheForcedRecovery() {
    Ownership of = owner(listed(4, 4, A, B));
    of.start(Set.of(C), true);
    for (ReplicaId replica : List.of(A, B)) {
      EpochRuns later = log(1, 1, 4, 4);
      ReplicaSetAt list = listed(4, 4, A, B);
      of.onGranted(replica, new Protocol.Granted(epoch(5), 0, later, list, 4, ChunkEnd.NONE));
    }
    of.onGranted(C, continuedAlone(log(1, 1, 2), 3, C));
    assertThat(of.log()).isEqualTo(log(1, 1, 4, 4, 5));
    assertThat(of.replicas().members()).containsExactly(A, B);
  }

  @Test
  void aForcedRecoveryThatIsInNoLogIsIgnored() {
    Ownership of =
        owner(new ReplicaSetAt(Scripts.at(2, 4), new ReplicaSet(List.of(C, D)), Scripts.at(2, 3)));
    of.start(Set.of(A, B), true);
    of.onGranted(A, granted(5, log(1, 1), first(A, B, C)));
    of.onGranted(B, granted(5, log(1, 1), first(A, B, C)));
    assertThat(of.phase()).isEqualTo(Phase.CLAIMING);
    of.markGone(C);
    of.markGone(D);
    assertThat(of.log()).isEqualTo(log(1, 1, 5));
    assertThat(of.replicas().members()).containsExactly(A, B);
  }

  @Test
  void anOwnerThatKnowsWhoContinuedAloneWaitsForIt() {
    Ownership informed =
        owner(new ReplicaSetAt(Scripts.at(2, 3), new ReplicaSet(List.of(C)), Scripts.at(2, 3)));
    informed.start(Set.of(A, B), true);
    informed.onGranted(A, granted(5, log(1, 1), first(A, B, C)));
    informed.onGranted(B, granted(5, log(1, 1), first(A, B, C)));
    assertThat(informed.phase()).isEqualTo(Phase.CLAIMING);
    informed.onGranted(C, continuedAlone(log(1, 1, 2), 3, C));
    assertThat(informed.log()).isEqualTo(log(1, 1, 2, 5));
  }

  /**
   * Each letter is a replica. The first part created the table in epoch 1, the second in epoch 2.
   */
  @ParameterizedTest
  @CsvSource({"A,BC,ABC,2", "A,BC,BCA,2", "BC,A,ABC,2", "BC,A,BCA,2", "A,B,AB,2", "A,B,BA,2"})
  void theNewerReplicaSetOfATableCreatedTwiceWinsInAnyOrder(
      String one, String two, String order, int winner) {
    ChunkInfo table = ChunkInfo.ofTable(Scripts.INFO.domain(), 0, 2, 4);
    ReplicaSetAt older = listed(1, 1, named(one));
    ReplicaSetAt newer = listed(2, 1, named(two));
    Survey survey = new Survey(List.of(named(order)));
    for (ReplicaId replica : named(order)) {
      ReplicaSetAt list = older.replicas().contains(replica) ? older : newer;
      Survey.Found found = new Survey.Found(table, list, list.position().epoch());
      survey.onReply(replica, new Survey.Answer(replica, Optional.of(found), Epoch.NONE));
    }
    Ownership next = owner(survey.found().orElseThrow().replicaSet());
    next.start(survey.holders(), false);
    for (ReplicaId replica : named(order)) {
      if (next.tracked().contains(replica)) {
        boolean isOlder = older.replicas().contains(replica);
        next.onGranted(
            replica, granted(5, isOlder ? log(1, 1) : log(2, 2), isOlder ? older : newer));
      }
    }
    assertThat(next.log()).isEqualTo(log(winner, winner, 5));
  }

  private static ReplicaId[] named(String letters) {
    return letters.chars().mapToObj(at -> Scripts.replica(at - 'A' + 1)).toArray(ReplicaId[]::new);
  }

  @Test
  void theNewestLogOfAMajorityIsTheReference() {
    ownership.start(Set.of(), true);
    ownership.onGranted(A, granted(5, log(1, 1, 1), first(A, B, C)));
    ownership.onGranted(B, granted(5, log(1, 2), first(A, B, C)));

    assertThat(ownership.log()).isEqualTo(log(1, 2, 5));
  }

  @Test
  void aLogThatKnowsANewerReplicaSetNeedsTheMajorityOfThatReplicaSet() {
    ownership.start(Set.of(), true);
    ownership.onGranted(A, granted(5, log(1, 2), listed(2, 2, A, B, C, D)));
    effects.clear();
    ownership.onGranted(B, granted(5, log(1), first(A, B, C)));
    assertThat(ownership.phase()).isEqualTo(Phase.CLAIMING);

    ownership.onGranted(D, granted(5, log(1), first(A, B, C)));
    assertThat(ownership.replicas().members()).containsExactly(A, B, C, D);
    assertThat(ownership.log()).isEqualTo(log(1, 2, 5));
  }

  @Test
  void aReplicaOfANewerReplicaSetIsClaimedAsWell() {
    ownership.start(Set.of(), true);
    effects.clear();
    ownership.onGranted(A, granted(5, log(1, 2), listed(2, 2, A, B, D)));
    assertThat(happened()).contains("open D");
  }

  /** Found by the simulation, seed 1226: the replica with the newest entries had been removed. */
  @Test
  void aReferenceOutsideItsOwnReplicaSetIsReplicatedToTheOthers() {
    Ownership next = owner(listed(2, 3, B));
    next.start(Set.of(), true);
    next.onGranted(B, granted(5, log(1, 1), first(A, B)));
    assertThat(happened()).containsExactly("open B", "open A");
    next.onGranted(A, granted(5, log(1, 1, 2), listed(2, 3, B)));
    assertThat(happened()).contains("begin A at 3", "begin B at 3").doesNotContain("close A");

    next.onMatched(A, 3, Capacity.ALL);
    next.onMatched(B, 2, Capacity.ALL);
    assertThat(next.source(B, 3)).contains(new Source(A, 3));
    next.onMatched(B, 4, Capacity.ALL);
    assertThat(happened()).contains("serving", "close A");
  }
}
