package dev.ringo.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replication.Survey.Answer;
import dev.ringo.replication.Survey.Found;
import dev.ringo.replication.Takeover.Claimable;
import dev.ringo.replication.Takeover.NotFound;
import dev.ringo.replication.Takeover.Pending;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The takeover of a chunk with one replica, on the first of two nodes. */
final class TakeoverRulesTest {

  private static final NodeId ONE = NodeId.parse("%032x".formatted(1));
  private static final NodeId TWO = NodeId.parse("%032x".formatted(2));
  private static final ReplicaId REPLICA = new ReplicaId(ONE, 7, 1);
  private static final Epoch CREATION = new Epoch(1, 1);
  private static final ChunkInfo INFO = new ChunkInfo(DomainName.of("d"), 0, 0, false, false, 1);

  private record Question(NodeId node, long survey, Optional<Epoch> epoch) {}

  private final List<Question> asked = new ArrayList<>();
  private boolean areReachable = true;
  private long now;

  private final Takeover takeover =
      new Takeover(
          new Takeover.Nodes() {
            @Override
            public Map<NodeId, ?> members() {
              return Map.of(ONE, 7, TWO, 7);
            }

            @Override
            public boolean isReachable(NodeId node) {
              return areReachable;
            }

            @Override
            public void ask(NodeId node, long survey, Optional<Epoch> epoch) {
              asked.add(new Question(node, survey, epoch));
            }

            @Override
            public List<NodeId> placement(ChunkInfo info) {
              return List.of(TWO);
            }

            @Override
            public long now() {
              return now;
            }

            @Override
            public long newNumber() {
              return 5;
            }
          },
          10,
          5);

  private Takeover.Finding nothingOn(NodeId node, Epoch promised) {
    Answer answer = new Answer(new ReplicaId(node, 7, 0), Optional.empty(), promised);
    return takeover.onReply(last().survey(), answer);
  }

  private Takeover.Finding replicaOn(ReplicaId replica) {
    ReplicaSetAt list = ReplicaSetAt.first(CREATION, new ReplicaSet(List.of(REPLICA)));
    Found found = new Found(INFO, list, CREATION);
    return takeover.onReply(last().survey(), new Answer(replica, Optional.of(found), Epoch.NONE));
  }

  private Question last() {
    return asked.get(asked.size() - 1);
  }

  @Test
  void aFirstClaimMayNotContinueFromLessThanAMajority() {
    takeover.survey(Optional.empty());
    assertThat(asked).extracting(Question::epoch).containsOnly(Optional.empty());
    assertThat(replicaOn(REPLICA)).isInstanceOf(Pending.class);
    Claimable claim = (Claimable) nothingOn(TWO, Epoch.NONE);
    assertThat(claim.mayForce()).isFalse();
    assertThat(claim.others()).containsExactly(REPLICA);
    assertThat(takeover.forceIf(false)).isFalse();
    assertThat(takeover.forceIf(true)).isTrue();
  }

  @Test
  void aForcedClaimNeedsReservationsFromAllOtherNodes() {
    takeover.force();
    takeover.survey(Optional.empty());
    Epoch promised = last().epoch().orElseThrow();
    replicaOn(REPLICA);
    // The node has granted a higher epoch to another owner.
    assertThat(nothingOn(TWO, promised.next(9))).isInstanceOf(Pending.class);
    Epoch higher = last().epoch().orElseThrow();
    assertThat(higher).isGreaterThan(promised.next(9));
    replicaOn(REPLICA);
    Claimable claim = (Claimable) nothingOn(TWO, higher);
    assertThat(claim.mayForce()).isTrue();
    assertThat(claim.epoch()).isEqualTo(higher);
  }

  /** Found by the simulation, seed 300741220: futile claims followed each other. */
  @Test
  void afterAFailedClaimUnreachableNodesAreAwaitedToo() {
    areReachable = false;
    takeover.survey(Optional.empty());
    assertThat(replicaOn(REPLICA)).isInstanceOf(Claimable.class);
    assertThat(takeover.forceIf(true)).isFalse();
    takeover.force();
    takeover.survey(Optional.empty());
    assertThat(replicaOn(REPLICA)).isInstanceOf(Pending.class);
  }

  /** The other node may have a replica that continued alone, with acknowledged values. */
  @Test
  void anInterruptedWaitResumes() {
    takeover.survey(Optional.empty());
    assertThat(replicaOn(REPLICA)).isInstanceOf(Pending.class);
    takeover.stop();
    now = 100;
    takeover.survey(Optional.empty());
    assertThat(replicaOn(REPLICA)).isInstanceOf(Pending.class);
    for (; now < 110; now++) {
      assertThat(takeover.tick(Optional.empty())).isInstanceOf(Pending.class);
    }
    assertThat(takeover.tick(Optional.empty())).isInstanceOf(Claimable.class);
  }

  @Test
  void onlyRapidlyFailingClaimsBackOff() {
    areReachable = false;
    // The first claims, and those after a claim that lasted.
    for (now = 0; now <= 10; now += 10) {
      for (int claim = 0; claim < 6; claim++) {
        takeover.survey(Optional.empty());
        assertThat(replicaOn(REPLICA)).isInstanceOf(Claimable.class);
      }
      takeover.survey(Optional.empty());
      takeover.tick(Optional.empty());
      assertThat(replicaOn(REPLICA)).isInstanceOf(Pending.class);
    }
    now = 15;
    takeover.tick(Optional.empty());
    assertThat(replicaOn(REPLICA)).isInstanceOf(Claimable.class);
  }

  @Test
  void aChunkIsCreatedInTheEpochThatAllNodesReserved() {
    takeover.survey(Optional.of(INFO));
    Epoch promised = last().epoch().orElseThrow();
    nothingOn(ONE, promised);
    Claimable claim = (Claimable) nothingOn(TWO, promised);
    assertThat(claim.epoch()).isEqualTo(promised);
    assertThat(claim.replicaSet().replicas().members())
        .extracting(ReplicaId::node)
        .containsExactly(TWO);
  }

  @Test
  void aChunkThatNobodyCreatesIsNotFound() {
    takeover.survey(Optional.empty());
    nothingOn(ONE, Epoch.NONE);
    assertThat(nothingOn(TWO, Epoch.NONE)).isInstanceOf(NotFound.class);
  }
}
