package dev.ringo.replication;

import static dev.ringo.replication.Scripts.A;
import static dev.ringo.replication.Scripts.B;
import static dev.ringo.replication.Scripts.C;
import static dev.ringo.replication.Scripts.D;
import static dev.ringo.replication.Scripts.INFO;
import static dev.ringo.replication.Scripts.at;
import static dev.ringo.replication.Scripts.epoch;
import static dev.ringo.replication.Scripts.state;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.ring.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class TakeoverTest extends OwnershipScript implements Takeover.Effects {
  private static final long BACKOFF = 100;

  private final Takeover takeover = new Takeover(this, BACKOFF);
  private final Deque<Epoch> proposals = new ArrayDeque<>();
  private ChunkState recorded = state(at(1, 1), A, B, C);
  private long now;
  private final List<Set<NodeId>> passedOver = new ArrayList<>();

  @Test
  void oneEpochIsProposedUntilItIsRecordedAndIsWonOnce() {
    assertThat(takeover.claim(recorded)).isFalse();
    assertThat(takeover.claim(recorded)).isFalse();
    assertThat(proposals).hasSize(2).containsOnly(proposals.getFirst());

    recorded = recorded.claimedBy(proposals.getFirst()).orElseThrow();
    assertThat(takeover.claim(recorded)).isTrue();
    assertThat(takeover.claim(recorded)).isFalse();
    assertThat(proposals.getLast()).isGreaterThan(recorded.epoch());
  }

  @Test
  void onlyRapidlyFailingClaimsBackOff() {
    assertThat(winsOfTenClaims(2 * BACKOFF)).isEqualTo(10);
    assertThat(winsOfTenClaims(1)).isEqualTo(5);
    assertThat(winsOfTenClaims(BACKOFF)).isEqualTo(10);
  }

  private int winsOfTenClaims(long interval) {
    int wins = 0;
    for (int i = 0; i < 10; i++) {
      now += interval;
      takeover.claim(recorded);
      recorded = recorded.claimedBy(proposals.getLast()).orElse(recorded);
      wins += takeover.claim(recorded) ? 1 : 0;
    }
    return wins;
  }

  @Test
  void onlyAChunkThatHasNeverServedIsPlacedAgain() {
    assertThat(takeover.isPossible(recorded)).isFalse();

    takeover.claim(ChunkState.ofNew(INFO, epoch(1), List.of(A)));

    assertThat(recorded.nodes()).containsExactly(D.node());
    assertThat(takeover.claim(recorded)).isTrue();
  }

  @Test
  void aSilentReplacementIsPassedOverAfterTwiceTheTime() {
    placeAndWait(B, 7);
    assertThat(passedOver).containsOnly(Set.of(B.node()));
    placeAndWait(C, 7);
    assertThat(passedOver).containsOnly(Set.of(B.node()));
    placeAndWait(C, 6);
    assertThat(passedOver).last().isEqualTo(Set.of(C.node()));
  }

  private void placeAndWait(ReplicaId silent, int backoffs) {
    ownership = owner(ChunkState.ofNew(INFO, epoch(5), List.of(A, silent)));
    ownership.onGranted(A, Scripts.granted(5, Scripts.log()));
    now += backoffs * BACKOFF;
    takeover.passOverSilentNodes(ownership);
  }

  @Override
  public long now() {
    return now;
  }

  @Override
  public long newNumber() {
    return proposals.size();
  }

  @Override
  public Map<NodeId, Long> stores() {
    return Map.of(D.node(), D.store());
  }

  @Override
  public List<NodeId> placement(ChunkInfo info, Set<NodeId> silent) {
    passedOver.add(silent);
    return List.of(D.node());
  }

  @Override
  public void proposeCreation(ChunkInfo info, Epoch epoch, List<ReplicaId> replicas) {
    recorded = ChunkState.ofNew(info, epoch, replicas);
  }

  @Override
  public void proposeClaim(Epoch epoch) {
    proposals.add(epoch);
  }
}
