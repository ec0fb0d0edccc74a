package dev.ringo.http.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.cluster.ClusterView;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The gateway of a restarted node that waits for a majority of its cluster. */
@Tag("system")
final class WaitingNodeTest {

  private static final String HEALTH = "/mon/ring/health";

  @Test
  void aNodeWithoutTokensServesRecoveryRequestsOnlyWhileItWaits() {
    try (RealNode node = RealNode.waiting("ringo.http.timeout.get = 1 s")) {
      node.eventually(() -> assertThat(node.send("GET", HEALTH, "").text()).contains("missing"));
      assertThat(node.send("GET", "/mon/data/a/b", "").text()).contains("waiting for a majority");

      ClusterView.get(node.system).endWaitForMajority();
      assertThat(node.send("GET", HEALTH, "").text()).contains("whether tokens are enabled");
    }
  }

  @Test
  void aNodeWithTokensRequiresOne() {
    try (RealNode node = RealNode.waiting("ringo.http.tokens = on")) {
      assertThat(node.send("GET", HEALTH, "").status()).isEqualTo(401);
      assertThat(node.send("POST", "/mon/ring/forget", "").status()).isEqualTo(401);
    }
  }
}
