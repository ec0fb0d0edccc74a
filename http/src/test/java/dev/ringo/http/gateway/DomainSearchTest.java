package dev.ringo.http.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.embedded.Services;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.NodeName;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

@ResourceLock(RealNode.SHARED)
final class DomainSearchTest {
  private final RealNode node = RealNode.shared();

  private List<String> search(String query) {
    return node.send("GET", "/mon/data?size&contains=OUGHT-%C3%89&" + query, "")
        .text()
        .lines()
        .toList();
  }

  @Test
  void onlyTheFirstMatchesAreSent() {
    for (String name : List.of("sought-%C3%A91", "sought-%C3%A92", "sought-e")) {
      node.send("POST", "/mon/data/" + name + "?create", "");
    }
    node.send("POST", "/mon/data/sought-%C3%A92/key", "value");

    assertThat(search("limit=1"))
        .hasSize(2)
        .endsWith("{\"end\":true,\"domains\":1,\"matches\":2}")
        .first()
        .asString()
        .contains("%A91");
    node.eventually(() -> assertThat(search("limit=1&order=entries").get(0)).contains("%A92"));
    NodeId own = Services.of(node.system).member().view().ownNode().orElseThrow();
    assertThat(search("node=" + new NodeName(own, "host"))).hasSize(3);
    assertThat(search("node=" + new NodeName(NodeId.random(), "host"))).hasSize(1);
    assertThat(search("order=age").get(0)).contains("bad-parameter");
  }
}
