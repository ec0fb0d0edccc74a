package dev.ringo.spark;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class GatewaysTest {

  @Test
  void theTextThatSparkLogsHasNoToken() {
    assertThat(new Gateways("events", "node", "shipper.secret", "").toString())
        .contains("events", "node")
        .doesNotContain("secret");
  }
}
