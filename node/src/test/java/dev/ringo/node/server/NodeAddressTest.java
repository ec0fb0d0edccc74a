package dev.ringo.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class NodeAddressTest {

  @Test
  void anotherMachineDoesNotReachALoopbackAddress() {
    Endpoint there = new Endpoint("10.0.0.1", 25520);
    Endpoint here = new Endpoint("127.0.0.2", 25520);
    assertThat(NodeAddress.DEFAULT.isReachedBy(List.of(there))).isFalse();
    assertThat(NodeAddress.DEFAULT.isReachedBy(List.of(there, here))).isTrue();
    assertThat(NodeAddress.DEFAULT.isReachedBy(List.of())).isTrue();
    assertThat(NodeAddress.DEFAULT.at("10.0.0.2").isReachedBy(List.of(there))).isTrue();
  }
}
