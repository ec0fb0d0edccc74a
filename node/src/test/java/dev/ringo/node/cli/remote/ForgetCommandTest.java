package dev.ringo.node.cli.remote;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.node.CommandRun;
import dev.ringo.node.FakeGateway;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The forecast of {@code ringo forget} as the node has assessed it. */
final class ForgetCommandTest {

  @AutoClose private final FakeGateway gateway = new FakeGateway();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{'forget':{'nodes':['lost@h'],'risks':[]}} | nothing is lost",
        "{'forget':{'nodes':['lost@h'],'risks':['replicas move']}} | replicas move",
      },
      quoteCharacter = '"')
  void nothingIsLostOnlyIfThatIsKnown(String health, String forecast) {
    gateway.on("GET /mon/ring/health", 200, health.replace('\'', '"'));
    CommandRun run = CommandRun.of("forget", "lost@h", "--url", gateway.url());
    assertThat(run.err()).isEmpty();

    assertThat(run.out().lines())
        .filteredOn(line -> line.startsWith("  "))
        .singleElement()
        .asString()
        .contains(forecast);
  }
}
