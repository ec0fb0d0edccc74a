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
    assertThat(joining(SELF, OTHER).mayFormCluster(false, true, node -> false)).isTrue();
    assertThat(joining(SELF, OTHER).mayFormCluster(false, true, OTHER::equals)).isFalse();
  }

  @Test
  void aFormerMemberOrJoiningNodeDoesNotFormACluster() {
    assertThat(joining().mayFormCluster(false, true, node -> false)).isTrue();
    assertThat(joining().mayFormCluster(true, true, node -> false)).isFalse();
    assertThat(joining(OTHER, SELF).mayFormCluster(false, true, node -> false)).isFalse();
  }

  @Test
  void aNodeThatMayHaveLostItsDiskFormsAClusterOnlyIfItNamesNoOthers() {
    assertThat(joining(SELF, OTHER).mayFormCluster(false, false, node -> false)).isFalse();
    assertThat(joining(SELF).mayFormCluster(false, false, node -> false)).isTrue();
    assertThat(joining().mayFormCluster(false, false, node -> false)).isTrue();
  }
}
