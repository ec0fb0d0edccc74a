package dev.ringo.testkit.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.stream.javadsl.Sink;
import dev.ringo.embedded.Services;
import dev.ringo.entity.ConditionalPutBatch;
import dev.ringo.entity.PutBatch;
import dev.ringo.entity.PutReply;
import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.format.Metadata;
import dev.ringo.format.file.Erasure;
import dev.ringo.forms.Form;
import dev.ringo.forms.StoredBytes;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.image.ErasureRecord;
import dev.ringo.model.ChunkStatus;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.FailedResult;
import dev.ringo.model.PutOptions;
import dev.ringo.model.Scan;
import dev.ringo.model.ScanCursor;
import dev.ringo.model.ScanResult;
import dev.ringo.node.Main;
import dev.ringo.node.failure.ExitCode;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.EntryKind;
import dev.ringo.objects.ObjectEntry;
import dev.ringo.objects.ObjectLock;
import dev.ringo.objects.ObjectVersion;
import dev.ringo.objects.search.DomainIndex;
import dev.ringo.replication.Appender;
import dev.ringo.replication.PutCondition;
import dev.ringo.replication.PutStatus;
import dev.ringo.request.object.Content;
import dev.ringo.request.object.ObjectLog;
import dev.ringo.retention.PolicyChange;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.standby.MirrorChecks;
import dev.ringo.standby.MirroredEntry;
import dev.ringo.standby.StandbyLag;
import dev.ringo.standby.Standbys;
import dev.ringo.testkit.RingoCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Mirrors buckets from one node to a standby of three. */
@Tag("system")
@Tag(Form.TAG)
final class MirrorTest {

  private static final Form FORM = Form.byDefault(Form.COMPRESSED);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final String VERSIONING =
      "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>";
  private static final String TAGS =
      "<Tagging><TagSet><Tag><Key>a</Key><Value>%s</Value></Tag></TagSet></Tagging>";
  private static final String LARGE = "large ".repeat(50_000);
  private static final byte[] KEY = "k".getBytes(UTF_8);

  @AutoClose private static RingoCluster source;
  @AutoClose private static RingoCluster standby;

  private final String name = "b-" + UUID.randomUUID();
  private final DomainName domain = DomainName.of(name);

  @BeforeAll
  static void start() {
    source = RingoCluster.startOnDisk(1, FORM.settings("ringo.domain.chunk-size=512KiB"));
    standby =
        RingoCluster.startOnDisk(
            3,
            FORM.settings(
                "ringo.domain.chunk-size=128KiB",
                "ringo.value.lifecycle-day=1s",
                "ringo.value.inline-max=64KiB"));
  }

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(2, TimeUnit.MINUTES).join();
  }

  private static HttpResponse<String> send(
      RingoCluster cluster, String method, String path, String body, String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(cluster.gateways().get(0) + path))
            .timeout(TIMEOUT)
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .header("Ringo-Command", "s3");
    for (int i = 0; i < headers.length; i += 2) {
      request.header(headers[i], headers[i + 1]);
    }
    return await(HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()));
  }

  private HttpResponse<String> s3(
      RingoCluster cluster, String method, String suffix, String body, String... headers) {
    return send(cluster, method, "/mon/s3/" + name + suffix, body, headers);
  }

  private HttpResponse<String> write(String method, String suffix, String body, String... headers) {
    HttpResponse<String> reply = s3(source, method, suffix, body, headers);
    assertThat(reply.statusCode()).as(reply.body()).isBetween(200, 299);
    return reply;
  }

  private String put(String key, String body, String... headers) {
    return write("PUT", "/" + key, body, headers)
        .headers()
        .firstValue("x-amz-version-id")
        .orElse("");
  }

  private String putLocked(String key, String mode) {
    String until =
        Instant.now().plus(Duration.ofDays(1)).truncatedTo(ChronoUnit.SECONDS).toString();
    return put(
        key,
        "locked",
        "x-amz-object-lock-mode",
        mode,
        "x-amz-object-lock-retain-until-date",
        until);
  }

  private String putInOnePart(String key, String body) {
    String started = write("POST", "/" + key + "?uploads", "").body();
    String upload = "/" + key + "?uploadId=" + started.replaceAll("(?s).*<UploadId>(\\w+).*", "$1");
    String etag =
        write("PUT", upload + "&partNumber=1", body).headers().firstValue("ETag").orElseThrow();
    String parts =
        "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>%s</ETag></Part></CompleteMultipartUpload>";
    return write("POST", upload, parts.formatted(etag))
        .headers()
        .firstValue("x-amz-version-id")
        .orElse("");
  }

  private void createWithLock() {
    write("PUT", "", "", "x-amz-bucket-object-lock-enabled", "true");
  }

  private String[] mirrorArguments(String... options) {
    String to = standby.gateways().stream().map(URI::toString).collect(Collectors.joining(","));
    return Stream.concat(
            Stream.of("mirror", name, "--url=" + source.gateways().get(0), "--to=" + to),
            Stream.of(options))
        .toArray(String[]::new);
  }

  /** Returns the output. */
  private static String run(int exitCode, String... arguments) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream before = System.out;
    System.setOut(new PrintStream(output, true, UTF_8));
    try {
      assertThat(Main.ringo(arguments).execute(arguments))
          .as(output.toString(UTF_8))
          .isEqualTo(exitCode);
      return output.toString(UTF_8);
    } finally {
      System.setOut(before);
    }
  }

  private void catchUp() {
    run(0, mirrorArguments("--once"));
  }

  private void assertStops(String reason) {
    assertThat(run(1, mirrorArguments("--once"))).contains(reason);
    assertThat(state().problem()).get().asString().contains(reason);
  }

  private void promote() {
    run(0, "promote", name, "--url=" + standby.gateways().get(0));
  }

  /** Runs a mirror until it is closed. */
  private AutoCloseable startMirror() {
    String[] arguments = mirrorArguments();
    Thread thread = new Thread(() -> Main.ringo(arguments).execute(arguments));
    thread.start();
    return () -> {
      thread.interrupt();
      thread.join(TIMEOUT.toMillis());
      assertThat(thread.isAlive()).isFalse();
    };
  }

  /** Returns the times of a domain's entries before the year 2020, as its export has them. */
  private static List<String> oldTimes(RingoCluster cluster, String domain, Path file)
      throws IOException {
    run(
        0,
        "export",
        domain,
        file.toString(),
        "--until=2020-01-01T00:00:00Z",
        "--url=" + cluster.gateways().get(0));
    return Files.readAllLines(file).stream()
        .map(line -> line.replaceFirst(".*?\"time\":(\\d+),\"arrival\":.*", "$1"))
        .toList();
  }

  @Test
  void everyKindOfCopyKeepsEventTimes(@TempDir Path directory) throws IOException {
    String url = "--url=" + source.gateways().get(0);
    String path = "/mon/data/" + name;
    run(0, "create", name, url);
    run(0, "put", name, "k", "v", "--time=1500000000", url);
    run(0, "put", name, "k", "now", url);
    assertThat(send(source, "PUT", path + "/k?time=1000", LARGE).statusCode()).isEqualTo(200);
    assertThat(send(source, "PUT", path + "/k?time=4000000000", "v").body())
        .contains("in the future");
    assertThat(send(source, "PUT", path + "/k?time=today", "v").statusCode()).isEqualTo(400);
    String item = "{\"key\":\"k\",\"text\":\"v\",\"time\":%s}\n";
    String items =
        item.formatted("2000")
            + item.formatted("\"1970-01-01T01:50:00+01:00\"")
            + item.formatted("[]");
    assertThat(
            send(source, "POST", path + "?batch", items, "Content-Type", "application/x-ndjson")
                .body())
        .contains("\"end\":false", "\"stored\":2");
    Path csv =
        Files.writeString(directory.resolve("in.csv"), "id,at\na,1400000000.5\nb,20240501\n");
    run(1, "import", name, csv.toString(), "--time-field=at", url);
    List<String> times = List.of("1500000000", "1000", "2000", "3000", "1400000000");
    Path exported = directory.resolve("source.jsonl");
    assertThat(oldTimes(source, name, exported)).isEqualTo(times);
    run(1, "export", name, exported.toString(), url);

    catchUp();
    assertThat(oldTimes(standby, name, directory.resolve("standby.jsonl"))).isEqualTo(times);

    String backup = directory.resolve("backup").toString();
    run(0, "backup", backup, url);
    run(0, "restore", backup, name, "--as", name + "-r", url);
    assertThat(oldTimes(source, name + "-r", directory.resolve("restored.jsonl"))).isEqualTo(times);

    run(0, "create", name + "-i", url);
    run(0, "import", name + "-i", exported.toString(), url);
    assertThat(oldTimes(source, name + "-i", directory.resolve("imported.jsonl"))).isEqualTo(times);
  }

  private static Standbys standbys() {
    return Services.of(standby.system(0)).standbys();
  }

  private StandbyLag.State state() {
    return await(standbys().lag().states()).stream()
        .filter(it -> it.name().equals(domain))
        .findAny()
        .orElseThrow();
  }

  private Standbys.Pair pair() {
    Catalog catalog = Services.of(source.system(0)).member().catalog();
    return new Standbys.Pair(
        domain, catalog.find(catalog.current(domain)).orElseThrow().creation());
  }

  private List<ObjectEntry> logOf(RingoCluster cluster) {
    ObjectLog log = Services.of(cluster.system(0)).objects().log();
    List<ObjectEntry> entries = new ArrayList<>();
    Optional<Scan> rest = Optional.of(Scan.of(ScanCursor.START));
    while (rest.isPresent()) {
      var page =
          (ScanResult.Page) FailedResult.orThrow(await(log.changes(domain, rest.get(), 1000)));
      page.entries()
          .forEach(
              it ->
                  entries.add(
                      new ObjectEntry(
                          it.value().entry(), 0, it.value().length(), it.value().metadata())));
      rest = page.more();
    }
    return entries;
  }

  /** Writes as somebody who has taken over the source's nodes. */
  private void forge(Attributes entry, String content) {
    await(
        Services.of(source.system(0))
            .objects()
            .log()
            .append(
                domain, KEY, Content.of(content.getBytes(UTF_8)), entry.applyTo(Metadata.NONE)));
  }

  private void forgeErasure(Optional<EntryId> entry) {
    Erasure erasure =
        new Erasure(
            domain, Erasure.idOf(pair().creation(), KEY, entry), Instant.now().getEpochSecond(), 1);
    await(
        Services.of(source.system(0))
            .member()
            .log()
            .propose(new ErasureRecord.Reinstate(List.of(erasure)), TIMEOUT));
  }

  private ObjectVersion currentVersion() {
    return await(
            Services.of(source.system(0)).objects().log().describe(domain, KEY, Optional.empty()))
        .orElseThrow();
  }

  private void assertEqualReplies(String... suffixes) {
    for (String suffix : suffixes) {
      assertThat(s3(standby, "GET", suffix, "").body())
          .as(suffix)
          .isEqualTo(write("GET", suffix, "").body());
    }
  }

  @Test
  void aStandbyHasEverythingAndRefusesWritersUntilItsPromotion() {
    createWithLock();
    put("k", LARGE, "x-amz-meta-a", "b");
    write("DELETE", "/k?versionId=" + put("k", "removed"), "");
    write("DELETE", "/marked", "");
    put("inline-only-at-source", "x".repeat(100_000));
    putInOnePart("parts", LARGE);
    write("POST", "/open?uploads", "");
    putLocked("locked", "COMPLIANCE");
    write("PUT", "/k?tagging", TAGS.formatted("object"));
    write("PUT", "/k?legal-hold", "<LegalHold><Status>ON</Status></LegalHold>");
    write("PUT", "?tagging", TAGS.formatted("bucket"));
    catchUp();
    write(
        "DELETE",
        "/governed?versionId=" + putLocked("governed", "GOVERNANCE"),
        "",
        "x-amz-bypass-governance-retention",
        "true");
    write("PUT", "?tagging", TAGS.formatted("changed"));
    catchUp();

    assertEqualReplies(
        "?versions",
        "?uploads",
        "?tagging",
        "?object-lock",
        "/k",
        "/k?tagging",
        "/k?legal-hold",
        "/parts",
        "/locked?retention");
    assertThat(run(0, mirrorArguments("--check"))).contains("equal (versions: 5)");
    assertThat(
            List.of(
                s3(standby, "PUT", "/k", "x"),
                s3(standby, "DELETE", "/k", ""),
                s3(standby, "POST", "/k?uploads", ""),
                s3(standby, "PUT", "?tagging", TAGS.formatted("own")),
                send(standby, "POST", "/mon/data/" + name + "/k", "x"),
                send(standby, "POST", "/mon/data/" + name + "/k?restore=100000001", "x"),
                send(standby, "DELETE", "/mon/data/" + name + "/parts", ""),
                send(standby, "POST", "/mon/retention/" + name + "?quota=1", "")))
        .allSatisfy(reply -> assertThat(reply.body()).contains("this is a standby"));

    promote();
    promote();
    assertThat(s3(standby, "PUT", "/k", "own").statusCode()).isEqualTo(200);
    put("k", "late");
    assertStops("never overwritten");
    assertThat(s3(standby, "GET", "/k", "").body()).isEqualTo("own");
  }

  @Test
  @Tag("nightly")
  void twoMirrorsStoreEachEntryOnceAndInOrderAcrossAFailover() throws Exception {
    await(source.client(0).create(domain, CreateOptions.within(TIMEOUT)));
    AtomicBoolean isWriting = new AtomicBoolean(true);
    CompletableFuture<?> writer =
        CompletableFuture.runAsync(
            () -> {
              for (int i = 1; isWriting.get(); i++) {
                byte[] value = new byte[i % 200 == 0 ? 300_000 : 100];
                FailedResult.orThrow(
                    await(source.client(0).put(domain, KEY, value, PutOptions.within(TIMEOUT))));
                LockSupport.parkNanos(5_000_000);
              }
            });
    AutoCloseable first = startMirror();
    AutoCloseable second = startMirror();
    try (first;
        second) {
      Awaitility.await()
          .atMost(TIMEOUT)
          .ignoreExceptions()
          .until(() -> logOf(standby).size() > 400);
      int owner =
          Awaitility.await()
              .atMost(TIMEOUT)
              .until(
                  () ->
                      await(standby.client(0).replicasOf(domain, TIMEOUT)).stream()
                          .filter(ChunkStatus::owner)
                          .max(Comparator.comparingLong(it -> it.state().info().number())),
                  Optional::isPresent)
              .map(it -> standby.indexOf(it.node().id()))
              .orElseThrow();
      standby.crash(owner);
      isWriting.set(false);
      await(writer);
      standby.restart(owner);
      List<ObjectEntry> written = logOf(source);
      Awaitility.await()
          .atMost(TIMEOUT)
          .ignoreExceptions()
          .untilAsserted(() -> assertThat(logOf(standby)).isEqualTo(written));
    } finally {
      isWriting.set(false);
      standby.awaitHealthy();
    }
  }

  @Test
  void aStandbyThatWasNeverLevelIsPromotedOnlyWithAConfirmation() {
    write("PUT", "", "");
    String listed = send(source, "GET", "/mon/data?name=" + name, "").body();
    String path =
        "/mon/mirror/%s/settings?creation=%s"
            .formatted(name, listed.replaceAll("(?s).*\"creation\":\"(\\w+).*", "$1"));
    assertThat(send(standby, "POST", path, send(source, "GET", path, "").body()).statusCode())
        .isEqualTo(200);

    run(1, "promote", name, "--url=" + standby.gateways().get(0));
    assertThat(state().isStandby()).isTrue();
    run(0, "promote", name, "--yes", "--url=" + standby.gateways().get(0));
    assertThat(s3(standby, "PUT", "/k", "own").statusCode()).isEqualTo(200);
  }

  @Test
  void theOwnerOfAPromotedBucketRefusesAMirrorWhoseGatewayKnowsNothingOfIt() {
    write("PUT", "", "");
    catchUp();
    promote();
    ScanCursor end = await(standbys().reads().endOf(domain));
    byte[] entry = Frame.encode(EntryId.at(1), 0, KEY, KEY);
    List<Optional<PutCondition>> atEnd =
        List.of(Optional.of(new PutCondition(0, end.index() - 1, true)));

    Optional<PutReply> reply =
        await(
            Services.of(standby.system(0))
                .requests()
                .<PutReply>ask(
                    System.nanoTime() + TIMEOUT.toNanos(),
                    (request, messenger) ->
                        messenger.toOwner(
                            new ConditionalPutBatch(
                                new PutBatch(
                                    request,
                                    ChunkId.of(0, domain),
                                    false,
                                    Appender.Origin.MIRROR,
                                    entry,
                                    messenger.replyTo()),
                                atEnd,
                                Optional.empty())),
                    it -> it.statuses()[0] != PutStatus.UNAVAILABLE));

    assertThat(reply.orElseThrow().statuses()).containsExactly(PutStatus.CONFLICT);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "removal",
        "weaker lock",
        "erasure of the key",
        "erasure in upper case",
        "erasure of a part",
        "erasure of a lock"
      })
  void aSourceThatWasTakenOverCannotDestroyALockedVersion(String attack) {
    createWithLock();
    putInOnePart("k", "precious");
    String until =
        Instant.now().plus(Duration.ofDays(1)).truncatedTo(ChronoUnit.SECONDS).toString();
    write(
        "PUT",
        "/k?retention",
        "<Retention><Mode>COMPLIANCE</Mode><RetainUntilDate>%s</RetainUntilDate></Retention>"
            .formatted(until));
    catchUp();
    put("before", "copied");
    ObjectVersion version = currentVersion();
    Function<EntryKind, Optional<EntryId>> idOf =
        kind ->
            logOf(source).stream().filter(it -> it.kind() == kind).map(ObjectEntry::id).findAny();

    switch (attack) {
      case "removal" -> forge(Attributes.removalOf(version), "");
      case "weaker lock" ->
          forge(
              new ObjectLock(Optional.empty(), Optional.empty(), 9)
                  .applyTo(Attributes.NONE)
                  .asUpdateOf(version),
              "");
      case "erasure of the key" -> forgeErasure(Optional.empty());
      case "erasure in upper case" -> {
        String id = Erasure.hash(pair().creation(), KEY).toUpperCase(Locale.ROOT);
        List<Erasure> forged = List.of(new Erasure(domain, id, Instant.now().getEpochSecond(), 1));
        assertThatThrownBy(() -> await(standbys().erase(pair(), forged)))
            .hasMessageContaining("locked for compliance");
        forgeErasure(Optional.empty());
      }
      case "erasure of a part" -> forgeErasure(idOf.apply(EntryKind.PART));
      default -> forgeErasure(idOf.apply(EntryKind.UPDATE));
    }

    assertStops("locked for compliance until " + until);
    assertThat(s3(standby, "GET", "/k", "").body()).isEqualTo("precious");
    assertThat(s3(standby, "GET", "/k?retention", "").body()).contains(until);
    assertThat(s3(standby, "GET", "/before", "").body()).isEqualTo("copied");
  }

  @Test
  void aForgedRepetitionDoesNotReplaceALockedVersionAndFailsTheCheck() {
    createWithLock();
    putLocked("k", "COMPLIANCE");
    catchUp();

    forge(Attributes.of(EntryKind.VALUE).restoredFrom(currentVersion().entry().id()), "forged");
    put("later", "x");
    catchUp();

    assertThat(s3(standby, "GET", "/k", "").body()).isEqualTo("locked");
    assertThat(run(1, mirrorArguments("--check")))
        .contains("k, entry", "only at the standby", "only at the source")
        .doesNotContain("later");
  }

  @Test
  void anEntryWithTheIdOfALockedVersionIsOmittedAndAMalformedOneRefused() {
    createWithLock();
    putLocked("k", "COMPLIANCE");
    catchUp();
    ScanCursor position = await(standbys().entries().position(pair()));
    ScanCursor next = new ScanCursor(position.chunk(), position.index() + 1, position.tag());
    EntryId locked = currentVersion().entry().id();
    Function<Attributes, ScanCursor> append =
        it ->
            await(
                standbys()
                    .entries()
                    .append(
                        pair(),
                        position,
                        List.of(
                            new MirroredEntry(
                                next, locked, KEY, it.applyTo(Metadata.NONE), Content.of(KEY)))));
    Attributes value = Attributes.of(EntryKind.VALUE);

    assertThat(append.apply(value.restoredFrom(EntryId.at(1)))).isEqualTo(position);
    assertThat(
            List.of(
                Attributes.of(EntryKind.REMOVAL),
                Attributes.of(EntryKind.MANIFEST).with("upload", "12"),
                value.withEtag("\1"),
                value.withModified(Instant.MAX)))
        .allSatisfy(
            it ->
                assertThatThrownBy(() -> append.apply(it))
                    .hasMessageContaining("invalid attributes"));
  }

  @Test
  void aDomainWithoutAnIndexTakesNoDeletion() {
    assertThat(send(source, "POST", "/mon/data/" + name + "?create&noindex", "").statusCode())
        .isEqualTo(200);
    await(source.client(0).put(domain, KEY, KEY, PutOptions.within(TIMEOUT)));
    catchUp();

    forge(Attributes.of(EntryKind.DELETION), "");

    assertStops("invalid attributes");
  }

  private void changeSource(PolicyChange... changes) {
    FailedResult.orThrow(await(source.client(0).changePolicy(domain, List.of(changes), TIMEOUT)));
  }

  private RetentionPolicy policyOf(RingoCluster cluster) {
    return Services.of(cluster.system(0)).member().catalog().policy(domain);
  }

  @Test
  @Tag("nightly")
  void anObjectExpiresWithItsSourceAlsoIfItsDeletionWasNeverMirrored() {
    write("PUT", "", "");
    put("deleted", "x");
    catchUp();
    write("DELETE", "/deleted", "");
    changeSource(PolicyChange.retentionTime(Duration.ofSeconds(1)));
    Awaitility.await().atMost(TIMEOUT).until(() -> policyOf(source).first() > 0);
    changeSource(PolicyChange.retentionTime(Duration.ZERO));
    put("new", "y");

    catchUp();

    assertEqualReplies("?versions", "/new");
  }

  @Test
  @Tag("nightly")
  void whatHasExpiredAtTheSourceDoesSoBeforeObjectLockArrives() {
    write("PUT", "", "");
    put("expired", "x");
    catchUp();
    changeSource(PolicyChange.retentionTime(Duration.ofSeconds(1)));
    Awaitility.await().atMost(TIMEOUT).until(() -> policyOf(source).first() > 0);
    changeSource(PolicyChange.retentionTime(Duration.ZERO));
    write("PUT", "?versioning", VERSIONING);
    write(
        "PUT",
        "?object-lock",
        "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled></ObjectLockConfiguration>");
    put("new", "y");

    catchUp();

    assertEqualReplies("?versions", "?object-lock");
  }

  @Test
  void aLockedDomainKeepsAValueAgainstAForgedOneWithItsIdAndRefusesAnErasureOfTheFuture() {
    await(source.client(0).create(domain, CreateOptions.within(TIMEOUT)));
    await(source.client(0).put(domain, KEY, KEY, PutOptions.within(TIMEOUT)));
    Instant tomorrow = Instant.now().plus(Duration.ofDays(1));
    changeSource(PolicyChange.complianceLock(tomorrow));
    catchUp();
    ScanCursor position = await(standbys().entries().position(pair()));
    ScanCursor next = new ScanCursor(position.chunk(), position.index() + 1, position.tag());
    MirroredEntry forged =
        new MirroredEntry(
            next, logOf(source).get(0).id(), KEY, Metadata.NONE, Content.of(new byte[9]));
    String hash = Erasure.hash(pair().creation(), KEY);
    Erasure ofFuture = new Erasure(domain, hash, tomorrow.getEpochSecond() + 3600, 1);

    await(standbys().entries().append(pair(), position, List.of(forged)));

    assertThat(logOf(standby)).isEqualTo(logOf(source));
    assertThatThrownBy(() -> await(standbys().erase(pair(), List.of(ofFuture))))
        .hasMessageContaining("values of the future");
  }

  @Test
  @Tag("nightly")
  void aStandbyKeepsWhatItsSourceKeepsAndCopiesItOnce() {
    write("PUT", "", "");
    changeSource(PolicyChange.hold(KEY, true), PolicyChange.retentionTime(Duration.ofSeconds(1)));
    put("k", "held");

    catchUp();
    Awaitility.await()
        .atMost(TIMEOUT)
        .until(
            () ->
                await(Services.of(source.system(0)).standbys().reads().endOf(domain)).chunk() > 0);

    put("later", "x");
    catchUp();
    assertThat(logOf(standby)).isEqualTo(logOf(source));

    changeSource(PolicyChange.hold(KEY, false));
    Awaitility.await().atMost(TIMEOUT).until(() -> logOf(source).isEmpty());

    assertThat(logOf(standby)).hasSize(2);
    catchUp();
    assertThat(logOf(standby)).isEmpty();
  }

  @Test
  void erasuresLeaveNoByteAndPrecedeTheLockThatFollowedThem() {
    String secret = UUID.randomUUID().toString();
    write("PUT", "", "");
    put(secret, secret);
    putInOnePart(secret, LARGE + secret);
    put("k", "replaced");
    put("deleted", "x");
    put("fills-the-chunk", LARGE);
    awaitForm(source);
    catchUp();
    awaitForm(standby);
    assertThat(filesWith(secret)).anyMatch(it -> it.endsWith("data"));

    FailedResult.orThrow(await(source.client(0).erase(domain, secret.getBytes(UTF_8), TIMEOUT)));
    put("k", "kept");
    write("DELETE", "/deleted", "");
    Instant tomorrow = Instant.now().plus(Duration.ofDays(1));
    await(
        source
            .client(0)
            .changePolicy(domain, List.of(PolicyChange.complianceLock(tomorrow)), TIMEOUT));
    catchUp();

    assertEqualReplies("?versions", "/k");
    Awaitility.await().atMost(TIMEOUT).untilAsserted(() -> assertThat(filesWith(secret)).isEmpty());
    forge(Attributes.of(EntryKind.VALUE).asNullVersion(), "overwritten");
    assertStops("locked for compliance");
    assertThat(s3(standby, "GET", "/k", "").body()).isEqualTo("kept");
  }

  @Test
  @Tag("nightly")
  void aLargeValueThatBeginsAChunkOfTheSourceIsStoredOnce() {
    String marker = UUID.randomUUID().toString();
    write("PUT", "", "");
    put("k", "x");
    changeSource(PolicyChange.hold(KEY, true), PolicyChange.retentionTime(Duration.ofSeconds(1)));
    Awaitility.await()
        .atMost(TIMEOUT)
        .until(
            () ->
                await(Services.of(source.system(0)).standbys().reads().endOf(domain)).chunk() > 0);
    put("large", marker + LARGE);

    catchUp();

    assertThat(filesWith(marker).stream().map(it -> it.getParent().getFileName()).distinct())
        .hasSize(1);
  }

  @Test
  @Tag("nightly")
  void largeValuesKeepTheirOrderAlsoAfterOneThatTheStandbyOmits() {
    write("PUT", "", "");
    catchUp();
    put("k", LARGE);
    IntStream.range(0, 6).forEach(i -> put("large", i + LARGE));
    put("k", LARGE);
    put("large", "last" + LARGE);
    String hash = Erasure.hash(pair().creation(), KEY);
    long now = Instant.now().getEpochSecond();
    await(standbys().erase(pair(), List.of(new Erasure(domain, hash, now, 1))));

    catchUp();

    assertThat(s3(standby, "GET", "/k", "").statusCode()).isEqualTo(404);
    assertThat(s3(standby, "GET", "/large", "").body()).isEqualTo("last" + LARGE);
  }

  @Test
  @Tag("nightly")
  void aRerunWithNothingToDoMovesNoValue(@TempDir Path directory) throws IOException {
    write("PUT", "", "");
    String plain = name + "-d";
    assertThat(send(source, "POST", "/mon/data/" + plain + "?create&noindex", "").body())
        .contains("ok");
    int smallValues = 50;
    for (int i = 0; i < smallValues + 4; i++) {
      String value = i < smallValues ? "small" : LARGE;
      put("k" + i, value);
      send(source, "POST", "/mon/data/" + plain + "/k" + i, value);
    }
    String backup = directory.resolve("backup").toString();
    try (CountingRelay relay = new CountingRelay(source.gateways().get(0))) {
      for (List<String> command :
          List.of(
              List.of("export", name, directory.resolve("files").toString()),
              List.of("export", name, directory.resolve("lines.jsonl").toString()),
              List.of("mirror", name, "--once", "--to=" + standby.gateways().get(0)),
              List.of("backup", backup),
              List.of("restore", backup, name, "--as", name + "-r"),
              List.of("restore", backup, plain, "--as", plain + "-r"))) {
        String[] arguments =
            Stream.concat(command.stream(), Stream.of("--url=" + relay.url()))
                .toArray(String[]::new);
        run(0, arguments);
        assertThat(relay.take().bytes()).as("%s", command).isGreaterThan(4L * LARGE.length());
        run(0, arguments);
        CountingRelay.Traffic rerun = relay.take();
        assertThat(rerun.bytes()).as("%s", command).isLessThan(LARGE.length());
        assertThat(rerun.requests()).as("%s", command).isLessThan(smallValues);
      }
    }
  }

  @Test
  @Tag("nightly")
  void aRerunOfARestoreRepairsWhatTheGatewayCannotRead(@TempDir Path directory) throws IOException {
    write("PUT", "", "");
    String value = name + LARGE;
    put("before", LARGE);
    put("damaged", value);
    put("after", LARGE);
    String url = "--url=" + source.gateways().get(0);
    run(0, "backup", directory.toString(), url);
    overwrite(source, name + "large", name + "LARGE");

    assertThat(run(0, "restore", directory.toString(), name, url)).contains(" 1 entries");

    assertThat(s3(source, "GET", "/damaged", "").body()).isEqualTo(value);
  }

  private void awaitForm(RingoCluster cluster) {
    FORM.awaitClosed(domain, cluster.node(0).directory().orElseThrow().getParent());
  }

  private static List<Path> filesWith(String text) {
    return filesWith(standby, text);
  }

  private static List<Path> filesWith(RingoCluster cluster, String text) {
    return IntStream.range(0, cluster.size())
        .mapToObj(node -> StoredBytes.filesWith(cluster.node(node).directory().orElseThrow(), text))
        .flatMap(List::stream)
        .toList();
  }

  @Test
  void aRemovedObjectWhosePartsMayBeCompactedNeverBecomesVisible() {
    write("PUT", "", "");
    putInOnePart("removed", "x");
    putInOnePart("kept", "y");
    write("DELETE", "/removed", "");

    catchUp();

    assertThat(logOf(standby)).filteredOn(it -> it.kind() == EntryKind.MANIFEST).hasSize(1);
    assertEqualReplies("?versions", "?uploads", "/kept");
  }

  @Test
  void aStandbyOutlivesItsSourceAndIsNotOverwrittenByTheNext() {
    write("PUT", "", "");
    put("k", LARGE);
    put("k2", "only copy");
    catchUp();
    long creation = pair().creation();
    await(source.client(0).delete(domain, TIMEOUT));
    run(ExitCode.NOT_FOUND, mirrorArguments("--once"));
    write("PUT", "", "");

    assertStops("deleted and created again");
    assertThat(s3(standby, "GET", "/k2", "").body()).isEqualTo("only copy");
    assertThat(await(standbys().entries().position(new Standbys.Pair(domain, creation))))
        .isNotEqualTo(ScanCursor.START);
  }

  @Test
  void aSourceThatHasLostMirroredEntriesStopsItsMirror() {
    write("PUT", "", "");
    put("k", "x");
    catchUp();
    ScanCursor position = await(standbys().entries().position(pair()));
    ScanCursor ofOtherEpoch =
        new ScanCursor(position.chunk(), position.index() + 1, position.tag() + 1);
    List<MirroredEntry> lost =
        List.of(
            new MirroredEntry(ofOtherEpoch, EntryId.at(1), KEY, Metadata.NONE, Content.of(KEY)));
    await(standbys().entries().append(pair(), position, lost));
    assertThatThrownBy(() -> await(standbys().entries().append(pair(), position, lost)))
        .hasMessageContaining("another position");

    put("k", "takes its place");
    put("k", "follows it");

    assertStops("the source has lost entries");
  }

  @Test
  void aBucketThatWasCreatedAtTheTargetIsRefused() {
    write("PUT", "", "");
    put("k", "x");
    s3(standby, "PUT", "", "");

    assertStops("never overwritten");
    assertThat(logOf(standby)).isEmpty();
  }

  @Test
  @Tag("nightly")
  void theLagGrowsWithoutAMirrorAndNoLifecycleRuleRuns() throws Exception {
    write("PUT", "", "");
    write("PUT", "?versioning", VERSIONING);
    put("k", "x");
    write(
        "PUT",
        "?lifecycle",
        "<LifecycleConfiguration><Rule><Status>Enabled</Status><Prefix></Prefix><Expiration><Days>1</Days></Expiration></Rule></LifecycleConfiguration>");
    catchUp();

    // A day of the standby's rules takes a second.
    Awaitility.await().atMost(TIMEOUT).until(() -> state().lag().orElseThrow().toSeconds() >= 5);
    assertThat(s3(standby, "GET", "/k", "").body()).isEqualTo("x");
    assertThat(send(standby, "GET", "/metrics", "").body())
        .containsPattern("(?m)^ringo_standby_lag_seconds (?!0\\.0$)");
    assertThat(run(0, "status", "--url=" + standby.gateways().get(0))).contains("standbys: ");

    AutoCloseable mirror = startMirror();
    try (mirror) {
      Awaitility.await().atMost(TIMEOUT).until(() -> state().lag().orElseThrow().toSeconds() < 5);
      // The source is idle, so only the standby's list shows this.
      await(standby.client(0).delete(domain, TIMEOUT));
      Awaitility.await()
          .atMost(TIMEOUT)
          .until(() -> s3(standby, "GET", "/k", "").body().equals("x"));
    }
    // The mirror may have stopped before it reported the new standby as level.
    run(0, "promote", name, "--yes", "--url=" + standby.gateways().get(0));
    Awaitility.await()
        .atMost(TIMEOUT)
        .until(() -> s3(standby, "GET", "/k", "").statusCode() == 404);
  }

  /** Puts a large value, and returns a text that only its files contain. */
  private String putMarked(String key) {
    String marker = UUID.randomUUID().toString();
    put(key, marker + LARGE);
    return marker;
  }

  /** Overwrites a text in the files of a cluster, as a bad sector would. */
  private static void overwrite(RingoCluster cluster, String text, String other)
      throws IOException {
    List<Path> files = filesWith(cluster, text);
    assertThat(files).isNotEmpty();
    for (Path file : files) {
      try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
        out.seek(Files.readString(file, ISO_8859_1).indexOf(text));
        out.write(other.getBytes(UTF_8));
      }
    }
  }

  @Test
  void anUnreadableObjectIsNamedAndPassedAndKeepsTheStandbyFromBeingLevel() throws IOException {
    write("PUT", "", "");
    put("before", "x");
    String repaired = putMarked("repaired");
    String deleted = putMarked("deleted");
    String damage = UUID.randomUUID().toString();
    overwrite(source, repaired, damage);
    overwrite(source, deleted, UUID.randomUUID().toString());
    put("later", "y");

    assertStops("lacks entries (2): repaired, entry");
    assertEqualReplies("/before", "/later");
    assertThat(state().lag()).isEmpty();
    assertThat(run(1, mirrorArguments("--check"))).contains("could not read");

    overwrite(source, damage, repaired);
    assertStops("lacks entries (1): deleted, entry");
    write("DELETE", "/deleted", "");
    catchUp();

    assertEqualReplies("?versions", "/repaired");
    assertThat(run(0, mirrorArguments("--check"))).contains("equal (versions: 3)");
  }

  @Test
  void aRepairedVersionNeverOvertakesALaterOne() throws IOException {
    write("PUT", "", "");
    write("PUT", "?versioning", VERSIONING);
    String old = putMarked("k");
    String damage = UUID.randomUUID().toString();
    overwrite(source, old, damage);
    put("k", "new");
    assertStops("cannot be read at the source");

    overwrite(source, damage, old);

    assertStops("cannot follow the later entries");
    assertEqualReplies("/k");
    assertThat(state().lag()).isEmpty();
    assertThat(run(1, mirrorArguments("--check"))).contains("the standby lacks entries");
    assertThat(send(standby, "GET", "/mon/ring/health", "").body())
        .contains("cannot follow the later entries");
  }

  @Test
  void aCheckNamesASmallValueThatTheStandbyCannotReadOnce() throws IOException {
    write("PUT", "", "");
    String value = UUID.randomUUID().toString();
    put("before", "x");
    put("small", value);
    put("after", "y");
    catchUp();
    Awaitility.await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> assertThat(filesWith(value)).filteredOn(it -> it.endsWith("data")).hasSize(3));
    overwrite(standby, value, UUID.randomUUID().toString());

    try {
      assertThat(run(1, mirrorArguments("--check")))
          .containsOnlyOnce("differs")
          .containsPattern("small, entry \\w+, is unreadable at the standby");
    } finally {
      await(standby.client(0).delete(domain, TIMEOUT));
    }
  }

  @Test
  void aCheckNamesTheObjectsAndPartsThatTheStandbyCannotRead() throws IOException {
    write("PUT", "", "");
    String whole = putMarked("whole");
    String part = UUID.randomUUID().toString();
    putInOnePart("parts", part + LARGE);
    catchUp();
    Awaitility.await()
        .atMost(TIMEOUT)
        .until(() -> filesWith(whole).size() == 3 && filesWith(part).size() == 3);
    overwrite(standby, whole, UUID.randomUUID().toString());
    overwrite(standby, part, UUID.randomUUID().toString());

    try {
      assertThat(run(1, mirrorArguments("--check")))
          .containsPattern("whole, entry \\w+, is unreadable at the standby")
          .containsPattern("parts, entry \\w+, is unreadable at the standby");
    } finally {
      await(standby.client(0).delete(domain, TIMEOUT));
    }
  }

  @Test
  @Tag("nightly")
  void deletionsAndErasuresDoNotWaitForACopyThatIsStuck() {
    write("PUT", "", "");
    put("deleted", "x");
    put("erased", "x");
    put("replaced", "old");
    String started = write("POST", "/aborted?uploads", "").body();
    String upload = "/aborted?uploadId=" + started.replaceAll("(?s).*<UploadId>(\\w+).*", "$1");
    write("PUT", upload + "&partNumber=1", "x");
    catchUp();
    ScanCursor position = await(standbys().entries().position(pair()));
    forge(Attributes.of(EntryKind.VALUE).withEtag("\1"), "refused by the standby");
    put("replaced", "new");
    write("DELETE", "/deleted", "");
    write("DELETE", upload, "");
    FailedResult.orThrow(await(source.client(0).erase(domain, "erased".getBytes(UTF_8), TIMEOUT)));

    assertStops("invalid attributes");
    assertStops("invalid attributes");

    assertThat(s3(standby, "GET", "/deleted", "").statusCode()).isEqualTo(404);
    assertThat(s3(standby, "GET", "/erased", "").statusCode()).isEqualTo(404);
    assertThat(s3(standby, "GET", "/replaced", "").body()).isEqualTo("old");
    assertThat(logOf(standby).stream().map(ObjectEntry::kind))
        .containsOnlyOnce(EntryKind.REMOVAL, EntryKind.ABORT);
    assertThat(await(standbys().entries().position(pair()))).isEqualTo(position);
  }

  @Test
  void aHeldKeyKeepsOnlyItsOwnChunkAtTheStandby() {
    await(source.client(0).create(domain, CreateOptions.within(TIMEOUT)));
    for (String key : List.of("k", "fills", "expires", "too")) {
      await(
          source
              .client(0)
              .put(domain, key.getBytes(UTF_8), new byte[600_000], PutOptions.within(TIMEOUT)));
    }
    catchUp();
    changeSource(PolicyChange.hold(KEY, true), PolicyChange.retentionTime(Duration.ofSeconds(1)));
    Awaitility.await().atMost(TIMEOUT).until(() -> policyOf(source).first() > 1);
    changeSource(PolicyChange.retentionTime(Duration.ZERO));

    catchUp();
    catchUp();

    assertThat(liveIdsOf(standby)).isEqualTo(liveIdsOf(source)).hasSizeBetween(1, 3);
  }

  private List<EntryId> liveIdsOf(RingoCluster cluster) {
    return logOf(cluster).stream().map(ObjectEntry::id).toList();
  }

  @Test
  void anExpiryThatTheLockOfTheStandbyForbidsIsReported() {
    await(source.client(0).create(domain, CreateOptions.within(TIMEOUT)));
    await(source.client(0).put(domain, KEY, KEY, PutOptions.within(TIMEOUT)));
    changeSource(PolicyChange.complianceLock(Instant.now().plus(Duration.ofHours(1))));
    catchUp();
    RetentionPolicy ofFastClocks = policyOf(source).with(List.of(PolicyChange.first(1)));

    assertThatThrownBy(() -> await(standbys().configure(pair(), false, ofFastClocks, true)))
        .hasMessageContaining("an expiry of the source would destroy");
    assertThat(logOf(standby)).hasSize(1);
  }

  @Test
  @Tag("nightly")
  void aCheckSearchesTheHistoryOfAKeyOnceForAllItsVersions() {
    write("PUT", "", "");
    Services services = Services.of(source.system(0));
    ObjectLog log = services.objects().log();
    Metadata version = Attributes.of(EntryKind.VALUE).withEtag("a").applyTo(Metadata.NONE);
    IntStream.range(0, 600)
        .mapToObj(i -> log.append(domain, KEY, Content.of(KEY), version))
        .toList()
        .forEach(MirrorTest::await);
    MirrorChecks checks =
        new MirrorChecks(
            source.system(0),
            services.member().view(),
            services.member().catalog(),
            source.client(0),
            services.standbys().reads());
    List<ScanResult.Entry> entries =
        await(
                checks
                    .hashes(domain, ScanCursor.START, MirrorChecks.BATCH_ENTRIES)
                    .runWith(Sink.seq(), source.system(0)))
            .stream()
            .flatMap(it -> it.entry().stream())
            .toList();
    AtomicInteger searches = new AtomicInteger();
    DomainIndex counting =
        new DomainIndex(
            (some, maxBytes) -> {
              searches.addAndGet(some.size());
              return log.index(domain).transport().search(some, maxBytes);
            });

    assertThat(await(checks.liveAmong(counting, entries))).hasSize(600);
    assertThat(searches).hasValueLessThan(10);
  }
}
