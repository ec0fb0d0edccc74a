package dev.ringo.replication;

import static dev.ringo.replication.Scripts.A;
import static dev.ringo.replication.Scripts.B;
import static dev.ringo.replication.Scripts.C;
import static dev.ringo.replication.Scripts.D;
import static dev.ringo.replication.Scripts.epoch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replication.ChildProtocol.FetchEntries;
import dev.ringo.replication.ChildProtocol.TransferChunk;
import dev.ringo.replication.Protocol.TransferStatus;
import dev.ringo.replication.Protocol.Transferred;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** When an owner has a chunk transferred as a file, and from which replicas. */
final class TransferRulesTest extends OwnershipScript {
  private final class RecordingLink extends Replicators.Link {
    private boolean isSupported = true;
    private boolean isThrottled;
    private List<ReplicaId> demoted = List.of();
    private ChildProtocol.Command sent;

    RecordingLink(ReplicaId replica) {
      super(new ChildProtocol.ChildId(epoch(5), replica, 1));
    }

    @Override
    protected void send(ChildProtocol.Command command) {
      sent = command;
    }

    @Override
    protected void stopChild() {}

    @Override
    protected boolean isLastResort(ReplicaId source) {
      return demoted.contains(source);
    }

    @Override
    protected boolean supportsTransfer() {
      return isSupported;
    }

    @Override
    protected boolean admitTransfer() {
      return !isThrottled;
    }

    ChildProtocol.Command commandFor(long firstMissing) {
      sent = null;
      onEntriesMissing(ownership, firstMissing);
      return sent;
    }
  }

  private void close() {
    ownership.seal();
    List.of(A, B).forEach(replica -> ownership.onMatched(replica, 2, Capacity.ALL));
    ownership.next();
    List.of(A, B).forEach(replica -> ownership.onMatched(replica, 3, Capacity.ALL));
  }

  @Test
  void onlyAnEmptyLearnerOfAClosedChunkOnACapableNodeGetsAFile() {
    serve();
    ownership.addLearner(D);
    RecordingLink link = new RecordingLink(D);
    assertThat(link.commandFor(1)).isInstanceOf(FetchEntries.class);

    close();

    assertThat(link.commandFor(1)).isInstanceOf(TransferChunk.class);
    assertThat(link.commandFor(2)).isInstanceOf(FetchEntries.class);
    assertThat(new RecordingLink(C).commandFor(1)).isInstanceOf(FetchEntries.class);
    link.isSupported = false;
    assertThat(link.commandFor(1)).isInstanceOf(FetchEntries.class);
  }

  @Test
  void aTransferWaitsWhenThrottledAndFallsBackWhenDeclined() {
    serve();
    close();
    ownership.addLearner(D);
    RecordingLink link = new RecordingLink(D);
    link.onTransferProgress(new Transferred(epoch(5), TransferStatus.WAITING, 0));
    link.isThrottled = true;
    assertThat(link.commandFor(1)).isNull();

    link.onTransferProgress(new Transferred(epoch(5), TransferStatus.DECLINED, 0));

    assertThat(link.commandFor(1)).isInstanceOf(FetchEntries.class);
  }

  @Test
  void transfersAreSpreadOverTheReachableReplicasThatHaveEverything() {
    serve();
    close();
    ownership.onMatched(C, 2, Capacity.ALL);
    ownership.addLearner(D);
    assertThat(ownership.transferTo(D).orElseThrow().sources()).containsExactlyInAnyOrder(A, B);
    ownership.onMatched(C, 3, Capacity.ALL);
    ownership.tracker.of(C).isUnreachable = true;

    Map<ReplicaId, Integer> preferred = new HashMap<>();
    for (long number : new Random(1).longs(100).toArray()) {
      ReplicaId learner = new ReplicaId(D.node(), D.store(), number);
      ownership.addLearner(learner);
      List<ReplicaId> sources = ownership.transferTo(learner).orElseThrow().sources();
      assertThat(sources).doesNotContain(C);
      preferred.merge(sources.get(0), 1, Integer::sum);
    }

    assertThat(preferred.values()).hasSize(2).allMatch(count -> count > 30);
  }

  @Test
  void aDemotedSourceIsAskedOnlyWhenAFetchIsRepeated() {
    serve();
    close();
    ownership.addLearner(D);
    RecordingLink link = new RecordingLink(D);
    link.isSupported = false;
    link.demoted = List.of(A, C);

    assertThat(List.of(1, 2, 3, 3))
        .map(from -> ((FetchEntries) link.commandFor(from)).source().replica())
        .containsExactly(B, B, B, A);
  }
}
