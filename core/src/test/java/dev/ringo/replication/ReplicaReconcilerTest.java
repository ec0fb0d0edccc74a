package dev.ringo.replication;

import static dev.ringo.replication.Scripts.A;
import static dev.ringo.replication.Scripts.B;
import static dev.ringo.replication.Scripts.C;
import static dev.ringo.replication.Scripts.first;
import static dev.ringo.replication.Scripts.frames;
import static dev.ringo.replication.Scripts.granted;
import static dev.ringo.replication.Scripts.log;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replication.Ownership.Phase;
import dev.ringo.ring.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ReplicaReconcilerTest extends OwnershipScript implements ReplicaReconciler.Nodes {

  private final ReplicaReconciler keeper = new ReplicaReconciler(ownership, 2, 1, this);
  private final Set<ReplicaId> away = new HashSet<>();

  /** The absent replicas that no operator has forgotten. */
  private final Set<ReplicaId> awaited = new HashSet<>();

  private long now;

  @Test
  void aLongAbsentReplicaResumesUnchanged() {
    serve();
    away.add(C);
    keeper.tick();

    away.remove(C);
    ownership.onGranted(C, granted(5, log(), first(A, B, C)));
    ownership.onMatched(C, 1, Capacity.ALL);
    keeper.tick();
    assertThat(happened()).containsExactly("begin C at 1", "committed 1, by all 1");
    assertThat(keeper.isSettled()).isTrue();
  }

  @Test
  void survivorsContinueWithoutALongAbsentMajority() {
    serve();
    away.addAll(Set.of(B, C));
    keeper.tick();
    assertThat(ownership.phase()).isEqualTo(Phase.LOST);
  }

  @Test
  void aReadDoesNotWaitForAReplicaThatCannotBeReadAfterItsRestart() {
    serve();
    ownership.onMatched(C, 1, Capacity.ALL);
    keeper.tick();
    happened();
    // The effect of Replicator.restarted.
    ownership.onMatched(C, 0, Capacity.ALL);
    ownership.read();
    ownership.onConfirmed(A, 1);
    ownership.onConfirmed(B, 1);
    keeper.tick();
    assertThat(happened()).containsExactly("confirm 1");
    now += 2;
    keeper.tick();
    assertThat(happened()).containsExactly("confirmed 1");
    assertThat(keeper.isSettled()).isFalse();
  }

  @Test
  void aLearnerThatIsAlwaysOneWriteBehindIsAdmittedWithAllThatIsCommitted() {
    serve();
    ownership.changeReplicaSet(new ReplicaSet(List.of(A, B)));
    write();
    ReplicaId learner = ownership.learners().keySet().iterator().next();
    write();
    now += 2;
    ownership.onMatched(learner, 4, Capacity.ALL);
    write();
    assertThat(write()).as("a slow learner is not waited for").isEqualTo(6);

    ownership.onMatched(learner, 5, Capacity.ALL);
    keeper.tick();
    assertThat(write()).as("one that keeps pace is").isEqualTo(6);
    now += 2;
    assertThat(write()).as("but not for long").isEqualTo(8);

    for (int i = 0; i < 5 && !ownership.replicas().contains(learner); i++) {
      ownership.onMatched(learner, ownership.log().last(), Capacity.ALL);
      write();
    }
    assertThat(ownership.replicas().members()).contains(learner);
    assertThat(ownership.matchOf(learner)).isEqualTo(ownership.committed());
  }

  /**
   * The learner cannot be promoted before the replica set is committed, and that waits for the
   * learner.
   */
  @Test
  void anUnresponsiveCaughtUpLearnerIsNotAwaitedForever() {
    serve();
    ownership.changeReplicaSet(new ReplicaSet(List.of(A, B)));
    long committed = write();
    ReplicaId learner = ownership.learners().keySet().iterator().next();
    ownership.changeReplicaSet(new ReplicaSet(List.of(A)));
    ownership.onMatched(learner, committed, Capacity.ALL);
    keeper.tick();
    keeper.tick();
    assertThat(write()).isEqualTo(committed);

    for (int i = 0; i < 5; i++) {
      now++;
      keeper.tick();
    }
    assertThat(ownership.committed()).isGreaterThan(committed);
  }

  @Test
  void aFullLearnerIsNotWaitedFor() {
    serve();
    ownership.changeReplicaSet(new ReplicaSet(List.of(A, B)));
    long committed = write();
    ReplicaId learner = ownership.learners().keySet().iterator().next();
    write();
    ownership.onMatched(learner, committed, Capacity.NONE);
    keeper.tick();

    assertThat(write()).isEqualTo(ownership.log().last());
    assertThat(ownership.replicas().members()).doesNotContain(learner);
  }

  private void loseUntilForgotten(ReplicaId... replicas) {
    away.addAll(List.of(replicas));
    awaited.addAll(List.of(replicas));
  }

  private Ownership finalClaim(ReplicaSetAt replicas) {
    Ownership claim = owner(Epoch.FIRST_FINAL, replicas);
    claim.start(Set.of(A), true);
    EpochRuns log = EpochRuns.EMPTY.plus(Scripts.epoch(1), 4).plus(Scripts.epoch(2), 3);
    claim.onGranted(A, new Protocol.Granted(claim.epoch(), 0, log, replicas, 0, ChunkEnd.NONE));
    new ReplicaReconciler(claim, 2, 1, this).tick();
    return claim;
  }

  @Test
  void aLastReplicaIsRecoveredOnlyWhenAllOthersAreForgotten() {
    loseUntilForgotten(B, C);
    ReplicaSetAt replicas = Scripts.first(A, B, C);
    assertThat(finalClaim(replicas).committedPrefix()).contains(new CommittedPrefix(A, 5));
    awaited.remove(B);
    assertThat(finalClaim(replicas).isSuspended()).isTrue();
    awaited.remove(C);
    assertThat(finalClaim(replicas).phase()).isEqualTo(Ownership.Phase.RECOVERING);
  }

  @Test
  void aDroppedReplicaMayHaveMovedToAnAbsentNode() {
    loseUntilForgotten(C);
    Ownership claim = finalClaim(Scripts.first(A, B));
    claim.markGone(B);
    assertThat(claim.isSuspended()).isTrue();
  }

  @Test
  void oneOfTwoReplicasIsRecoveredUnlessAnotherNodeIsAbsentToo() {
    loseUntilForgotten(B);
    assertThat(finalClaim(Scripts.first(A, B)).phase()).isEqualTo(Ownership.Phase.RECOVERING);
    loseUntilForgotten(C);
    assertThat(finalClaim(Scripts.first(A, B)).isSuspended()).isTrue();
  }

  /** Lets A and B store one more entry before the next tick. Returns the commit index. */
  private long write() {
    long index = ownership.append(frames(1, 1), 1);
    ownership.onMatched(A, index, Capacity.ALL);
    ownership.onMatched(B, index, Capacity.ALL);
    keeper.tick();
    return ownership.committed();
  }

  @Override
  public long now() {
    return now;
  }

  @Override
  public boolean isLost(ReplicaId replica) {
    return false;
  }

  @Override
  public boolean isForgotten(ReplicaId replica) {
    return away.contains(replica);
  }

  @Override
  public boolean mayReturn(ReplicaId replica) {
    return awaited.contains(replica);
  }

  @Override
  public boolean isAway(ReplicaId replica) {
    return awaited.contains(replica);
  }

  @Override
  public int absentNodes() {
    return awaited.size();
  }

  @Override
  public boolean isUnreachable(ReplicaId replica) {
    return away.contains(replica);
  }

  @Override
  public boolean mayBeExcluded(ReplicaId replica) {
    return true;
  }

  @Override
  public List<NodeId> placement() {
    return List.of(A.node(), B.node(), C.node());
  }

  @Override
  public Map<NodeId, Long> stores() {
    return Stream.of(A, B, C)
        .filter(replica -> !away.contains(replica))
        .collect(Collectors.toMap(ReplicaId::node, ReplicaId::store));
  }

  @Override
  public boolean mayComeBack(ReplicaId replica) {
    return away.contains(replica);
  }

  @Override
  public boolean mayMoveTo(NodeId node) {
    return true;
  }

  @Override
  public void onMovesFinished() {}

  @Override
  public long newNumber() {
    return 2;
  }
}
