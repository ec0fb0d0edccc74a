package dev.ringo.replication;

import static dev.ringo.replication.Scripts.claim;
import static dev.ringo.replication.Scripts.data;
import static dev.ringo.replication.Scripts.epoch;
import static dev.ringo.replication.Scripts.frames;
import static dev.ringo.replication.Scripts.granted;
import static dev.ringo.replication.Scripts.log;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.replication.Protocol.Accepted;
import dev.ringo.replication.Protocol.AppendRefused;
import dev.ringo.replication.Protocol.Claim;
import dev.ringo.replication.Protocol.ClaimRefused;
import dev.ringo.replication.Protocol.Confirmed;
import dev.ringo.replication.Protocol.Mismatch;
import dev.ringo.replication.Protocol.StoreFull;
import dev.ringo.replication.Replicator.Limits;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicatorTest {

  private static final int ENTRY = frames(1, 1).length;

  private final ReplicatorRecorder recorder = new ReplicatorRecorder();
  private final Replicator feed =
      new Replicator(claim(5), new Limits(2 * ENTRY, 3 * ENTRY), recorder);

  private List<String> happened() {
    return recorder.happened();
  }

  /** Starts replicating to a replica with one log from an owner with another log. */
  private void begin(EpochRuns copys, EpochRuns owners) {
    feed.start();
    feed.onReply(granted(5, copys));
    feed.begin(owners);
  }

  private void accept(long index) {
    accept(index, 0);
  }

  private void accept(long index, long committed) {
    feed.onReply(new Accepted(epoch(5), index, committed, Capacity.ALL));
  }

  @Test
  void aReplicaThatKeepsDenyingWhatItAcceptedIsClaimedAgain() {
    begin(log(), log());
    feed.offer(data(5, 1, 1));
    accept(1);
    happened();

    for (int reply = 0; reply < 3; reply++) {
      feed.onReply(new Protocol.Mismatch(epoch(5), log()));
    }

    assertThat(happened()).containsExactly("matched 0", "claim");
  }

  @Test
  void itClaimsUntilItIsAnswered() {
    feed.start();
    feed.tick();
    assertThat(happened()).containsExactly("claim", "claim");
    feed.onReply(granted(5, log()));
    feed.onReply(granted(5, log()));
    assertThat(happened()).containsExactly("granted");
  }

  @Test
  void oneAppendIsInFlightWhileTheNextGathers() {
    begin(log(), log());
    happened();
    feed.offer(data(5, 1, 1));
    feed.offer(data(5, 2, 1));
    feed.offer(data(5, 3, 1));
    assertThat(happened()).containsExactly("append after 0 to 1, committed 0");
    accept(1);
    assertThat(happened()).containsExactly("matched 1", "append after 1 to 3, committed 0");
  }

  @Test
  void anAppendWithoutAReplyIsSentAgain() {
    begin(log(), log());
    feed.offer(data(5, 1, 1));
    happened();
    feed.tick();
    assertThat(happened()).isEmpty();
    feed.tick();
    assertThat(happened()).containsExactly("append after 0 to 1, committed 0");
    accept(1);
    happened();
    feed.tick();
    feed.tick();
    assertThat(happened()).isEmpty();
  }

  @Test
  void damagedEntriesAreFetchedAgainInsteadOfBeingSent() {
    begin(log(), log(1));
    happened();
    Batch damaged = data(1, 1, 1);
    damaged.bytes()[Frame.BODY_OFFSET] ^= 1;
    feed.onFetched(List.of(damaged));
    feed.tick();
    feed.tick();
    assertThat(happened()).containsExactly("fetch 1");
  }

  /** The source may have been rolled back, or truncated by a later owner. */
  @Test
  void fetchedEntriesOfAnotherLogAreNotSent() {
    begin(log(1), log(1, 3));
    happened();

    feed.onFetched(List.of(data(2, 2, 1)));
    feed.onFetched(List.of(data(6, 2, 1)));

    assertThat(happened()).isEmpty();
  }

  @Test
  void onlyLargeAppendsAndTheFetchesAfterThemBackOff() {
    begin(log(), log(1, 1));
    byte[] large =
        Frame.encode(new EntryId(1), 0, new byte[0], new byte[(1 << 20) - Frame.OVERHEAD]);
    feed.onFetched(List.of(new Batch(epoch(1), 1, 1, Batch.Kind.DATA, large)));
    assertThat(ticksThatResend(24)).containsExactly(2, 4, 8, 16, 24);
    accept(1);
    assertThat(ticksThatResend(8)).containsExactly(2, 4, 8);
    feed.onFetched(List.of(data(1, 2, 1)));
    assertThat(ticksThatResend(5)).containsExactly(2, 3, 4, 5);
  }

  private List<Integer> ticksThatResend(int ticks) {
    List<Integer> resending = new ArrayList<>();
    happened();
    for (int tick = 1; tick <= ticks; tick++) {
      feed.tick();
      if (!happened().isEmpty()) {
        resending.add(tick);
      }
    }
    return resending;
  }

  @Test
  void missingEntriesAreFetched() {
    begin(log(1), log(1, 1, 1));
    assertThat(happened()).containsExactly("claim", "granted", "matched 1", "fetch 2");
    feed.onFetched(List.of());
    feed.tick();
    feed.tick();
    assertThat(happened()).containsExactly("fetch 2");
    feed.onFetched(List.of(data(1, 1, 2)));
    assertThat(happened()).containsExactly("append after 1 to 2, committed 0");
    accept(2);
    assertThat(happened()).containsExactly("matched 2", "fetch 3");
  }

  /** Once, the barrier was fetched twice, 600 ms apart, as no other replica had it at first. */
  @Test
  void entriesOfferedBeforeReplicationBeginsAreNotFetched() {
    feed.start();
    feed.offer(data(5, 2, 1));
    feed.onReply(granted(5, log(1)));
    feed.begin(log(1, 5));
    assertThat(happened()).contains("matched 1", "append after 1 to 2, committed 0");
  }

  @Test
  void replicationStartsWhereTheLogsDiverge() {
    begin(log(1, 2, 2), log(1, 3));
    assertThat(happened()).contains("matched 1", "fetch 2");
  }

  @Test
  void aMismatchMovesItBack() {
    begin(log(1, 1), log(1, 1));
    feed.offer(data(5, 3, 1));
    happened();
    feed.onReply(new Mismatch(epoch(5), log(1)));
    assertThat(happened()).isEmpty();
    feed.onReply(new Mismatch(epoch(5), log(1, 1)));
    assertThat(happened()).containsExactly("append after 2 to 3, committed 0");
  }

  @Test
  void lateAnswersChangeNothing() {
    begin(log(), log());
    feed.offer(data(5, 1, 2));
    accept(2);
    feed.offer(data(5, 3, 1));
    happened();
    accept(1);
    feed.onReply(new Mismatch(epoch(5), log()));
    feed.onReply(new AppendRefused(epoch(4), epoch(9)));
    feed.onReply(new Accepted(epoch(4), 7, 0, Capacity.ALL));
    assertThat(happened()).containsExactly("matched 2");
  }

  @Test
  void aHigherEpochIsReported() {
    begin(log(), log());
    happened();
    feed.onReply(new AppendRefused(epoch(5), epoch(6)));
    feed.onReply(new ClaimRefused(epoch(5), epoch(7)));
    feed.onReply(new Confirmed(epoch(8), 1));
    assertThat(happened()).containsExactly("refused by 6", "refused by 7", "refused by 8");
  }

  @Test
  void anIdleReplicaReceivesTheCommitIndex() {
    begin(log(), log());
    feed.offer(data(5, 1, 1));
    accept(1);
    happened();
    feed.committed(1);
    feed.tick();
    assertThat(happened()).containsExactly("append after 1 to 1, committed 1");
    accept(1, 1);
    happened();
    feed.tick();
    assertThat(happened()).isEmpty();
  }

  /** Found by the simulation, seed 1044513: a late reply seemed to belong to a lost message. */
  @Test
  void theCommitIndexIsResentUntilAcknowledged() {
    begin(log(), log());
    feed.offer(data(5, 1, 1));
    accept(1);
    feed.committed(1);
    feed.tick();
    happened();
    accept(1);
    feed.tick();
    assertThat(happened()).containsExactly("matched 1", "append after 1 to 1, committed 1");
  }

  /** Found by the simulation, seed 1012296: an entry was both fetched and queued. */
  @Test
  void anEntryThatCameTwiceIsSentOnce() {
    begin(log(), log(1));
    feed.offer(data(5, 2, 1));
    feed.onFetched(List.of(data(1, 1, 1), data(5, 2, 1)));
    feed.offer(data(5, 3, 1));
    happened();
    feed.onRestarted();
    feed.onReply(granted(5, 1, log(1)));
    assertThat(happened()).contains("append after 1 to 3, committed 0");
    assertThat(recorder.lastAppend().batches())
        .allSatisfy(batch -> assertThat(batch.count()).isPositive());
  }

  @Test
  void aRestartedReplicaIsClaimedAgainAndToldAgain() {
    begin(log(), log());
    feed.offer(data(5, 1, 1));
    accept(1);
    feed.committed(1);
    feed.tick();
    accept(1, 1);
    feed.offer(data(5, 2, 1));
    happened();

    feed.onRestarted();
    feed.onRestarted();
    feed.tick();
    assertThat(happened()).containsExactly("matched 0", "claim", "claim");
    feed.onReply(granted(5, 1, log(5)));
    assertThat(happened()).contains("append after 1 to 2, committed 1");
  }

  /** Gets of a domain without writes once waited for a restarted replica that could not be read. */
  @Test
  void aRestartedReplicaHoldsNothingUntilItGrantsAgain() {
    begin(log(), log());
    feed.offer(data(5, 1, 1));
    accept(1);
    happened();
    feed.onRestarted();
    accept(1);
    assertThat(happened()).containsExactly("matched 0", "claim");
    feed.onReply(granted(5, 1, log(5)));
    assertThat(happened()).containsExactly("granted", "matched 1");
  }

  /** The replica's directory may have been restored from a backup. */
  @Test
  void aReplicaThatLostEntriesIsAbandoned() {
    begin(log(), log());
    feed.offer(data(5, 1, 1));
    accept(1);
    feed.offer(data(5, 2, 1));
    accept(2);
    feed.onRestarted();
    happened();
    feed.onReply(granted(5, 1, log(5)));
    assertThat(happened()).containsExactly("gone");
  }

  /** Found by the simulation, seed 200498056: the only replica of a chunk seemed to be empty. */
  @Test
  void aReplyFromBeforeTheRestartIsIgnored() {
    begin(log(), log());
    feed.offer(data(5, 1, 1));
    accept(1);
    feed.onRestarted();
    happened();
    feed.onReply(granted(5, log()));
    assertThat(happened()).isEmpty();
    feed.onReply(granted(5, 1, log(5)));
    assertThat(happened()).containsExactly("granted", "matched 1");
  }

  /**
   * Found by the simulation, seed 89: an owner did not notice that a full replica had capacity
   * again.
   */
  @Test
  void aFullReplicaIsAskedUntilItHasCapacity() {
    begin(log(), log());
    feed.offer(data(5, 1, 1));
    feed.onReply(new StoreFull(epoch(5)));
    feed.onReply(new Accepted(epoch(5), 1, 0, Capacity.DELETIONS));
    assertThat(happened()).contains("matched 0, full", "matched 1, full");
    feed.tick();
    assertThat(happened()).containsExactly("append after 1 to 1, committed 0");
    accept(1);
    feed.tick();
    assertThat(happened()).containsExactly("matched 1");
  }

  @Test
  void entriesThatAReplicaDoesNotTakeAreFetchedAgainOnceTheyAreCommitted() {
    begin(log(), log());
    feed.offer(data(5, 1, 1));
    IntStream.range(0, 50).forEach(any -> feed.tick());
    assertThat(happened()).doesNotContain("fetch 1");
    feed.committed(1);
    feed.tick();
    assertThat(happened()).containsExactly("fetch 1");
  }

  @Test
  void onlyCommittedEntriesAreDroppedFromALongQueue() {
    begin(log(), log());
    for (int index = 1; index <= 9; index++) {
      feed.offer(data(5, index, 1));
    }
    happened();
    accept(1);
    assertThat(happened()).contains("append after 1 to 3, committed 0");
    feed.committed(8);
    accept(3);
    assertThat(happened()).contains("fetch 4");
  }

  /** Found by the simulation, seed 120609351: a replica never learned the commit index. */
  @Test
  void aFetchIsAbandonedIfTheReplicaAlreadyHasTheEntries() {
    begin(log(), log(1));
    assertThat(happened()).contains("fetch 1");
    accept(1);
    feed.committed(1);
    happened();
    feed.tick();
    assertThat(happened()).containsExactly("append after 1 to 1, committed 1");
  }

  @Test
  void aRoundIsAskedForUntilItIsConfirmed() {
    begin(log(), log());
    happened();
    feed.confirm(1);
    feed.tick();
    assertThat(happened()).containsExactly("confirm 1", "confirm 1");
    feed.onReply(new Confirmed(epoch(4), 1));
    feed.onReply(new Confirmed(epoch(5), 1));
    feed.onReply(new Confirmed(epoch(5), 1));
    feed.tick();
    assertThat(happened()).containsExactly("confirmed 1");
  }

  @ParameterizedTest
  @CsvSource({"0, 2, false", "0, 3, true", "4, 4, false", "4, 5, true"})
  void aReplicaOrLearnerThatWouldMissATombstoneIsGone(
      long liveUpTo, long droppedUpTo, boolean isGone) {
    Claim claim = new Claim(claim(5).replica(), epoch(5), claim(5).info(), liveUpTo > 0);
    Replicator replicator = new Replicator(claim, new Limits(ENTRY, ENTRY), recorder);
    replicator.onReply(granted(5, log(1, 1)));
    replicator.begin(log(1, 1, 1, 1, 1, 1));
    replicator.liveUpTo(liveUpTo);
    happened();

    replicator.onFetched(
        List.of(new CompactedSpan(6, 0, List.of(), droppedUpTo).batch(epoch(1), 3, 6)));

    assertThat(happened()).singleElement().asString().startsWith(isGone ? "gone" : "append");
  }
}
