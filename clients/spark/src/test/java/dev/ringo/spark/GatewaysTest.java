package dev.ringo.spark;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.httpclient.Settings;
import org.junit.jupiter.api.Test;

final class GatewaysTest {

  @Test
  void theTextThatSparkLogsHasNoToken() {
    assertThat(new Gateways("events", "node", "shipper.secret", "").toString())
        .contains("events", "node")
        .doesNotContain("secret");
  }

  @Test
  void tasksWithEqualSettingsShareAClient() {
    assertThat(Gateways.clientOf(Settings.of("node").withToken("a")))
        .isSameAs(Gateways.clientOf(Settings.of("node").withToken("a")))
        .isNotSameAs(Gateways.clientOf(Settings.of("node").withToken("b")));
  }
}
