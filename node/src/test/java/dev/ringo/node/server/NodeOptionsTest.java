package dev.ringo.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.ring.NodeId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class NodeOptionsTest {

  private static final Endpoint SELF = new Endpoint("10.0.0.1", 25520);
  private static final Endpoint OTHER = new Endpoint("10.0.0.2", 25520);

  private static NodeOptions joining(Endpoint... nodes) {
    NodeAddress address = new NodeAddress(SELF.host(), SELF.port(), 15000);
    return new NodeOptions(
        NodeId.random(), Optional.empty(), address, List.of(nodes), Optional.empty(), List.of());
  }

  /** Its disk may be a new one. It would make certificates that the others refuse. */
  @Test
  void theFirstSeedDoesNotFormASecondCluster() {
    assertThat(joining(SELF, OTHER).mayFormCluster(false, node -> false)).isTrue();
    assertThat(joining(SELF, OTHER).mayFormCluster(false, OTHER::equals)).isFalse();
  }

  @Test
  void aFormerMemberOrJoiningNodeDoesNotFormACluster() {
    assertThat(joining().mayFormCluster(false, node -> false)).isTrue();
    assertThat(joining().mayFormCluster(true, node -> false)).isFalse();
    assertThat(joining(OTHER, SELF).mayFormCluster(false, node -> false)).isFalse();
  }
}
