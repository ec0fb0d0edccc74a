package dev.ringo.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.api.Test;

class TransportSettingsTest {

  private static TransportSettings of(String setting) {
    Config config = ConfigFactory.parseString(setting).withFallback(ConfigFactory.load());
    return TransportSettings.from(config.resolve(), "10.1.2.3");
  }

  @Test
  void itListensWhereTheClusterPortIs() {
    assertThat(of("").host()).isEqualTo("10.1.2.3");
    assertThat(of("akka.remote.artery.bind.hostname = 0.0.0.0").host()).isEqualTo("0.0.0.0");
    assertThat(of("").isEnabled()).isTrue();
  }

  @Test
  void encryptionIsNeverBypassed() {
    assertThat(of("akka.remote.artery.transport = tls-tcp").isEnabled()).isFalse();
  }

  @Test
  void aWrongValueIsNamed() {
    assertThatThrownBy(() -> of("ringo.transport.port = 70000"))
        .isInstanceOf(ConfigException.BadValue.class)
        .hasMessageContaining("ringo.transport.port")
        .hasMessageContaining("0 to 65535");
    assertThatThrownBy(() -> of("ringo.transport.threads = 65"))
        .hasMessageContaining("ringo.transport.threads")
        .hasMessageContaining("0 to 64");
  }

  @Test
  void withTlsOtherHostsReachRemotingOnlyThroughTheProxy() {
    Config direct =
        ConfigFactory.parseString("akka.remote.artery.canonical.port = 25530")
            .withFallback(ConfigFactory.load());
    assertThatThrownBy(() -> TransportSettings.requireProxy(direct, "10.1.2.3"))
        .hasMessageContaining("ringo.tls.proxy");
    Config anyPort =
        ConfigFactory.parseString("akka.remote.artery.canonical.port = 0").withFallback(direct);
    assertThatThrownBy(() -> TransportSettings.requireProxy(anyPort, "10.1.2.3"))
        .hasMessageContaining("a fixed port");
    TransportSettings.requireProxy(direct, "127.0.0.1");
    TransportSettings.requireProxy(
        ConfigFactory.parseString("akka.remote.artery.bind.hostname = 127.0.0.1")
            .withFallback(direct),
        "10.1.2.3");
  }
}
