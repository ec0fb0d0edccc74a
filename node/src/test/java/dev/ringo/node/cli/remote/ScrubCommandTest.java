package dev.ringo.node.cli.remote;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.node.CommandRun;
import dev.ringo.node.FakeGateway;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class ScrubCommandTest {

  @AutoClose private final FakeGateway gateway = new FakeGateway();

  @Test
  void nodesWithoutALineAreNamed() {
    gateway.on("GET /mon/ring/scrub", 200, "[{\"node\":\"a@h\",\"left\":0}]");
    gateway.on("GET " + Paths.NODES, 200, "[{\"node\":\"a@h\"},{\"node\":\"slow@h\"}]");
    gateway.on("GET " + Paths.HEALTH, 200, "{\"missing_nodes\":[{\"node\":\"lost@h\"}]}");
    CommandRun scrub = CommandRun.of("scrub", "--status", "--url", gateway.url());
    assertThat(scrub.out()).contains("a@h");
    assertThat(scrub.warnings()).contains("do not answer, or have no disk: lost@h, slow@h");
  }

  @Test
  void aScrubThatHasBegunDoesNotFailWithALaterRequest() {
    gateway.on("POST /mon/ring/scrub", 200, "[{\"node\":\"a@h\",\"left\":3}]");
    gateway.on("GET " + Paths.HEALTH, 500, "broken");
    CommandRun scrub = CommandRun.of("scrub", "--url", gateway.url());
    assertThat(scrub.code()).isZero();
    assertThat(scrub.warnings()).contains("not known whether all nodes answered");
  }
}
