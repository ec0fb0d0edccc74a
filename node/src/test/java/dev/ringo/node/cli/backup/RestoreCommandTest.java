package dev.ringo.node.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import dev.ringo.format.Digests;
import dev.ringo.format.Metadata;
import dev.ringo.format.file.Erasure;
import dev.ringo.http.gateway.data.JsonItem;
import dev.ringo.http.reply.DomainLine;
import dev.ringo.http.reply.TokenLine;
import dev.ringo.node.CommandRun;
import dev.ringo.node.FakeGateway;
import dev.ringo.node.FakeReplies;
import dev.ringo.node.backup.archive.Archive;
import dev.ringo.node.backup.archive.Location;
import dev.ringo.node.backup.registry.FakeCluster;
import dev.ringo.node.backup.registry.FakeRestores;
import dev.ringo.node.backup.restore.Restore;
import dev.ringo.node.backup.restore.RestoreOptions;
import dev.ringo.node.backup.restore.RestoreTarget;
import dev.ringo.node.entries.Entries;
import dev.ringo.node.failure.ExitCode;
import dev.ringo.node.output.Json;
import dev.ringo.node.remote.Cluster;
import dev.ringo.node.remote.RetryPolicy;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.EntryKind;
import dev.ringo.retention.BucketRules;
import dev.ringo.retention.CorsRule;
import dev.ringo.ring.BuiltInTables;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Backups of the domains {@code d} and {@code e} and the table {@code t}, and their restores. */
@Tag("system")
final class RestoreCommandTest {

  private static final String DOMAIN =
      "{\"domain\":\"%1$s\",\"path\":\"%1$s\",\"id\":\"%2$s\",\"creation\":\"c1\",\"chunks\":1}\n";

  private static final String LISTING = "?raw&versions&skip-expired&from=%s&limit=1000";

  private static final String BATCH = "POST /mon/table/t?batch";

  private static final String PARTITION = "GET /mon/table/t?timeout=5000&partition=";

  @AutoClose private final FakeGateway gateway = new FakeGateway();

  /** The contents of the table. */
  private final Map<String, String> table = new ConcurrentHashMap<>();

  @TempDir private Path directory;
  private FakeCluster cluster;

  @BeforeEach
  void backUp() throws IOException {
    cluster = new FakeCluster(gateway, directory);
    gateway.on("GET /mon/erasures", 200, "{\"end\":true,\"time\":\"2026-12-21T00:00:00Z\"}\n");
    health("", "");
    list(FakeCluster.idOf("t"));
    for (String name : new String[] {"d", "e"}) {
      gateway.on("GET /mon/retention/" + name, 200, "{\"expired\":0}");
      entry(name, "old");
      gateway.on("GET /mon/data/" + name + LISTING.formatted("0:1"), 200, "{\"end\":true}\n");
      gateway.on("POST /mon/data/" + name + "?create&replicas=3", 200, "[\"ok\",[\"n\",\"C\"]]");
      gateway.on("POST /mon/data/" + name + "?restore", 200, "{\"end\":true}");
    }
    gateway.on(
        "GET /mon/table/t",
        200,
        """
        {"path":"a","value":"MQ==","version":1}
        {"path":"b","value":"MQ==","version":2}
        {"end":true}
        """);
    gateway.on("POST /mon/table/t?create&replicas=3&partitions=1", 200, "{}");
    gateway.on(BATCH, this::setAll);
    assertThat(run("backup").code()).isZero();
  }

  /** Lists the domains and the table, which has an id of its own after each deletion. */
  private void list(String idOfTable) {
    String table =
        "{\"table\":true,\"path\":\"t\",\"creation\":\"10001\",\"id\":\"%s\",\"chunks\":1}\n";
    String end = "{\"end\":true,\"domains\":3}\n";
    cluster.list(domain("d") + domain("e") + table.formatted(idOfTable) + end);
  }

  private static String domain(String name) {
    return DOMAIN.formatted(name, FakeCluster.idOf(name));
  }

  private void health(String away, String missing) {
    String health = "{\"unreachable\":[%s],\"missing_nodes\":[%s]}".formatted(away, missing);
    gateway.on("GET /mon/ring/health", 200, FakeReplies.health(health));
  }

  /** Lists only the domain {@code e}, which has no new entries. */
  private void listOnlyE() {
    cluster.list(domain("e") + "{\"end\":true,\"domains\":1}\n");
    read("e?raw&from=0:2", new Entries().end("0:2"));
  }

  private void read(String query, Entries entries) {
    gateway.on("GET /mon/data/" + query, get -> FakeGateway.answer(get, 200, entries.bytes()));
  }

  /** Gives {@code d} one chunk with some entries, which the gateway lists and finds readable. */
  private void holds(long chunk, Entries entries) {
    String lines = entries.listing(chunk);
    String from = "GET /mon/data/d?raw&versions&skip-expired&from=";
    gateway.onPrefix(from, 200, "{\"end\":true}\n");
    gateway.on(from + chunk + ":1", 200, lines);
    gateway.on(from + chunk + ":1&limit=1000", 200, lines);
    String domain = FakeReplies.domains(domain("d") + "{\"end\":true}");
    gateway.on("GET /mon/data?name=d", 200, domain);
    gateway.onPrefix("GET /mon/mirror/d/end?", 200, "{\"position\":\"1:9\"}");
    gateway.onPrefix("GET /mon/mirror/d/damage?", 200, "{\"next\":\"1:9\",\"readable\":true}");
  }

  /** Sets the only entry of a domain. */
  private void entry(String domain, String key) {
    byte[] entries = new Entries().entry(key, "value").end("0:2").bytes();
    gateway.on(
        "GET /mon/data/" + domain + "?raw&from=0:1",
        exchange -> FakeGateway.answer(exchange, 200, entries));
  }

  private void set(String key, HttpExchange exchange) throws IOException {
    String value = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    boolean isRefused =
        exchange.getRequestHeaders().containsKey("If-None-Match") && table.containsKey(key);
    if (!isRefused) {
      table.put(key, value);
    }
    String reply = isRefused ? "{\"code\":\"version-conflict\"}" : "{\"version\":1}";
    FakeGateway.answer(exchange, isRefused ? 412 : 200, reply.getBytes(StandardCharsets.UTF_8));
  }

  private void setAll(HttpExchange exchange) throws IOException {
    boolean keeps = exchange.getRequestHeaders().containsKey("If-None-Match");
    StringBuilder reply = new StringBuilder();
    for (String line :
        new String(exchange.getRequestBody().readAllBytes(), UTF_8).lines().toList()) {
      JsonItem row = JsonItem.parse(line, "time");
      String key = new String(row.key(), UTF_8);
      if (keeps && table.containsKey(key)) {
        reply.append("[\"exists\",1]\n");
      } else {
        table.put(key, new String(row.value(), UTF_8));
        reply.append("[\"ok\",1]\n");
      }
    }
    FakeGateway.answer(exchange, 200, reply.toString().getBytes(UTF_8));
  }

  private CommandRun run(String command, String... more) {
    Stream<String> fixed = Stream.of(command, directory.toString(), "--url", gateway.url());
    return CommandRun.of(Stream.concat(fixed, Stream.of(more)).toArray(String[]::new));
  }

  private void abandon() {
    CommandRun.of("abandon-restore", "--all", "--url", gateway.url());
  }

  private CommandRun sync() {
    return CommandRun.of("erasures", "--sync", directory.toString(), "--url", gateway.url());
  }

  /** Returns the number of backups after a further one, of which one is to be kept. */
  private int keptAfterBackup(String... more) {
    run("backup", Stream.concat(Stream.of("--keep", "1"), Stream.of(more)).toArray(String[]::new));
    return directory.resolve("backups").toFile().list().length;
  }

  @Test
  void aValueThatAProgramSetMeanwhileStays() {
    table.put("a", "new");
    assertThat(run("restore", "t").out()).isEqualTo("restored: t, 1 entries\n");
    assertThat(table).isEqualTo(Map.of("a", "new", "b", "1"));
    assertThat(gateway.requests()).containsOnlyOnce(BATCH);
  }

  /** Lists the keys a and b without their values. The backup has the value 1 for both. */
  private void listVersions(int versionOfB, String valueOfB) {
    String line = "{\"path\":\"%s\",\"version\":%d,\"sha256\":\"%s\"}\n";
    gateway.on(
        "GET /mon/table/t?versions",
        200,
        line.formatted("a", 1, sha256("1"))
            + line.formatted("b", versionOfB, sha256(valueOfB))
            + "{\"end\":true}\n");
  }

  private static String sha256(String value) {
    return HexFormat.of().formatHex(Digests.sha256().digest(value.getBytes(UTF_8)));
  }

  private long readsOfTable() {
    return gateway.requests().stream().filter("GET /mon/table/t"::equals).count();
  }

  private void backUpAgain() {
    Stream.of("d", "e").forEach(it -> read(it + "?raw&from=0:2", new Entries().end("0:2")));
    CommandRun backup = run("backup", "--keep", "1");
    assertThat(backup.code()).as(backup.err()).isZero();
  }

  private void deleteObjects() throws IOException {
    for (File object : directory.resolve("objects").toFile().listFiles()) {
      Files.delete(object.toPath());
    }
  }

  @ParameterizedTest
  @CsvSource({"2, 1, 1", "3, 1, 3", "2, other, 3"})
  void aBackupReadsATableOnlyIfAVersionOrValueDiffers(int version, String value, long reads) {
    listVersions(version, value);
    backUpAgain();
    backUpAgain();
    assertThat(readsOfTable()).isEqualTo(reads);
    assertThat(restoredTable(0)).isEqualTo(Map.of("a", "1", "b", "1"));
  }

  @Test
  void anUnchangedTableIsReadIfItsObjectIsGone() throws IOException {
    listVersions(2, "1");
    deleteObjects();
    backUpAgain();
    assertThat(restoredTable(0)).isEqualTo(Map.of("a", "1", "b", "1"));
  }

  @Test
  void theRepeatedRestoreOfATableReadsNeitherItsValuesNorItsObjects() throws IOException {
    gateway.on(
        "POST /mon/table/t?create&replicas=3&partitions=1", 409, "{\"code\":\"table-exists\"}");
    listVersions(7, "other");
    assertThat(run("restore", "t").err()).contains("it contains other data");
    // A gateway of 0.3.0 sends the values.
    gateway.on("GET /mon/table/t?versions", 200, lines("1", "a"));
    assertThat(restoredTable(0, "t")).isEqualTo(Map.of("b", "1"));
    listVersions(7, "1");
    deleteObjects();
    assertThat(restoredTable(0, "t")).isEmpty();
    assertThat(readsOfTable()).isOne();
  }

  /** Gives the key b a deadline. Its version and its value stay. */
  private void setDeadline(String deadline) {
    String rows =
        """
        {"path":"a","value":"MQ==","version":1}
        {"path":"b","value":"MQ==","version":2,"deadline":"%s"}
        {"end":true}
        """
            .formatted(deadline);
    gateway.on("GET /mon/table/t", 200, rows);
    gateway.on("GET /mon/table/t?versions", 200, rows);
  }

  private String onlyManifest() throws IOException {
    File[] manifests = directory.resolve("backups").toFile().listFiles();
    assertThat(manifests).hasSize(1);
    return Files.readString(manifests[0].toPath());
  }

  @Test
  void aKeyWhoseDeadlineHasPassedDoesNotComeBack() {
    setDeadline("2020-01-01T00:00:00.000Z");
    backUpAgain();
    CommandRun restore = run("restore", "t");
    assertThat(restore.out()).isEqualTo("restored: t, 1 entries\n");
    assertThat(table).isEqualTo(Map.of("a", "1"));
    gateway.on(
        "POST /mon/table/t?create&replicas=3&partitions=1", 409, "{\"code\":\"table-exists\"}");
    gateway.on("GET /mon/table/t?versions", 200, lines("1", "a"));
    CommandRun again = run("restore", "t");
    assertThat(again.out()).isEqualTo("restored: t, 0 entries\n");
    assertThat(List.of(restore, again))
        .allSatisfy(
            it -> {
              assertThat(it.code()).isZero();
              assertThat(it.err() + it.warnings())
                  .contains("omitted 1 keys of t whose deadlines have passed");
            });
  }

  @Test
  void aBackupHasFormat4WhileItHasADeadline() throws IOException {
    assertThat(onlyManifest()).startsWith("{\"format\":3");
    setDeadline("2100-01-01T00:00:00.000Z");
    backUpAgain();
    backUpAgain();
    assertThat(readsOfTable()).isEqualTo(2);
    assertThat(onlyManifest()).startsWith("{\"format\":4");

    setDeadline("2101-01-01T00:00:00.000Z");
    gateway.on(
        "POST /mon/table/t?create&replicas=3&partitions=1", 409, "{\"code\":\"table-exists\"}");
    assertThat(run("restore", "t").err()).contains("it contains other data");
  }

  @Test
  void aGatewayWithoutBatchesGetsEachRowIfAbsent() {
    gateway.on(BATCH, 400, "{\"code\":\"bad-parameter\",\"message\":\"create is missing\"}");
    gateway.on("PUT /mon/table/t/a?ttl=none", exchange -> set("a", exchange));
    gateway.on("PUT /mon/table/t/b?ttl=none", exchange -> set("b", exchange));
    table.put("a", "new");
    assertThat(run("restore", "t").out()).isEqualTo("restored: t, 1 entries\n");
    assertThat(table).isEqualTo(Map.of("a", "new", "b", "1"));
  }

  @Test
  void aDomainWithNewerValuesDoesNotHoldUpTheOthers() {
    gateway.on("POST /mon/data/d?create&replicas=3", 200, "[\"error\",\"domain already exists\"]");
    gateway.on(
        "GET /mon/domains/domain?detail&name=d",
        200,
        FakeReplies.replicas("{\"chunk\":0,\"last\":1,\"num_entries\":1}"));
    holds(0, new Entries().entry("newer", "value").end("0:2"));
    CommandRun run = run("restore");
    assertThat(run.code()).isEqualTo(ExitCode.FAILED);
    assertThat(run.err()).contains("d: it contains other data");
    assertThat(run.out()).contains("restored: e, 1 entries", "restored: t, 2 entries");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"next\":\"0:2\",\"readable\":false}",
        "{\"next\":\"0:1\",\"readable\":true}",
        "cut off"
      })
  void aValueThatStaysUnreadableAfterItsRepairFailsTheRestore(String damage) {
    holds(0, new Entries().entry("old", "value").end("0:2"));
    gateway.onPrefix("GET /mon/mirror/d/damage?", 200, damage);
    gateway.on("POST /mon/data/d?create&replicas=3", 200, "[\"error\",\"domain already exists\"]");
    gateway.on("GET /mon/data/d?raw&skip-expired&from=0:1&limit=1", 200, "cut off");
    gateway.on("POST /mon/repair/d?from=0:1", 200, "{}");

    CommandRun run = run("restore");

    assertThat(run.code()).isEqualTo(ExitCode.FAILED);
    assertThat(run.err()).contains("key old: it is still unreadable", "keep the backup");
  }

  /** A lost value or partition would otherwise end all further backups. */
  @Test
  void unreadableDataIsReportedAndOtherDataIsBackedUp() {
    String broken = "{\"code\":\"internal\",\"message\":\"broken\"}";
    gateway.on("GET /mon/data/d?raw&from=0:2", 500, broken);
    gateway.on("GET /mon/table/t", 500, broken);
    byte[] entries = new Entries().entry("new", "value").end("0:3").bytes();
    gateway.on(
        "GET /mon/data/e?raw&from=0:2", exchange -> FakeGateway.answer(exchange, 200, entries));
    CommandRun backup = run("backup");
    assertThat(backup.code()).isEqualTo(ExitCode.FAILED);
    assertThat(backup.err()).contains("is missing entries of d: broken (at 0:2); t: broken");
    CommandRun restore = run("restore");
    assertThat(restore.code()).isEqualTo(ExitCode.FAILED);
    assertThat(restore.out()).contains("d, 1 entries", "e, 2 entries", "t, 2 entries");
    assertThat(restore.err()).contains("the entries of d that the backup could not read");
  }

  /** Makes a complete backup of a table with the key d in partition 0, and a and b in 1. */
  private void backUpTwoPartitions() {
    cluster.list(
        """
        {"table":true,"path":"t","creation":"20001","id":"2","chunks":2}
        {"end":true}
        """);
    Stream.of("d", "e", "t").forEach(cluster::delete);
    gateway.on("POST /mon/table/t?create&replicas=3&partitions=2", 200, "{}");
    gateway.on("GET /mon/table/t", 200, lines("1", "d", "a", "b"));
    assertThat(keptAfterBackup()).isEqualTo(1);
    assertThat(gateway.requests()).noneMatch(request -> request.contains("partition="));
    gateway.on("GET /mon/table/t", 500, "{\"message\":\"broken\"}");
  }

  private static String lines(String value, String... keys) {
    String encoded = Base64.getEncoder().encodeToString(value.getBytes(StandardCharsets.UTF_8));
    return Stream.of(keys)
        .map(key -> "{\"path\":\"%s\",\"value\":\"%s\",\"version\":1}\n".formatted(key, encoded))
        .collect(Collectors.joining("", "", "{\"end\":true}\n"));
  }

  private void onlyReadable(int partition, String lines) {
    gateway.on(PARTITION + partition, 200, lines);
    gateway.on(PARTITION + (1 - partition), 503, "{\"code\":\"timeout\",\"message\":\"away\"}");
  }

  private Map<String, String> restoredTable(int exitCode, String... options) {
    table.clear();
    abandon();
    CommandRun restore = run("restore", options);
    assertThat(restore.code()).as(restore.err()).isEqualTo(exitCode);
    abandon();
    return table;
  }

  @Test
  void readablePartitionsAreSavedAndTheOthersAreNamedAndCarriedOver() {
    backUpTwoPartitions();
    String complete = Archive.timeOf("backups/" + directory.resolve("backups").toFile().list()[0]);
    onlyReadable(1, lines("2", "a"));
    CommandRun backup = run("backup", "--keep", "1");
    assertThat(backup.code()).isEqualTo(ExitCode.FAILED);
    assertThat(backup.err()).contains("t: broken (unread partitions: 0)");
    assertThat(run("restore").err()).contains("the entries of t that the backup could not read");
    assertThat(restoredTable(ExitCode.FAILED)).isEqualTo(Map.of("d", "1", "a", "2"));

    onlyReadable(0, lines("3", "d"));
    assertThat(keptAfterBackup()).isEqualTo(2);
    assertThat(restoredTable(ExitCode.FAILED)).isEqualTo(Map.of("d", "3", "a", "2"));
    assertThat(restoredTable(ExitCode.OK, "--at", complete))
        .isEqualTo(Map.of("d", "1", "a", "1", "b", "1"));

    gateway.on(PARTITION + 1, 200, lines("4", "b"));
    assertThat(keptAfterBackup()).isEqualTo(1);
    assertThat(restoredTable(ExitCode.OK)).isEqualTo(Map.of("d", "3", "b", "4"));
  }

  @Test
  void aFullBackupKeepsTheLastCopyOfAPartitionThatItLacks() {
    backUpTwoPartitions();
    onlyReadable(1, lines("2", "a"));
    assertThat(keptAfterBackup()).isEqualTo(2);
    onlyReadable(0, lines("3", "d"));
    assertThat(keptAfterBackup("--full")).isEqualTo(3);
    assertThat(restoredTable(ExitCode.FAILED)).isEqualTo(Map.of("d", "3"));
  }

  /** A lost value stays lost, so the target would grow without a limit. */
  @Test
  void oldBackupsAreRemovedAfterAValueIsLost() {
    gateway.on("GET /mon/data/d?raw&from=0:2", 500, "{\"message\":\"broken\"}");
    assertThat(keptAfterBackup()).as("the last complete one and the newest").isEqualTo(2);
    assertThat(keptAfterBackup()).isEqualTo(2);
    assertThat(run("restore").out()).contains("d, 1 entries");
  }

  @Test
  void theLastBackupThatHasALostValueStays() {
    byte[] nothingNew = new Entries().end("0:2").bytes();
    gateway.on(
        "GET /mon/data/e?raw&from=0:2", exchange -> FakeGateway.answer(exchange, 200, nothingNew));
    gateway.on("GET /mon/data/d?raw&from=0:1", 500, "{\"message\":\"broken\"}");
    gateway.on("GET /mon/erasures", 200, "{\"end\":true,\"time\":\"2026-12-21T00:00:01Z\"}\n");
    assertThat(keptAfterBackup("--full")).isEqualTo(2);
    assertThat(keptAfterBackup()).isEqualTo(2);
    entry("d", "new");
    assertThat(keptAfterBackup()).isEqualTo(2);
    entry("d", "old");
    assertThat(keptAfterBackup("--full")).as("another one has the lost key 'new'").isEqualTo(2);
    erase(0xc1, "new");
    assertThat(keptAfterBackup("--full")).isEqualTo(1);
  }

  /** The nodes of a domain may all be missing while the others list what they have. */
  @Test
  void aDomainThatIsNotListedWhileNodesAreMissingStaysInTheBackup() {
    listOnlyE();
    health("", "{\"node\":\"n\",\"since\":\"\"}");
    CommandRun backup = run("backup", "--keep", "1");
    assertThat(backup.code()).isEqualTo(ExitCode.FAILED);
    assertThat(backup.err()).contains("d: it is not listed", "t: it is not listed");
    assertThat(run("restore").out()).contains("d, 1 entries", "t, 2 entries");
    assertThat(unfinished()).as("the backup lacks entries of d and t").isEqualTo(2);
    abandon();
    health("\"n\"", "");
    assertThat(keptAfterBackup("--full")).isEqualTo(3);
    assertThat(keptAfterBackup()).isEqualTo(3);
    table.clear();
    assertThat(run("restore", "--at", "2026-12-21T00:00:00Z").out())
        .contains("d, 1 entries", "t, 2 entries");
  }

  @Test
  void theLastBackupOfDataThatWasLostWithForgottenNodesStays() {
    listOnlyE();
    CommandRun backup = run("backup", "--keep", "1");
    assertThat(backup.code()).isZero();
    assertThat(backup.err()).contains("d was lost", "the last with lost data of d, t");
    // These are new ones with the same names.
    cluster.delete("d");
    cluster.delete("t");
    assertThat(keptAfterBackup("--full")).isEqualTo(2);
    assertThat(run("restore", "d").err()).contains("add --at 2026-12-21T00:00:00Z");
    assertThat(run("restore", "d", "--at", "2026-12-21T00:00:00Z").out()).contains("d, 1 entries");
  }

  @Test
  void nothingIsPrunedWhileTheClusterHasPausedRemovals() {
    gateway.on(
        "GET /mon/ring/health",
        200,
        FakeReplies.health("{\"removal_paused\":\"the clock jumped\"}"));
    assertThat(keptAfterBackup("--full")).isEqualTo(2);
    health("", "");
    assertThat(keptAfterBackup("--full")).isEqualTo(1);
  }

  @Test
  void aDeletedDomainLeavesTheBackups() {
    cluster.delete("d");
    cluster.delete("t");
    listOnlyE();
    assertThat(run("backup", "--keep", "1").code()).isZero();
    assertThat(directory.resolve("objects").toFile().list()).hasSize(1);
  }

  /** A domain may be back with nodes that were forgotten. */
  @Test
  void aBackupWithoutADomainDoesNotStandForOneThatHasIt() {
    String first = directory.resolve("backups").toFile().list()[0];
    gateway.on("GET /mon/erasures", 200, "{\"end\":true,\"time\":\"2026-12-21T00:00:01Z\"}\n");
    cluster.list(domain("e") + "{\"end\":true,\"domains\":1}\n");
    run("backup", "--full");
    list(FakeCluster.idOf("t"));
    gateway.on("GET /mon/data/d?raw&from=0:1", 500, "{\"message\":\"broken\"}");
    gateway.on("GET /mon/erasures", 200, "{\"end\":true,\"time\":\"2026-12-21T00:00:02Z\"}\n");
    assertThat(keptAfterBackup("--full")).as("the second is the last complete one").isEqualTo(3);
    assertThat(directory.resolve("backups").resolve(first)).exists();
  }

  /** The creation of a table is made of its options. */
  @Test
  void aTableThatWasCreatedAgainHasNoEntriesOfTheDroppedOne() {
    list("2");
    gateway.on("GET /mon/table/t", 500, "{\"message\":\"broken\"}");
    assertThat(run("backup").err()).contains("t: broken");
    assertThat(run("restore").out()).contains("t, 0 entries");
  }

  @Test
  void aBackupRemovesOnlyItsOwnUnfinishedFiles() throws IOException {
    Path incoming = directory.resolve("incoming");
    Path unfinished = Files.createTempFile(incoming, "ringo", null);
    Path other = Files.createFile(incoming.resolve("invoice.pdf"));
    assertThat(run("backup", "--full").code()).isZero();
    assertThat(unfinished).doesNotExist();
    assertThat(other).exists();
  }

  @Test
  void theFirstBackupWithAKeyUsesNoPlainFile() throws IOException {
    String key = Files.writeString(directory.resolve("key"), "k".repeat(40)).toString();
    gateway.on("GET /mon/erasures", 200, "{\"end\":true,\"time\":\"2026-12-21T00:00:01Z\"}\n");
    read("d?raw&from=0:2", new Entries().end("0:2"));
    read("e?raw&from=0:2", new Entries().end("0:2"));
    CommandRun first = run("backup", "--key-file", key);
    assertThat(first.out()).contains("4 entries read");
    assertThat(first.err()).contains("not encrypted");
    assertThat(run("backup", "--key-file", key, "--keep", "1").out()).contains("2 entries read");
    assertThat(directory.resolve("objects").toFile().listFiles())
        .allSatisfy(
            file -> assertThat(file).content(StandardCharsets.ISO_8859_1).startsWith("RINGOTNK"));
  }

  /** Anybody who can write to the target can make plain files. */
  @Test
  void aRestoreWithAKeyRejectsUnencryptedFiles() throws IOException {
    String key = Files.writeString(directory.resolve("key"), "k".repeat(40)).toString();
    assertThat(run("restore", "--key-file", key).err()).contains("is not encrypted");
    assertThat(table).isEmpty();
    run("backup", "--key-file", key, "--keep", "1");
    assertThat(run("restore", "e", "--key-file", key).out()).contains("e, 1 entries");
    for (File object : directory.resolve("objects").toFile().listFiles()) {
      Files.write(object.toPath(), new Entries().entry("forged", "value").end("0:2").bytes());
    }
    CommandRun restore = run("restore", "e", "--key-file", key);
    assertThat(restore.out()).contains("e, 0 entries");
    assertThat(restore.code()).isEqualTo(ExitCode.FAILED);
  }

  private static String token(String hash, String more) {
    return "{\"hash\":\"%s\",\"sealedKey\":\"\"%s}".formatted(hash, more);
  }

  /** Sets the tokens of the cluster, which the table then holds, and its master key. */
  private void tokens(long masterKey, Map<String, String> tokens) {
    table.clear();
    table.putAll(tokens);
    String line = "{\"path\":\"%s\",\"value\":\"%s\",\"version\":%d}\n";
    gateway.on(
        "GET /mon/tokens?backup",
        get -> {
          StringBuilder list = new StringBuilder();
          Base64.Encoder base64 = Base64.getEncoder();
          table.forEach(
              (name, json) ->
                  list.append(
                      line.formatted(
                          name, base64.encodeToString(json.getBytes(UTF_8)), masterKey)));
          FakeGateway.answer(get, 200, (list + "{\"end\":true}\n").getBytes(UTF_8));
        });
  }

  private void backUpTokens(long masterKey, Map<String, String> tokens) {
    tokens.keySet().forEach(name -> gateway.on("PUT /mon/tokens/" + name, put -> set(name, put)));
    gateway.on(BATCH, 200, "[\"ok\",1]\n[\"ok\",2]\n");
    tokens(masterKey, tokens);
    assertThat(run("backup", "--full").code()).isZero();
  }

  private CommandRun restoreToken(String name, String... more) {
    return run(
        "restore",
        Stream.concat(Stream.of("ringo.tokens", "--tokens", name), Stream.of(more))
            .toArray(String[]::new));
  }

  @Test
  void tokensComeBackOnlyByName() {
    backUpTokens(7, Map.of("admin", token("1", ""), "shipper", token("2", "")));
    assertThat(run("restore").code()).as("the cluster has them all").isZero();
    for (Map<String, String> running :
        List.<Map<String, String>>of(
            Map.of("admin", token("1", "")),
            Map.of("admin", token("3", ""), "other", token("4", "")),
            Map.of())) {
      tokens(7, running);
      CommandRun restore = run("restore");
      assertThat(restore.code()).isEqualTo(ExitCode.FAILED);
      assertThat(restore.out()).contains("d, 1 entries");
      assertThat(restore.err())
          .contains("changed: " + (running.size() == 1 ? "" : "admin, ") + "shipper (")
          .doesNotContain("abandon-restore");
      assertThat(run("restore", "--no-tokens").code()).isZero();
      assertThat(table).isEqualTo(running);
    }
    assertThat(run("restore", "ringo.tokens").code()).isEqualTo(ExitCode.USAGE);
    assertThat(table).isEmpty();

    CommandRun selected = restoreToken("shipper");
    assertThat(selected.code()).isZero();
    assertThat(selected.err()).contains("restored these tokens: shipper", "skipping");
    assertThat(table).containsOnlyKeys("shipper");
  }

  @Test
  void aSelectedTokenThatDoesNotComeBackFailsTheRestore() {
    backUpTokens(7, Map.of("shipper", token("2", "")));
    tokens(7, Map.of("shipper", token("3", "")));
    assertFails(restoreToken("shipper"), "with another secret");
    assertFails(restoreToken("typo"), "typo, which the backup does not have");
    assertThat(run("restore", "d", "--tokens", "shipper").code()).isEqualTo(ExitCode.USAGE);
    gateway.on("GET /mon/tokens?backup", 404, "{\"code\":\"no-such-table\"}");
    assertFails(run("restore"), "this cluster uses none");
  }

  @Test
  void aRoleThatAnInterruptionLeftWithoutItsTrustRuleGetsIt() {
    String rule =
        ",\"trust\":{\"id\":\"%s\",\"issuer\":\"i\",\"audience\":\"a\",\"claim\":\"c\",\"value\":\"v\"}";
    String trust = "POST /mon/tokens/role?trust&issuer=i&audience=a&claim=c&value=v";
    backUpTokens(7, Map.of("role", token("1", rule.formatted("old"))));
    tokens(7, Map.of("role", token("1", "")));
    gateway.on(trust, 400, "{\"code\":\"bad-parameter\",\"message\":\"unknown issuer\"}");
    assertFails(restoreToken("role"), "unknown issuer", "the trust rule of role");

    gateway.on(
        trust,
        post -> {
          table.put("role", token("1", rule.formatted("new")));
          FakeGateway.answer(post, 200, "{}".getBytes(UTF_8));
        });
    assertThat(restoreToken("role").code()).isZero();
    assertThat(table.get("role")).contains("issuer");
  }

  @Test
  void anAccessKeyThatNeedsAnotherMasterKeyFailsTheRestore() {
    backUpTokens(7, Map.of("shipper", token("2", "")));
    tokens(8, Map.of());
    assertFails(restoreToken("shipper"), "the master key");
    assertFails(restoreToken("shipper"), "the master key");
    assertThat(restoreToken("shipper", "--accept-settings").code()).isZero();

    tokens(8, Map.of("shipper", token("2", "").replace("\"\"", "\"sealed by a rotation\"")));
    assertThat(restoreToken("shipper").code()).isZero();
    tokens(TokenLine.UNKNOWN_MASTER_KEY, Map.of());
    assertThat(restoreToken("shipper").err()).contains("could not be compared");
  }

  private static void assertFails(CommandRun run, String... messages) {
    assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.FAILED);
    assertThat(run.err()).contains(messages);
  }

  private void erase(long creation, String key) {
    gateway.on(
        "GET /mon/erasures",
        200,
        """
        {"id":"%s","domain":"d","path":"d","time":"2026-12-21T00:00:00Z","up_to":"2026-12-21T00:00:00Z"}
        {"end":true,"time":"2026-12-21T00:00:00Z"}
        """
            .formatted(Erasure.hash(creation, key.getBytes(StandardCharsets.UTF_8))));
  }

  @Test
  void anInterruptedTakeoverDoesNotExtendTheOtherClustersBackup() {
    cluster.moveTo("other:1");
    gateway.on("GET /mon/data/d?raw&from=0:1", 403, "{\"code\":\"forbidden\",\"message\":\"\"}");
    assertThat(run("backup", "--take-over").code()).isNotZero();
    entry("d", "new");
    assertThat(run("backup").err()).contains("--take-over");
    assertThat(run("backup", "--take-over").out()).contains("4 entries read");
  }

  /** A restored domain has another creation, and so its erased keys have other hashes. */
  @Test
  void aKeyThatWasErasedInTheRestoredDomainDoesNotComeBack() {
    String end = "{\"end\":true}\n";
    cluster.list(domain("d").replace("c1", "c2") + end);
    erase(0xc2, "old");
    gateway.on("POST /mon/data/copy?create&replicas=3", 200, "[\"ok\",[\"n\",\"C\"]]");
    gateway.on("POST /mon/data/copy?restore", 200, "{\"end\":true}");
    CommandRun undecided = run("restore", "d", "--as", "copy");
    assertThat(undecided.code()).isEqualTo(ExitCode.FAILED);
    assertThat(undecided.err()).contains("erased in another domain of this name");
    assertThat(run("restore", "d", "--as", "copy", "--other-erasures=ignore").out())
        .contains("copy, 1 entries");
    assertThat(run("restore", "d", "--as", "copy", "--other-erasures=apply").out())
        .contains("copy, 0 entries");
    assertThat(run("restore", "e").out()).contains("e, 1 entries");

    assertThat(run("backup").code()).isZero();
    // Another cluster knows neither the domain nor the erasure.
    cluster.list(end);
    gateway.on("GET /mon/erasures", 200, "{\"end\":true,\"time\":\"2026-12-21T00:00:00Z\"}\n");
    assertThat(run("restore", "d", "--at", "2026-12-21T00:00:00Z").out()).contains("d, 0 entries");
  }

  private void switchToNewCluster(String creation) {
    cluster.list(domain("d").replace("c1", creation) + "{\"end\":true}\n");
    cluster.startFrom(Map.of());
    gateway.on("GET /mon/erasures", 200, "{\"end\":true,\"time\":\"2026-12-21T00:00:00Z\"}\n");
  }

  @Test
  void aRestoreIntoAnotherClusterSaysWhichErasuresItCannotKnow() {
    gateway.on("GET /mon/erasures", 200, "{\"end\":true,\"time\":\"2026-12-24T00:00:00Z\"}\n");
    CommandRun synced = sync();
    assertThat(synced.code()).isZero();
    assertThat(synced.warnings()).contains("synced " + directory);
    assertThat(run("restore", "d").err()).doesNotContain("may come back");
    switchToNewCluster("c2");
    int before = gateway.requests().size();
    assertFails(run("restore", "d"), "since 2026-12-24T00:00:00Z may come back", "add --yes");
    assertThat(gateway.requests().stream().skip(before)).allMatch(it -> it.startsWith("GET"));
    assertThat(run("restore", "d", "--yes").code()).isZero();
    assertThat(run("restore", "t").code()).as("a table has no erasures").isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"elsewhere", "overtaken", "older than the target"})
  void aCloneNeitherPrunesNorErasesTheBackupsOfItsOriginal(String clone) {
    Map<String, String> snapshot = cluster.snapshot();
    assertThat(keptAfterBackup("--full")).isOne();
    String[] originals = directory.resolve("backups").toFile().list();
    switch (clone) {
      case "elsewhere" -> cluster.moveTo("other:1");
      case "overtaken" -> cluster.startFrom(snapshot);
      default -> cluster.startFrom(Map.of());
    }
    erase(0xc1, "old");
    gateway.on(
        "DELETE /mon/data/d/old",
        200,
        FakeReplies.erasure(
            "{\"time\":\"2026-12-21T00:00:00Z\",\"done\":[],\"working\":[],\"unreachable\":[]}"));
    assertThat(CommandRun.of("erase", "d", "old", "--url", gateway.url()).code()).isZero();
    assertThat(sync().err()).contains("--take-over");
    assertThat(run("backup", "--full", "--keep", "1").code()).isEqualTo(ExitCode.FAILED);
    assertThat(directory.resolve("backups").toFile().list()).isEqualTo(originals);
    assertThat(directory.resolve("erasures")).doesNotExist();

    assertThat(run("backup", "--take-over").out()).contains("4 entries read");
    assertThat(keptAfterBackup("--full")).isOne();
  }

  @Test
  void aSurvivorThatLostItsRecordsBacksUpButDestroysNothing() {
    cluster.startFrom(Map.of());
    cluster.delete("ringo.backups");
    erase(0xc1, "old");
    assertThat(run("backup", "--full").code()).isZero();
    assertThat(keptAfterBackup("--full")).isEqualTo(3);
    assertThat(directory.resolve("erasures")).doesNotExist();
  }

  @Test
  void anErasureLeavesTheBackupsOfAnotherClusterAlone() {
    switchToNewCluster("c2");
    erase(0xc2, "old");
    assertThat(run("backup").code()).isZero();
    switchToNewCluster("c3");
    assertThat(run("restore", "--yes", "d", "--at", "2026-12-21T00:00:00Z").out())
        .contains("d, 1 entries");
    assertThat(run("restore", "--yes", "d").out()).contains("d, 0 entries");
  }

  /** The new values are not later than the erasure, as if its clock had been ahead. */
  @Test
  void anErasureHidesNothingInALaterDomainOfTheSameName() {
    erase(0xc1, "old");
    assertThat(run("backup", "--full").code()).isZero();
    cluster.list(domain("d").replace("c1", "c2") + "{\"end\":true}\n");
    assertThat(run("backup", "--full").code()).isZero();
    assertThat(run("backup", "--full").code()).isZero();
    assertThat(run("restore", "--yes", "d", "--at", "2026-12-21T00:00:02Z").out())
        .contains("d, 1 entries");
    switchToNewCluster("c3");
    assertThat(run("backup").code()).isZero();
    assertThat(run("restore", "--yes", "d").out()).contains("d, 1 entries");
  }

  @Test
  void anUnencryptedBackupIsRestoredWithTheErasuresOfAnEncryptedLedger() throws IOException {
    String key = "--key-file=" + Files.writeString(directory.resolve("key"), "k".repeat(40));
    entry("e", "kept");
    assertThat(run("backup", "--full").code()).isZero();
    erase(0xc1, "old");
    assertThat(run("backup", key).code()).isZero();
    switchToNewCluster("c2");
    String at = "--at=2026-12-21T00:00:01Z";
    assertThat(run("restore", "--yes", at, key).err()).contains("add --allow-unencrypted");
    assertThat(run("restore", "--yes", at, key, "--allow-unencrypted").out())
        .contains("d, 0 entries", "e, 1 entries");
  }

  @Test
  void allWritersOfATargetCanReadAndReplaceItsLedger() throws IOException {
    var shared = PosixFilePermissions.fromString("rwxrwxr-x");
    Files.setPosixFilePermissions(directory.resolve("id"), shared);
    erase(0xc1, "old");
    assertThat(run("backup", "--full").code()).isZero();
    Path folder = directory.resolve("erasures");
    assertThat(Files.getPosixFilePermissions(folder)).isEqualTo(shared);
    assertThat(Files.getPosixFilePermissions(folder.toFile().listFiles()[0].toPath()))
        .isEqualTo(PosixFilePermissions.fromString("rw-r-----"));
  }

  /** Backs up a, b and c in {@code d}, and then leaves the domain with only some of them. */
  private void restoredInPart(String... keys) {
    read(
        "d?raw&from=0:1", new Entries().entry("a", "1").entry("b", "2").entry("c", "3").end("0:4"));
    assertThat(run("backup", "--full").code()).isZero();
    gateway.on("POST /mon/data/d?create&replicas=3", 200, "[\"error\",\"domain already exists\"]");
    String replicas =
        FakeReplies.replicas(
            "{\"chunk\":0,\"last\":%1$d,\"num_entries\":%1$d}".formatted(keys.length));
    gateway.on("GET /mon/domains/domain?detail&name=d", 200, replicas);
    Entries entries = new Entries();
    Stream.of(keys).forEach(key -> entries.entry(key, "1"));
    holds(0, entries.end("0:9"));
  }

  /** A restore omits the entries of a damaged object, and continues with the next object. */
  @Test
  void aGapThatAnEarlierRestoreLeftIsNamed() {
    for (String first : new String[] {"a", "b"}) {
      restoredInPart(first, "c");
      CommandRun restore = run("restore", "d");
      assertThat(restore.code()).as(restore.out()).isEqualTo(ExitCode.FAILED);
      assertThat(restore.err()).contains("d: 1 entries are missing before its last one");
    }
  }

  @Test
  void aBucketWithAHoldThatTheBackupLacksIsNotContinued() {
    String policy = "{\"bucket\":\"used:1\",\"expired\":0,\"holds\":[%s]}";
    gateway.on("GET /mon/retention/d", 200, policy.formatted("\"a\""));
    restoredInPart("a");
    gateway.on("GET /mon/retention/d", 200, policy.formatted("\"a\",\"b\""));
    CommandRun refused = run("restore", "d");
    assertThat(refused.code()).isEqualTo(ExitCode.FAILED);
    assertThat(refused.err()).contains("legal hold");

    gateway.on("GET /mon/retention/d", 200, policy.formatted("\"a\""));
    assertThat(run("restore", "d").out()).isEqualTo("restored: d, 2 entries\n");
  }

  @Test
  void expiredAndErasedEntriesAreNoGap() {
    restoredInPart("b", "c");
    gateway.on("GET /mon/retention/d", 200, "{\"expired\":1}");
    holds(1, new Entries().entry("b", "2").entry("c", "3").end("1:3"));
    assertThat(run("restore", "d").out()).isEqualTo("restored: d, 0 entries\n");
    gateway.on("GET /mon/retention/d", 200, "{\"expired\":0}");
    erase(0xc1, "a");
    assertThat(run("restore", "d").out()).isEqualTo("restored: d, 0 entries\n");
  }

  @Test
  void aRestoreResumesAfterAnEntryThatGotAnotherId() {
    restoredInPart("a", "b");
    for (String value : List.of("2", "x")) {
      holds(
          0,
          new Entries()
              .entry("a", "1")
              .entry(Entries.id("b").afterCollision(), "b".getBytes(UTF_8), value.getBytes(UTF_8))
              .end("0:3"));
      CommandRun restore = run("restore", "d");
      assertThat(restore.out() + restore.err())
          .contains(value.equals("2") ? "restored: d, 1 entries" : "contains other data");
    }
  }

  @Test
  void compactedObjectsAreNoGapButLiveOnesAre() {
    gateway.on("GET /mon/retention/d", 200, "{\"bucket\":\"used:1\",\"expired\":0}");
    restoredInPart("a", "b");
    read("d?raw&from=0:1", objects("a1", "b2", "a3", "c4"));
    assertThat(run("backup", "--full").code()).isZero();

    holds(0, objects("b2", "a3"));
    assertThat(run("restore", "d").out()).isEqualTo("restored: d, 1 entries\n");
    holds(0, objects("a1", "a3"));
    assertThat(run("restore", "d").err()).contains("1 entries are missing");
  }

  @Test
  void aRestoreContinuesAfterObjectsThatTheBackupHasDropped() {
    gateway.on("GET /mon/retention/d", 200, "{\"bucket\":\"used:1\",\"expired\":0}");
    restoredInPart("a", "b");
    read("d?raw&from=0:1", objects("a1", "b2", "c4", "c5", "d6"));
    assertThat(run("backup", "--full").code()).isZero();

    holds(0, objects("a1", "b2", "c3"));
    assertThat(run("restore", "d").err()).as("put by a client").contains("other data");
    holds(0, restored("a1", "b2", "x3"));
    assertThat(run("restore", "d").err()).as("not overwritten").contains("other data");
    holds(0, restored("c3"));
    assertThat(run("restore", "d").err()).as("nothing in common").contains("other data");
    holds(0, restored("c0", "b2", "c3"));
    assertThat(run("restore", "d").err()).contains("1 entries are missing");
    holds(0, restored("a1", "b2", "c3"));
    assertThat(run("restore", "d").out()).isEqualTo("restored: d, 2 entries\n");
  }

  /** Backs up {@code d} with some settings, and then gives it others, which requests can change. */
  private void backUpSettings(Map<String, Object> saved, Map<String, Object> later) {
    Map<String, Object> policy = new ConcurrentHashMap<>(saved);
    policy.put("expired", 0);
    gateway.on(
        "GET /mon/retention/d",
        it -> FakeGateway.answer(it, 200, Json.text(policy).getBytes(UTF_8)));
    gateway.onPrefix(
        "POST /mon/retention/d?",
        post -> {
          String[] change = post.getRequestURI().getQuery().split("=", 2);
          switch (change[0]) {
            case "hold" -> policy.put("holds", List.of(change[1]));
            case "object-lock" -> policy.put("object-lock", true);
            default -> policy.merge(change[0], change[1], (old, word) -> old + "," + word);
          }
          FakeGateway.answer(post, 200, Json.text(policy).getBytes(UTF_8));
        });
    assertThat(run("backup", "--full").code()).isZero();
    policy.keySet().retainAll(List.of("expired"));
    policy.putAll(later);
  }

  private List<String> changes() {
    return gateway.requests().stream().filter(it -> it.startsWith("POST /mon/")).toList();
  }

  @Test
  void irrevocableLocksFollowTheEntriesAndACopyHasNoRetention() {
    String end = "2999-01-01T00:00:00Z";
    backUpSettings(
        Map.of("keep", "90d", "holds", List.of("a"), "lock", end, "compliance", end), Map.of());
    assertThat(run("restore", "d", "--as", "e").code()).isZero();
    assertThat(changes()).noneMatch(request -> request.startsWith("POST /mon/retention"));

    assertThat(run("restore", "d").code()).isZero();
    assertThat(changes())
        .endsWith(
            "POST /mon/data/d?create&replicas=3",
            "POST /mon/retention/d?keep=90d",
            "POST /mon/retention/d?lock=" + end,
            "POST /mon/retention/d?hold=a",
            "POST /mon/data/d?restore",
            "POST /mon/retention/d?compliance=" + end);
  }

  @Test
  void anEmptyDomainKeepsItsOwnRetentionWhichFailsTheRestore() {
    restoredInPart();
    backUpSettings(Map.of("keep", "1d", "holds", List.of("a")), Map.of("keep", "365d"));
    CommandRun restore = run("restore", "d");
    assertThat(restore.out()).isEqualTo("restored: d, 3 entries\n");
    assertFails(restore, "these settings of d: keep 1d (", "abandon-restore");
    assertThat(changes())
        .filteredOn(request -> request.startsWith("POST /mon/retention"))
        .containsExactly("POST /mon/retention/d?hold=a");

    assertThat(run("restore", "d", "--accept-settings").code()).isZero();
    assertThat(unfinished()).isZero();
  }

  @Test
  void aRestoreTurnsCompressionOffButDoesNotFailIfItCannot() {
    backUpSettings(Map.of("compression", "off"), Map.of());
    String request = "POST /mon/compression/e?compression=off";
    gateway.on(request, 404, "{\"code\":\"no-such-path\",\"message\":\"no\"}");
    CommandRun restore = run("restore", "d", "--as", "e");
    assertThat(changes()).contains(request);
    assertThat(restore.err()).contains("default compression", "needs release 0.4.0");
    assertThat(restore.code()).isZero();
  }

  @Test
  void aRestoreThatCannotSetTheCodingFails() {
    backUpSettings(Map.of("quota", 5, "coding", "4+2", "coding-after", "7d"), Map.of());
    gateway.on(
        "POST /mon/coding/e?code=4%2B2&after=7d",
        409, "{\"code\":\"unsafe-operation\",\"message\":\"too few nodes\"}");
    CommandRun restore = run("restore", "d", "--as", "e");
    assertThat(restore.out()).isEqualTo("restored: e, 1 entries\n");
    assertFails(restore, "gets no quota", "too few nodes", "settings of e: erasure coding 4+2");
  }

  @Test
  void aDomainWithFewerReplicasFailsTheRestore() {
    String line = FakeReplies.domains("{\"path\":\"d\",\"replicas\":1}\n{\"end\":true}");
    gateway.on("GET /mon/data?name=d", 200, line);
    assertFails(run("restore", "d"), "settings of d: 3 replicas");
  }

  @Test
  void onlyAnUnfinishedRestoreAddsRulesToABucketThatHasAllEntries() {
    String rules = rules();
    String refusal = "{\"code\":\"forbidden\",\"message\":\"no\"}";
    restoredInPart("a", "b", "c");
    backUpSettings(Map.of("bucket-rules", rules), Map.of());
    assertFails(run("restore", "d"), "lifecycle rules");
    assertThat(changes()).noneMatch(it -> it.contains("bucket-rules"));
    assertThat(unfinished()).as("it has changed nothing").isZero();

    holds(0, new Entries().entry("a", "1").end("0:9"));
    gateway.on("POST /mon/data/d?restore", 403, refusal);
    assertFails(run("restore", "d"), "abandon-restore");
    holds(0, new Entries().entry("c", "3").end("0:9"));
    CommandRun rerun = run("restore", "d");
    assertThat(rerun.out()).isEqualTo("restored: d, 0 entries\n");
    assertThat(rerun.code()).as(rerun.err()).isZero();
  }

  private static String rules() {
    CorsRule rule =
        new CorsRule(
            Optional.empty(), List.of("*"), List.of("GET"), List.of(), List.of(), Optional.empty());
    return new BucketRules(List.of(rule), List.of(), List.of()).format();
  }

  @Test
  void aBucketIsToldOfRemovalsBeforeItGetsTheFirst() {
    restoredInPart("a");
    backUpSettings(Map.of("bucket", "removals:1,used:1"), Map.of("bucket", "used:1"));
    assertThat(run("restore", "d").code()).isZero();
    assertThat(changes())
        .endsWith("POST /mon/retention/d?bucket=removals%3A1", "POST /mon/data/d?restore");
  }

  private long unfinished() {
    return cluster.snapshot().keySet().stream()
        .filter(key -> key.startsWith(BuiltInTables.UNFINISHED_RESTORE_PREFIX))
        .count();
  }

  /** Leaves the restore of {@code e} unfinished, and adds a backup in which it has other data. */
  private void backUpBetweenAttempts(String... arguments) {
    gateway.on("POST /mon/data/e?restore", 507, "{\"code\":\"full\",\"message\":\"full\"}");
    assertFails(run("restore", arguments), "e: full");
    assertThat(unfinished()).isOne();
    read("e?raw&from=0:1", new Entries().end("0:1"));
    run("backup", "--full");
    assertThat(directory.resolve("backups").toFile().list()).hasSize(2);
    gateway.on("POST /mon/data/e?restore", 200, "{}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--no-tokens", "e", "--at=2026-12-21"})
  void aRerunContinuesTheBackupOfTheFirstAttempt(String argument) {
    backUpBetweenAttempts(argument);
    CommandRun rerun = run("restore", argument);
    assertThat(rerun.out()).contains("restored: e, 1 entries");
    assertThat(rerun.code()).as(rerun.err()).isZero();
    assertThat(unfinished()).isZero();
  }

  @Test
  void anotherBackupIsRefusedUntilTheRestoreIsGivenUp() {
    backUpBetweenAttempts("e");
    String[] other = {"e", "--at", "2026-12-21T00:00:01Z"};
    assertFails(
        run("restore", other), "unfinished restore of e from the backup 2026-12-21T00:00:00Z");
    listOnlyE();
    assertFails(run("restore"), "finish these by name");

    abandon();
    assertThat(run("restore", other).out()).contains("restored: e");
  }

  @Test
  void allPartsAreRecordedAndTheBackupIsProtectedBeforeTheFirstWrite() {
    List<Long> seen = new CopyOnWriteArrayList<>();
    gateway.on(
        "POST /mon/data/d?create&replicas=3",
        post -> {
          seen.add(unfinished());
          seen.add((long) directory.resolve("readers").toFile().list().length);
          FakeGateway.answer(post, 200, "[\"ok\"]".getBytes(UTF_8));
        });
    assertThat(run("restore").code()).isZero();
    assertThat(seen).containsExactly(3L, 1L);
    assertThat(unfinished()).isZero();
    assertThat(directory.resolve("readers")).isEmptyDirectory();
  }

  @Test
  void aRestoreThatCannotProtectItsBackupSaysSoAndSucceeds() throws IOException {
    // Permissions would not stop root from writing.
    Files.createFile(directory.resolve("readers"));
    CommandRun restore = run("restore");
    assertThat(restore.code()).isZero();
    assertThat(restore.err()).contains("cannot write to the target");
    assertThat(unfinished()).isZero();
  }

  @Test
  void aTokenWithoutThePermissionIsNotAdvisedToRestoreAnyway() {
    gateway.on(
        "GET /mon/table/ringo.backups", 403, "{\"code\":\"forbidden\",\"message\":\"No admin.\"}");

    CommandRun restore = run("restore", "d");

    assertFails(restore, "No admin.");
    assertThat(restore.err()).doesNotContain("--at");
  }

  @Test
  void aSecondRestoreIntoTheSameDomainIsRefused() {
    List<CommandRun> second = new CopyOnWriteArrayList<>();
    gateway.on(
        "POST /mon/data/d?restore",
        post -> {
          gateway.on("POST /mon/data/d?restore", 200, "{}");
          second.add(run("restore", "d"));
          FakeGateway.answer(post, 200, "{}".getBytes(UTF_8));
        });
    assertThat(run("restore", "d").code()).isZero();
    assertFails(second.get(0), "another restore to the same domain is in progress");
    assertThat(changes()).containsOnlyOnce("POST /mon/data/d?restore");
    assertThat(cluster.snapshot().keySet()).noneMatch(key -> key.startsWith("lease."));
  }

  @Test
  @Timeout(30)
  void aRestoreTakesOverFromAStalledOneWhichThenWritesNothing() {
    CompletableFuture<Void> stall = new CompletableFuture<>();
    CompletableFuture<CommandRun> second = new CompletableFuture<>();
    String create = "POST /mon/data/d?create&replicas=3";
    String renewal = "PUT /mon/table/ringo.backups/lease.";
    gateway.on(
        create,
        post -> {
          gateway.on(create, 200, "[\"ok\"]");
          gateway.onPrefix(
              renewal,
              put -> {
                if (stall.complete(null)) {
                  second.join();
                }
                FakeRestores.change(cluster, put);
              });
          stall.join();
          second.complete(run("restore", "d"));
          FakeGateway.answer(post, 200, "[\"ok\"]".getBytes(UTF_8));
        });
    assertFails(run("restore", "d"), "took over while this one was stalled");
    assertThat(second.join().code()).as(second.join().err()).isZero();
    assertThat(changes()).containsOnlyOnce("POST /mon/data/d?restore");
  }

  @ParameterizedTest
  @ValueSource(strings = {"old", "new"})
  void anotherWriterFailsTheRestoreOnlyIfItHasRepeatedAnEntry(String key) {
    gateway.on(
        "GET /mon/domains/domain?detail&name=d",
        200,
        FakeReplies.replicas("{\"chunk\":0,\"last\":2,\"num_entries\":2}"));
    Entries both = new Entries().entry("old", "value").entry(key, "value");
    holds(0, both.end("0:3"));
    CommandRun restore = run("restore", "d");
    if (key.equals("old")) {
      assertFails(restore, "it has 1 entries twice");
    } else {
      assertThat(restore.code()).as(restore.err()).isZero();
    }
  }

  @Test
  void aRestoreThatCannotBeRecordedMustNameItsBackup() {
    gateway.on("GET /mon/table/ringo.backups", 500, "{\"code\":\"damaged\",\"message\":\"no\"}");
    gateway.onPrefix("POST /mon/data/ringo.", 200, "[\"ok\"]");
    assertFails(run("restore", "d", "--yes"), "add --at 2026-12-21T00:00:00Z");
    assertThat(run("restore", "d", "--yes", "--at", "2026-12-21T00:00:00Z").code()).isZero();
  }

  @Test
  void aDamagedNewestManifestIsNotSkippedSilently() throws IOException {
    Files.writeString(directory.resolve("backups/2026-12-22T00:00:00Z-" + "0".repeat(64)), "{");
    assertFails(run("restore"), "is damaged", "add --at 2026-12-21T00:00:00Z");
  }

  @Test
  void aValueAboveTheLimitThatTheClusterStatesIsPutAlone() {
    gateway.on(
        "GET /mon/data?name=d",
        get -> {
          get.getResponseHeaders().add(DomainLine.INLINE_MAX_HEADER, "4");
          FakeGateway.answer(get, 200, "{\"end\":true}\n".getBytes(UTF_8));
        });
    String single = "POST /mon/data/d/old?restore=" + Entries.id("old");
    gateway.on(single, 200, "[\"ok\"]");
    assertThat(run("restore", "d").code()).isZero();
    assertThat(changes()).endsWith("POST /mon/data/d?create&replicas=3", single);
  }

  @Test
  @Timeout(20)
  void readsThatSucceedDoNotExtendTheDeadlineOfWrites() throws IOException {
    gateway.on("POST /mon/data/d?restore", 503, "{\"code\":\"unavailable\",\"message\":\"away\"}");
    gateway.on("GET /mon/domains/domain?detail&name=d", 200, "[]");
    Cluster impatient =
        Cluster.at(Optional.of(gateway.url()), Optional.empty(), Optional.empty(), List.of())
            .with(RetryPolicy.upTo(Duration.ofMillis(700)));
    Location location = new Location(directory.toString(), Optional.empty());
    Optional<String> none = Optional.empty();
    RestoreOptions options =
        new RestoreOptions(
            Optional.of("d"), none, none, Optional.empty(), Optional.empty(), Set.of());
    try (Archive archive = new Archive(location.open(List::of), Optional.empty())) {
      RestoreTarget target = new RestoreTarget(archive, location, location.name());
      Restore restore = new Restore(impatient, target, options, (text, json) -> {}, notice -> {});
      assertThatThrownBy(restore::run).hasMessageStartingWith("d: away");
    }
    assertThat(changes()).filteredOn("POST /mon/data/d?restore"::equals).hasSizeGreaterThan(1);
    assertThat(unfinished()).isOne();
  }

  /** Returns unversioned objects, whose keys are the first letters of their values. */
  private static Entries objects(String... values) {
    return objects(false, values);
  }

  private static Entries restored(String... values) {
    return objects(true, values);
  }

  private static Entries objects(boolean areRestored, String... values) {
    Entries entries = new Entries();
    for (String value : values) {
      Attributes put = Attributes.of(EntryKind.VALUE).asNullVersion();
      entries
          .metadata(
              (areRestored ? put.restoredFrom(Entries.id(value)) : put).applyTo(Metadata.NONE))
          .entry(Entries.id(value), value.substring(0, 1).getBytes(UTF_8), value.getBytes(UTF_8));
    }
    return entries.end("0:9");
  }
}
