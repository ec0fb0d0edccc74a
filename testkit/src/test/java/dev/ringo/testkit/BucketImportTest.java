package dev.ringo.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.ringo.format.file.ChunkFile;
import dev.ringo.http.s3.api.ImportHeaders;
import dev.ringo.node.Main;
import dev.ringo.ring.DomainName;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Imports a bucket of the same node, through a proxy that adds the quirks of other stores. */
@Tag("system")
final class BucketImportTest {

  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final List<String> CREDENTIALS = List.of("aws.accessKeyId", "aws.secretAccessKey");
  private static final String RANDOM_ETAG = "0123456789abcdef".repeat(2);
  private static final String MODE = "x-amz-object-lock-mode";
  private static final String CRC = "x-amz-checksum-crc32";
  private static final String VERSIONING =
      "<VersioningConfiguration><Status>%s</Status></VersioningConfiguration>";
  private static final String LOCK =
      "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>%s</ObjectLockConfiguration>";
  private static final String POLICY =
      "{\"Statement\":{\"Effect\":\"Allow\",\"Principal\":\"*\",\"Action\":\"s3:GetObject\",\"Resource\":\"arn:aws:s3:::%s/*\"}}";

  @AutoClose private static RingoCluster cluster;

  private final String from = "from-" + UUID.randomUUID();
  private String to = "to-" + UUID.randomUUID();
  private HttpServer proxy;

  /** Maps a request's URI and the body of its reply to the body that the import gets. */
  private volatile BiFunction<String, String, String> rewrite = (uri, body) -> body;

  private volatile Consumer<Headers> editHeaders = headers -> {};
  private final Queue<String> requests = new ConcurrentLinkedQueue<>();

  private volatile Predicate<String> isEncrypted = uri -> false;
  private volatile Predicate<String> isDenied = uri -> false;

  @BeforeAll
  static void start() {
    cluster = RingoCluster.start(1);
    CREDENTIALS.forEach(it -> System.setProperty(it, "any"));
  }

  @AfterAll
  static void clearCredentials() {
    CREDENTIALS.forEach(System::clearProperty);
  }

  @BeforeEach
  void startProxy() throws IOException {
    proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    proxy.createContext("/", this::forward);
    proxy.start();
    ok("PUT", from, "");
  }

  @AfterEach
  void stopProxy() {
    proxy.stop(0);
  }

  private void forward(HttpExchange exchange) throws IOException {
    try (exchange) {
      String uri = exchange.getRequestURI().toString();
      // SeaweedFS compares the condition with the latest version, whichever is asked for.
      if (uri.matches(".*versionId=(?!null).*")
          && exchange.getRequestHeaders().containsKey("If-Match")) {
        exchange.sendResponseHeaders(412, -1);
        return;
      }
      String asForRingo = uri.replace("metadata=true", ImportHeaders.HEADS + "=true");
      HttpResponse<String> reply = send(exchange.getRequestMethod(), asForRingo.substring(1), "");
      // On Java 17, putAll keeps the case of the names, so Content-Length would be sent twice.
      reply.headers().map().forEach(exchange.getResponseHeaders()::put);
      exchange.getResponseHeaders().remove("Transfer-Encoding");
      requests.add(exchange.getRequestMethod() + " " + uri.replace("/" + from, ""));
      editHeaders.accept(exchange.getResponseHeaders());
      if (isEncrypted.test(uri)) {
        exchange.getResponseHeaders().set("x-amz-server-side-encryption", "AES256");
      }
      String text = rewrite.apply(uri, reply.body());
      int status = text.equals(reply.body()) ? reply.statusCode() : 200;
      byte[] body = text.getBytes(UTF_8);
      exchange.sendResponseHeaders(
          isDenied.test(uri) ? 403 : status, body.length == 0 ? -1 : body.length);
      if (body.length > 0) {
        exchange.getResponseBody().write(body);
      }
    }
  }

  private static HttpResponse<String> send(
      String method, String path, String body, String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(cluster.node(0).gateway().resolve("/mon/s3/") + path))
            .timeout(Duration.ofMinutes(1))
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .headers("Ringo-Command", "s3", "x-amz-checksum-mode", "ENABLED");
    if (headers.length > 0) {
      request.headers(headers);
    }
    return HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()).join();
  }

  private static HttpResponse<String> ok(
      String method, String path, String body, String... headers) {
    HttpResponse<String> reply = send(method, path, body, headers);
    assertThat(reply.statusCode()).as(reply.body()).isBetween(200, 299);
    return reply;
  }

  private static String get(String path) {
    return ok("GET", path, "").body();
  }

  private static String header(String path, String name) {
    return ok("GET", path, "").headers().firstValue(name).orElse("");
  }

  private static List<String> texts(String element, String xml) {
    return Pattern.compile("<" + element + ">([^<]*)")
        .matcher(xml)
        .results()
        .map(it -> it.group(1))
        .toList();
  }

  private List<String> copiedKeys() {
    return texts("Key", get(to + "?versions"));
  }

  private static void putInOnePart(String path, String body, String... headers) {
    String upload =
        path
            + "?uploadId="
            + texts("UploadId", ok("POST", path + "?uploads", "", headers).body()).get(0);
    String etag =
        ok("PUT", upload + "&partNumber=1", body).headers().firstValue("ETag").orElseThrow();
    ok(
        "POST",
        upload,
        "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>%s</ETag></Part></CompleteMultipartUpload>"
            .formatted(etag));
  }

  /** Adds an empty version or a marker, always in the same second, and returns its path. */
  private String addVersion(String method) {
    return from
        + "/k?versionId="
        + ok(method, from + "/k", "", ImportHeaders.MODIFIED, "1")
            .headers()
            .firstValue("x-amz-version-id")
            .orElseThrow();
  }

  private void enableLock(String rule) {
    ok("PUT", from + "?versioning", VERSIONING.formatted("Enabled"));
    ok("PUT", from + "?object-lock", LOCK.formatted(rule));
  }

  private void retain(String mode) {
    Instant until = Instant.now().plus(Duration.ofDays(1)).truncatedTo(ChronoUnit.SECONDS);
    String fields =
        mode.isEmpty()
            ? ""
            : "<Mode>%s</Mode><RetainUntilDate>%s</RetainUntilDate>".formatted(mode, until);
    ok(
        "PUT",
        from + "/k?retention",
        "<Retention>" + fields + "</Retention>",
        "x-amz-bypass-governance-retention",
        "true");
  }

  /** Returns the standard error. */
  private String importExitsWith(int expected, String... options) {
    return importExitsWith(cluster.node(0).gateway(), expected, options);
  }

  private String importExitsWith(URI gateway, int expected, String... options) {
    String[] arguments =
        Stream.concat(
                Stream.of(
                    "import",
                    to,
                    "s3://" + from,
                    "--url=" + gateway,
                    "--endpoint=http://127.0.0.1:" + proxy.getAddress().getPort()),
                Stream.of(options))
            .toArray(String[]::new);
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    PrintStream before = System.err;
    System.setErr(new PrintStream(err, true, UTF_8));
    try {
      assertThat(Main.ringo(arguments).execute(arguments))
          .as(err.toString(UTF_8))
          .isEqualTo(expected);
      return err.toString(UTF_8);
    } finally {
      System.setErr(before);
    }
  }

  @Test
  void aCopyThatRingoCannotReadIsNotCountedAndIsCopiedAgain() throws IOException {
    RingoCluster inMemory = cluster;
    try (RingoCluster onDisk = RingoCluster.startOnDisk(1)) {
      cluster = onDisk;
      ok("PUT", from, "");
      loseAndImportAgain("large ".repeat(50_000));
    } finally {
      cluster = inMemory;
    }
  }

  private void loseAndImportAgain(String value) throws IOException {
    ok("PUT", from + "/k", value);
    importExitsWith(0);
    Path replica = ChunkFile.of(cluster.node(0).directory().orElseThrow(), DomainName.of(to), 0);
    for (File blob : replica.toFile().listFiles((in, name) -> name.startsWith("value-"))) {
      Files.delete(blob.toPath());
    }

    importExitsWith(0, "--no-read-back");
    assertThat(importExitsWith(1)).contains("cannot read its copy", "--delete");
    URI verified = cluster.node(0).gateway().resolve("/mon/data/" + to + "?verify");
    assertThat(verified.toURL().openStream())
        .asString(UTF_8)
        .contains("\"readable\":false", "\"end\":true");
    importExitsWith(0, "--delete");

    assertThat(get(to + "/k")).isEqualTo(value);
  }

  @Test
  void aNameThatNoBucketCanHaveIsWrongUsage() {
    to = "ab";
    importExitsWith(2);
  }

  @Test
  void aCopyNeverGetsTheDefaultRetention() {
    enableLock(
        "<Rule><DefaultRetention><Mode>COMPLIANCE</Mode><Years>10</Years></DefaultRetention></Rule>");
    importExitsWith(0);
    assertThat(get(to + "?object-lock")).contains("COMPLIANCE");
    enableLock("");
    ok("PUT", from + "/whole", "x");
    putInOnePart(from + "/parts", "x");
    importExitsWith(0, "--delete");
    assertThat(header(to + "/whole", MODE) + header(to + "/parts", MODE)).isEmpty();
    assertThat(get(to + "?object-lock")).doesNotContain("COMPLIANCE");
  }

  @Test
  void aStrongerLockIsAppliedAndAWeakerOrUnreadableOneIsReported() {
    enableLock("");
    addVersion("PUT");
    retain("GOVERNANCE");
    importExitsWith(0);
    retain("");
    assertThat(importExitsWith(1, "--delete")).contains("stronger lock");
    assertThat(header(to + "/k", MODE)).isEqualTo("GOVERNANCE");
    retain("COMPLIANCE");
    importExitsWith(0);
    assertThat(header(to + "/k", MODE)).isEqualTo("COMPLIANCE");
    isDenied = uri -> uri.contains("?retention");
    assertThat(importExitsWith(1)).contains("setting lock");
  }

  @Test
  void aKeyIsRemovedOnlyOnRequestAndIfTheSourceDeniesHavingIt() {
    ok("PUT", from + "/hidden", "x");
    ok("PUT", from + "/gone", "x");
    assertThat(importExitsWith(0)).contains("not compared: keys that the source does not list");
    ok("DELETE", from + "/gone", "");
    rewrite = (uri, body) -> body.replaceAll("<Contents>.*</Contents>", "");
    assertThat(importExitsWith(1)).contains("gone: a version is only in Ringo");
    assertThat(copiedKeys()).containsExactly("gone", "hidden");
    assertThat(importExitsWith(1, "--delete")).contains("hidden: the source has it");
    assertThat(copiedKeys()).containsExactly("hidden");
  }

  @Test
  void contentThatContradictsItsEtagIsCopiedOnlyOnRequestAndIfTwoReadsAreEqual() {
    ok("PUT", from + "/whole", "intact", ImportHeaders.ETAG, RANDOM_ETAG);
    putInOnePart(from + "/parts", "intact", ImportHeaders.ETAG, RANDOM_ETAG + "-1");
    AtomicInteger reads = new AtomicInteger();
    rewrite =
        (uri, body) -> body.equals("intact") ? "%6d".formatted(reads.incrementAndGet()) : body;
    importExitsWith(1, "--other-etags");
    assertThat(copiedKeys()).isEmpty();
    rewrite = (uri, body) -> body;
    assertThat(importExitsWith(1)).contains("whole: its ETag", "parts: its ETag", "--other-etags");
    assertThat(copiedKeys()).isEmpty();
    assertThat(importExitsWith(0, "--other-etags")).contains("whole: its ETag", "parts: its ETag");
    assertThat(List.of(get(to + "/whole"), get(to + "/parts"))).containsOnly("intact");
    assertThat(texts("ETag", get(to))).isEqualTo(texts("ETag", get(from)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"AES256", "aws:kms", ""})
  @Tag("nightly")
  void contentWithoutAUsableDigestIsComparedWithASecondRead(String encryption) {
    ok("PUT", from + "/md5", "intact");
    ok("PUT", from + "/opaque", "intact", ImportHeaders.ETAG, "opaque");
    putInOnePart(from + "/parts", "intact");
    editHeaders =
        headers -> {
          if (!encryption.isEmpty()) {
            headers.set("x-amz-server-side-encryption", encryption);
          }
        };
    isDenied = uri -> encryption.isEmpty() && uri.contains("partNumber");
    AtomicInteger reads = new AtomicInteger();
    rewrite =
        (uri, body) -> body.equals("intact") ? "%6d".formatted(reads.incrementAndGet()) : body;
    assertThat(importExitsWith(1, "--decrypt")).contains("md5: ", "opaque: ", "parts: ");
    assertThat(copiedKeys()).isEmpty();
    assertThat(texts("UploadId", get(to + "?uploads"))).isEmpty();
    rewrite = (uri, body) -> body;
    assertThat(importExitsWith(0, "--decrypt")).doesNotContain("its ETag");
    assertThat(copiedKeys()).hasSize(3).allMatch(key -> get(to + "/" + key).equals("intact"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"COMPOSITE", "FULL_OBJECT"})
  @Tag("nightly")
  void aChecksumOfUnstatedTypeIsVerifiedAndGetsItsType(String type) {
    putInOnePart(
        from + "/k", "1", "x-amz-checksum-algorithm", "CRC32", "x-amz-checksum-type", type);
    editHeaders =
        headers -> {
          headers.remove("x-amz-checksum-type");
          if (headers.containsKey(CRC)) {
            headers.set(CRC, headers.getFirst(CRC).replace("-1", ""));
          }
        };
    rewrite = (uri, body) -> body.equals("1") ? "2" : body;
    importExitsWith(1);
    assertThat(copiedKeys()).isEmpty();
    rewrite = (uri, body) -> body;
    importExitsWith(0);
    importExitsWith(0);
    assertThat(header(to + "/k", CRC)).isNotEmpty().isEqualTo(header(from + "/k", CRC));
  }

  @Test
  @Tag("nightly")
  void anObjectCostsTheSourceOneRequestAndAnotherOnlyForItsTags() {
    ok("PUT", from + "/tagged", "x", "x-amz-tagging", "a=b");
    IntStream.range(0, 60).forEach(i -> ok("PUT", from + "/k" + i, "x"));
    for (String method : List.of("GET", "HEAD")) {
      requests.clear();
      importExitsWith(0);
      assertThat(requests)
          .filteredOn(it -> it.matches("\\w+ /k\\d+"))
          .hasSize(60)
          .allMatch(it -> it.startsWith(method));
      // The keys that start together ask, until one reply has confirmed the headers.
      assertThat(requests).filteredOn(it -> it.matches(".*/k\\d+.tagging")).hasSizeBetween(1, 16);
      assertThat(texts("Value", get(to + "/tagged?tagging"))).containsExactly("b");
    }
    ok("DELETE", from + "/tagged?tagging", "");
    importExitsWith(0);
    assertThat(texts("Value", get(to + "/tagged?tagging"))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"MinIO, false", "MinIO, true", "other, false"})
  @Tag("nightly")
  void aRerunAsksForNoObjectThatAListingDescribes(String server, boolean isVersioned)
      throws IOException {
    editHeaders = headers -> headers.set("Server", server);
    if (isVersioned) {
      enableLock("");
    }
    ok("PUT", from + "/k", "x", ImportHeaders.MODIFIED, "1", "x-amz-meta-a", "<&>");
    ok("PUT", from + "/tagged", "1", "x-amz-tagging", "a=b%20%2B&c=", CRC, "g9zvtw==");
    ok("PUT", from + "/large", "x".repeat(300_000), "Cache-Control", "no-store");
    putInOnePart(from + "/parts", "x");
    importExitsWith(0);
    requests.clear();

    try (CountingGateway ringo = new CountingGateway(cluster.node(0).gateway())) {
      importExitsWith(ringo.url(), 0);
      assertThat(ringo.requests()).noneMatch(it -> it.matches(".*/(k|tagged|large|parts)\\b.*"));
      assertThat(ringo.replyBytes()).isLessThan(100_000);
    }
    // One object tells whether old versions may be read, and the first few whether tags may.
    assertThat(requests)
        .filteredOn(it -> it.startsWith("HEAD"))
        .hasSize(!server.equals("MinIO") ? 4 : isVersioned ? 1 : 0);
    assertThat(requests)
        .filteredOn(it -> it.matches("GET /(k|tagged|large|parts)\\b.*"))
        .allMatch(it -> it.contains("tagging"));

    ok("PUT", from + "/large?tagging", get(from + "/tagged?tagging"));
    ok("DELETE", from + "/tagged?tagging", "");
    if (isVersioned) {
      retain("GOVERNANCE");
    }
    importExitsWith(0);
    assertThat(texts("Value", get(to + "/large?tagging"))).containsExactly("b +", "");
    assertThat(texts("Value", get(to + "/tagged?tagging"))).isEmpty();
    assertThat(header(to + "/k", MODE)).isEqualTo(isVersioned ? "GOVERNANCE" : "");
    if (!isVersioned) {
      ok("PUT", from + "/k", "x", ImportHeaders.MODIFIED, "1", "x-amz-meta-a", "other");
      assertThat(importExitsWith(1)).contains("k: Ringo has other metadata");
    }
  }

  @Test
  @Tag("nightly")
  void aListedNameThatIsNoXmlCostsOnlyARequest() {
    editHeaders = headers -> headers.set("Server", "MinIO");
    ok("PUT", from + "/k", "x", "x-amz-meta-odd", "1");
    rewrite = (uri, body) -> body.replace("x-amz-meta-odd>", "x-amz-meta-a&b>");
    importExitsWith(0);
    importExitsWith(0);
    assertThat(requests).contains("HEAD /k");
  }

  @Test
  void whatIsReplacedOrCannotBeCopiedIsNamed() {
    ok("PUT", from + "/k", "old");
    importExitsWith(0);
    ok("PUT", from + "/k", "new");
    editHeaders = headers -> headers.set("x-amz-website-redirect-location", "/other");
    assertThat(importExitsWith(1)).contains("k: replaced", "k: its copy lacks the website");
    importExitsWith(1);
    importExitsWith(0, "--skip-setting", "website");
    editHeaders = headers -> headers.set("x-amz-missing-meta", "1");
    assertThat(importExitsWith(1)).contains("k: its copy lacks metadata");
  }

  @Test
  void anObjectThatChangesAfterItWasListedIsNotCopied() {
    ok("PUT", from + "/k", "x", ImportHeaders.ETAG, "listed");
    editHeaders = headers -> headers.set("ETag", "\"newer\"");
    assertThat(importExitsWith(1)).contains("k: it has changed");
    assertThat(copiedKeys()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"Size", "LastModified"})
  @Tag("nightly")
  void anIncompleteEntryOfAListingIsNamed(String field) {
    ok("PUT", from + "/k", "x");
    rewrite = (uri, body) -> body.replaceAll("<" + field + ">[^<]*</" + field + ">", "");
    assertThat(importExitsWith(1)).contains("lists k without its time or size");
  }

  @Test
  @Tag("nightly")
  void anObjectIsDownloadedOnce() {
    ok("PUT", from + "/whole", "content");
    putInOnePart(from + "/parts", "content");
    AtomicInteger downloads = new AtomicInteger();
    rewrite =
        (uri, body) -> {
          downloads.addAndGet(body.equals("content") ? 1 : 0);
          return body;
        };
    importExitsWith(0);
    assertThat(downloads).hasValue(2);
  }

  @Test
  void checksumsAreVerifiedAndKept() {
    ok("PUT", from + "/whole", "1", CRC, "g9zvtw==");
    for (String type : List.of("COMPOSITE", "FULL_OBJECT")) {
      putInOnePart(
          from + "/" + type, "1", "x-amz-checksum-algorithm", "CRC32", "x-amz-checksum-type", type);
    }
    rewrite = (uri, body) -> body.equals("1") ? "2" : body;
    importExitsWith(1);
    assertThat(copiedKeys()).isEmpty();
    rewrite = (uri, body) -> body;
    isDenied = uri -> uri.contains("partNumber");
    importExitsWith(0);
    assertThat(copiedKeys())
        .hasSize(3)
        .allSatisfy(
            key ->
                assertThat(header(to + "/" + key, CRC))
                    .isNotEmpty()
                    .isEqualTo(header(from + "/" + key, CRC)));
  }

  @Test
  void anEncryptedObjectOrBucketNeedsAnOption() {
    ok("PUT", from + "/secret", "x");
    isEncrypted = uri -> true;
    assertThat(importExitsWith(1)).contains("--decrypt");
    ok("PUT", from + "/plain", "x");
    isEncrypted = uri -> uri.endsWith("secret");
    rewrite =
        (uri, body) ->
            uri.endsWith("?encryption")
                ? "<ServerSideEncryptionConfiguration><Rule/></ServerSideEncryptionConfiguration>"
                : body;
    assertThat(importExitsWith(1)).contains("--decrypt");
    assertThat(copiedKeys()).isEmpty();
    importExitsWith(0, "--decrypt");
    assertThat(copiedKeys()).containsExactly("plain", "secret");
  }

  @Test
  @Tag("nightly")
  void oddObjectsStopNeitherOtherKeysNorTheSettings() {
    ok("PUT", from + "/z/../../x", "x");
    ok("PUT", from + "?policy", POLICY.formatted(from));
    // Without an ETag, and not readable.
    String odd =
        "<Contents><Key>%s</Key><LastModified>2020-01-01T00:00:00Z</LastModified><Size>1</Size></Contents>";
    String firstPage =
        "<ListBucketResult><NextContinuationToken>next</NextContinuationToken>%s</ListBucketResult>"
            .formatted(
                String.join("", IntStream.range(100, 201).mapToObj(odd::formatted).toList()));
    String lastPage =
        get(from + "?list-type=2").replace("<Contents>", odd.formatted(0) + "<Contents>");
    rewrite =
        (uri, body) ->
            uri.contains("=next") ? lastPage : uri.contains("list-type") ? firstPage : body;
    assertThat(importExitsWith(1)).contains("102 items failed", "0: it is listed out of order");
    assertThat(copiedKeys()).containsExactly("z/../../x");
    assertThat(get(to + "?policy")).contains(to);
  }

  @Test
  @Tag("nightly")
  void controlCharactersInKeysAndMetadataAreCopied() {
    ok("PUT", from + "/%01first", "x", "x-amz-meta-lines", "=?UTF-8?Q?a=0Ab?=");
    putInOnePart(from + "/%02%EF%BF%BFparts", "x", "x-amz-meta-padded", "=?UTF-8?Q?_a_?=");
    importExitsWith(0);
    importExitsWith(0);
    assertThat(header(to + "/%01first", "x-amz-meta-lines")).isEqualTo("=?UTF-8?B?YQpi?=");
    assertThat(get(to + "/%02%EF%BF%BFparts")).isEqualTo("x");
  }

  @Test
  void theVersionsAndMarkersOfOneSecondKeepTheirOrder() {
    ok("PUT", from + "?versioning", VERSIONING.formatted("Enabled"));
    List<String> versions =
        Stream.of("DELETE", "PUT", "DELETE", "PUT").map(this::addVersion).toList();
    importExitsWith(0);
    for (int removed : List.of(0, 3, 2)) {
      ok("DELETE", versions.get(removed), "");
      importExitsWith(0, "--delete");
      assertThat(texts("(Version|DeleteMarker)", get(to + "?versions")))
          .isEqualTo(texts("(Version|DeleteMarker)", get(from + "?versions")));
    }
  }

  @Test
  @Tag("nightly")
  void anOldVersionThatIsListedAsTheLatestKeepsItsPlace() {
    ok("PUT", from + "/k", "before versioning", ImportHeaders.MODIFIED, "1");
    ok("PUT", from + "?versioning", VERSIONING.formatted("Enabled"));
    ok("PUT", from + "/k", "second");
    ok("PUT", from + "/k", "third");
    rewrite = (uri, body) -> body.replaceAll("(>null</VersionId>.*?<IsLatest>)false", "$1true");
    importExitsWith(0);
    assertThat(texts("ETag", get(to + "?versions")))
        .isEqualTo(texts("ETag", get(from + "?versions")));
  }

  @Test
  @Tag("nightly")
  void metadataThatIsRemovedWithinASecondIsNoticed() {
    ok("PUT", from + "/k", "x", ImportHeaders.MODIFIED, "1", "x-amz-meta-a", "b");
    importExitsWith(0);
    ok("PUT", from + "/k", "x", ImportHeaders.MODIFIED, "1");
    importExitsWith(1);
    importExitsWith(0, "--delete");
    assertThat(header(to + "/k", "x-amz-meta-a")).isEmpty();
  }

  @Test
  void aNewCopyIsNotRemovedAsTheOldNullVersion() {
    ok("PUT", from + "/k", "old");
    importExitsWith(0);
    ok("PUT", to + "?versioning", VERSIONING.formatted("Suspended"));
    ok("PUT", from + "/k", "new");
    assertThat(importExitsWith(1, "--delete")).contains("setting versioning");
    assertThat(get(to + "/k")).isEqualTo("new");
    assertThat(get(to + "?versioning")).contains("Suspended");
  }

  @Test
  void aKeyThatMayOnlyListAndGetCopiesTheObjectsAndNamesTheRest() {
    ok("PUT", from + "/k", "x", "x-amz-tagging", "a=b");
    isDenied = uri -> uri.contains("?") && !uri.contains("list-type");
    assertThat(importExitsWith(1))
        .contains(
            "earlier versions were not read: GetBucketVersioning s3://"
                + from
                + " at http://127.0.0.1:",
            "the tags of objects were not read: GetObjectTagging",
            "setting cors: GetBucketCors",
            "--skip-setting cors accepts that");
    assertThat(get(to + "/k")).isEqualTo("x");
    ok("PUT", to + "/k?tagging", get(from + "/k?tagging"));
    String all =
        "versioning,lock,tags,cors,lifecycle,policy,acl,notifications,replication,website,logging";
    assertThat(importExitsWith(0, "--skip-setting", all)).contains("versions were not read");
    assertThat(texts("Value", get(to + "/k?tagging"))).containsExactly("b");
  }

  @ParameterizedTest
  @CsvSource({"?versioning", "?versions", "versionId="})
  void aHistoryThatMayNotBeReadIsNamedAndNeverRemoved(String denied) {
    ok("PUT", from + "?versioning", VERSIONING.formatted("Enabled"));
    ok("PUT", from + "/k", "old");
    ok("PUT", from + "/k", "new");
    isDenied = uri -> uri.contains(denied);
    assertThat(importExitsWith(1)).contains("earlier versions were not read", "1 items failed");
    assertThat(get(to + "/k")).isEqualTo("new");
    ok("PUT", to + "?versioning", VERSIONING.formatted("Enabled"));
    ok("PUT", to + "/k", "newer");
    assertThat(importExitsWith(1, "--delete")).contains("would remove Ringo's history");
    assertThat(copiedKeys()).hasSize(2);
  }

  @Test
  void anIncompleteHistoryIsNotPublished() {
    ok("PUT", from + "?versioning", VERSIONING.formatted("Enabled"));
    ok("PUT", from + "?policy", POLICY.formatted(from));
    ok("PUT", from + "/another", "x");
    addVersion("PUT");
    String unreadable = addVersion("PUT");
    isDenied = uri -> uri.endsWith(unreadable.substring(unreadable.indexOf("versionId=")));
    assertThat(importExitsWith(1)).contains("would publish");
  }

  @Test
  void nothingIsCopiedUnderOtherLifecycleRules() {
    importExitsWith(0);
    ok(
        "PUT",
        to + "?lifecycle",
        "<LifecycleConfiguration><Rule><Status>Enabled</Status><Prefix></Prefix><Expiration><Days>9</Days></Expiration></Rule></LifecycleConfiguration>");
    ok("PUT", from + "/k", "x");
    importExitsWith(1);
    assertThat(copiedKeys()).isEmpty();
  }

  @Test
  void aPolicyPublishesNothingThatIsPrivateInEitherStore() {
    ok("PUT", from + "?policy", POLICY.formatted(from));
    importExitsWith(0);
    ok("DELETE", from + "?policy", "");
    ok("PUT", from + "/private", "x");
    importExitsWith(1);
    assertThat(copiedKeys()).isEmpty();
    importExitsWith(0, "--delete");
    ok("PUT", from + "?policy", POLICY.formatted(from));
    ok("PUT", to + "/own", "x");
    assertThat(importExitsWith(1)).contains("would publish");
    rewrite =
        (uri, body) ->
            uri.endsWith("?publicAccessBlock")
                ? "<PublicAccessBlockConfiguration><RestrictPublicBuckets>true</RestrictPublicBuckets></PublicAccessBlockConfiguration>"
                : body;
    importExitsWith(0, "--delete");
    assertThat(send("GET", to + "?policy", "").statusCode()).isEqualTo(404);
  }

  @ParameterizedTest
  @CsvSource({
    "?tagging, <Tagging><TagSet><Tag><Key>k</Key><Value>%s</Value></Tag></TagSet></Tagging>",
    "?cors, <CORSConfiguration><CORSRule><AllowedOrigin>%s</AllowedOrigin><AllowedMethod>GET</AllowedMethod></CORSRule></CORSConfiguration>",
    "?lifecycle, <LifecycleConfiguration><Rule><Status>Enabled</Status><Prefix>%s</Prefix><Expiration><Days>9</Days></Expiration></Rule></LifecycleConfiguration>"
  })
  @Tag("nightly")
  void aChangedOrRemovedSettingIsReportedAndAppliedOnRequest(String query, String document) {
    ok("PUT", from + query, document.formatted("first"));
    importExitsWith(0);
    ok("PUT", from + query, document.formatted("second"));
    importExitsWith(1);
    assertThat(get(to + query)).contains("first");
    importExitsWith(0, "--delete");
    importExitsWith(0);
    assertThat(get(to + query)).contains("second").doesNotContain("Enabled");
    ok("DELETE", from + query, "");
    importExitsWith(1);
    importExitsWith(0, "--delete");
    assertThat(send("GET", to + query, "").statusCode()).isEqualTo(404);
  }

  @ParameterizedTest
  @CsvSource({
    "notifications, ?notification, <QueueConfiguration><Queue>q</Queue></QueueConfiguration>",
    "replication, ?replication, <Rule><Status>Enabled</Status></Rule>",
    "website, ?website, <IndexDocument><Suffix>index.html</Suffix></IndexDocument>",
    "logging, ?logging, <LoggingEnabled><TargetBucket>logs</TargetBucket></LoggingEnabled>",
    "acl, ?acl, <AccessControlList><Grant/><Grant/></AccessControlList>",
    "versioning, ?versioning, <ExcludeFolders>true</ExcludeFolders>",
    "lifecycle, ?lifecycle, <Rule><Expiration><Days>1</Days><ExpiredObjectAllVersions>true</ExpiredObjectAllVersions></Expiration></Rule>"
  })
  @Tag("nightly")
  void anUnsupportedSettingFailsUnlessItIsSkipped(String name, String query, String content) {
    rewrite =
        (uri, body) ->
            uri.endsWith(query) ? "<Configuration>" + content + "</Configuration>" : body;
    assertThat(importExitsWith(1)).contains("setting " + name + ": Ringo");
    importExitsWith(0, "--skip-setting", name);
  }
}
