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

  @Test
  void theClientsOfPastTokensAreReleased() {
    Settings past = Settings.of("node").withToken("past");
    Object client = Gateways.clientOf(past);
    for (int i = 0; i < 16; i++) {
      Gateways.clientOf(past.withToken("token" + i));
    }
    assertThat(Gateways.clientOf(past)).isNotSameAs(client);
  }
}
