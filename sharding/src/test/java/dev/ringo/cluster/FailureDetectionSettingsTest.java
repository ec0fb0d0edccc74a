package dev.ringo.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

  @ParameterizedTest
  @CsvSource({
    "attempts, 0, 1 or more",
    "interval, 0 ms, 1 ms to 10000 ms",
    "connect-timeout, 1 s, 1 ms to 900 ms",
    "max-monitored-members, -1, 1 or more"
  })
  void aWrongValueReportsWhatIsAllowed(String key, String value, String allowed) {
    assertThatThrownBy(() -> with(PREFIX + key, value))
        .isInstanceOf(ConfigException.BadValue.class)
        .hasMessageContaining(PREFIX + key)
        .hasMessageContaining("'" + value + "'")
        .hasMessageContaining(allowed);
  }
}
