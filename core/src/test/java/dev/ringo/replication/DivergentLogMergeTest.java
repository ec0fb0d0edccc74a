package dev.ringo.replication;

import static dev.ringo.replication.Scripts.A;
import static dev.ringo.replication.Scripts.B;
import static dev.ringo.replication.Scripts.D;
import static dev.ringo.replication.Scripts.INFO;
import static dev.ringo.replication.Scripts.at;
import static dev.ringo.replication.Scripts.data;
import static dev.ringo.replication.Scripts.epoch;
import static dev.ringo.replication.Scripts.log;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.BlobRef;
import dev.ringo.format.EntryId;
import dev.ringo.format.ErasedEntry;
import dev.ringo.format.Frame;
import dev.ringo.replication.Appender.Origin;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The return of replicas D and E, which continued alone in epoch 2 with two entries each. */
final class DivergentLogMergeTest extends OwnershipScript
    implements Appender.Chunk, DivergentLogMerge.Effects {

  private static final ReplicaId E = Scripts.replica(5);
  private static final long TIMEOUT = 10;

  private final DeduplicationWindow known =
      new DeduplicationWindow(new DeduplicationWindow.Limits(100, 10, 600), -1);
  private final Appender appender = new Appender(ownership, true, 600, this);
  private final List<String> asked = new ArrayList<>();
  private long lastQuestion;
  private long now;
  private long step = 1;
  private long erasedUpTo = -1;
  private boolean isStored;
  private final DivergentLogMerge merge =
      new DivergentLogMerge(INFO, ownership, appender, 0, TIMEOUT, this);

  private boolean mayBeDropped(ReplicaId replica) {
    return merge.mayDrop(replica, epoch(2), log(2, 2), at(2, 1));
  }

  private void commit(long index) {
    ownership.onMatched(A, index, Capacity.ALL);
    ownership.onMatched(B, index, Capacity.ALL);
  }

  @Test
  void aReturnedReplicaIsDroppedOnceItsEntriesAreCommitted() {
    serve();
    assertThat(mayBeDropped(D)).isFalse();
    merge.onFetched(lastQuestion, List.of(data(2, 1, 2)));
    assertThat(asked).containsExactly("entries 1 to 2");
    assertThat(ownership.log().last()).isEqualTo(3);
    assertThat(mayBeDropped(D)).isFalse();
    commit(3);
    assertThat(mayBeDropped(D)).isTrue();
  }

  @Test
  void entriesMissingFromASealedChunkGoToTheNextOpenChunk() {
    serve();
    ownership.seal();
    commit(2);
    assertThat(mayBeDropped(D)).isFalse();
    merge.onFetched(lastQuestion, List.of(data(2, 1, 2)));
    merge.onPutReply(lastQuestion, new PutStatus[] {PutStatus.SEALED});
    assertThat(mayBeDropped(D)).isFalse();
    merge.onPutReply(lastQuestion, new PutStatus[] {PutStatus.STORED});
    assertThat(asked).containsExactly("entries 1 to 2", "put into 1", "put into 2");
    assertThat(mayBeDropped(D)).isTrue();
  }

  @Test
  void entriesMissingFromASealedChunkSkipExpiredChunks() {
    step = 3;
    serve();
    ownership.seal();
    mayBeDropped(D);
    merge.onFetched(lastQuestion, List.of(data(2, 1, 2)));
    merge.onPutReply(lastQuestion, new PutStatus[] {PutStatus.SEALED});
    assertThat(asked).containsExactly("entries 1 to 2", "put into 3", "put into 6");
  }

  @Test
  void entriesErasedMeanwhileAreNotMerged() {
    serve();
    mayBeDropped(D);
    erasedUpTo = Long.MAX_VALUE;
    merge.onFetched(lastQuestion, List.of(data(2, 1, 2)));
    assertThat(ownership.log().last()).isEqualTo(1);
    commit(1);
    assertThat(mayBeDropped(D)).isTrue();
  }

  @Test
  void placeholdersOfErasedEntriesAreNotMerged() {
    serve();
    mayBeDropped(D);
    byte[] entry = data(2, 1, 1).bytes();
    byte[] left = ErasedEntry.of(ErasedEntry.hash(entry, 0, entry.length), entry.length);
    Batch erased = new Batch(epoch(2), 1, 1, Batch.Kind.DATA, left);
    merge.onFetched(lastQuestion, List.of(erased));
    assertThat(ownership.log().last()).isEqualTo(1);
  }

  @Test
  void aPutAfterTheErasureTakesANewerIdIfItsClockIsBehind() {
    serve();
    erasedUpTo = 7;
    Appender.Outcome outcome = appender.put(entryOf(7), Appender.Origin.WRITER);
    assertThat(outcome.statuses()).containsExactly(PutStatus.FORGOTTEN);
    assertThat(outcome.horizonSeconds()).isEqualTo(7);
    // The entries of other keys keep their time.
    assertThat(known.horizonSeconds()).isLessThan(7);
    assertThat(appender.put(entryOf(8), Appender.Origin.WRITER).statuses())
        .containsExactly(PutStatus.STORED);
  }

  /** This chunk may have forgotten entries of its own that are newer. */
  @Test
  void entriesMissingFromAnEarlierChunkAreAcceptedRegardlessOfAge() {
    serve();
    known.raiseHorizon(7);
    assertThat(appender.put(entryOf(7), Origin.REPLICA).statuses())
        .containsExactly(PutStatus.STORED);
    assertThat(ownership.log().last()).isEqualTo(2);

    isStored = true;
    Appender.Outcome again = appender.put(entryOf(6), Origin.REPLICA);
    assertThat(again.statuses()).containsExactly(PutStatus.STORED);
    assertThat(again.maxIndex()).isEqualTo(2);
    assertThat(ownership.log().last()).isEqualTo(2);
  }

  @Test
  void entriesMissingFromAnEarlierChunkAreAcceptedDespiteAnIdCollision() {
    serve();
    EntryId id = EntryId.at(7);
    appender.put(Frame.encode(id, 0, new byte[1], new byte[1]), Origin.WRITER);
    byte[] other = Frame.encode(id, 0, new byte[1], new byte[2]);
    assertThat(appender.put(other, Origin.WRITER).statuses()).containsExactly(PutStatus.ID_TAKEN);
    assertThat(appender.put(other, Origin.REPLICA).statuses()).containsExactly(PutStatus.STORED);
    assertThat(ownership.log().last()).isEqualTo(3);
  }

  @Test
  void oldEntriesPassASealedChunkToo() {
    serve();
    known.raiseHorizon(7);
    ownership.seal();
    assertThat(appender.put(entryOf(7), Origin.REPLICA).statuses())
        .containsExactly(PutStatus.SEALED);
  }

  private static byte[] entryOf(long second) {
    return Frame.encode(EntryId.at(second), 0, new byte[1], new byte[1]);
  }

  @Test
  void anUnresponsiveReplicaDoesNotBlockOthers() {
    serve();
    mayBeDropped(D);
    long ofD = lastQuestion;
    mayBeDropped(E);
    assertThat(lastQuestion).isEqualTo(ofD);

    now += TIMEOUT;
    mayBeDropped(E);
    assertThat(lastQuestion).isGreaterThan(ofD);
    merge.onFetched(ofD, List.of(data(2, 1, 2)));
    assertThat(ownership.log().last()).isEqualTo(1);
    merge.onFetched(lastQuestion, List.of(data(2, 1, 2)));
    assertThat(ownership.log().last()).isEqualTo(3);
  }

  /** The replicas' nodes report once a second, always in the same order. */
  @Test
  void replicasThatReportAlternatelyAreAllDropped() {
    serve();
    for (ReplicaId replica : List.of(D, E)) {
      assertThat(mayBeDropped(replica)).isFalse();
      merge.onFetched(lastQuestion, List.of(data(2, 1, 2)));
    }
    commit(ownership.log().last());
    assertThat(mayBeDropped(D)).isTrue();
    assertThat(mayBeDropped(E)).isTrue();
  }

  @Override
  public long erasedUpTo(Frame entry) {
    return erasedUpTo;
  }

  @Override
  public DeduplicationWindow deduplicationWindow() {
    return known;
  }

  @Override
  public PutStatus admission(int bytes) {
    return PutStatus.STORED;
  }

  @Override
  public void onAppended(long bytes) {}

  @Override
  public long now() {
    return now;
  }

  @Override
  public boolean canDeduplicate(ReplicaId returned) {
    return true;
  }

  @Override
  public boolean isStored(Frame entry) {
    return isStored;
  }

  @Override
  public boolean fetch(long question, ReplicaId replica, long from, long to) {
    lastQuestion = question;
    return asked.add("entries " + from + " to " + to);
  }

  @Override
  public long chunkAfter(long chunk) {
    return chunk + step;
  }

  @Override
  public void put(long question, long chunk, byte[] entries) {
    lastQuestion = question;
    asked.add("put into " + chunk);
  }

  @Override
  public void transferBlobs(long question, long chunk, ReplicaId from, List<BlobRef> values) {
    throw new AssertionError("there are no blobs");
  }
}
