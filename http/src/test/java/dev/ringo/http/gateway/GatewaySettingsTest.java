package dev.ringo.http.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The settings of the gateway, which are read once and checked. */
final class GatewaySettingsTest {

  private static GatewaySettings settings(String overrides) {
    Config config = ConfigFactory.parseString(overrides).withFallback(ConfigFactory.load());
    return GatewaySettings.of(config.resolve());
  }

  @Test
  void theDefaultsAreAsDocumented() {
    GatewaySettings settings = settings("");
    assertThat(settings.host()).isEqualTo("127.0.0.1");
    assertThat(settings.port()).isEqualTo(15_000);
    assertThat(settings.values().max()).isEqualTo(1024 * 1024);
    assertThat(settings.timeouts().put()).isEqualTo(Duration.ofSeconds(10));
    assertThat(settings.timeouts().get()).isEqualTo(Duration.ofSeconds(30));
    assertThat(settings.timeouts().max()).isEqualTo(Duration.ofSeconds(60));
    assertThat(settings.server().getBacklog()).isEqualTo(4096);
    assertThat(settings.headTimeout()).isEqualTo(Duration.ofSeconds(20));
    assertThat(settings.connections().total())
        .isEqualTo(settings.maxConnections() + Math.min(1024, settings.maxConnections() / 2));
  }

  @ParameterizedTest
  @CsvSource({"256, 42", "1024, 170", "2048, 341", "4096, 682", "65536, 20821"})
  void aLowLimitOnOpenFilesLeavesRoomForConnections(int files, int expected) {
    assertThat(GatewaySettings.connectionsFor(files, files / 3)).isEqualTo(expected);
    int sockets = new Connections.Limits(expected, 0, Duration.ZERO).total();
    assertThat(sockets + expected + files / 3).isLessThan(files);
  }

  @Test
  void theSystemsOwnServerSettingsAreLeftAlone() {
    assertThat(ConfigFactory.load().getString("akka.http.server.request-timeout"))
        .isEqualTo("20 s");
  }

  @Test
  void memoryLimitsTheConnections() {
    assertThat(settings("ringo.http.connection-memory = 480 KiB").maxConnections()).isEqualTo(10);
    assertThat(settings("ringo.http.connection-memory = 1").maxConnections()).isEqualTo(1);
    assertThat(settings("ringo.http.max-connections = 5").maxConnections()).isEqualTo(5);
  }

  private static long uploads(String limit) {
    return settings("ringo.http.max-upload-bytes = " + limit).budgets().uploads().limit();
  }

  @Test
  void aLimitMayBeAShareOfTheHeap() {
    long heap = Runtime.getRuntime().maxMemory();
    assertThat(uploads("50%")).isBetween(heap / 2 - 100, heap / 2);
    assertThat(uploads("5 MiB")).isEqualTo(5 * 1024 * 1024);
  }

  @Test
  void oneValueAlwaysFits() {
    assertThat(uploads("1")).isEqualTo(1024 * 1024);
    assertThat(settings("ringo.http.max-reply-bytes = 1").budgets().replies().limit())
        .isEqualTo(1024 * 1024);
  }

  @ParameterizedTest
  @CsvSource({
    "ringo.value.max, 0",
    "ringo.value.max, 2 MiB",
    "ringo.value.inline-max, 2 MiB",
    "ringo.http.port, 70000",
    "ringo.http.port, -1",
    "ringo.http.max-connections, 0",
    "ringo.http.connection-memory, 0%",
    "ringo.http.connection-memory, much",
    "ringo.http.max-upload-bytes, 0",
    "ringo.http.max-reply-bytes, 101%",
    "ringo.http.drain-limit, -1",
    "ringo.http.head-timeout, 0",
    "ringo.http.max-buffer-bytes, 0",
    "ringo.http.body-timeout, 0",
    "ringo.http.timeout.put, 0",
    "ringo.http.timeout.max, -1s",
    "ringo.http.server.idle-timeout, 60s",
    "ringo.http.server.idle-timeout, 30s",
    "ringo.http.heartbeat-interval, 0",
    "ringo.http.heartbeat-interval, 75s",
    "ringo.http.port, abc"
  })
  void aWrongValueIsNamed(String key, String value) {
    assertThatThrownBy(() -> settings(key + " = \"" + value + "\""))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(key.substring(key.lastIndexOf('.') + 1));
  }
}
