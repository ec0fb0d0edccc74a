package dev.ringo.node.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.node.CommandRun;
import dev.ringo.node.FakeGateway;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class ScrubCommandTest {

  @AutoClose private final FakeGateway gateway = new FakeGateway();

  @Test
  void nodesWithoutALineAreNamed() {
    gateway.on("GET /mon/ring/scrub", 200, "[{\"node\":\"a@h\",\"left\":0}]");
    gateway.on("GET " + Paths.NODES, 200, "[{\"node\":\"a@h\"},{\"node\":\"slow@h\"}]");
    gateway.on("GET " + Paths.HEALTH, 200, "{\"missing_nodes\":[{\"node\":\"lost@h\"}]}");
    PrintStream before = System.err;
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
    try {
      assertThat(CommandRun.of("scrub", "--status", "--url", gateway.url()).out()).contains("a@h");
    } finally {
      System.setErr(before);
    }
    assertThat(err.toString(StandardCharsets.UTF_8))
        .contains("do not answer, or have no disk: lost@h, slow@h");
  }
}
