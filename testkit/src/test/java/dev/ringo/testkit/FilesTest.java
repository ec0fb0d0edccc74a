package dev.ringo.testkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.httpclient.Codec;
import dev.ringo.httpclient.CreateOptions;
import dev.ringo.httpclient.CreateResult;
import dev.ringo.httpclient.Domain;
import dev.ringo.httpclient.Domain.KeyOrFolder;
import dev.ringo.httpclient.Domain.Versioned;
import dev.ringo.httpclient.EraseResult;
import dev.ringo.httpclient.Metadata;
import dev.ringo.httpclient.PutOptions;
import dev.ringo.httpclient.PutResult.Stored;
import dev.ringo.httpclient.Ringo;
import dev.ringo.httpclient.ValueResult;
import dev.ringo.httpclient.Version;
import dev.ringo.node.Main;
import dev.ringo.node.failure.ExitCode;
import dev.ringo.testkit.harness.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/** Files, metadata and versions through the command line and the HTTP client, with one node. */
@Tag("system")
final class FilesTest {

  private static final String PICTURE = "png/Gr%C3%B6%C3%9Fe%201%20(final).png";

  /** Percent-encoded, so that they do not depend on the locale. */
  private static final List<String> AWKWARD =
      List.of(
          PICTURE,
          "100%25",
          "a%2520b",
          "a%20b",
          "a+b",
          "a",
          "A",
          "a%232",
          "%252E%252E/x",
          "...",
          ".hidden/-rf",
          "%20space%20/dot.",
          "line%0Abreak%09",
          "%5C%22'*%3F%3A%3C%3E%7C&$",
          "%C3%A4",
          "a%CC%88",
          "%F0%9F%98%80",
          "latin1-%E4/%FF",
          "x".repeat(255),
          "%E2%82%AC".repeat(85),
          "d/".repeat(40) + "deep");

  private static final int S3_PORT = FreePorts.choose(1)[0];

  @AutoClose private static RingoCluster cluster;
  @TempDir private Path directory;
  private String warnings = "";

  @BeforeAll
  static void start() {
    cluster = RingoCluster.start(1, "ringo.http.s3.port=" + S3_PORT);
  }

  private String ringo(Object... command) {
    return exitsWith(0, command);
  }

  /** Runs a command, and returns its output with a character for each byte. */
  private String exitsWith(int expected, Object... command) {
    return exitsAt(cluster.node(0).gateway(), expected, command);
  }

  private String exitsAt(URI url, int expected, Object... command) {
    String[] arguments =
        Stream.concat(Stream.of(command), Stream.of("--url", url))
            .map(Object::toString)
            .toArray(String[]::new);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    PrintStream outBefore = System.out;
    PrintStream errBefore = System.err;
    System.setOut(new PrintStream(out, true, ISO_8859_1));
    System.setErr(new PrintStream(err, true, ISO_8859_1));
    try {
      int code = Main.ringo(arguments).execute(arguments);
      warnings = err.toString(ISO_8859_1);
      assertThat(code).as("%s: %s", List.of(arguments), warnings).isEqualTo(expected);
    } finally {
      System.setOut(outBefore);
      System.setErr(errBefore);
    }
    return out.toString(ISO_8859_1);
  }

  private Path write(String encodedName, int size, int seed) throws IOException {
    Path file = Path.of(URI.create(directory.toUri() + "in/" + encodedName));
    Files.createDirectories(file.getParent());
    byte[] bytes = new byte[size];
    new Random(seed).nextBytes(bytes);
    FileTime time = FileTime.from(Instant.ofEpochSecond(1_000_000_000L + size, 123_456_789));
    return Files.setLastModifiedTime(Files.write(file, bytes), time);
  }

  /** Returns the modification time and the hash of each file. */
  private static Map<Path, String> contents(Path root) throws IOException {
    Map<Path, String> contents = new TreeMap<>();
    try (Stream<Path> all = Files.walk(root)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        int hash = Arrays.hashCode(Files.readAllBytes(file));
        contents.put(root.relativize(file), Files.getLastModifiedTime(file) + " " + hash);
      }
    }
    return contents;
  }

  private static Domain<String, String> domain(String name) {
    return Ringo.connect(cluster.node(0).gateway().toString())
        .domain(name, Codec.utf8(), Codec.utf8());
  }

  @Test
  void theClientGivesValuesTheTimesOfTheirEvents() throws Exception {
    Domain<String, String> events = domain("timed");
    Instant time = Instant.parse("2020-02-02T02:02:02Z");
    ringo("create", "timed");

    assertThat(events.put("k", "a", PutOptions.DEFAULT.withTime(time.plusMillis(900))))
        .isInstanceOf(Stored.class);
    assertThat(
            events.putAll(
                List.of(
                    new Domain.Item<>("k", "b").withTime(time.minusSeconds(1)),
                    new Domain.Item<>("k", "c"),
                    new Domain.Item<>("k", "d").withTime(time))))
        .hasOnlyElementsOfType(Stored.class);

    try (Stream<Version> old = events.until(time.plusSeconds(1)).versions("k")) {
      assertThat(old.map(Version::time)).containsExactly(time, time.minusSeconds(1), time);
    }
  }

  @Test
  void aDirectoryIsImportedChangedImportedAgainAndExported() throws IOException {
    for (int i = 0; i < AWKWARD.size(); i++) {
      write(AWKWARD.get(i), i, i);
    }
    Path large = write("large.pdf", 600_000, 1);
    Path in = directory.resolve("in");
    Path out = directory.resolve("out");
    ringo("create", "files");
    assertThat(ringo("import", "files", in)).contains(" 22 items, 22 in total");
    assertThat(ringo("import", "files", in)).contains(" 0 items, 22 in total");
    assertThat(directory.toFile().list()).containsExactly("in");
    assertThat(ringo("get", "files", "large.pdf")).isEqualTo(Files.readString(large, ISO_8859_1));
    ringo("export", "files", out);
    assertThat(warnings).doesNotContain("ringo export");
    assertThat(contents(out)).hasSize(22).isEqualTo(contents(in));

    write("%01sorts-first", 5, 1);
    Path picture = write(PICTURE, 70, 1);
    // Neither its size nor its time changes.
    write("large.pdf", 600_000, 2);
    Files.setLastModifiedTime(in.resolve("a"), FileTime.fromMillis(0));
    assertThat(ringo("import", "files", in, "--ignore-mtime")).contains(" 3 items, 23 in total");
    assertThat(ringo("import", "files", in)).contains(" 1 items");
    // An earlier version has these bytes, but not the newest.
    write("large.pdf", 600_000, 1);
    assertThat(ringo("import", "files", in)).contains(" 1 items");

    for (Path target : List.of(out, directory.resolve("fresh"))) {
      ringo("export", "files", target);
      assertThat(contents(target)).isEqualTo(contents(in));
    }
    assertThat(ringo("import", "files", out)).contains(" 0 items, 23 in total");
    URI link = cluster.node(0).gateway().resolve("/mon/data/files/" + PICTURE + "?latest");
    URLConnection browser = link.toURL().openConnection();
    assertThat(browser.getContentType()).isEqualTo("image/png");
    assertThat(browser.getInputStream()).hasBinaryContent(Files.readAllBytes(picture));
    assertThat(ringo("keys", "files", "d/", "--folders")).isEqualTo("d/d/\n");

    Path history = directory.resolve("history");
    ringo("export", "files", history, "--all-versions");
    ringo("create", "history");
    assertThat(ringo("import", "history", history, "--encoded")).contains(" 27 items");
    assertThat(ringo("import", "history", history, "--encoded")).contains(" 0 items, 27");
    assertThat(ringo("import", "history", in)).contains(" 0 items");
  }

  @ParameterizedTest
  @CsvSource({
    "create rerun-domain, rerun-domain, --skip-links",
    "create rerun-history, rerun-history, --encoded",
    "create rerun-bucket --unversioned, rerun-bucket, --skip-links",
    "table create rerun-table, rerun-table, --skip-links"
  })
  @Tag("nightly")
  void aRepeatedImportOfADirectoryCostsAListing(String create, String name, String option)
      throws IOException {
    ringo((Object[]) create.split(" ", -1));
    for (int i = 0; i < 40; i++) {
      write("f" + i, 10, i);
    }
    Path in = write("large", create.startsWith("table") ? 200_000 : 600_000, 1).getParent();
    ringo("import", name, in, option);

    try (CountingGateway proxy = new CountingGateway(cluster.node(0).gateway())) {
      assertThat(exitsAt(proxy.url(), 0, "import", name, in, option))
          .contains(" 0 items, 41 in total");
      assertThat(proxy.requests()).hasSizeLessThan(10);
      assertThat(proxy.replyBytes()).isLessThan(100_000);
    }
    // Neither its size nor its time changes.
    write("f7", 10, 100);
    write("new", 10, 1);
    assertThat(ringo("import", name, in, option)).contains(" 2 items, 42 in total");
    assertThat(ringo("import", name, in, option)).contains(" 0 items, 42 in total");
  }

  @Test
  void aFileBehindADeleteMarkerIsImportedAgain() throws IOException {
    Path in = write("a", 10, 1).getParent();
    write("b", 10, 1);
    ringo("create", "marked");
    ringo("import", "marked", in);
    ringo("rm", "marked", "a");

    assertThat(ringo("import", "marked", in)).contains(" 1 items, 2 in total");
  }

  @Test
  @Tag("nightly")
  void aFewFilesAreNotComparedByTheListingOfALargeDomain() throws IOException {
    Path in = write("a", 10, 1).getParent();
    ringo("create", "larger");
    ringo("put", "larger", "other", "x".repeat(100_000));
    ringo("import", "larger", in);

    try (CountingGateway proxy = new CountingGateway(cluster.node(0).gateway())) {
      assertThat(exitsAt(proxy.url(), 0, "import", "larger", in)).contains(" 0 items");
      assertThat(proxy.requests()).noneMatch(it -> it.contains("larger?versions"));
    }
  }

  @Test
  @Tag("nightly")
  void aRepeatedExportOfABucketListsItOnceAndGetsOnlyWhatIsMissing() throws IOException {
    String bucket = "listed-once";
    Path out = directory.resolve("out");
    try (S3Client s3 = s3()) {
      s3.createBucket(it -> it.bucket(bucket));
      setVersioning(s3, bucket, "Enabled");
      for (String key : List.of("a", "b", "c", "removed", "reverted")) {
        put(s3, bucket, key, key.length() == 1 ? "x".repeat(100_000) : key);
      }
      String second = put(s3, bucket, "reverted", "second");
      ringo("export", bucket, out);
      s3.deleteObject(it -> it.bucket(bucket).key("reverted").versionId(second));
    }
    Files.delete(out.resolve("removed"));

    try (CountingGateway proxy = new CountingGateway(cluster.node(0).gateway())) {
      assertThat(exitsAt(proxy.url(), 0, "export", bucket, out)).contains(" 2 entries, 5 in total");
      assertThat(proxy.requests())
          .filteredOn(it -> it.matches(".*[?&](versions|keys).*"))
          .hasSize(1);
      assertThat(proxy.replyBytes()).isLessThan(100_000);
    }
    assertThat(out.resolve("removed")).hasContent("removed");
    assertThat(out.resolve("reverted")).hasContent("reverted");
  }

  @Test
  @Tag("nightly")
  void anExportRequestsEachLargeVersionThatItNeeds() throws IOException {
    String bucket = "large-versions";
    String large = "x".repeat((1 << 20) - 1);
    try (S3Client s3 = s3()) {
      s3.createBucket(it -> it.bucket(bucket));
      setVersioning(s3, bucket, "Enabled");
      String upload = s3.createMultipartUpload(it -> it.bucket(bucket).key("a")).uploadId();
      String tag =
          s3.uploadPart(
                  it -> it.bucket(bucket).key("a").uploadId(upload).partNumber(1),
                  RequestBody.fromString(large + 1))
              .eTag();
      s3.completeMultipartUpload(
          it ->
              it.bucket(bucket)
                  .key("a")
                  .uploadId(upload)
                  .multipartUpload(
                      parts ->
                          parts.parts(CompletedPart.builder().partNumber(1).eTag(tag).build())));
      put(s3, bucket, "b", large + 2);
      put(s3, bucket, "deleted", large + 3);
      put(s3, bucket, "b", large + 4);
      s3.deleteObject(it -> it.bucket(bucket).key("deleted"));
    }
    Path out = directory.resolve("out");
    Path all = directory.resolve("all");

    try (CountingGateway proxy = new CountingGateway(cluster.node(0).gateway())) {
      assertThat(exitsAt(proxy.url(), 0, "export", bucket, out)).contains(" 2 entries, 2 in");
      assertThat(proxy.requests()).filteredOn(it -> it.endsWith("&limit=1")).hasSize(2);
      assertThat(exitsAt(proxy.url(), 0, "export", bucket, all, "--all-versions"))
          .contains(" 4 entries, 4 in");
      assertThat(proxy.requests()).filteredOn(it -> it.endsWith("&limit=1")).hasSize(2 + 4);
    }
    assertThat(out.resolve("a")).hasContent(large + 1);
    assertThat(out.resolve("b")).hasContent(large + 4);
    assertThat(all.resolve("b")).hasContent(large + 2);
    assertThat(all.resolve("b#2")).hasContent(large + 4);
    assertThat(all.resolve("#deleted/deleted")).hasContent(large + 3);
    assertThat(ringo("export", bucket, out)).contains(" 0 entries, 2 in");
  }

  @Test
  @Tag("nightly")
  void aRepeatedExportOfAllVersionsGetsOnlyTheMissingOnesUnderTheirNames() throws IOException {
    String bucket = "missing-versions";
    Path all = directory.resolve("all");
    try (S3Client s3 = s3()) {
      s3.createBucket(it -> it.bucket(bucket));
      setVersioning(s3, bucket, "Enabled");
      String first = put(s3, bucket, "k", "1");
      put(s3, bucket, "k", "2");
      put(s3, bucket, "gone/k", "3");
      s3.deleteObject(it -> it.bucket(bucket).key("gone/k"));
      ringo("export", bucket, all, "--all-versions");
      Map<Path, String> whole = contents(all);
      for (String name : List.of("k", "#deleted/gone/k", "#deleted/gone")) {
        Files.delete(all.resolve(name));
      }

      assertThat(ringo("export", bucket, all, "--all-versions")).contains(" 2 entries, 3 in");
      assertThat(contents(all)).isEqualTo(whole);

      Files.delete(all.resolve("k"));
      s3.deleteObject(it -> it.bucket(bucket).key("k").versionId(first));
      put(s3, bucket, "k", "4");
    }
    ringo("export", bucket, all, "--all-versions");
    assertThat(all.resolve("k")).hasContent("2");
    assertThat(all.resolve("k#2")).hasContent("4");
  }

  @Test
  @Tag("nightly")
  void aRepeatedExportOfAnUnchangedTableGetsNoValue() throws IOException {
    Path file = directory.resolve("rows.jsonl");
    ringo("table", "create", "unchanged", "--partitions=4");
    for (String key : List.of("a", "b", "c", "d", "e", "f")) {
      ringo("table", "put", "unchanged", key, "x".repeat(10_000));
    }
    ringo("export", "unchanged", file);
    try (CountingGateway proxy = new CountingGateway(cluster.node(0).gateway())) {
      assertThat(exitsAt(proxy.url(), 0, "export", "unchanged", file)).contains(" 0 entries, 6 in");
      assertThat(proxy.replyBytes()).isLessThan(10_000);
    }
  }

  @Test
  void theKeysOfATableAreCountedExtendedAndExpired() {
    ringo("table", "create", "tally", "--partitions=1", "--ttl=2h");
    assertThat(ringo("table", "ttl", "tally")).isEqualTo("2h\n");
    assertThat(ringo("table", "increment", "tally", "n")).isEqualTo("1\n");
    String deadline = ringo("table", "get", "tally", "n", "--deadline").strip();
    assertThat(Instant.parse(deadline)).isAfter(Instant.now().plus(Duration.ofHours(1)));
    assertThat(ringo("table", "increment", "tally", "n", "-5")).isEqualTo("-4\n");
    ringo("table", "put", "tally", "n", "text", "--ttl=keep");
    exitsWith(ExitCode.FAILED, "table", "increment", "tally", "n");
    assertThat(ringo("table", "ttl", "tally", "off")).isEqualTo("off\n");
    ringo("table", "put", "tally", "a/b", "1");
    assertThat(ringo("table", "get", "tally", "a/b", "--deadline")).isEqualTo("never\n");
    assertThat(exitsWith(ExitCode.NOT_FOUND, "table", "cat", "tally", "n", "absent", "a/b").lines())
        .satisfiesExactly(
            line -> assertThat(line).contains("\"deadline\":\"" + deadline, "\"text\":\"text\""),
            line -> assertThat(line).contains("a/b").doesNotContain("deadline"));

    exitsWith(ExitCode.CONFLICT, "table", "extend", "tally", "n", "--ttl=1s", "--if-version=1");
    ringo("table", "extend", "tally", "n", "--ttl=1s");
    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> ringo("table", "keys", "tally").equals("a/b\n"));
    exitsWith(ExitCode.NOT_FOUND, "table", "extend", "tally", "n", "--ttl=1h");
  }

  /** Returns the entries of a table without their versions. */
  private List<String> rowsOf(String table) {
    return ringo("table", "cat", table)
        .replaceAll("\"version\":\\d+,", "")
        .lines()
        .sorted()
        .toList();
  }

  @Test
  void aCopyOfATableHasItsDeadlinesInSpiteOfADefault() throws IOException {
    ringo("table", "create", "leases", "--partitions=1");
    for (String value : List.of("small", "large".repeat(60_000))) {
      ringo("table", "put", "leases", "timed" + value.length(), value, "--ttl=1h");
      ringo("table", "put", "leases", "lasting" + value.length(), value);
    }
    List<String> rows = rowsOf("leases");
    Path printed =
        Files.writeString(directory.resolve("cat.jsonl"), ringo("table", "cat", "leases"));
    for (String name : List.of("cat.jsonl", "t.jsonl", "t.csv", "t.parquet")) {
      if (!name.startsWith("cat")) {
        ringo("export", "leases", directory.resolve(name));
      }
      ringo("table", "create", name, "--partitions=1", "--ttl=1d");
      ringo("import", name, directory.resolve(name));
      assertThat(rowsOf(name)).as(name).isEqualTo(rows);
    }

    ringo("table", "extend", "t.csv", "timed5", "--ttl=off");
    ringo("table", "extend", "t.csv", "lasting5", "--ttl=1h");
    assertThat(
            ringo(
                "import",
                "t.csv",
                printed,
                "--duplicates=skip",
                "--state",
                directory.resolve("again")))
        .contains(" 2 items, 4 in");
    assertThat(rowsOf("t.csv")).isEqualTo(rows);

    for (int run = 0; run < 2; run++) {
      exitsWith(ExitCode.FAILED, "export", "leases", directory.resolve("files"));
      assertThat(warnings).contains("timed5", "without a deadline").doesNotContain("lasting");
    }
    ringo("create", "leases-log");
    Path state = directory.resolve("log");
    exitsWith(ExitCode.FAILED, "import", "leases-log", printed, "--state", state);
    assertThat(warnings).contains("has a deadline, which only a table keeps");
    assertThat(ringo("import", "leases-log", printed, "--state", state, "--no-deadlines"))
        .contains("4 in total");
  }

  @Test
  @Tag("nightly")
  void aRepeatedExportFromACursorGetsOnlyWhatIsMissing() throws IOException {
    String bucket = "from-cursor";
    Path out = directory.resolve("out");
    Path file = directory.resolve("out.jsonl");
    String from;
    try (S3Client s3 = s3()) {
      s3.createBucket(it -> it.bucket(bucket));
      put(s3, bucket, "earlier", "1");
      ringo("export", bucket, "-");
      from = "--from=" + warnings.substring(warnings.lastIndexOf(' ')).strip();
      put(s3, bucket, "a", "2");
      put(s3, bucket, "b", "3");
      put(s3, bucket, "large", "x".repeat(1 << 18));
    }
    for (Path target : List.of(out, file)) {
      assertThat(ringo("export", bucket, target, from)).contains(" 3 entries, 3 in");
      assertThat(ringo("export", bucket, target, from)).contains(" 0 entries, 3 in");
    }
    Files.delete(out.resolve("a"));
    Files.delete(out.resolve("b"));
    assertThat(ringo("export", bucket, out, from)).contains(" 2 entries, 3 in");
    assertThat(out.toFile().list()).containsExactlyInAnyOrder("a", "b", "large");
  }

  @ParameterizedTest
  @ValueSource(strings = {"span", "span.jsonl"})
  @Tag("nightly")
  void aRepeatedExportOfATimeSpanWritesNothing(String name) {
    ringo("create", name);
    ringo("put", name, "old", "1", "--time=2020-01-01T00:00:00Z");
    ringo("put", name, "new", "2");
    ringo("put", name, "gone", "3");
    ringo("rm", name, "gone");
    String since = "--since=2021-01-01T00:00:00Z";

    assertThat(ringo("export", name, directory.resolve(name), since)).contains(" 1 entries, 1 in");
    assertThat(ringo("export", name, directory.resolve(name), since)).contains(" 0 entries, 1 in");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--replicas=1", "--unversioned"})
  void getLsAndRmWorkAlikeInADomainAndInABucket(String kind) {
    String name = kind.replaceAll("\\W", "");
    ringo("create", name, kind);
    ringo("put", name, "a/b c", "old");
    ringo("put", name, "a/b c", "new");
    ringo("put", name, "other", "value");
    assertThat(ringo("get", name, "a/b c")).isEqualTo("new");
    assertThat(ringo("get", name, "a/b c", "--all").lines())
        .isEqualTo(kind.equals("--unversioned") ? List.of("new") : List.of("old", "new"));
    assertThat(ringo("ls", name)).isEqualTo("a/b c\nother\n");
    assertThat(ringo("ls", name, "a/")).isEqualTo("a/b c\n");

    assertThat(ringo("rm", name, "a/b c")).startsWith("deleted");
    assertThat(ringo("ls", name)).isEqualTo("other\n");
    exitsWith(ExitCode.NOT_FOUND, "get", name, "a/b c");
    exitsWith(ExitCode.NOT_FOUND, "rm", name, "a/b c");
    exitsWith(ExitCode.NOT_FOUND, "rm", "misspelt", "other");
    assertThat(warnings).contains("no such domain");

    exitsWith(ExitCode.FAILED, "delete", name);
    assertThat(warnings).contains("--yes");
    assertThat(ringo("get", name, "other")).isEqualTo("value");
  }

  @ParameterizedTest
  @ValueSource(strings = {"status", "ls", "ls d", "get d k", "put d k v", "create d", "rm d k"})
  @Tag("nightly")
  void theS3PortIsRecognized(String command) {
    URI s3 = URI.create("http://127.0.0.1:" + S3_PORT);
    exitsAt(s3, ExitCode.USAGE, (Object[]) command.split(" ", -1));
    assertThat(warnings).contains("is an S3 port");
  }

  @Test
  void valuesWithoutMetadataAreComparedByTheirBytes() throws IOException {
    Path in = write("a", 5, 1).getParent();
    ringo("create", "bare");
    ringo("table", "create", "table");
    for (String name : List.of("bare", "table")) {
      write("b", 5, 1);
      assertThat(ringo("import", name, in, "--no-metadata")).contains(" 2 items");
      write("b", 5, 2);
      assertThat(ringo("import", name, in)).contains(" 1 items, 2 in total");
    }
    assertThat(warnings).contains("a table does not keep");
  }

  @Test
  void eachFormatKeepsMetadataOrSaysThatItDoesNot() throws IOException {
    Metadata metadata =
        Metadata.NONE
            .withType("a/b")
            .withEncoding("br")
            .withDisposition("inline")
            .withUser("by", "Zoë 😀");
    ringo("create", "source");
    for (String value : List.of("small", "x".repeat(300_000))) {
      ringo(
          "put",
          "source",
          "k",
          value,
          "--content-type=a/b",
          "--content-encoding=br",
          "--content-disposition=inline",
          "--meta=by=Zoë 😀");
    }
    exitsWith(ExitCode.FAILED, "export", "source", directory.resolve("a"));
    assertThat(warnings).contains("exported without some metadata");
    assertThat(ringo("cat", "source", "--limit=1")).contains("\"type\":\"a/b\"");

    for (String format : List.of("jsonl", "csv", "tsv", "parquet")) {
      ringo("export", "source", directory.resolve("a." + format));
      assertThat(warnings).doesNotContain("metadata");
      ringo("create", format);
      ringo("import", format, directory.resolve("a." + format));
      assertThat(domain(format).versions("k").map(it -> it.metadata()))
          .containsExactly(metadata, metadata);
    }
  }

  private static S3Client s3() {
    return S3Client.builder()
        .endpointOverride(URI.create("http://127.0.0.1:" + S3_PORT))
        .forcePathStyle(true)
        .region(Region.US_EAST_1)
        .credentialsProvider(() -> AwsBasicCredentials.create("any", "any"))
        .build();
  }

  private static String put(S3Client s3, String bucket, String key, String text) {
    RequestBody body = RequestBody.fromBytes(text.getBytes(ISO_8859_1));
    return s3.putObject(it -> it.bucket(bucket).key(key), body).versionId();
  }

  private static void setVersioning(S3Client s3, String bucket, String status) {
    s3.putBucketVersioning(it -> it.bucket(bucket).versioningConfiguration(c -> c.status(status)));
  }

  /** Imports an export into a new domain, and returns its values as {@code key=value}. */
  private List<String> imported(Path export, String... options) {
    String copy = "copy-" + UUID.randomUUID();
    ringo("create", copy);
    Stream<Object> command = Stream.of("import", copy, export, "--state", directory.resolve(copy));
    ringo(Stream.concat(command, Stream.of(options)).toArray());
    return ringo("ls", copy)
        .lines()
        .flatMap(key -> ringo("get", copy, key, "--all").lines().map(value -> key + "=" + value))
        .toList();
  }

  @Test
  void anExportOfABucketHasItsCurrentObjectsAndHistoryOnRequest() throws IOException {
    String bucket = "exported";
    try (S3Client s3 = s3()) {
      s3.createBucket(it -> it.bucket(bucket));
      setVersioning(s3, bucket, "Enabled");
      put(s3, bucket, "deleted", "gone");
      s3.deleteObject(it -> it.bucket(bucket).key("deleted"));
      put(s3, bucket, "overwritten", "old");
      put(s3, bucket, "overwritten", "new");
      put(s3, bucket, "reverted", "first");
      String second = put(s3, bucket, "reverted", "second");
      s3.deleteObject(it -> it.bucket(bucket).key("reverted").versionId(second));
      s3.putObjectTagging(
          it ->
              it.bucket(bucket)
                  .key("reverted")
                  .tagging(
                      tags ->
                          tags.tagSet(
                              software.amazon.awssdk.services.s3.model.Tag.builder()
                                  .key("a")
                                  .value("b")
                                  .build())));
      for (String key : List.of("parts", "unfinished")) {
        String id = s3.createMultipartUpload(it -> it.bucket(bucket).key(key)).uploadId();
        String etag =
            s3.uploadPart(
                    it -> it.bucket(bucket).key(key).uploadId(id).partNumber(1),
                    RequestBody.fromString("part"))
                .eTag();
        if (key.equals("parts")) {
          s3.completeMultipartUpload(
              it ->
                  it.bucket(bucket)
                      .key(key)
                      .uploadId(id)
                      .multipartUpload(
                          all ->
                              all.parts(CompletedPart.builder().partNumber(1).eTag(etag).build())));
        }
      }
      setVersioning(s3, bucket, "Suspended");
      put(s3, bucket, "null", "replaced");
      put(s3, bucket, "null", "kept");
    }
    List<String> current = List.of("null=kept", "overwritten=new", "parts=part", "reverted=first");
    List<String> history = new ArrayList<>(current);
    history.add(1, "overwritten=old");

    Path printed =
        Files.writeString(
            directory.resolve("out.json"), ringo("export", bucket, "-", "--no-metadata"));
    assertThat(imported(printed)).isEqualTo(current);
    for (String name : List.of("files", "a.jsonl", "a.csv", "a.parquet")) {
      exitsWith(ExitCode.FAILED, "export", bucket, directory.resolve(name));
      assertThat(warnings)
          .contains("overwritten or deleted versions: 2", "reverted: exported without tags");
      assertThat(imported(directory.resolve(name))).isEqualTo(current);

      Path all = directory.resolve("all-" + name);
      ringo("export", bucket, all, "--all-versions", "--no-metadata");
      ringo("create", "refused-" + name);
      exitsWith(ExitCode.FAILED, "import", "refused-" + name, all, "--encoded");
      assertThat(warnings).contains("--deleted skip");
      assertThat(imported(all, "--encoded", "--deleted=skip")).isEqualTo(history);
      assertThat(imported(all, "--encoded", "--deleted=store"))
          .hasSize(history.size() + 1)
          .startsWith("deleted=gone");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"files", "a.csv"})
  void aRepeatedExportOfABucketIsBroughtUpToDate(String name) throws IOException {
    String bucket = "repeated-" + name;
    Path target = directory.resolve(name);
    Path all = directory.resolve("all-" + name);
    try (S3Client s3 = s3()) {
      s3.createBucket(it -> it.bucket(bucket));
      setVersioning(s3, bucket, "Enabled");
      put(s3, bucket, "a/b", "1");
      put(s3, bucket, "c", "2");
      ringo("export", bucket, target);
      put(s3, bucket, "d", "3");
      assertThat(ringo("export", bucket, target)).startsWith("exported: 1 entries");
      ringo("export", bucket, all, "--all-versions");

      String marker = s3.deleteObject(it -> it.bucket(bucket).key("a/b")).versionId();
      put(s3, bucket, "c", "4");
      assertThat(ringo("export", bucket, target)).contains(" 2 in total");
      assertThat(imported(target)).containsExactly("c=4", "d=3");
      assertThat(Files.exists(target.resolve("a"))).isFalse();
      ringo("export", bucket, all, "--all-versions");
      assertThat(imported(all, "--encoded", "--deleted=skip")).containsExactly("c=2", "c=4", "d=3");
      exitsWith(ExitCode.FAILED, "export", bucket, all);

      s3.deleteObject(it -> it.bucket(bucket).key("a/b").versionId(marker));
      ringo("erase", bucket, "d");
      ringo("export", bucket, target);
      assertThat(imported(target)).containsExactly("a/b=1", "c=4");

      Path edited = Files.isDirectory(target) ? target.resolve("c") : target;
      Files.writeString(edited, "mine");
      s3.deleteObject(it -> it.bucket(bucket).key("c"));
      exitsWith(ExitCode.FAILED, "export", bucket, target);
      assertThat(edited).hasContent("mine");
    }
  }

  @Test
  void anExportNamesTheCurrentObjectsWhoseTagsOrHeadersItLacks() {
    String bucket = "described";
    try (S3Client s3 = s3()) {
      s3.createBucket(it -> it.bucket(bucket));
      RequestBody body = RequestBody.fromString("text");
      for (String key : List.of("cached", "replaced")) {
        s3.putObject(it -> it.bucket(bucket).key(key).cacheControl("no-store"), body);
      }
      for (String key : List.of("tagged", "untagged")) {
        s3.putObject(it -> it.bucket(bucket).key(key).tagging("a=b"), body);
      }
      put(s3, bucket, "replaced", "plain");
      s3.deleteObjectTagging(it -> it.bucket(bucket).key("untagged"));
    }
    Path file = directory.resolve("described.jsonl");

    exitsWith(ExitCode.FAILED, "export", bucket, file);

    assertThat(warnings).contains("export: cached, tagged: exported without tags", "--no-metadata");
    assertThat(ringo("export", bucket, file, "--no-metadata")).contains("4 in total");
  }

  @Test
  void aRemovalKeepsTheEventsOfOtherKeysInAnExport() throws IOException {
    String domain = "clicks";
    ringo("create", domain);
    for (String key : List.of("kept", "gone", "again", "undeleted", "replaced")) {
      ringo("put", domain, key, "1");
      ringo("put", domain, key, "2");
    }
    ringo("rm", domain, "gone");
    ringo("rm", domain, "again");
    ringo("put", domain, "again", "3");
    try (S3Client s3 = s3()) {
      String marker = s3.deleteObject(it -> it.bucket(domain).key("undeleted")).versionId();
      s3.deleteObject(it -> it.bucket(domain).key("undeleted").versionId(marker));
      put(s3, domain, "replaced", "3");
    }
    Path file = directory.resolve("clicks.jsonl");
    ringo("export", domain, file);
    assertThat(imported(file))
        .containsExactly("again=3", "kept=1", "kept=2", "replaced=3", "undeleted=1", "undeleted=2");
    for (Path target : List.of(directory.resolve("clicks"), file)) {
      ringo("export", domain, target);
      assertThat(ringo("export", domain, target)).startsWith("exported: 0 entries");
    }
  }

  @Test
  void theExportOfAPlainDomainIsNotContinuedAfterARemoval() {
    ringo("create", "events");
    ringo("put", "events", "a", "1");
    ringo("put", "events", "b", "2");
    ringo("export", "events", directory.resolve("first.jsonl"));
    ringo("erase", "events", "a");
    exitsWith(ExitCode.FAILED, "export", "events", directory.resolve("first.jsonl"));
    assertThat(warnings).contains("erased since");

    ringo("export", "events", directory.resolve("second.jsonl"));
    ringo("export", "events", directory.resolve("second.jsonl"));
    ringo("rm", "events", "b");
    exitsWith(ExitCode.FAILED, "export", "events", directory.resolve("second.jsonl"));
    assertThat(warnings).contains("is a bucket now");
    assertThat(ringo("export", "events", "-")).isEmpty();
  }

  @Test
  void commandsReadVersions() throws IOException {
    Path file = write("a.png", 300, 1);
    ringo("create", "versions");
    exitsWith(5, "versions", "versions", "k");
    ringo("put", "versions", "k", "first", "--if-absent");
    exitsWith(6, "put", "versions", "k", "lost", "--if-absent");
    ringo("put", "versions", "k", "--file", file);

    String listed = ringo("versions", "versions", "k");
    assertThat(listed).hasLineCount(2).endsWith("300 bytes  {\"type\":\"image/png\"}\n");
    assertThat(ringo("get", "versions", "k", "--version", listed.split(" ", 2)[0]))
        .isEqualTo("first");
    assertThat(ringo("get", "versions", "k", "--latest"))
        .isEqualTo(Files.readString(file, ISO_8859_1));
    exitsWith(5, "get", "versions", "k", "--version", "1000000000000000");
    assertThat(warnings).contains("no such version");
  }

  @Test
  void theHttpClientHandlesVersions() throws IOException {
    Domain<String, String> domain = domain("client");
    Metadata metadata = Metadata.NONE.withType("text/plain").withUser("by", "😀".repeat(2047));
    domain.create();
    assertThat(domain.getLatest("a/b")).isEqualTo(new ValueResult.Missing<>());
    String first =
        ((Stored) domain.put("a/b", "1", PutOptions.DEFAULT.withMetadata(metadata).ifAbsent()))
            .entry();
    assertThat(domain.putIfAbsent("a/b", "lost")).asString().contains("NotStored", "key-exists");
    domain.putAll(List.of(new Domain.Item<>("c", "3"), new Domain.Item<>("a/b", "2", metadata)));

    Versioned<String> latest =
        ((ValueResult.Found<Versioned<String>>) domain.getLatest("a/b")).value();
    assertThat(latest.value()).isEqualTo("2");
    assertThat(latest.version().metadata()).isEqualTo(metadata);
    assertThat(domain.versions("a/b").map(Version::id))
        .containsExactly(first, latest.version().id());
    assertThat(domain.entries().map(it -> it.metadata()))
        .containsExactlyInAnyOrder(metadata, Metadata.NONE, metadata);
    assertThat(domain.openVersion("a/b", first)).hasContent("1");
    assertThat(domain.list("", "/"))
        .containsExactly(new KeyOrFolder<>("a/", true), new KeyOrFolder<>("c", false));
    assertThat(domain.list("", "/", "a/")).containsExactly(new KeyOrFolder<>("c", false));

    assertThat(domain.eraseVersion("a/b", latest.version().id()))
        .isInstanceOf(EraseResult.Erased.class);
    assertThat(domain.getVersion("a/b", latest.version().id()))
        .isEqualTo(new ValueResult.Missing<>());
    assertThat(domain.openLatest("a/b")).hasContent("1");
    assertThat(domain.erase("a/b")).isInstanceOf(EraseResult.Erased.class);
    assertThat(domain.versions("a/b")).isEmpty();
  }

  @Test
  void theHttpClientCreatesADomainWithItsPolicy() {
    CreateOptions options =
        CreateOptions.DEFAULT
            .withKeep(Duration.ofDays(36_500))
            .withKeepSize(123_456_789)
            .withLock(Instant.parse("2099-01-01T00:00:00Z"))
            .withCompliance(Instant.parse("2098-01-01T00:00:00Z"))
            .withHold("a b");

    assertThat(domain("kept").create(options)).isEqualTo(new CreateResult.Created());
    assertThat(ringo("retention", "kept")).contains("36500d", "123456789", "2099", "2098", "a%20b");
  }
}
