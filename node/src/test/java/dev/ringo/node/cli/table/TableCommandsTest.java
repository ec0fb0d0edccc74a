package dev.ringo.node.cli.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.Headers;
import dev.ringo.node.CommandRun;
import dev.ringo.node.FakeGateway;
import dev.ringo.node.FakeReplies;
import dev.ringo.node.failure.ExitCode;
import dev.ringo.node.remote.RetryPolicy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** The commands for tables, and the requests that they send to a gateway. */
final class TableCommandsTest {

  private static final String ITEM = "/mon/table/t/k%2F1";

  @AutoClose private final FakeGateway gateway = new FakeGateway();

  /** The body and the headers of the last write. */
  private final AtomicReference<String> body = new AtomicReference<>();

  private final AtomicReference<Headers> headers = new AtomicReference<>();

  private CommandRun run(String... arguments) {
    return CommandRun.of(
        Stream.of(Stream.of("table"), Arrays.stream(arguments), Stream.of("--url", gateway.url()))
            .flatMap(part -> part)
            .toArray(String[]::new));
  }

  private void onWrite(String request, int status, String answer) {
    gateway.on(
        request,
        exchange -> {
          body.set(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
          headers.set(exchange.getRequestHeaders());
          FakeGateway.answer(exchange, status, answer.getBytes(StandardCharsets.UTF_8));
        });
  }

  @Test
  void aCreatePrintsTheTableOptions() {
    gateway.on(
        "POST /mon/table/t?create&partitions=4&replicas=2",
        201,
        "{\"table\":\"t\",\"partitions\":4,\"replicas\":2}");
    gateway.on(
        "POST /mon/table/t?create&replicas=all",
        201,
        "{\"table\":\"t\",\"partitions\":16,\"replicas\":\"all\"}");
    assertThat(run("create", "t", "--partitions", "4", "--replicas", "2").out())
        .isEqualTo("created: partitions 4, replicas 2\n");
    assertThat(run("create", "t", "--all-nodes").out())
        .isEqualTo("created: partitions 16, a replica on every node\n");
    assertThat(run("create", "t", "--all-nodes", "--json").out())
        .isEqualTo("{\"table\":\"t\",\"partitions\":16,\"replicas\":\"all\"}\n");
    assertThat(run("create", "t", "--all-nodes", "--replicas", "2").code())
        .isEqualTo(ExitCode.USAGE);
  }

  @Test
  void aPutSendsValueAndCondition() {
    onWrite("PUT " + ITEM, 200, "{\"version\":7}");
    assertThat(run("put", "t", "k/1", "value").out()).isEqualTo("written: version 7\n");
    assertThat(body).hasValue("value");
    assertThat(headers.get()).doesNotContainKeys("If-match", "If-none-match");
    assertThat(run("put", "t", "k/1", "v", "--if-version", "3", "--json").out())
        .isEqualTo("{\"version\":7}\n");
    assertThat(headers.get().getFirst("If-Match")).isEqualTo("\"3\"");
    run("put", "t", "k/1", "v", "--if-absent");
    assertThat(headers.get().getFirst("If-None-Match")).isEqualTo("*");
    assertThat(run("put", "t", "k/1", "v", "--if-absent", "--if-version", "3").code())
        .isEqualTo(ExitCode.USAGE);
  }

  @Test
  void aConditionThatDoesNotHoldHasItsOwnExitCode() {
    String conflict =
        "{\"code\":\"version-conflict\",\"message\":\"The key has version 9.\",\"version\":9}";
    onWrite("PUT " + ITEM, 412, conflict);
    onWrite("DELETE " + ITEM, 412, conflict);
    CommandRun put = run("put", "t", "k/1", "v", "--if-version", "3");
    assertThat(put.code()).isEqualTo(ExitCode.CONFLICT);
    assertThat(put.err()).isEqualTo("ringo table put: The key has version 9.\n");
    assertThat(run("delete", "t", "k/1", "--if-version", "3").code()).isEqualTo(ExitCode.CONFLICT);
    assertThat(headers.get().getFirst("If-Match")).isEqualTo("\"3\"");
  }

  @Test
  void aWriteWithoutAnAnswerIsSentOnceAndMayBeDone() {
    gateway.on("HEAD " + ITEM, exchange -> exchange.sendResponseHeaders(200, -1));
    gateway.on("DELETE " + ITEM, exchange -> exchange.close());
    CommandRun delete = run("delete", "t", "k/1");
    assertThat(delete.code()).isEqualTo(ExitCode.FAILED);
    assertThat(delete.err()).contains("it may have been applied: read the key");
    assertThat(gateway.requests()).containsExactly("HEAD " + ITEM, "DELETE " + ITEM);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anIncrementWithAnUnknownOutcomeIsSentOnce(boolean isAnswered) {
    gateway.on(
        "POST " + ITEM + "?increment=1",
        exchange -> {
          if (isAnswered) {
            exchange.getResponseHeaders().add("Ringo-Result", "unknown");
            FakeGateway.answer(
                exchange, 504, "{\"code\":\"outcome-unknown\"}".getBytes(StandardCharsets.UTF_8));
          }
        });
    String twoGateways = gateway.url() + "," + gateway.url();
    CommandRun run = CommandRun.of("table", "increment", "t", "k/1", "--url", twoGateways);
    assertThat(run.code()).isEqualTo(ExitCode.FAILED);
    assertThat(run.err()).contains("it may have been applied");
    assertThat(gateway.requests()).containsOnlyOnce("POST " + ITEM + "?increment=1");
  }

  @Test
  void aPutFailsIfTheGatewayIgnoresItsTimeToLive() {
    onWrite("PUT " + ITEM + "?ttl=300", 200, "{\"version\":7}");
    CommandRun put = run("put", "t", "k/1", "v", "--ttl", "5min");
    assertThat(put.code()).isEqualTo(ExitCode.FAILED);
    assertThat(put.err()).contains("the key was set, but will not expire");
  }

  @ParameterizedTest
  @ValueSource(strings = {"30", "5m", "0s", "none"})
  void aMalformedTimeToLiveIsNotSent(String ttl) {
    CommandRun put = run("put", "t", "k/1", "v", "--ttl", ttl);
    assertThat(put.code()).isEqualTo(ExitCode.USAGE);
    assertThat(put.err()).contains("must be 'off', or a duration like");
    assertThat(gateway.requests()).isEmpty();
  }

  @Test
  void aGetPrintsTheValue() {
    gateway.on("GET " + ITEM, 200, "Ada");
    assertThat(run("get", "t", "k/1").out()).isEqualTo("Ada");
    assertThat(run("get", "t", "k/1", "--raw").out()).isEqualTo("Ada");
  }

  @Test
  void aMissingResourceHasItsOwnExitCode() {
    gateway.on("GET " + ITEM, 404, "{\"code\":\"no-such-key\",\"message\":\"No value.\"}");
    gateway.on("GET /mon/table/u/k", 404, "{\"code\":\"no-such-table\",\"message\":\"None.\"}");
    CommandRun absent = run("get", "t", "k/1");
    assertThat(absent.code()).isEqualTo(ExitCode.NOT_FOUND);
    assertThat(absent.err()).contains("it may have expired").doesNotContain("ringo versions");
    CommandRun missing = run("get", "u", "k");
    assertThat(missing.code()).isEqualTo(ExitCode.NOT_FOUND);
    assertThat(missing.err()).contains("create one with 'ringo table create'");
  }

  @Test
  void keysAndEntriesArePrintedToTheirEnd() {
    gateway.on(
        "GET /mon/table/t?keys",
        200,
        """
        {"key":"a","path":"a"}
        {"key":"b\\n","path":"b%0A"}
        {"end":true,"keys":2}
        """);
    gateway.on(
        "GET /mon/table/t",
        200,
        """
        {"key":"a","path":"a","version":3,"size":3,"value":"QWRh"}
        {"key":"\\uFFFD","path":"%FF","version":4,"size":1,"value":"/w=="}
        {"end":true,"entries":2}
        """);
    assertThat(run("keys", "t").out()).isEqualTo("a\nb%0A\n");
    assertThat(run("cat", "t").out())
        .isEqualTo(
            """
            {"version":3,"key":"a","text":"Ada"}
            {"version":4,"key":"\uFFFD","path":"%FF","size":1,"value":"/w=="}
            """);
  }

  /** The first reply ends early. The request for the rest fails, as the table is deleted. */
  @Test
  void changesArePrintedAndResumed() {
    gateway.on(
        "GET /mon/table/t?watch&from=start",
        200,
        """
        id: 1.2
        event: put
        data: {"key":"a","path":"a","version":2,"size":3,"value":"QWRh"}

        :

        id: 1.3
        event: caught-up
        data: {}

        id: 2.3
        event: delete
        data: {"key":"a","path":"a","version":3}

        event: delete
        data: {"key":"b","path":"b","version":4,"expired":true}

        """);
    gateway.on(
        "GET /mon/table/t?watch&from=2.3",
        404,
        "{\"code\":\"no-such-table\",\"message\":\"None.\"}");
    CommandRun watch = run("watch", "t", "--all");
    assertThat(watch.out())
        .isEqualTo(
            """
            {"version":2,"key":"a","text":"Ada"}
            {"version":3,"key":"a","deleted":true}
            {"version":4,"key":"b","deleted":true,"expired":true}
            """);
    assertThat(watch.code()).isEqualTo(ExitCode.NOT_FOUND);
  }

  @Test
  void aWatchRetriesAfterAHeartbeatButNotAfterAnInvalidCursor() {
    String failed = ":\n\nevent: failed\ndata: {\"code\":\"%s\",\"message\":\"%<s\"}\n\n";
    Iterator<String> codes = List.of("unavailable", "timeout", "invalid").iterator();
    gateway.on(
        "GET " + ITEM + "?watch",
        exchange ->
            FakeGateway.answer(
                exchange, 200, failed.formatted(codes.next()).getBytes(StandardCharsets.UTF_8)));
    TableWatchCommand watch = new TableWatchCommand(RetryPolicy.upTo(Duration.ofNanos(1)));
    new CommandLine(watch).parseArgs("t", "k/1", "--url", gateway.url());
    assertThatThrownBy(watch::call).hasMessage("invalid");
  }

  @Test
  void aListThatIsInterruptedIsAFailure() {
    String line = "{\"key\":\"a\",\"path\":\"a\"}\n";
    gateway.on("GET /mon/table/t?keys", 200, line);
    assertThat(run("keys", "t").err()).contains("the list of keys ended prematurely: try again");
    gateway.on(
        "GET /mon/table/t?keys",
        200,
        line + "{\"end\":false,\"code\":\"timeout\",\"message\":\"No answer\"}\n");
    CommandRun keys = run("keys", "t");
    assertThat(keys.code()).isEqualTo(ExitCode.FAILED);
    assertThat(keys.err()).contains("No answer: try again");
  }

  @Test
  void tablesAndDomainsAreListedApart() {
    gateway.on(
        "GET /mon/data",
        200,
        FakeReplies.domains(
            """
        {"domain":"d","path":"d","id":"AA","replicas":3,"chunks":1}
        {"domain":"t","path":"t","id":"BB","replicas":3,"chunks":16,"table":true}
        {"end":true,"domains":2}
        """));
    assertThat(run("ls").out()).isEqualTo("t\n");
    assertThat(CommandRun.of("ls", "--url", gateway.url()).out()).isEqualTo("d\n");
  }

  @Test
  void aDryRunDeletionRejectsTheWrongKind() {
    gateway.on(
        "GET /mon/data?size",
        200,
        FakeReplies.domains(
            """
        {"path":"d","entries":1,"size":1}
        {"path":"t","entries":2,"size":2,"table":true}
        {"end":true}
        """));
    CommandRun unconfirmed = run("drop", "t");
    assertThat(unconfirmed.out()).startsWith("2 entries");
    assertThat(unconfirmed.code()).isEqualTo(ExitCode.FAILED);
    CommandRun drop = run("drop", "d");
    assertThat(drop.code()).as(drop.out()).isEqualTo(ExitCode.NOT_FOUND);
    assertThat(drop.err()).contains("d is a domain: 'ringo delete'");
    assertThat(CommandRun.of("delete", "t", "--url", gateway.url()).err())
        .contains("t is a table: 'ringo table drop'");
  }
}
