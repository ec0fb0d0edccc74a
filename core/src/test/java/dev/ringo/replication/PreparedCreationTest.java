package dev.ringo.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The creation of a chunk with two replicas on five nodes, which the ring prefers in order. */
final class PreparedCreationTest implements PreparedCreation.Nodes {
  private static final ChunkInfo INFO = new ChunkInfo(DomainName.of("d"), 1, 1, false, false, 1);

  private final PreparedCreation creation = new PreparedCreation(this, INFO, 10);
  private int size = 5;
  private long survey;
  private long now;

  private static ReplicaId replica(int node) {
    return new ReplicaId(NodeId.parse("%032x".formatted(node)), 7, 0);
  }

  private void replyFrom(Epoch reserved, int... nodes) {
    creation.prepare(false);
    for (int node : nodes) {
      creation.onReply(survey, new Survey.Answer(replica(node), Optional.empty(), reserved));
    }
  }

  private Epoch offer() {
    return creation.result().orElseThrow().offer().orElseThrow();
  }

  @Test
  void aMajorityWithTheReplicasCreatesTheChunkOnceInTheLowestEpoch() {
    replyFrom(Epoch.NONE, 0, 1);
    assertThat(creation.result()).isEmpty();
    replyFrom(Epoch.NONE, 4);
    Epoch permit = offer();

    assertThat(creation.claim(permit).orElseThrow().epoch())
        .isStrictlyBetween(Epoch.NONE, Epoch.NONE.next(0));
    assertThat(creation.claim(permit)).isEmpty();
  }

  @Test
  void aSilentNodeIsPassedOverAfterTheTimeout() {
    replyFrom(Epoch.NONE, 0, 2, 3);
    assertThat(creation.result()).isEmpty();
    now = 10;

    assertThat(creation.claim(offer()).orElseThrow().replicaSet().replicas().members())
        .containsExactly(replica(0), replica(2));
  }

  @Test
  void thePermitOfAnotherOwnerIsNotValid() {
    replyFrom(Epoch.NONE, 0, 1, 2);

    assertThat(creation.claim(new Epoch(0, offer().claimant() + 2))).isEmpty();
  }

  @Test
  void aMembershipChangeInvalidatesThePermit() {
    replyFrom(Epoch.NONE, 0, 1, 2);
    Epoch permit = offer();
    size = 4;

    assertThat(creation.claim(permit)).isEmpty();
  }

  @Test
  void aTraceOfAnotherCreationWithdrawsTheOffer() {
    replyFrom(Epoch.NONE, 0, 1, 2);
    Epoch permit = offer();
    replyFrom(new Epoch(1, 1), 3);

    assertThat(creation.claim(permit)).isEmpty();
  }

  @Override
  public List<ReplicaId> candidates() {
    return IntStream.range(0, size).mapToObj(PreparedCreationTest::replica).toList();
  }

  @Override
  public Map<NodeId, ?> members() {
    return candidates().stream().collect(Collectors.toMap(ReplicaId::node, ReplicaId::store));
  }

  @Override
  public boolean isReachable(NodeId node) {
    return true;
  }

  @Override
  public void ask(NodeId node, long number, Optional<Epoch> epoch) {
    assertThat(epoch).as("a reservation").isEmpty();
    survey = number;
  }

  @Override
  public List<NodeId> placement(ChunkInfo info) {
    return List.of();
  }

  @Override
  public long now() {
    return now;
  }

  @Override
  public long newNumber() {
    return 0;
  }
}
