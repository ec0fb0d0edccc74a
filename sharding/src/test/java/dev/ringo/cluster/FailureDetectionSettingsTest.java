package dev.ringo.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class FailureDetectionSettingsTest {

  private static final String PREFIX = "ringo.failure-detection.";

  private static FailureDetectionSettings with(String key, String value) {
    Config changed = ConfigFactory.parseMap(Map.of(key, value));
    return FailureDetectionSettings.from(changed.withFallback(ConfigFactory.load()).resolve());
  }

  @Test
  void itIsOnByDefaultAndCanBeTurnedOff() {
    assertThat(FailureDetectionSettings.from(ConfigFactory.load()).isEnabled()).isTrue();
    assertThat(with(PREFIX + "detect-process-exit", "off").isEnabled()).isFalse();
  }

  @Test
  void withoutTcpItIsOff() {
    assertThat(with("akka.remote.artery.transport", "aeron-udp").isEnabled()).isFalse();
    assertThat(with("akka.remote.artery.transport", "tls-tcp").isEnabled()).isTrue();
    assertThat(with("akka.remote.artery.enabled", "off").isEnabled()).isFalse();
  }
}
