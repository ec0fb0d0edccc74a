package dev.ringo.node.cli.domain;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.node.CommandRun;
import dev.ringo.node.FakeGateway;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** What the command prints of a rollback's pages, and its exit codes. */
final class RollbackCommandTest {

  private static final String TARGET = " /mon/s3/b?rollback&to=5&prefix=p%2F";
  private static final String RESTORE = "{'key':'p/a\\n','path':'p%2Fa%0A','action':'restore'}";

  @AutoClose private final FakeGateway gateway = new FakeGateway();

  private void reply(String request, String json) {
    gateway.on(request, 200, json.replace('\'', '"'));
  }

  private CommandRun run(String options) {
    return CommandRun.of(("rollback b/p/ --to 5 --url " + gateway.url() + options).split(" ", -1));
  }

  @Test
  void withoutYesItOnlyAsks() {
    reply("GET" + TARGET, "{'keys':[" + RESTORE + "]}");
    CommandRun run = run("");
    assertThat(run.out()).startsWith("restore  p%2Fa%0A\n").contains("1 keys to restore");
    assertThat(run.err()).contains("add --yes");
    assertThat(run.code()).isEqualTo(1);
  }

  @Test
  void itSucceedsOnlyIfNoPageLeavesAKeyOrADoubt() {
    String second = "POST" + TARGET + "&continuation-token=n";
    reply("POST" + TARGET, "  {'keys':[" + RESTORE + "],'next':'n'}");
    reply(second, "{'keys':[]}");
    assertThat(run(" --yes").code()).isZero();

    reply(second, "{'keys':[],'warning':'erased'}");
    assertThat(run(" --yes").code()).isEqualTo(1);

    reply(second, "{'keys':[{'key':'x','path':'x','action':'lost','message':'gone'}]}");
    CommandRun run = run(" --yes");
    assertThat(run.out()).contains("lost     x  (gone)", "1 keys restored, 0 deleted, 1 not");
    assertThat(run.code()).isEqualTo(1);
  }
}
