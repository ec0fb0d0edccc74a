package dev.ringo.replication;

import static dev.ringo.replication.Scripts.append;
import static dev.ringo.replication.Scripts.at;
import static dev.ringo.replication.Scripts.claim;
import static dev.ringo.replication.Scripts.data;
import static dev.ringo.replication.Scripts.epoch;
import static dev.ringo.replication.Scripts.granted;
import static dev.ringo.replication.Scripts.log;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.format.Placeholder;
import dev.ringo.replication.Protocol.Accepted;
import dev.ringo.replication.Protocol.Append;
import dev.ringo.replication.Protocol.AppendRefused;
import dev.ringo.replication.Protocol.AppendReply;
import dev.ringo.replication.Protocol.Claim;
import dev.ringo.replication.Protocol.ClaimRefused;
import dev.ringo.replication.Protocol.ClaimReply;
import dev.ringo.replication.Protocol.Mismatch;
import dev.ringo.replication.ReplicaLog.Event;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicaLogTest {

  private final ReplicaLog replica = new ReplicaLog();
  private final List<Event> journal = new ArrayList<>();

  private void persist(Event event) {
    journal.add(event);
    replica.apply(event);
  }

  private ClaimReply take(Claim claim) {
    replica.claimed(claim).ifPresent(this::persist);
    return replica.reply(claim);
  }

  private AppendReply take(Append append) {
    replica.appended(append).ifPresent(this::persist);
    return replica.reply(append, Capacity.ALL);
  }

  private void claimAndFill(int epoch, int count) {
    take(claim(epoch));
    take(append(epoch, LogPosition.ORIGIN, 0, data(epoch, 1, count)));
  }

  @Test
  void anAppendWithAnyFlippedBitIsNotStored() {
    take(claim(1));
    for (int bit = 0; bit < 8 * data(1, 1, 2).bytes().length; bit++) {
      Batch batch = data(1, 1, 2);
      batch.bytes()[bit / 8] ^= (byte) (1 << bit % 8);
      assertThatThrownBy(() -> take(append(1, LogPosition.ORIGIN, 0, batch)))
          .isInstanceOf(DamagedEntryException.class);
    }
    assertThat(replica.log().last()).isZero();
  }

  @Test
  void placeholdersAndStubsAreIntactEntries() {
    take(claim(1));
    byte[] entry = Frame.encode(new EntryId(1), 0, new byte[1], new byte[200]);
    Batch erased =
        new Batch(
            epoch(1),
            1,
            1,
            Batch.Kind.DATA,
            Placeholder.padded(Placeholder.hash(entry, 0, entry.length), entry.length));
    Batch placeholder = new Batch(epoch(1), 2, 1, Batch.Kind.DATA, Placeholder.compact(entry));
    take(append(1, LogPosition.ORIGIN, 0, erased, placeholder));
    assertThat(replica.log().last()).isEqualTo(2);
  }

  @Test
  void aClaimIsGrantedWithWhatTheReplicaHolds() {
    assertThat(take(claim(1))).isEqualTo(granted(1, log()));
    take(append(1, LogPosition.ORIGIN, 0, data(1, 1, 2)));
    assertThat(take(claim(2))).isEqualTo(granted(2, log(1, 1)));
  }

  @Test
  void onlyATakeoverOrEntriesThatStayUncommittedWaitForAFullReplica() {
    claimAndFill(1, 2);
    assertThat(replica.mayBlockCommit(append(1, at(1, 2), 0, data(1, 3, 1)))).isTrue();
    Append append = append(1, at(1, 2), 2, data(1, 3, 1));
    assertThat(replica.mayBlockCommit(append)).isFalse();
    replica.onRefused(append);
    assertThat(replica.mayBlockCommit(append)).isTrue();
    assertThat(replica.mayBlockCommit(append(1, at(1, 2), 3, data(1, 3, 1)))).isFalse();
  }

  @Test
  void aClaimWithALowerEpochIsRefused() {
    take(claim(3));
    assertThat(take(claim(2))).isEqualTo(new ClaimRefused(epoch(2), epoch(3)));
    assertThat(replica.promised()).isEqualTo(epoch(3));
  }

  @Test
  void aClaimThatIsRepeatedIsGrantedAgainAndPersistedOnce() {
    take(claim(3));
    assertThat(take(claim(3))).isEqualTo(granted(3, log()));
    assertThat(journal).hasSize(1);
  }

  @Test
  void anAppendOfAnotherEpochIsRefused() {
    claimAndFill(2, 1);
    for (int other : new int[] {1, 3}) {
      assertThat(take(append(other, at(2, 1), 0, data(other, 2, 1))))
          .isEqualTo(new AppendRefused(epoch(other), epoch(2)));
    }
    assertThat(replica.log()).isEqualTo(log(2));
  }

  @Test
  void anAppendThatDoesNotFollowIsAMismatch() {
    claimAndFill(1, 2);
    take(claim(2));
    assertThat(take(append(2, at(1, 3), 0, data(2, 4, 1))))
        .isEqualTo(new Mismatch(epoch(2), log(1, 1)));
    assertThat(take(append(2, at(2, 2), 0, data(2, 3, 1))))
        .isEqualTo(new Mismatch(epoch(2), log(1, 1)));
  }

  @Test
  void aTailThatConflictsIsTruncated() {
    claimAndFill(1, 3);
    take(claim(2));
    assertThat(take(append(2, at(1, 1), 0, data(2, 2, 1))))
        .isEqualTo(new Accepted(epoch(2), 2, 0, Capacity.ALL));
    assertThat(replica.log()).isEqualTo(log(1, 2));
  }

  @Test
  void anAppendThatIsRepeatedOrLateChangesNothing() {
    claimAndFill(1, 2);
    take(append(1, at(1, 2), 0, data(1, 3, 2)));
    int persisted = journal.size();
    assertThat(take(append(1, LogPosition.ORIGIN, 0, data(1, 1, 2))))
        .isEqualTo(new Accepted(epoch(1), 2, 0, Capacity.ALL));
    assertThat(take(append(1, at(1, 2), 0, data(1, 3, 2))))
        .isEqualTo(new Accepted(epoch(1), 4, 0, Capacity.ALL));
    assertThat(journal).hasSize(persisted);
    assertThat(replica.log()).isEqualTo(log(1, 1, 1, 1));
  }

  @Test
  void anOverlappingAppendStoresOnlyNewEntries() {
    claimAndFill(1, 3);
    take(append(1, at(1, 1), 0, data(1, 2, 4)));
    assertThat(replica.log().last()).isEqualTo(5);
    ReplicaLog.Appended event = (ReplicaLog.Appended) journal.get(journal.size() - 1);
    assertThat(event.keep()).isEqualTo(3);
    assertThat(event.batches().get(0).bytes()).isEqualTo(Scripts.frames(4, 2));
  }

  @Test
  void theCommitIndexNeverExceedsTheLocalLog() {
    claimAndFill(1, 2);
    take(append(1, at(1, 2), 9));
    assertThat(replica.committed()).isEqualTo(2);
    take(append(1, at(1, 1), 1));
    assertThat(replica.committed()).isEqualTo(2);
  }

  @Test
  void committedEntriesAreNeverTruncated() {
    claimAndFill(1, 3);
    take(append(1, at(1, 3), 3));
    take(claim(2));
    assertThatThrownBy(() -> take(append(2, at(1, 1), 0, data(2, 2, 1))))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void eventsReplayedGiveTheSameState() {
    claimAndFill(1, 3);
    take(append(1, at(1, 3), 0, Batch.seal(at(1, 4))));
    take(claim(2));
    take(append(2, at(1, 2), 0, Batch.barrier(at(2, 3), 1)));
    ReplicaLog replayed = new ReplicaLog();
    journal.forEach(replayed::apply);
    assertThat(replayed).usingRecursiveComparison().isEqualTo(replica);
  }

  @Test
  void anUnclaimedReplicaDoesNotExistAndRefuses() {
    assertThat(replica.exists()).isFalse();
    assertThat(take(append(1, LogPosition.ORIGIN, 0, data(1, 1, 1))))
        .isEqualTo(new AppendRefused(epoch(1), Epoch.NONE));
  }

  @Test
  void aReplicaIsClosedOnceItsEndIsCommitted() {
    claimAndFill(1, 2);
    take(append(1, at(1, 2), 2, Batch.seal(at(1, 3))));
    take(append(1, at(1, 3), 3, Batch.next(at(1, 4))));
    assertThat(replica.end()).isEqualTo(new ChunkEnd(3, 4));
    assertThat(replica.closeEvent()).isEmpty();
    take(append(1, at(1, 4), 4));
    Event closing = replica.closeEvent().orElseThrow();
    persist(closing);
    assertThat(replica.isClosed()).isTrue();
    assertThat(replica.closeEvent()).isEmpty();
    ReplicaLog again = new ReplicaLog();
    journal.forEach(again::apply);
    assertThat(again.isClosed()).isTrue();
    assertThat(again.committed()).isEqualTo(4);
  }

  @Test
  void aTruncatedSealDoesNotCloseTheChunk() {
    claimAndFill(1, 2);
    take(append(1, at(1, 2), 2, Batch.seal(at(1, 3)), Batch.next(at(1, 4))));
    take(claim(2));
    assertThat(take(append(2, at(1, 2), 2, data(2, 3, 2)))).isInstanceOf(Accepted.class);
    assertThat(replica.end()).isEqualTo(ChunkEnd.NONE);
    take(append(2, at(2, 4), 4));
    assertThat(replica.closeEvent()).isEmpty();
  }
}
