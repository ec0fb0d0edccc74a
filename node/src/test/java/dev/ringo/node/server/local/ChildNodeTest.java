package dev.ringo.node.server.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class ChildNodeTest {

  @Test
  void aNodeThatClosesItsOutputAndEndsLaterWasNeverReady() throws Exception {
    ChildNode node =
        ChildNode.start("127.0.0.1:1", List.of("sh", "-c", "exec >&-; sleep 0.3; exit 3"));
    assertThat(node.awaitReady()).isEmpty();
    assertThat(node.process().isAlive()).isFalse();
    assertThat(node.process().exitValue()).isEqualTo(3);
  }

  @Test
  void theLineOfAReadyNodeMayFollowOthers() throws Exception {
    ChildNode node =
        ChildNode.start(
            "127.0.0.1:1", List.of("sh", "-c", "echo an agent began; echo; echo ready node=a"));
    assertThat(node.awaitReady()).isEqualTo("ready node=a");
  }
}
