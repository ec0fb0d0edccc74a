package dev.ringo.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replication.ConfirmedRead.ReadBasis;
import dev.ringo.replication.ConfirmedRead.State;
import dev.ringo.ring.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConfirmedReadTest {

  private static final Epoch EPOCH = new Epoch(3, 1);
  private static final Epoch NEXT = new Epoch(4, 1);

  private final ReplicaId owners = replica();
  private final ReplicaId second = replica();
  private final ReplicaId third = replica();
  private final List<ReplicaId> replicas = List.of(owners, second, third);
  private final ConfirmedRead read = new ConfirmedRead();

  private static ReplicaId replica() {
    return new ReplicaId(NodeId.random(), 1, 1);
  }

  @Test
  void everyInSyncReplicaMustConfirm() {

    read.onReply(new ReadBasis(EPOCH, owners, replicas));
    read.onConfirmed(third, EPOCH);
    assertThat(read.state()).isEqualTo(State.WAITING);
    read.onConfirmed(second, EPOCH);
    assertThat(read.state()).isEqualTo(State.CONFIRMED);
  }

  @Test
  void othersMayAnswerFirst() {
    read.onConfirmed(second, EPOCH);
    read.onConfirmed(third, EPOCH);
    assertThat(read.state()).isEqualTo(State.WAITING);
    read.onReply(new ReadBasis(EPOCH, owners, replicas));
    assertThat(read.state()).isEqualTo(State.CONFIRMED);
  }

  @Test
  void replicasOutsideTheReplicaSetDoNotCount() {
    read.onReply(new ReadBasis(EPOCH, owners, replicas));
    read.onConfirmed(second, EPOCH);
    read.onConfirmed(replica(), EPOCH);
    assertThat(read.state()).isEqualTo(State.WAITING);
  }

  @Test
  void aLaterEpochSupersedesTheRead() {
    read.onConfirmed(second, NEXT);
    read.onReply(new ReadBasis(EPOCH, owners, replicas));
    assertThat(read.state()).isEqualTo(State.SUPERSEDED);
    read.onConfirmed(third, EPOCH);
    assertThat(read.state()).isEqualTo(State.SUPERSEDED);
  }

  @Test
  void aReplicaThatFollowsAnOlderEpochDoesNotCount() {
    read.onReply(new ReadBasis(NEXT, owners, replicas));
    read.onConfirmed(second, EPOCH);
    assertThat(read.state()).isEqualTo(State.WAITING);
    read.onConfirmed(third, NEXT);
    assertThat(read.state()).isEqualTo(State.WAITING);
    read.onConfirmed(second, NEXT);
    assertThat(read.state()).isEqualTo(State.CONFIRMED);
  }

  @Test
  void theOwnersNodeAnswersOnlyWithAllThatIsCommitted() {
    OwnedLog owned = new OwnedLog(EPOCH, 5, replicas);
    EpochRuns old = EpochRuns.EMPTY.plus(new Epoch(2, 1), 7);
    EpochRuns whole = EpochRuns.EMPTY.plus(new Epoch(2, 1), 4).plus(EPOCH, 1);
    assertThat(ReadBasis.of(owned, owners, EPOCH, whole)).isPresent();
    assertThat(ReadBasis.of(owned, owners, EPOCH, whole.upTo(4))).isEmpty();
    assertThat(ReadBasis.of(owned, owners, EPOCH, old)).isEmpty();
    assertThat(ReadBasis.of(owned, owners, NEXT, whole)).isEmpty();
    assertThat(ReadBasis.of(owned, replica(), EPOCH, whole)).isEmpty();
  }
}
