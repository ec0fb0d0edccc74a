package dev.ringo.entity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.cluster.Membership;
import dev.ringo.replication.ReplicaId;
import dev.ringo.request.RecordingMessenger;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.RingPosition;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class OwnedDomainTest {

  private static final ReplicaId HERE = replica(1);
  private static final List<ReplicaId> HOLDERS = List.of(HERE, replica(2), replica(3));

  private static ReplicaId replica(long node) {
    return new ReplicaId(new NodeId(new RingPosition(node, 0)), 1, 1);
  }

  private static Set<ReplicaId> drawn(Optional<ReplicaId> intactHere, ReplicaId... demoted) {
    RecordingMessenger cluster = new RecordingMessenger(Duration.ZERO);
    HOLDERS.forEach(it -> cluster.members.add(it.node()));
    List.of(demoted).forEach(it -> cluster.demoted.add(it.node()));
    Membership members = cluster.membership();
    Set<ReplicaId> drawn = new HashSet<>();
    for (int i = 0; i < 1_000; i++) {
      drawn.add(OwnedDomain.choose(members, HOLDERS, intactHere));
    }
    return drawn;
  }

  @Test
  void theReplicaOfTheNodeIsReadIfItIsIntact() {
    assertThat(drawn(Optional.of(HERE))).containsExactly(HERE);
  }

  /** The other replicas may have damage in other places, or more of it. */
  @Test
  void aDamagedReplicaOfTheNodeIsReadInTurnWithTheOthers() {
    assertThat(drawn(Optional.empty())).containsExactlyInAnyOrderElementsOf(HOLDERS);
  }

  @Test
  void aDemotedReplicaIsReadOnlyIfAllAre() {
    assertThat(drawn(Optional.empty(), HERE)).containsExactlyInAnyOrder(replica(2), replica(3));
    assertThat(drawn(Optional.empty(), HERE, replica(2), replica(3))).hasSize(3);
  }
}
