package dev.ringo.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replica.ReplicaHost.ReplicaList.ReplicaStatus;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaSet;
import dev.ringo.replication.ReplicaSetAt;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class DivergentReplicasTest {

  private static final List<NodeId> NODES = Stream.generate(NodeId::random).limit(3).toList();
  private static final Epoch FIRST = new Epoch(1, 1);
  private static final ReplicaStatus OPEN = replica("d", 0, true, false, FIRST);
  private static final ReplicaStatus FENCED =
      replica("d", 0, true, false, new Epoch(1_000_000_000, 1));
  private static final ReplicaStatus NEXT = replica("d", 1, true, false, FIRST);

  private static ReplicaStatus replica(
      String domain, long chunk, boolean open, boolean closing, Epoch epoch) {
    ChunkInfo info = new ChunkInfo(DomainName.of(domain), chunk, 2, false, false, 1);
    ReplicaSet set = new ReplicaSet(NODES.stream().map(it -> new ReplicaId(it, 1, 0)).toList());
    ReplicaSetAt list = ReplicaSetAt.first(FIRST, set);
    return new ReplicaStatus(
        info, open, closing, list, true, false, 1, 1, epoch, 2, 2, 0, 0, 0, List.of());
  }

  private static Stream<ReplicaStatus> divergent(int nodes, ReplicaStatus... replicas) {
    Set<NodeId> present = Set.copyOf(NODES.subList(0, nodes));
    return Stream.of(replicas).filter(new DivergentReplicas(List.of(replicas), present)::contains);
  }

  @Test
  void aChunkHidesTheOtherSidesNextChunkUntilItIsClosed() {
    ReplicaStatus sealed = replica("d", 0, false, true, FIRST);
    assertThat(divergent(3, OPEN, FENCED, NEXT)).containsExactly(OPEN);
    assertThat(divergent(3, sealed, FENCED, NEXT)).containsExactly(sealed);
    assertThat(divergent(3, OPEN, replica("d", 0, false, false, FIRST), NEXT)).isEmpty();
  }

  @Test
  void aChunkWithoutAMajorityOrWithoutASuccessorHidesNothing() {
    assertThat(divergent(1, OPEN, NEXT)).isEmpty();
    assertThat(divergent(3, OPEN, replica("other", 1, true, false, FIRST))).isEmpty();
  }
}
