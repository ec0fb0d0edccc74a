package dev.ringo.node.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.format.Metadata;
import dev.ringo.format.file.Erasure;
import dev.ringo.node.CommandRun;
import dev.ringo.node.FakeGateway;
import dev.ringo.node.FakeReplies;
import dev.ringo.node.backup.archive.Archive;
import dev.ringo.node.backup.archive.Backup;
import dev.ringo.node.backup.archive.Backup.Piece;
import dev.ringo.node.backup.archive.BackupEntries;
import dev.ringo.node.backup.archive.DirectoryStore;
import dev.ringo.node.backup.archive.Location;
import dev.ringo.node.backup.archive.Protection;
import dev.ringo.node.backup.archive.SavedPolicy;
import dev.ringo.node.backup.archive.Store;
import dev.ringo.node.backup.registry.FakeCluster;
import dev.ringo.node.backup.registry.FakeRestores;
import dev.ringo.node.backup.registry.PendingTargets;
import dev.ringo.node.backup.registry.UnfinishedRestores;
import dev.ringo.node.backup.run.BackupRun;
import dev.ringo.node.backup.run.ReadRateLimit;
import dev.ringo.node.entries.Entries;
import dev.ringo.node.entries.EntryStream;
import dev.ringo.node.failure.ExitCode;
import dev.ringo.node.output.Json;
import dev.ringo.node.remote.Cluster;
import dev.ringo.node.remote.Name;
import dev.ringo.node.remote.Reply;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.EntryKind;
import dev.ringo.objects.ObjectEntry;
import dev.ringo.objects.ObjectLock;
import dev.ringo.objects.ObjectVersion;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Backups through a gateway with a domain {@code d} and without tokens. */
@Tag("system")
final class BackupCommandsTest {

  private static final String LINE =
      "{\"domain\":\"d\",\"path\":\"d\",\"id\":\""
          + FakeCluster.idOf("d")
          + "\",\"creation\":\"%s\",\"chunks\":1}\n";

  /** The time of all entries. */
  private static final Instant TIME = Instant.parse("2026-11-22T01:59:08Z");

  @AutoClose private final FakeGateway gateway = new FakeGateway();

  @TempDir private Path directory;
  private FakeCluster cluster;

  @BeforeEach
  void listDomain() throws IOException {
    cluster = new FakeCluster(gateway, directory);
    erasures("");
    gateway.on("GET /mon/retention/d", 200, "{\"keep\":\"90d\",\"holds\":[\"a\"],\"expired\":3}");
    list("c1");
  }

  private void erasures(String lines) {
    gateway.on(
        "GET /mon/erasures",
        exchange -> {
          String end =
              "{\"end\":true,\"time\":\"%s\"}\n"
                  .formatted(Instant.now().truncatedTo(ChronoUnit.SECONDS));
          FakeGateway.answer(
              exchange,
              200,
              ((lines.isEmpty() ? "" : FakeReplies.erasure(lines) + "\n") + end)
                  .getBytes(StandardCharsets.UTF_8));
        });
  }

  private void list(String creation) {
    cluster.list(LINE.formatted(creation) + "{\"end\":true,\"domains\":1}\n");
  }

  private void failAtASecondDomain() {
    cluster.list(
        LINE.formatted("c1") + LINE.formatted("e").replace("\"d\"", "\"e\"") + "{\"end\":true}\n");
    gateway.on("GET /alive", 500, "");
    gateway.on("GET /mon/retention/e", 500, "{\"code\":\"internal\",\"message\":\"broken\"}");
  }

  /** Sets the entries that the domain returns from a cursor on. */
  private void entries(String from, String next, String... keys) {
    Entries entries = new Entries();
    Stream.of(keys).forEach(key -> entries.entry(key, key));
    byte[] bytes = entries.end(next).bytes();
    gateway.on("GET /mon/data/d?raw&from=" + from, get -> FakeGateway.answer(get, 200, bytes));
  }

  private CommandRun run(String command, String... more) {
    Stream<String> fixed = Stream.of(command, directory.toString(), "--json");
    return CommandRun.of(Stream.concat(fixed, Stream.of(more)).toArray(String[]::new));
  }

  private void erase(String key) {
    String hash = Erasure.hash(0xc1, key.getBytes(StandardCharsets.UTF_8));
    erasures(Json.text(Json.object("id", hash, "time", "" + TIME, "up_to", "" + TIME)) + "\n");
  }

  /** Lists the domain with three chunks and further fields. They have the keys a, b and c. */
  private void threeChunks(String fields) {
    cluster.list(LINE.formatted("c1").replace(":1}", ":3" + fields + "}") + "{\"end\":true}\n");
    entries("0:1&to=1", "1:1", "a");
    entries("1:1&to=2", "2:1", "b");
    entries("2:1", "2:2", "c");
    entries("2:2", "2:2");
  }

  private Archive archive() {
    return new Archive(new DirectoryStore(directory), Optional.empty());
  }

  /** Returns the keys in the newest backup. */
  private String keys() throws IOException {
    StringBuilder keys = new StringBuilder();
    List<Piece> pieces = archive().last().orElseThrow().pieces().toList();
    BackupEntries.forEach(archive(), pieces, entry -> keys.append((char) entry.key()[0]));
    return keys.toString();
  }

  private CommandRun tryBackup(String... more) {
    Stream<String> url = Stream.of("--url", gateway.url());
    return run("backup", Stream.concat(url, Stream.of(more)).toArray(String[]::new));
  }

  private void backup(int read, String... more) {
    CommandRun run = tryBackup(more);
    assertThat(run.err()).isEmpty();
    assertThat(run.out()).contains("\"domains\":1,\"tables\":0,\"read\":" + read + ",");
  }

  /** Backs up two entries, with the keys a and b. */
  private void backUpTwo() {
    entries("0:1", "0:4", "a", "b");
    backup(2);
  }

  private List<Path> files(String folder) throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve(folder))) {
      return files.sorted().toList();
    }
  }

  @Test
  void aLaterBackupReadsOnlyWhatIsNewAndChangesNoFile() throws IOException {
    backUpTwo();
    List<Path> first = files("objects");
    entries("0:4", "0:5", "c");
    backup(1);
    assertThat(files("objects")).hasSize(2).containsAll(first);
    assertThat(run("backups").out()).contains("\"entries\":2").contains("\"entries\":3");
    assertThat(run("verify-backup").out()).isEqualTo("{\"backups\":2,\"objects\":2}\n");
  }

  @Test
  void aRecordWhoseOutcomeIsUnknownIsRepeated() {
    entries("0:1", "0:2", "a");
    String note = FakeCluster.RECORD;
    gateway.on(
        note,
        exchange -> {
          gateway.on(note, cluster::record);
          exchange.getResponseHeaders().add("Ringo-Result", "unknown");
          byte[] reply = "{\"code\":\"timeout\"}".getBytes(StandardCharsets.UTF_8);
          FakeGateway.answer(exchange, 504, reply);
        });
    backup(1);
    assertThat(cluster.known()).contains("\"number\":1");
  }

  @Test
  void chunksThatAreReadConcurrentlyStayInTheirOrder() throws IOException {
    String list = LINE.formatted("c1").replace("\"chunks\":1", "\"chunks\":3");
    cluster.list(list + "{\"end\":true,\"domains\":1}\n");
    entries("0:1&to=1", "1:1", "a", "b");
    entries("1:1&to=2", "2:1", "c");
    entries("2:1", "2:3", "d");
    backup(4);
    List<String> keys = new ArrayList<>();
    try (Archive archive = new Archive(new DirectoryStore(directory), Optional.empty())) {
      List<Backup.Part> parts = archive.read(archive.backups().get(0)).parts();
      try (BackupEntries entries = new BackupEntries(archive, parts.get(0).pieces(), 0)) {
        for (var next = entries.next(); next.isPresent(); next = entries.next()) {
          keys.add(new String(next.get().key(), StandardCharsets.UTF_8));
        }
      }
    }
    assertThat(keys).containsExactly("a", "b", "c", "d");
    entries("2:3", "2:4", "e");
    backup(1);
  }

  @Test
  void aNewDomainWithTheSameNameIsReadFromItsBeginning() {
    backUpTwo();
    cluster.delete("d");
    list("c2");
    backup(2);
  }

  @Test
  void anInterruptedBackupIsContinued() throws IOException {
    entries("0:1", "0:4", "a", "b");
    failAtASecondDomain();
    assertThat(run("backup", "--url", gateway.url()).code()).isEqualTo(ExitCode.FAILED);
    assertThat(directory.resolve("backups")).doesNotExist();
    assertThat(cluster.known()).contains("\"number\":1");
    list("c1");
    entries("0:4", "0:5", "c");
    backup(1);
    assertThat(run("backups").out()).contains("\"entries\":3");
    assertThat(files("loose")).isEmpty();
  }

  @Test
  void aFullBackupReadsAllAndTheNextOnesContinueFromIt() {
    backUpTwo();
    String begin = cluster.known().replaceAll(".*\"begin\":\"([^\"]+)\".*", "$1");
    entries("0:4", "0:5", "c");
    backup(1);
    assertThat(cluster.known()).containsOnlyOnce("begin").contains(begin, "\"number\":2");
    awaitAfter(Instant.parse(begin));
    erase("a");
    entries("0:1", "0:5", "b", "c");
    backup(2, "--full");
    entries("0:5", "0:6", "d");
    backup(1, "--keep", "2");
    assertThat(cluster.known())
        .containsOnlyOnce("begin")
        .doesNotContain(begin)
        .contains("\"number\":2");
  }

  @Test
  void anInterruptedFullBackupIsContinuedWithoutWhatWasBefore() {
    backUpTwo();
    awaitAfter(Instant.parse(cluster.known().replaceAll(".*\"begin\":\"([^\"]+)\".*", "$1")));
    erase("a");
    entries("0:1", "0:4", "b");
    failAtASecondDomain();
    assertThat(run("backup", "--full", "--url", gateway.url()).code()).isEqualTo(ExitCode.FAILED);
    list("c1");
    entries("0:4", "0:5", "c");
    backup(1, "--keep", "1");
    assertThat(run("backups").out()).contains("\"entries\":2");
  }

  private void eraseInDomain(String id) {
    erasures(Json.text(Json.object("id", id, "path", "d", "time", "" + TIME, "up_to", "" + TIME)));
  }

  private static String hashOf(String key) {
    return Erasure.hash(0xc1, key.getBytes(StandardCharsets.UTF_8));
  }

  private Path objectOf(int piece) throws IOException {
    List<Piece> pieces = archive().last().orElseThrow().pieces().toList();
    return directory.resolve(Archive.nameOf(pieces.get(piece)));
  }

  @Test
  void theNextBackupOmitsErasedEntriesWithoutReadingTheOthers() throws IOException {
    backUpTwo();
    entries("0:4", "0:5", "c");
    backup(1);
    List<Path> before = List.of(objectOf(0), objectOf(1));
    entries("0:5", "0:5");
    eraseInDomain(hashOf("a"));
    backup(0, "--keep", "1");
    assertThat(keys()).isEqualTo("bc");

    eraseInDomain(hashOf("c"));
    backup(0, "--keep", "1");
    assertThat(keys()).isEqualTo("b");
    assertThat(files("objects")).as("a piece and its heads").hasSize(2);
    assertThat(files("objects")).doesNotContainAnyElementsOf(before);
    assertThat(CommandRun.of("erasures", "--url", gateway.url()).out())
        .doesNotContain(directory.toString());
  }

  /** Makes a file unreadable without changing its size or time, and returns its contents. */
  private static byte[] rot(Path file) throws IOException {
    byte[] intact = Files.readAllBytes(file);
    overwrite(file, new byte[intact.length]);
    return intact;
  }

  private static void overwrite(Path file, byte[] contents) throws IOException {
    Files.setLastModifiedTime(Files.write(file, contents), FileTime.fromMillis(0));
  }

  @Test
  void anErasureThatOneBackupCouldNotApplyIsAppliedByTheNext() throws IOException {
    backUpTwo();
    entries("0:4", "0:4");
    eraseInDomain(hashOf("a"));
    byte[] intact = rot(objectOf(0));
    CommandRun failed = tryBackup();
    assertThat(failed.code()).isEqualTo(ExitCode.FAILED);
    assertThat(failed.err()).contains("cannot omit the erased values of d");
    overwrite(objectOf(0), intact);
    backup(0);
    assertThat(keys()).isEqualTo("b");
  }

  @Test
  void aRepackingThatFailedIsRepeatedAlthoughNothingHasChanged() throws IOException {
    objects("0:1", "0:7", "a", "b", "c", "d", "e", "f");
    backup(6);
    byte[] intact = rot(objectOf(0));
    objects("0:7", "0:12", "A", "B", "C", "D", "E");
    assertThat(tryBackup().err()).contains("cannot omit the deleted objects of d");
    overwrite(objectOf(0), intact);
    objects("0:12", "0:12");
    backup(0);
    assertThat(keys()).isEqualTo("fabcde");
  }

  @Test
  void anObjectReturnsToTheBackupIfItsOverwriteIsErased() throws IOException {
    backUpOverwrites("--keep", "1");
    eraseInDomain(Erasure.idOf(hashOf("a"), Entries.id("A")));
    objects("0:1", "0:6:0000000a", "a", "b", "c", "B");
    backup(4);
    assertThat(keys()).contains("a");
  }

  @Test
  void anUnfinishedRestoreKeepsAllBackupsUntilItIsGivenUp() throws IOException {
    FakeRestores.add(gateway, cluster);
    backUpTwo();
    UnfinishedRestores.read(
            Cluster.at(Optional.of(gateway.url()), Optional.empty(), Optional.empty(), List.of()))
        .begin(new Name("copy"), "target", archive().backups().get(0), "d");
    entries("0:4", "0:4");
    int before = gateway.requests().size();

    CommandRun run = tryBackup("--keep", "1");

    assertThat(run.code()).isEqualTo(ExitCode.FAILED);
    assertThat(run.err()).contains("copy: its restore is unfinished", "keeping all backups");
    assertThat(archive().last().orElseThrow().incomplete()).containsExactly("copy");
    assertThat(files("backups")).hasSize(2);
    assertThat(gateway.requests().stream().skip(before)).doesNotContain(FakeCluster.RECORD_SUCCESS);
    assertThat(CommandRun.of("abandon-restore", "copy", "--url", gateway.url()).out())
        .isEqualTo("abandoned: copy\n");
    backup(0, "--keep", "1");
    assertThat(files("backups")).hasSize(1);
  }

  @Test
  void aBackupThatARestoreReadsIsNotRemoved() throws IOException {
    backUpTwo();
    entries("0:4", "0:4");
    String name = archive().backups().get(0);
    try (Protection protection = archive().protect(name)) {
      assertThat(protection.isHeld()).isTrue();
      assertThat(tryBackup("--keep", "1").err()).contains("which a restore needs");
      assertThat(run("backups", "--remove", Archive.timeOf(name)).err())
          .contains("a restore is reading");
      assertThat(archive().backups()).contains(name);
    }
    backup(0, "--keep", "1");
    assertThat(archive().backups()).doesNotContain(name);
  }

  @Test
  void theLastCompleteBackupOutlastsIncompleteOnes() throws IOException {
    backUpTwo();
    String complete = archive().backups().get(0);
    gateway.on("GET /mon/data/d?raw&from=0:4", 500, "{\"message\":\"broken\"}");
    assertThat(tryBackup("--keep", "1").err()).contains("the last complete backup");
    assertThat(archive().backups()).hasSize(2).contains(complete);
  }

  @Test
  void aTargetThatHasVanishedIsRefusedAndStaysEmpty(@TempDir Path elsewhere) throws IOException {
    backUpTwo();
    Files.move(directory, elsewhere.resolve("unmounted"));
    CommandRun run = tryBackup();
    assertThat(run.code()).isEqualTo(ExitCode.FAILED);
    assertThat(run.err()).contains("is its volume mounted?");
    assertThat(directory).doesNotExist();

    FakeRestores.add(gateway, cluster);
    backup(2, "--new-target");
  }

  @Test
  void aTargetThatHasLostItsBackupsGetsAFullOneAndAWarning(@TempDir Path elsewhere)
      throws IOException {
    backUpTwo();
    Files.move(directory.resolve("backups"), elsewhere.resolve("backups"));
    Files.move(directory.resolve("objects"), elsewhere.resolve("objects"));
    CommandRun run = tryBackup();
    assertThat(run.code()).isEqualTo(ExitCode.OK);
    assertThat(run.out()).contains("\"read\":2,");
    assertThat(run.err()).contains("has none of the backups that the cluster has recorded");
  }

  @Test
  void aFullTargetLosesTheBackupsThatAreOverdue() throws IOException {
    backUpTwo();
    entries("0:1", "0:5", "a", "b", "c");
    backup(3, "--full");
    Store full =
        (Store)
            Proxy.newProxyInstance(
                Store.class.getClassLoader(),
                new Class<?>[] {Store.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("add")) {
                    throw new IOException("No space left on device");
                  } else if (method.getName().equals("lock")) {
                    return null;
                  }
                  return method.invoke(new DirectoryStore(directory), arguments);
                });
    BackupRun.Settings keepOne =
        new BackupRun.Settings(
            false, false, false, false, false, false, ReadRateLimit.UNLIMITED, Optional.of(1));
    BackupRun run =
        new BackupRun(
            Cluster.at(Optional.of(gateway.url()), Optional.empty(), Optional.empty(), List.of()),
            new Archive(full, Optional.empty()),
            new Location(directory.toString(), Optional.empty()),
            keepOne,
            notice -> {});

    assertThatThrownBy(run::run).hasMessageContaining("No space left");

    assertThat(files("backups")).hasSize(1);
    assertThat(files("objects")).hasSize(1);
    assertThat(keys()).isEqualTo("abc");
  }

  /** A directory in place of a manifest cannot be read, like a file in an archive tier. */
  @Test
  void anUnreadableManifestStopsNoBackupAndKeepsItsObjects() throws IOException {
    backUpTwo();
    Path object = objectOf(0);
    entries("0:4", "0:4");
    backup(0);
    Path oldest = files("backups").get(0);
    Files.delete(oldest);
    Files.createDirectory(oldest);
    entries("0:1", "0:5", "a", "b", "c");

    CommandRun run = tryBackup("--full", "--keep", "1");

    assertThat(run.code()).isZero();
    assertThat(run.err()).contains("archived or unreadable");
    assertThat(files("backups")).hasSize(2);
    assertThat(object).exists();
    assertThat(run("backups").out()).contains("\"entries\":3");
    assertThat(run("backups", "--remove", Archive.timeOf(archive().backups().get(0))).code())
        .isZero();
    assertThat(object).doesNotExist();
  }

  @Test
  void theAuthorityIsReadForABucket() {
    String ca = directory.resolve("missing.crt").toString();
    for (String command : List.of("backup", "backups", "verify-backup", "restore")) {
      assertThat(CommandRun.of(command, "s3://b", "--ca", ca, "--endpoint", gateway.url()).err())
          .contains(ca);
    }
  }

  /** Waits for the next second, as the times that name backups have no fractions. */
  private static void awaitAfter(Instant second) {
    Awaitility.await().until(() -> Instant.now().isAfter(second.plusSeconds(1)));
  }

  @Test
  void aLockThatHasEndedIsNotRestored() throws IOException {
    gateway.on(
        "GET /mon/retention/d",
        200,
        "{\"keep-size\":500,\"lock\":\"2020-01-01T00:00:00Z\",\"expired\":0}");
    backUpTwo();
    assertThat(archive().last().orElseThrow().parts().get(0).policy().lock()).isPresent();
    gateway.on("POST /mon/data/d?create&replicas=3", 200, "[\"ok\",[\"n\",\"C\"]]");
    gateway.on("POST /mon/data/d?restore", 200, "{\"end\":true}");
    gateway.on("POST /mon/retention/d?keep-size=500B", 200, "{\"expired\":0}");

    CommandRun restored = run("restore", "--url", gateway.url());
    assertThat(restored.code()).as(restored.err()).isZero();

    assertThat(gateway.requests())
        .filteredOn(request -> request.startsWith("POST /mon/retention"))
        .containsExactly("POST /mon/retention/d?keep-size=500B");
  }

  /** Releases up to 0.3.0 wrote minutes as "m", which a request may not have. */
  @Test
  void anAgeInMinutesIsRestoredFromAnOlderManifest() {
    SavedPolicy saved = Reply.as("{\"keep\":\"5m\",\"coding-after\":\"90m\"}", SavedPolicy.class);
    assertThat(saved.keep()).contains("300s");
    assertThat(saved.codingAfter()).contains("5400s");
  }

  @Test
  void aRestoreBringsNoErasedValueBack() throws IOException {
    entries("0:1", "0:4", "a", "b");
    var hash = Erasure.hash(0xc1, "a".getBytes(StandardCharsets.UTF_8));
    String line = "{\"id\":\"%s\",\"time\":\"%s\",\"up_to\":\"%s\"}\n";
    // The clock of the writer was ahead.
    erasures(line.formatted(hash, TIME.minusSeconds(5), TIME));
    backup(2);
    // Another cluster has no record of the erasure.
    erasures("");
    gateway.on("POST /mon/data/copy?create&replicas=3", 200, "[\"ok\",[\"n\",\"C\"]]");
    ByteArrayOutputStream put = new ByteArrayOutputStream();
    gateway.on(
        "POST /mon/data/copy?restore",
        exchange -> {
          exchange.getRequestBody().transferTo(put);
          FakeGateway.answer(exchange, 200, "{\"end\":true}".getBytes(StandardCharsets.UTF_8));
        });
    assertThat(run("restore", "d", "--as", "copy", "--url", gateway.url()).out())
        .isEqualTo("{\"restored\":\"copy\",\"entries\":1}\n");
    var read = new EntryStream(new ByteArrayInputStream(put.toByteArray()));
    assertThat(read.next().orElseThrow().key()).containsExactly('b');
    assertThat(put.size())
        .isEqualTo(Frame.encode(new EntryId(1), 0, new byte[1], new byte[1]).length);
  }

  @Test
  void onlyTheNewestBackupsAreKeptWithWhatTheyNeed() throws IOException {
    backUpTwo();
    cluster.delete("d");
    list("c2");
    entries("0:1", "0:5", "x", "y", "z");
    backup(3, "--keep", "1");
    assertThat(files("backups")).hasSize(1);
    assertThat(files("objects")).hasSize(1);
    assertThat(run("verify-backup").out()).isEqualTo("{\"backups\":1,\"objects\":1}\n");
  }

  /** They may have erased keys, and no other manifest names them. */
  @Test
  void theObjectsOfADamagedManifestAreRemovedWithIt() throws IOException {
    backUpTwo();
    Files.write(files("backups").get(0), new byte[1]);
    entries("0:1", "0:4", "b");
    backup(1);
    assertThat(files("objects")).hasSize(2);
    entries("0:4", "0:4");
    assertThat(tryBackup("--keep", "1").err()).contains("whose manifest is damaged");
    assertThat(files("objects")).hasSize(2);
    String damaged = Archive.timeOf("backups/" + files("backups").get(0).getFileName());
    assertThat(run("backups", "--remove", damaged).code()).isZero();
    assertThat(files("objects")).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"deleted", "truncated", "overwritten", "rotten"})
  void onlyTheChunkOfABadObjectIsReadAgain(String fault) throws IOException {
    threeChunks("");
    backup(3);
    Piece second = archive().last().orElseThrow().pieces().toList().get(1);
    Path object = directory.resolve(Archive.nameOf(second));
    Files.write(object, new byte[fault.equals("truncated") ? 1 : (int) second.size()]);
    if (fault.equals("deleted")) {
      Files.delete(object);
    } else if (!fault.equals("overwritten")) {
      Files.setLastModifiedTime(object, FileTime.fromMillis(0));
    }
    CommandRun run = fault.equals("rotten") ? tryBackup("--verify") : tryBackup();
    assertThat(run.code()).isZero();
    assertThat(run.err()).contains("1 objects are missing or damaged");
    assertThat(run.out()).contains("\"read\":1,");
    assertThat(keys()).isEqualTo("abc");
  }

  @Test
  void entriesThatReturnToAnIncompleteChunkReachTheNextBackupInTheirPlace() throws IOException {
    threeChunks("");
    String failure =
        "{\"end\":false,\"code\":\"incomplete\",\"message\":\"away\",\"next\":\"1:2\"}";
    byte[] prefix = new Entries().entry("b", "b").position(failure).bytes();
    gateway.on("GET /mon/data/d?raw&from=1:1&to=2", get -> FakeGateway.answer(get, 200, prefix));
    CommandRun run = tryBackup();
    assertThat(run.code()).isEqualTo(ExitCode.FAILED);
    assertThat(run.err()).contains("missing entries of d: ", "(at 1:2)");
    assertThat(keys()).isEqualTo("abc");
    assertThat(gateway.requests()).doesNotContain(FakeCluster.RECORD_SUCCESS);
    entries("1:2&to=2", "2:1", "x");
    backup(1);
    assertThat(keys()).isEqualTo("abxc");
    assertThat(gateway.requests()).contains(FakeCluster.RECORD_SUCCESS);
  }

  @Test
  void expiredChunksLeaveTheBackupUnlessTheyAreRetained() throws IOException {
    threeChunks("");
    backup(3);
    threeChunks(",\"expired\":2,\"retained\":[0]");
    backup(0, "--keep", "1");
    assertThat(keys()).isEqualTo("ac");
    assertThat(files("objects")).hasSize(2);
    threeChunks(",\"expired\":2,\"retained\":[0,1]");
    backup(1);
    assertThat(keys()).isEqualTo("abc");
  }

  private void refuse(String cursor) {
    gateway.on(
        "GET /mon/data/d?raw&from=" + cursor + "&limit=1&partial",
        400,
        "{\"code\":\"invalid\",\"message\":\"lost\"}");
  }

  @Test
  void aLossThatSpansChunksIsReadAgainFromTheLastValidCursor() throws IOException {
    threeChunks("");
    entries("0:1&to=1", "1:1:0000000a", "a");
    entries("1:1&to=2", "2:1:0000000b", "b");
    entries("2:1", "2:2:0000000c", "c");
    backup(3);
    refuse("2:2:0000000c");
    refuse("2:1:0000000b");
    entries("1:1:0000000a&limit=1&partial", "1:2:0000000d", "x");
    entries("1:1&to=2", "2:1:0000000d", "x");
    entries("2:1", "2:2:0000000e", "c");
    assertThat(tryBackup("--keep", "1").err()).contains("the last with lost data of d");
    assertThat(keys()).isEqualTo("axc");
  }

  /** Sets the entries of a bucket from a cursor on. A key in upper case is an overwrite. */
  private void objects(String from, String next, String... keys) {
    gateway.on("GET /mon/retention/d", 200, "{\"bucket\":\"used:1\",\"expired\":0}");
    Entries entries = new Entries();
    for (String key : keys) {
      entries
          .metadata(Attributes.of(EntryKind.VALUE).asNullVersion().applyTo(Metadata.NONE))
          .entry(
              Entries.id(key),
              key.toLowerCase(Locale.ROOT).getBytes(StandardCharsets.UTF_8),
              new byte[1000]);
    }
    byte[] bytes = entries.end(next).bytes();
    gateway.on("GET /mon/data/d?raw&from=" + from, get -> FakeGateway.answer(get, 200, bytes));
  }

  /** Backs up a and b, then c, and then an overwrite of a and b, which empties the first piece. */
  private void backUpOverwrites(String... more) {
    objects("0:1", "0:3:0000000a", "a", "b");
    backup(2, more);
    objects("0:3:0000000a", "0:4:0000000a", "c");
    backup(1, more);
    objects("0:4:0000000a", "0:6:0000000a", "A", "B");
    backup(2, more);
  }

  @Test
  void objectsReturnToTheBackupIfTheLogLosesTheirOverwrites() throws IOException {
    backUpOverwrites("--keep", "1");
    assertThat(keys()).isEqualTo("cab");
    assertThat(files("objects")).as("two pieces, and their heads").hasSize(4);

    refuse("0:6:0000000a");
    objects("0:4:0000000a", "0:5:0000000b", "x");
    objects("0:1", "0:5:0000000b", "a", "b", "c", "x");
    backup(4);
    assertThat(keys()).isEqualTo("abcx");
  }

  @Test
  void objectsReturnToTheBackupIfASalvagedLockRevivesThem() throws IOException {
    backUpOverwrites("--keep", "1");
    ObjectVersion replaced =
        new ObjectVersion(new ObjectEntry(Entries.id("a"), 0, 0, Metadata.NONE));
    Attributes hold =
        ObjectLock.of(replaced)
            .withLegalHold(true)
            .applyTo(Attributes.NONE)
            .asUpdateOf(replaced)
            .restoredFrom(Entries.id("h"));
    byte[] salvaged =
        new Entries()
            .metadata(hold.applyTo(Metadata.NONE))
            .entry(Entries.id("h"), "a".getBytes(StandardCharsets.UTF_8), new byte[0])
            .end("0:7:0000000a")
            .bytes();
    gateway.on(
        "GET /mon/data/d?raw&from=0:6:0000000a", get -> FakeGateway.answer(get, 200, salvaged));
    objects("0:1", "0:7:0000000a", "a", "b", "c", "x");

    backup(5);

    assertThat(keys()).isEqualTo("abcx");
  }

  @Test
  void backupsWithOverwrittenObjectsArePrunedAfterANodeWasForgotten() throws IOException {
    backUpOverwrites();
    gateway.on(
        "GET /mon/ring/health",
        200,
        FakeReplies.health("{\"unreachable\":[],\"missing_nodes\":[],\"forget_version\":\"1\"}"));
    objects("0:6:0000000a", "0:6:0000000a");
    backup(0, "--keep", "1");
    assertThat(files("backups"))
        .singleElement()
        .satisfies(it -> assertThat(it).content().contains("\"recoveries\":\"1\""));
  }

  /** The command of 0.2.0 removes them, as it does not know them. */
  @Test
  void lostHeadsAreWrittenAgain() throws IOException {
    objects("0:1", "0:3", "a", "b");
    backup(2);
    String name =
        archive().last().orElseThrow().pieces().findAny().orElseThrow().heads().orElseThrow();
    Path heads = directory.resolve("objects").resolve(name);
    Files.delete(heads);
    objects("0:3", "0:3");
    backup(0);
    assertThat(heads).exists();
  }

  /** All replicas lose b in a power failure, and x takes its index. */
  @Test
  void aLogThatLostItsEndIsReadAgainAndTheLostEntriesAreNotPruned() throws IOException {
    entries("0:1", "0:3:0000000a", "a", "b");
    backup(2);
    entries("0:1", "0:4:0000000b", "a", "x", "y");
    refuse("0:3:0000000a");
    assertThat(tryBackup("--keep", "1").err()).contains("the last with lost data of d");
    assertThat(keys()).isEqualTo("axy");
    assertThat(files("backups")).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({
    "erasures, the erasures",
    "table/ringo.backups, ringo.backups",
    "tokens?backup, ringo.tokens",
    "retention/d, the retention policy of d"
  })
  void domainsAreSavedWhileMetadataIsUnavailable(String path, String named) throws IOException {
    backUpTwo();
    entries("0:4", "0:5", "c");
    gateway.on("GET /mon/" + path, 500, "{\"message\":\"broken\"}");
    CommandRun run = tryBackup();
    assertThat(run.code()).isEqualTo(ExitCode.FAILED);
    assertThat(run.err()).contains(named);
    assertThat(run.out()).contains("\"read\":1,");
    assertThat(keys()).isEqualTo("abc");
    assertThat(files("backups").get(1)).content().contains("90d");
  }

  @Test
  void aNewTargetIsMarkedInTheClusterBeforeItGetsEntries() {
    entries("0:1", "0:4", "a", "b");
    gateway.on("GET /mon/table/ringo.backups", 500, "{\"message\":\"broken\"}");
    assertThat(tryBackup().err()).contains("cannot record this new target");
    assertThat(directory.resolve("objects")).doesNotExist();
    assertThat(tryBackup("--allow-unrecorded").out()).contains("\"read\":2");

    String marker = PendingTargets.markerOf(new Location(directory.toString(), Optional.empty()));
    gateway.on("POST /mon/data/" + marker + "?create", 200, "[\"ok\",[\"n\",\"C\"]]");
    assertThat(tryBackup("--full").out()).contains("\"read\":2");

    cluster.startFrom(Map.of());
    cluster.list(LINE.formatted("c1") + "{\"path\":\"" + marker + "\"}\n{\"end\":true}\n");
    assertThat(CommandRun.of("erasures", "--url", gateway.url()).warnings()).contains("unknown");
    gateway.on("DELETE /mon/data/" + marker, 200, "{}");
    backup(2, "--full");
    assertThat(gateway.requests()).contains("DELETE /mon/data/" + marker);
  }

  @Test
  void aTokenWithoutAllPermissionsMakesNoBackup() {
    gateway.on("GET /mon/tokens?backup", 403, "{\"code\":\"forbidden\"}");
    assertThat(tryBackup().code()).isEqualTo(ExitCode.FAILED);
    assertThat(directory.resolve("backups")).doesNotExist();
  }

  @Test
  void aBackupFromTheFutureDoesNotOutliveNewerOnes() throws IOException {
    gateway.on("GET /mon/erasures", 200, "{\"end\":true,\"time\":\"2100-01-01T00:00:00Z\"}\n");
    backUpTwo();
    erasures("");
    entries("0:1", "0:5", "a", "b", "c");
    backup(3, "--full", "--keep", "1");
    assertThat(files("backups")).hasSize(1);
    assertThat(keys()).isEqualTo("abc");
  }

  @Test
  void aTargetWithoutBackupsIsNamed() {
    for (String command : List.of("backups", "verify-backup")) {
      CommandRun run = run(command);
      assertThat(run.code()).isEqualTo(ExitCode.NOT_FOUND);
      assertThat(run.err()).contains("has no backup");
    }
  }

  @Test
  void aDamagedManifestHidesNoEarlierBackup() throws IOException {
    backUpTwo();
    entries("0:4", "0:5", "c");
    backup(1);
    Path newest = files("backups").get(1);
    Files.write(newest, new byte[1]);
    CommandRun listed = run("backups");
    assertThat(listed.out()).contains("\"entries\":2");
    assertThat(listed.err()).contains(newest.getFileName() + " is damaged");
    gateway.on("POST /mon/data/copy?create&replicas=3", 200, "[\"ok\",[\"n\",\"C\"]]");
    gateway.on("POST /mon/data/copy?restore", 200, "{\"end\":true}");
    String first = files("backups").get(0).getFileName().toString().replaceFirst("Z.*", "Z");
    CommandRun restored =
        run("restore", "d", "--as", "copy", "--at", first, "--url", gateway.url());
    assertThat(restored.out()).contains("\"entries\":2");
  }

  @Test
  void aDamagedOrForeignFileDoesNotBlockLaterBackups() throws IOException {
    backUpTwo();
    entries("0:4", "0:5", "c");
    backup(1);
    Files.write(files("backups").get(0), new byte[1]);
    for (String folder : List.of("backups", "loose", "id")) {
      Files.createDirectory(directory.resolve(folder).resolve("@eaDir"));
    }
    entries("0:5", "0:6", "d");
    backup(1);
    assertThat(cluster.known()).contains("\"number\":2");
    gateway.on("POST /mon/data/copy?create&replicas=3", 200, "[\"ok\",[\"n\",\"C\"]]");
    gateway.on("POST /mon/data/copy?restore", 200, "{\"end\":true}");
    assertThat(run("restore", "d", "--as", "copy", "--url", gateway.url()).out())
        .contains("\"entries\":4");
    entries("0:6", "0:6");
    assertThat(tryBackup("--keep", "1").code()).isZero();
    assertThat(files("backups")).as("the damaged, the foreign and the newest").hasSize(3);
  }

  @Test
  void aChangedAndAMissingFileAreNamed() throws IOException {
    backUpTwo();
    Path object = files("objects").get(0);
    byte[] bytes = Files.readAllBytes(object);
    bytes[50] ^= 1;
    Files.write(object, bytes);
    CommandRun changed = run("verify-backup");
    assertThat(changed.code()).isEqualTo(ExitCode.FAILED);
    assertThat(changed.out()).contains("objects/" + object.getFileName()).contains("damaged");
    Files.delete(object);
    assertThat(run("verify-backup").out()).contains("missing");
  }

  /** Its file has the name of the damaged one, as it has the same entries. */
  @Test
  void aFullBackupRepairsADamagedFile() throws IOException {
    backUpTwo();
    Path object = files("objects").get(0);
    Files.write(object, new byte[50]);
    backup(2, "--full");
    assertThat(files("objects")).containsExactly(object);
    assertThat(run("verify-backup").code()).isZero();
  }

  /** Otherwise, a restore would be done without the domains that are missing. */
  @Test
  void aTruncatedManifestIsDetected() throws IOException {
    backUpTwo();
    Path list = files("backups").get(0);
    Files.write(list, Files.readAllLines(list).subList(0, 1));
    for (String command : List.of("backups", "restore")) {
      CommandRun run = run(command);
      assertThat(run.code()).isEqualTo(ExitCode.FAILED);
      assertThat(run.err()).contains(list.getFileName() + " is damaged");
    }
  }

  @Test
  void anEncryptedBackupNeedsItsKeyAndShowsNoNames() throws IOException {
    Path key = Files.writeString(directory.resolve("key"), "k".repeat(40));
    entries("0:1", "0:4", "secret-key");
    backup(1, "--key-file", key.toString(), "--compress");
    for (Path file : Stream.concat(files("objects").stream(), files("backups").stream()).toList()) {
      assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
          .doesNotContain("secret-key")
          .doesNotContain("creation");
    }
    assertThat(run("verify-backup").err()).contains("--key-file");
    assertThat(run("verify-backup", "--key-file", key.toString()).code()).isEqualTo(ExitCode.OK);
  }

  @Test
  void aManifestHasTheOptionsAndTheRetentionPolicyOfADomain() throws IOException {
    backUpTwo();
    assertThat(Files.readAllLines(files("backups").get(0)).get(1))
        .isEqualToIgnoringWhitespace(
            """
            {"domain":"d","path":"d","id":"%s","creation":"c1","replicas":3,
             "noindex":false,"chunks":1,"rules":{"keep":"90d","holds":["a"]}}
            """
                .formatted(FakeCluster.idOf("d")));
  }
}
