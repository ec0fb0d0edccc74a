package dev.ringo.node.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.http.reply.ErasureLine;
import dev.ringo.node.CommandRun;
import dev.ringo.node.FakeGateway;
import dev.ringo.node.FakeReplies;
import dev.ringo.node.backup.archive.ErasureMark;
import dev.ringo.node.remote.Reply;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An erasure of 1 June, and two groups of backups. The second one began on 2 June. */
final class ErasureCommandsTest {

  private static final String ERASURE =
      "{\"id\":\"x\",\"domain\":\"d\",\"path\":\"d\",\"time\":\"2026-06-01T00:00:00Z\",\"up_to\":\"2026-06-01T00:00:00Z\",\"done\":[\"n\"],"
          + "\"working\":[],\"unreachable\":[]%s}";

  private static final String BACKUPS =
      """
      [{"target":"/b","writer":"","begin":"2026-05-01T00:00:00Z","first":"2026-05-01T00:00:00Z",
        "last":"2026-06-01T12:00:00Z","number":3,"erasures":"%s",
        "cluster":"","synced":"","shared":"","shared_last":"",
        "synced_until":"1970-01-01T00:00:00Z","shared_until":"1970-01-01T00:00:00Z"},
       {"target":"/b","writer":"","begin":"2026-06-02T00:00:00Z","first":"2026-06-02T00:00:00Z",
        "last":"2026-06-02T00:00:00Z","number":1,"erasures":"%s"}]
      """
          .formatted(
              ErasureMark.of(List.of()).digest(),
              ErasureMark.of(List.of(Reply.as(ERASURE.formatted(""), ErasureLine.class))).digest());

  private static final String OLD =
      "/b: 2026-05-01T00:00:00Z to 2026-06-01T12:00:00Z, 3 in total (not synced: a restore can bring them back)";

  @AutoClose private final FakeGateway gateway = new FakeGateway();

  @BeforeEach
  void answer() {
    String value = Base64.getEncoder().encodeToString(BACKUPS.getBytes(StandardCharsets.UTF_8));
    gateway
        .on(
            "GET /mon/table/ringo.backups",
            200,
            "{\"path\":\"p\",\"version\":1,\"value\":\"" + value + "\"}\n{\"end\":true}\n")
        .on("GET /mon/data", 200, "{\"end\":true}\n")
        .on("GET /mon/data?confirmed&name=ringo.backups", 200, "{\"end\":true}\n")
        .on("GET /mon/data?confirmed", 200, "{\"end\":true,\"confirmed\":true}\n")
        .on(
            "GET /mon/ring/health",
            200,
            FakeReplies.health("{\"unreachable\":[],\"missing_nodes\":[]}"))
        .on(
            "GET /mon/erasures",
            200,
            ERASURE.formatted("") + "\n{\"end\":true,\"time\":\"2026-06-03T00:00:00Z\"}\n")
        .on("DELETE /mon/data/d/k", 200, ERASURE.formatted(",\"values\":2"));
  }

  private String run(String command) {
    CommandRun run = CommandRun.of((command + " --url " + gateway.url()).split(" ", -1));
    assertThat(run.code()).as(run.err()).isZero();
    return run.out();
  }

  @Test
  void backupsThatWereReadBeforeAnErasureMayHaveTheKey() {
    assertThat(run("erase d k"))
        .isEqualTo("erased: 2 values, on 1 nodes\nmay be in backups: " + OLD + "\n");
    assertThat(run("erasures")).contains(OLD).doesNotContain("2026-06-02");
    assertThat(run("erasures --json")).contains("\"backups\":[{\"target\":\"/b\",\"backups\":3,");
  }

  @Test
  void aVersionIsErasedAtItsOwnPath() {
    String reply = ERASURE.formatted(",\"values\":1");
    gateway.on("DELETE /mon/versions/d/k?version=100000002", 200, reply);

    assertThat(run("erase d k --version 100000002")).startsWith("erased: 1 values");
  }

  @Test
  void onlyTheListedDeletedVersionsAreErased() {
    String listing = "GET /mon/s3/d/k?deleted";
    gateway.on(listing, 200, "{\"versions\":[{\"id\":\"100000002\",\"time\":1,\"size\":3}]}");
    gateway.on(
        "DELETE /mon/versions/d/k?version=100000002",
        exchange -> {
          gateway.on(listing, 200, "{}");
          String reply = ERASURE.formatted(",\"values\":1");
          FakeGateway.answer(exchange, 200, reply.getBytes(StandardCharsets.UTF_8));
        });

    assertThat(run("erase d k --deleted")).startsWith("erased: 1 values");
    assertThat(CommandRun.of("erase", "d", "k", "--deleted", "--url", gateway.url()).code())
        .isEqualTo(5);
  }

  @Test
  void backupsInARemovedTargetAreNamedNoMore() {
    gateway.on(
        "DELETE /mon/table/ringo.backups/p",
        exchange -> {
          gateway.on("GET /mon/table/ringo.backups", 200, "{\"end\":true}\n");
          FakeGateway.answer(exchange, 200, "{}".getBytes(StandardCharsets.UTF_8));
        });
    assertThat(run("erasures --forget /b")).contains("none").doesNotContain("/b");
    String[] again = {"erasures", "--forget", "/b", "--url", gateway.url()};
    assertThat(CommandRun.of(again).err()).contains("no backups are known in /b");
  }

  @Test
  void anErasureIsReportedAlthoughTheBackupsAreUnknown() {
    gateway.on("GET /mon/table/ringo.backups", 403, "{\"code\":\"forbidden\",\"message\":\"No.\"}");
    assertThat(run("erase d k")).contains("erased: 2", "may be in backups, which are unknown: No.");
  }

  @Test
  void backupsAreUnknownAfterNodesWereForgotten() {
    gateway.on("GET /mon/table/ringo.backups", 200, "{\"end\":true}\n");
    gateway.on("GET /mon/ring/health", 200, FakeReplies.health("{\"forget_version\":\"1\"}"));
    assertThat(run("erase d k")).contains("unknown", "--confirm-targets");
    assertThat(run("erasures")).contains("unknown").doesNotContain("none");
  }

  @Test
  void backupsAreUnknownWhileANodeIsMissing() {
    gateway.on(
        "GET /mon/ring/health",
        200,
        FakeReplies.health(
            "{\"unreachable\":[],\"missing_nodes\":[{\"node\":\"n\",\"since\":\"\"}]}"));
    assertThat(run("erasures")).contains("unknown");
  }

  @Test
  void aBackupWithAFastClockDoesNotVouchForALaterErasure() {
    ErasureLine erasure = Reply.as(ERASURE.formatted(""), ErasureLine.class);
    List<ErasureLine> all = List.of(erasure);
    Instant future = Instant.parse("2100-01-01T00:00:00Z");
    assertThat(ErasureMark.of(future, List.of()).among(all).test(erasure)).isFalse();
    assertThat(ErasureMark.of(future, all).among(all).test(erasure)).isTrue();
  }

  @Test
  void aClusterWithoutBackupsHasNone() {
    gateway.on(
        "GET /mon/table/ringo.backups", 404, "{\"code\":\"no-such-table\",\"message\":\"\"}");
    assertThat(run("erase d k")).isEqualTo("erased: 2 values, on 1 nodes\n");
    assertThat(run("erasures")).contains("none");
  }
}
