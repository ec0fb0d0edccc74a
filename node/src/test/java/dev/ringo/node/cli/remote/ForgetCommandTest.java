package dev.ringo.node.cli.remote;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.node.CommandRun;
import dev.ringo.node.FakeGateway;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The forecast of {@code ringo forget} if health counts no lost chunk. */
final class ForgetCommandTest {

  @AutoClose private final FakeGateway gateway = new FakeGateway();

  @ParameterizedTest
  @CsvSource({
    "lost@h, lost@h, 0, nothing is lost",
    "lost@h, lost@h, 1, replicas are moving",
    "lost@h, slow@h, 0, other nodes are unresponsive",
    "h:25520, h:25520, 0, domains and tables that were only on"
  })
  void nothingIsLostOnlyIfThatIsKnown(String node, String away, int filling, String forecast) {
    String health =
        "{\"missing_nodes\":[{\"node\":\"%s\"}],\"unreachable\":[\"%s\"],\"catching_up\":%d,"
            + "\"leaving\":0,\"missing\":0,\"unavailable\":0,\"force_recovered\":0}";
    gateway.on("GET /mon/ring/health", 200, health.formatted(node, away, filling));
    assertThat(CommandRun.of("forget", node, "--url", gateway.url()).out().lines())
        .filteredOn(line -> line.startsWith("  "))
        .singleElement()
        .asString()
        .contains(forecast);
  }
}
