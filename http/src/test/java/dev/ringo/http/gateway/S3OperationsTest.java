package dev.ringo.http.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ringo.embedded.Services;
import dev.ringo.format.Digests;
import dev.ringo.format.Frame;
import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.http.exchange.Route;
import dev.ringo.http.s3.exchange.Checksum;
import dev.ringo.http.s3.exchange.ChecksumAlgorithm;
import dev.ringo.http.s3.signing.SdkSigner;
import dev.ringo.http.s3.signing.SdkSigner.Mode;
import dev.ringo.http.s3.signing.SdkSigner.Signed;
import dev.ringo.request.scan.RecentScans;
import dev.ringo.request.scan.Scans;
import dev.ringo.ring.DomainName;
import dev.ringo.storage.blob.BlobFiles;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The S3 operations on buckets and objects, on a node on disk. */
final class S3OperationsTest {

  private static final SdkSigner ADMIN = new SdkSigner("admin-token-file", "s".repeat(32));
  private static final String BEARER = "Authorization: Bearer " + ADMIN.secret();
  private static final String VERSIONING =
      "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>";
  private static final String TAGGING =
      "<Tagging><TagSet><Tag><Key>k</Key><Value>v</Value></Tag></TagSet></Tagging>";
  private static final String SOURCE = "x-amz-copy-source: ";

  @TempDir private static Path directory;
  private static RealNode node;

  @BeforeAll
  static void start() throws IOException {
    node =
        RealNode.with(
            """
    include "ringo-disk.conf"
    ringo.journal.directory = "%s"
    ringo.value.max = 5 MiB
    ringo.http { s3.port = 0, tokens = on, admin-token-file = "%s" }
    """
                .formatted(
                    Files.createDirectory(directory.resolve("data")),
                    Files.writeString(directory.resolve("token"), ADMIN.secret())));
    node.eventually(
        () -> assertThat(node.send("GET", Route.READY.path(), "").status()).isEqualTo(200));
    node.eventually(() -> put("/plain", ""));
    put("/versioned", "");
    put("/versioned?versioning", VERSIONING);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static Reply send(Signed request) {
    try (Wire wire = new Wire(node.s3Address())) {
      wire.send(request.bytes());
      return request.head().startsWith("HEAD") ? wire.readHead() : wire.read();
    }
  }

  private static Reply send(
      SdkSigner key, String method, String target, String body, String... headers) {
    return send(key.sign(Mode.HASHED, method, target, body, headers));
  }

  private static Reply get(String target, String... headers) {
    return send(ADMIN, "GET", target, "", headers);
  }

  private static Reply put(String target, String body, String... headers) {
    return ok(send(ADMIN, "PUT", target, body, headers));
  }

  private static Reply ok(Reply reply) {
    assertThat(reply.status()).as(reply::text).isBetween(200, 299);
    return reply;
  }

  private static void assertError(String code, Reply reply) {
    assertThat(texts("Code", reply)).as(reply::toString).containsExactly(code);
  }

  private static List<String> texts(String element, Reply reply) {
    return Pattern.compile("<" + element + ">([^<]*)")
        .matcher(reply.text())
        .results()
        .map(match -> match.group(1))
        .toList();
  }

  private static String etagOf(String value) {
    return "\"" + HexFormat.of().formatHex(Digests.md5().digest(value.getBytes(ISO_8859_1))) + "\"";
  }

  private static SdkSigner key(String name, String permissions) throws IOException {
    Reply token = ok(node.send("POST", "/mon/tokens/" + name + "?s3&" + permissions, "", BEARER));
    return new SdkSigner(
        name, new ObjectMapper().readTree(token.text()).get("secret_access_key").asText());
  }

  @Test
  void aBucketKeepsItsConfigurationAndIsDeletedOnlyWhenEmpty() {
    String region =
        "<CreateBucketConfiguration><LocationConstraint>north</LocationConstraint></CreateBucketConfiguration>";
    assertError("InvalidBucketName", send(ADMIN, "PUT", "/Upper", ""));
    assertError("BucketAlreadyOwnedByYou", send(ADMIN, "PUT", "/plain", region));
    assertError("BucketAlreadyOwnedByYou", send(ADMIN, "PUT", "/plain", "", "If-None-Match: *"));
    assertError("InvalidArgument", send(ADMIN, "PUT", "/brief", "", "If-None-Match: \"a\""));
    ok(send(ADMIN, "PUT", "/brief", region, "If-None-Match: *"));
    put("/brief?tagging", TAGGING);
    put("/brief/key", "value");
    put("/brief", region);
    assertThat(get("/brief?location").text()).contains(">north<");
    assertThat(texts("Value", get("/brief?tagging"))).containsExactly("v");
    assertError("BucketNotEmpty", send(ADMIN, "DELETE", "/brief", ""));
    ok(send(ADMIN, "DELETE", "/brief/key", ""));
    ok(send(ADMIN, "DELETE", "/brief", ""));
    assertError("NoSuchBucket", get("/brief"));
    put("/brief", "");
    assertError("NoSuchTagSet", get("/brief?tagging"));
    put("/brief/key", "v".repeat(600_000));
    assertThat(get("/brief/key").bytes()).hasSize(600_000);
  }

  private static Reply putNative(String path, String value, String bearer) {
    return node.send("PUT", "/mon/data/" + path, value, bearer);
  }

  @Test
  void aPutThroughEitherApiReplacesAnUnversionedObject() {
    put("/mixed", "");
    String large = "v".repeat(600_000);
    ok(putNative("mixed/key", "first", BEARER));
    put("/mixed/key", "second");
    assertThat(texts("ETag", get("/mixed?versions"))).hasSize(1);
    for (String value : List.of(large, "m".repeat(10_000), "last")) {
      ok(putNative("mixed/key", value, BEARER));
      assertThat(texts("VersionId", get("/mixed?versions"))).containsExactly("null");
      assertThat(get("/mixed/key", "If-Match: " + etagOf(value)).text()).isEqualTo(value);
      assertThat(node.send("GET", "/mon/data/mixed/key?single", "", BEARER).text())
          .isEqualTo(value);
    }
  }

  @Test
  void aNativePutReplacesNothingWithoutTheRightOrUnderAHoldOrALock() throws IOException {
    put("/guarded", "");
    Reply token = ok(node.send("POST", "/mon/tokens/appender?append=guarded", "", BEARER));
    String appender =
        "Authorization: Bearer " + new ObjectMapper().readTree(token.text()).get("token").asText();
    ok(putNative("guarded/appended", "first", appender));
    assertThat(putNative("guarded/appended", "second", appender).text())
        .contains("key-exists", "needs the permission 'write'");
    ok(putNative("guarded/appended", "third", BEARER));
    assertThat(texts("VersionId", get("/guarded?versions"))).containsExactly("null");

    for (String rule : List.of("hold=held", "lock=2099-01-01")) {
      String path = "guarded/" + (rule.startsWith("hold") ? "held" : "locked");
      ok(node.send("POST", "/mon/retention/guarded?" + rule, "", BEARER));
      ok(putNative(path, "first", BEARER));
      assertThat(putNative(path, "second", BEARER).status()).isEqualTo(409);
      assertThat(get("/" + path).text()).isEqualTo("first");
    }
  }

  @Test
  void anUnversionedBucketNeedsAnIndexAndAValidName() {
    for (String target : List.of("Upper?create", "unindexed?create&noindex")) {
      assertThat(node.send("POST", "/mon/data/" + target + "&unversioned", "", BEARER).text())
          .contains("An unversioned bucket needs");
    }
    assertError("NoSuchBucket", get("/unindexed"));
  }

  @Test
  void aBucketIsCreatedWithItsTags() {
    String tagged =
        TAGGING.replace("Tagging", "CreateBucketConfiguration").replace("TagSet", "Tags");
    put("/labelled", tagged);
    put("/labelled", tagged);
    assertError(
        "BucketAlreadyOwnedByYou", send(ADMIN, "PUT", "/labelled", tagged.replace(">v<", ">w<")));
    assertThat(texts("Value", get("/labelled?tagging"))).containsExactly("v");
  }

  @Test
  void lifecycleRulesHaveOnlyTheDefaultMinimumSizeOfTransitions() {
    String header = "x-amz-transition-default-minimum-object-size";
    String rules =
        "<LifecycleConfiguration><Rule><Status>Disabled</Status><Filter/><Expiration><Days>9</Days></Expiration></Rule></LifecycleConfiguration>";
    put("/ruled", "");
    put("/ruled?lifecycle", rules, header + ": all_storage_classes_128K");
    assertThat(get("/ruled?lifecycle").header(header)).contains("all_storage_classes_128K");
    assertError(
        "InvalidArgument",
        send(ADMIN, "PUT", "/ruled?lifecycle", rules, header + ": varies_by_storage_class"));
  }

  @Test
  void anUnsupportedOptionIsRefusedAndChangesNothing() {
    put("/plain/kept", "old");
    for (String header :
        List.of(
            "x-amz-acl: public-read",
            "x-amz-grant-read: id=a",
            "x-amz-storage-class: GLACIER",
            "x-amz-server-side-encryption: AES256",
            "x-amz-write-offset-bytes: 3",
            "Content-Range: bytes 3-5/6",
            "If-Unmodified-Since: Thu, 01 Jan 1970 00:00:00 GMT")) {
      assertError("NotImplemented", send(ADMIN, "PUT", "/plain/kept", "new", header));
    }
    for (String target :
        List.of(
            "?encryption",
            "?replication",
            "?ofTheFuture",
            "?website",
            "/kept?acl",
            "/kept?renameObject",
            "/kept?tagging&acl")) {
      assertError("NotImplemented", send(ADMIN, "PUT", "/plain" + target, "new"));
      assertError("NotImplemented", send(ADMIN, "DELETE", "/plain" + target, ""));
    }
    assertError("NotImplemented", get("/plain?encryption"));
    assertThat(get("/plain/kept").header("x-amz-server-side-encryption")).isEmpty();
    put("/plain/kept?acl", "", "x-amz-acl: private");
    assertThat(get("/plain/kept?x-id=GetObject").text()).isEqualTo("old");
  }

  @Test
  void anUnknownSubresourceIsNotTakenForItsObjectOrBucket() {
    put("/plain/annotated", "old");
    for (String target :
        List.of(
            "/annotated?annotation",
            "/annotated?annotation=a",
            "/annotated?ofTheFuture&name=a",
            "?metadataJournalTable",
            "?of-the-future")) {
      for (String method : List.of("GET", "HEAD", "PUT", "POST", "DELETE")) {
        assertThat(send(ADMIN, method, "/plain" + target, "").status())
            .as("%s %s", method, target)
            .isEqualTo(501);
      }
    }
    String form = "Content-Type: multipart/form-data; boundary=edge";
    assertError("NotImplemented", send(ADMIN, "POST", "/plain?annotation", "", form));
    for (String query :
        List.of("v2", "3f9a", "t=now", "response-content-language=", "versionId=null")) {
      assertThat(get("/plain/annotated?" + query).text()).isEqualTo("old");
    }
    for (String query :
        List.of(
            "prefix=&delimiter=&marker=",
            "list-type=2&continuation-token=&start-after=",
            "versions&key-marker=&version-id-marker=",
            "uploads&key-marker=&upload-id-marker=")) {
      ok(get("/plain?" + query));
    }
  }

  @Test
  void aChecksumIsVerifiedOrRefused() {
    put("/plain/summed", "old");
    String upload = beginUpload(ADMIN, "/plain/summed");
    put(upload + "&partNumber=1", "new");
    String delete = "<Delete><Object><Key>summed</Key></Object></Delete>";
    for (String claim :
        List.of(
            "x-amz-checksum-sha512: AAAA",
            "x-amz-checksum-md5: AAAA",
            "x-amz-checksum-xxhash64: AAAA",
            "x-amz-checksum-algorithm: SHA512",
            "x-amz-sdk-checksum-algorithm: SHA512")) {
      for (Reply reply :
          List.of(
              send(ADMIN, "PUT", "/plain/summed", "new", claim),
              send(
                  ADMIN.sign(
                      Mode.PRESIGNED, "PUT", "/plain/summed?" + claim.replace(": ", "="), "new")),
              send(
                  ADMIN,
                  "PUT",
                  "/plain/summed",
                  "",
                  SOURCE + "plain/summed",
                  "x-amz-metadata-directive: REPLACE",
                  claim),
              send(ADMIN, "PUT", "/plain/summed?tagging", TAGGING, claim),
              send(ADMIN, "POST", "/plain/summed?uploads", "", claim),
              send(ADMIN, "PUT", upload + "&partNumber=1", "new", claim),
              send(ADMIN, "POST", upload, partList("new"), claim),
              send(ADMIN, "POST", "/plain?delete", delete, claim),
              node.send(
                  "PUT", "/mon/s3/plain/summed", "new", BEARER, "Ringo-Command: s3", claim))) {
        assertError("NotImplemented", reply);
      }
    }
    String listed =
        partList("new").replace("</Part>", "<ChecksumSHA512>AAAA</ChecksumSHA512></Part>");
    assertError("MalformedXML", send(ADMIN, "POST", upload, listed));
    String presigned =
        "/plain/summed?Content-MD5="
            + PercentEncoding.encode(
                Base64.getEncoder().encodeToString(Digests.md5().digest("old".getBytes(UTF_8))));
    assertError("BadDigest", send(ADMIN.sign(Mode.PRESIGNED, "PUT", presigned, "new")));
    assertThat(get("/plain/summed", "x-amz-checksum-mode: ENABLED").text()).isEqualTo("old");
    ok(send(ADMIN.sign(Mode.PRESIGNED, "PUT", presigned, "old")));
    ok(send(ADMIN, "DELETE", upload, ""));
  }

  @Test
  void contentHeadersBeyondTheNativeLimitsAreKeptAndCopied() {
    Map<String, String> headers =
        Map.of(
            "content-type", "application/pdf; name=\"\u00fc.pdf\"",
            "content-disposition", "attachment; filename*=UTF-8''" + "%E6%97%A5".repeat(120),
            "content-encoding", "gzip,\tx\u0085y");
    String query =
        headers.entrySet().stream()
            .map(it -> it.getKey() + "=" + PercentEncoding.encode(it.getValue()))
            .collect(Collectors.joining("&"));
    ok(node.send("PUT", "/mon/s3/plain/odd?" + query, "v", BEARER, "Ringo-Command: s3"));
    put("/plain/odd-copy", "", SOURCE + "plain/odd");
    for (String key : List.of("odd", "odd-copy")) {
      Reply reply = get("/plain/" + key);
      headers.forEach(
          (name, value) ->
              assertThat(reply.header(name))
                  .contains(new String(value.getBytes(UTF_8), ISO_8859_1)));
    }
    assertThat(node.send("GET", "/mon/data/plain/odd?latest", "", BEARER).header("content-type"))
        .contains("application/pdf");
  }

  /**
   * Occupies all threads of a dispatcher until the reply has begun, and returns the reply's body.
   *
   * @param refused requests that are sent first, and the statuses that they must get
   */
  private static String whileStalled(
      String dispatcher, Signed request, Map<Signed, Integer> refused) {
    Map<Wire, Integer> others = new HashMap<>();
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    int threads =
        node.system
            .settings()
            .config()
            .getInt(dispatcher + ".thread-pool-executor.fixed-pool-size");
    try (Wire wire = new Wire(node.s3Address())) {
      for (int i = 0; i < threads; i++) {
        node.system.classicSystem().dispatchers().lookup(dispatcher).execute(resumed::join);
      }
      refused.forEach(
          (other, status) -> {
            Wire connection = new Wire(node.s3Address());
            others.put(connection, status);
            connection.send(other.bytes());
          });
      wire.send(request.bytes());
      assertThat(wire.readHead().headers()).containsEntry("x-accel-buffering", "no");
      resumed.complete(null);
      others.forEach((other, status) -> assertThat(other.readHead().status()).isEqualTo(status));
      StringBuilder body = new StringBuilder();
      for (byte[] chunk = wire.readChunk(); chunk.length > 0; chunk = wire.readChunk()) {
        body.append(new String(chunk, ISO_8859_1));
      }
      return body.toString();
    } finally {
      resumed.complete(null);
      others.keySet().forEach(Wire::close);
    }
  }

  @Test
  void aSlowCopyOrCompletionBeginsItsReplyEarlyUnlessItIsRefused() throws IOException {
    String value = "v".repeat(300_000);
    put("/plain/slow", value);
    String source = SOURCE + "plain/slow";
    String upload = beginUpload(ADMIN, "/plain/slow-parts");
    Signed copy = ADMIN.sign(Mode.HASHED, "PUT", "/plain/slow-copy", "", source);
    Signed part = ADMIN.sign(Mode.HASHED, "PUT", upload + "&partNumber=1", "", source);
    Signed completion = ADMIN.sign(Mode.HASHED, "POST", upload, partList(value));
    put("/plain/taken", "old");
    SdkSigner adder = key("slow-adder", "read=plain&append=plain");
    String own = beginUpload(adder, "/plain/taken");
    ok(send(adder, "PUT", own + "&partNumber=1", "v"));
    String foreign = beginUpload(ADMIN, "/plain/free");
    put(foreign + "&partNumber=1", "v");
    String ifAbsent = "If-None-Match: *";
    Map<Signed, Integer> copies =
        Map.of(
            ADMIN.sign(Mode.HASHED, "PUT", "/plain/taken", "", source, ifAbsent), 412,
            ADMIN.sign(Mode.HASHED, "PUT", "/plain/free", "", source, "If-Match: *"), 404,
            adder.sign(Mode.HASHED, "PUT", "/plain/taken", "", source), 403);
    Map<Signed, Integer> parts =
        Map.of(adder.sign(Mode.HASHED, "PUT", upload + "&partNumber=1", "", source), 403);
    Map<Signed, Integer> completions =
        Map.of(
            ADMIN.sign(Mode.HASHED, "POST", own, partList("v"), ifAbsent), 412,
            adder.sign(Mode.HASHED, "POST", own, partList("v")), 403,
            adder.sign(Mode.HASHED, "POST", foreign, partList("v")), 403);

    assertThat(whileStalled("ringo.value.dispatcher", copy, copies)).contains("<CopyObjectResult");
    assertThat(whileStalled("ringo.value.dispatcher", part, parts)).contains("<CopyPartResult");
    assertThat(whileStalled("ringo.store.dispatcher", completion, completions))
        .contains("<CompleteMultipartUploadResult");
    assertThat(get("/plain/slow-parts").text()).isEqualTo(value);
    List.of(own, foreign).forEach(it -> ok(send(ADMIN, "DELETE", it, "")));
  }

  @Test
  void onlyAnAdministratorLiftsALock() throws IOException {
    SdkSigner writer = key("locker", "write=locked");
    String until = Instant.now().plus(Duration.ofDays(1)).toString();
    String[] lock = {
      "x-amz-object-lock-mode: GOVERNANCE",
      "x-amz-object-lock-retain-until-date: " + until,
      "x-amz-object-lock-legal-hold: ON"
    };
    String bypass = "x-amz-bypass-governance-retention: true";
    String release = "<LegalHold><Status>OFF</Status></LegalHold>";
    put("/locked", "", "x-amz-bucket-object-lock-enabled: true");
    assertError("InvalidRequest", send(ADMIN, "PUT", "/plain/unlockable", "", lock));
    assertError("InvalidArgument", send(ADMIN, "PUT", "/locked/key", "", lock[0]));
    assertError(
        "AccessDenied", send(key("adder", "append=locked"), "PUT", "/locked/key", "", lock));
    ok(send(writer, "PUT", "/locked/key", "value", lock));
    String version = "/locked/key?versionId=" + texts("VersionId", get("/locked?versions")).get(0);
    put("/locked/copy", "", SOURCE + "locked/key", lock[2]);

    assertThat(texts("Status", get("/locked/copy?legal-hold"))).containsExactly("ON");
    assertError("NoSuchObjectLockConfiguration", get("/locked/copy?retention"));
    assertThat(texts("RetainUntilDate", get("/locked/key?retention"))).containsExactly(until);
    assertError("AccessDenied", send(ADMIN, "DELETE", version, "", bypass));
    assertError("AccessDenied", send(writer, "PUT", "/locked/key?legal-hold", release));
    put("/locked/key?legal-hold", release);
    assertError(
        "AccessDenied", send(writer, "PUT", "/locked/key?retention", "<Retention/>", bypass));
    assertError("AccessDenied", send(writer, "DELETE", version, "", bypass));
    assertError("AccessDenied", send(ADMIN, "DELETE", version, ""));
    ok(send(ADMIN, "DELETE", version, "", bypass));
    assertError("NoSuchKey", get("/locked/key"));
  }

  @Test
  void aKeyThatMayOnlyAppendNeitherReadsNorDestroys() throws IOException {
    SdkSigner shipper = key("shipper", "append=plain");
    assertThat(texts("Name", send(shipper, "GET", "/", ""))).containsExactly("plain");
    ok(send(shipper, "GET", "/plain?location", ""));
    ok(send(shipper, "PUT", "/plain/log", "first"));
    for (Reply reply :
        List.of(
            send(shipper, "PUT", "/plain/log", "second"),
            send(shipper, "DELETE", "/plain/log", ""),
            send(shipper, "POST", "/plain?delete", ""),
            send(shipper, "PUT", "/plain/log?tagging", TAGGING),
            send(shipper, "PUT", "/plain?versioning", VERSIONING),
            send(shipper, "PUT", "/plain/stolen", "", SOURCE + "plain/log"),
            send(shipper, "PUT", "/plain/log", "", "If-Match: guess"),
            send(shipper, "GET", "/versioned?location", ""))) {
      assertError("AccessDenied", reply);
    }
    assertThat(get("/plain/log").text()).isEqualTo("first");
  }

  @Test
  void aKeyPrefixKeepsTwoApplicationsInOneBucketApart() throws IOException {
    put("/shared", "");
    put("/shared?versioning", VERSIONING);
    SdkSigner app = key("app", "read=shared/m%C3%A9/*&write=shared/m%C3%A9/*");
    String own = "/shared/m%C3%A9/key";
    String version = put("/shared/a/key", "secret").headers().get("x-amz-version-id");
    put("/shared/z", "secret");
    String foreignUpload = beginUpload(ADMIN, "/shared/a/key");
    put(foreignUpload + "&partNumber=1", "secret");
    ok(send(app, "HEAD", "/shared", ""));
    ok(send(app, "PUT", own, "mine"));
    String upload = beginUpload(app, own);
    ok(send(app, "PUT", upload + "&partNumber=1", "", SOURCE + own));

    assertError("AccessDenied", send(app, "GET", "/shared/a/key", ""));
    assertError("AccessDenied", send(app, "PUT", own, "", SOURCE + "shared/a/key"));
    assertError(
        "AccessDenied", send(app, "PUT", upload + "&partNumber=2", "", SOURCE + "shared/z"));
    assertError("NoSuchKey", send(app, "PUT", own, "", SOURCE + own + "/../../z"));
    assertError("NoSuchVersion", send(app, "GET", own + "?versionId=" + version, ""));
    assertError("NoSuchVersion", send(app, "PUT", own, "", SOURCE + own + "?versionId=" + version));
    send(app, "DELETE", own + "?versionId=" + version, "");
    String borrowed = foreignUpload.replace("/shared/a/key", own);
    assertError("NoSuchUpload", send(app, "GET", borrowed, ""));
    assertError("NoSuchUpload", send(app, "POST", borrowed, partList("secret")));
    String token = texts("NextContinuationToken", get("/shared?list-type=2&max-keys=1")).get(0);
    for (String query :
        List.of(
            "marker=a",
            "list-type=2&continuation-token=" + token,
            "versions&key-marker=a/key&version-id-marker=" + version,
            "uploads&key-marker=a")) {
      assertError("AccessDenied", send(app, "GET", "/shared?prefix=m&" + query, ""));
      assertThat(
              texts(
                  "Key",
                  send(app, "GET", "/shared?prefix=m%C3%A9/&encoding-type=url&" + query, "")))
          .containsExactly("m%C3%A9/key");
    }

    Reply batch =
        ok(
            send(
                app,
                "POST",
                "/shared?delete",
                "<Delete><Object><Key>m&#233;/key</Key></Object><Object><Key>z</Key></Object>"
                    + "<Object><Key>a/key</Key><VersionId>"
                    + version
                    + "</VersionId></Object></Delete>"));
    assertThat(texts("Code", batch)).containsExactly("AccessDenied", "AccessDenied");
    assertThat(texts("Key", get("/shared"))).containsExactly("a/key", "z");
  }

  @Test
  void aStoredNameWithASlashIsNoKeyPrefixUntilItsTokenIsUpdated() throws IOException {
    put("/plain/old/key", "value");
    SdkSigner old = key("old", "read=plain%2Fold%2F*");
    assertError("AccessDenied", send(old, "GET", "/plain/old/key", ""));
    String update = "/mon/tokens/old?update";
    ok(node.send("POST", update + "&read=plain/old/*", "", BEARER));
    for (String refused :
        List.of("", "&read=plain/old", "&read=pl*/old*", "&read=*/plain/*", "&read=*&expires=1d")) {
      assertThat(node.send("POST", update + refused, "", BEARER).status())
          .as(refused)
          .isEqualTo(400);
    }
    assertThat(send(old, "GET", "/plain/old/key", "").text()).isEqualTo("value");
    assertThat(node.send("GET", "/mon/tokens", "", BEARER).text()).contains("[\"plain/old/*\"]");
    ok(node.send("POST", update + "&append=plain/old/*", "", BEARER));
    assertError("AccessDenied", send(old, "GET", "/plain/old/key", ""));
  }

  @Test
  void onlyAnAdministratorRemovesAValueOfANativeDomain() throws IOException {
    ok(node.send("POST", "/mon/data/my_domain?create", "", BEARER));
    ok(node.send("POST", "/mon/data/my_domain/key", "value", BEARER));
    put("/my_domain", "");
    assertThat(texts("Status", get("/my_domain?versioning"))).containsExactly("Enabled");
    String version =
        "/my_domain/key?versionId=" + get("/my_domain/key").headers().get("x-amz-version-id");
    assertError("AccessDenied", send(key("writer", "write=my_domain"), "DELETE", version, ""));
    assertThat(get(version).header("etag")).contains(etagOf("value"));
    ok(send(ADMIN, "DELETE", version, ""));
    assertError("NoSuchVersion", get(version));
  }

  @Test
  void aCopyInheritsMetadataAndTagsUnlessTheyAreReplaced() {
    put(
        "/plain/a%2Bb%3F",
        "value",
        "Content-Type: text/Plain;x=1",
        "Cache-Control: no-store",
        "x-amz-meta-by: Ada",
        "x-amz-tagging: a=b+c");
    String source = SOURCE + "/plain/a%2Bb%3F";
    put("/versioned/copy", "", source);
    assertThat(send(ADMIN, "HEAD", "/versioned/copy", "").headers())
        .containsAllEntriesOf(
            Map.of(
                "content-type",
                "text/Plain;x=1",
                "cache-control",
                "no-store",
                "x-amz-meta-by",
                "Ada",
                "content-length",
                "5",
                "etag",
                etagOf("value")));
    assertThat(texts("Value", get("/versioned/copy?tagging"))).containsExactly("b c");
    put(
        "/versioned/copy",
        "",
        source,
        "x-amz-metadata-directive: REPLACE",
        "x-amz-tagging-directive: REPLACE");
    assertThat(ok(get("/versioned/copy")).headers())
        .doesNotContainKeys("cache-control", "x-amz-meta-by", "x-amz-tagging-count");
    assertError(
        "PreconditionFailed",
        send(ADMIN, "PUT", "/plain/none", "", source, "x-amz-copy-source-if-match: other"));
  }

  @Test
  void aQueryOverridesHeadersButCannotAddAny() {
    put("/plain/file", "value");
    String target = "/plain/file?response-content-disposition=";
    assertThat(get(target + "%E2%82%AC").headers().get("content-disposition").getBytes(ISO_8859_1))
        .isEqualTo("€".getBytes(UTF_8));
    assertError("InvalidArgument", get(target + "a%0D%0ASet-Cookie:b"));
  }

  private static String beginUpload(SdkSigner key, String object, String... headers) {
    return object
        + "?uploadId="
        + texts("UploadId", ok(send(key, "POST", object + "?uploads", "", headers))).get(0);
  }

  private static String partList(String... parts) {
    StringBuilder xml = new StringBuilder("<CompleteMultipartUpload>");
    for (int i = 0; i < parts.length; i++) {
      xml.append(
          "<Part><PartNumber>%s</PartNumber><ETag>%s</ETag></Part>"
              .formatted(i + 1, etagOf(parts[i])));
    }
    return xml + "</CompleteMultipartUpload>";
  }

  /** Returns the inode of each file in which a replica has a large value. */
  private static List<Object> inodesOf(String value) throws IOException {
    String crc = "-%08X".formatted(Frame.crcOf(value.getBytes(ISO_8859_1)));
    List<Object> inodes = new ArrayList<>();
    for (File replica :
        directory.resolve("data").toFile().listFiles((in, name) -> name.startsWith("rdomain-"))) {
      for (Path file : BlobFiles.blobsIn(replica.toPath())) {
        if (file.toString().contains(crc)) {
          inodes.add(Files.getAttribute(file, "unix:ino"));
        }
      }
    }
    return inodes;
  }

  private static void assertOneFile(String value, int names) throws IOException {
    List<Object> inodes = inodesOf(value);
    assertThat(inodes).hasSize(names).containsOnly(inodes.get(0));
  }

  private static String checksumOf(ChecksumAlgorithm algorithm, String value) {
    return Checksum.of(algorithm, algorithm.newDigest().digest(value.getBytes(ISO_8859_1))).value();
  }

  /** Copies while the gateway has no memory to read a block. */
  private static Reply copyUnread(String target, String... headers) {
    long all = node.budgets.blocks().limit();
    node.budgets.blocks().forceAcquire(all);
    try {
      return put(target, "", headers);
    } finally {
      node.budgets.blocks().release(all);
    }
  }

  private static void assertObject(String target, String value, ChecksumAlgorithm algorithm) {
    Reply object = ok(get(target, "x-amz-checksum-mode: ENABLED"));
    assertThat(etagOf(object.latin1())).isEqualTo(etagOf(value));
    assertThat(object.headers())
        .containsEntry("etag", etagOf(value))
        .containsEntry("x-amz-checksum-type", "FULL_OBJECT")
        .containsEntry(
            "x-amz-checksum-" + algorithm.name().toLowerCase(Locale.ROOT),
            checksumOf(algorithm, value));
  }

  @Test
  void copiesShareOneFileUntilTheLastIsErased() throws IOException {
    String value = "shared".repeat(100_000);
    put(
        "/versioned/shared",
        value,
        "x-amz-checksum-crc32: " + checksumOf(ChecksumAlgorithm.CRC32, value));
    String source = SOURCE + "versioned/shared";

    copyUnread(
        "/versioned/shared", source, "x-amz-metadata-directive: REPLACE", "x-amz-meta-by: Ada");
    copyUnread("/plain/shared", source);
    copyUnread("/plain/shared-sha", source, "x-amz-checksum-algorithm: SHA256");

    assertOneFile(value, 4);
    assertThat(get("/versioned/shared").headers()).containsEntry("x-amz-meta-by", "Ada");
    ok(node.send("DELETE", "/mon/data/versioned/shared", "", BEARER));
    assertObject("/plain/shared-sha", value, ChecksumAlgorithm.SHA256);
    ok(node.send("DELETE", "/mon/data/plain/shared-sha", "", BEARER));
    assertObject("/plain/shared", value, ChecksumAlgorithm.CRC32);
    assertOneFile(value, 1);
    ok(node.send("DELETE", "/mon/data/plain/shared", "", BEARER));
    assertThat(inodesOf(value)).isEmpty();
  }

  /** The values are empty, inline, and a blob. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1000, 400_000})
  void aCopyGetsEachNewChecksum(int length) {
    String value = "s".repeat(length);
    String source = "plain/summed-" + length;
    put("/" + source, value);
    for (ChecksumAlgorithm algorithm : ChecksumAlgorithm.values()) {
      String copy = "/" + source + "-" + algorithm;
      put(copy, "", SOURCE + source, "x-amz-checksum-algorithm: " + algorithm);
      assertObject(copy, value, algorithm);
    }
  }

  @Test
  void copiesOfAMultipartObjectAndOfItsPartsShareTheirFiles() throws IOException {
    String first = "1".repeat(5 << 20);
    String second = "2".repeat(5 << 20);
    String whole = first + second + "end";
    String crc32 = "x-amz-checksum-algorithm: CRC32";
    String upload = beginUpload(ADMIN, "/plain/parted", crc32);
    put(upload + "&partNumber=1", first);
    put(upload + "&partNumber=3", second);
    put(upload + "&partNumber=4", "end");
    ok(
        send(
            ADMIN,
            "POST",
            upload,
            partList(first, second, "end").replace(">3<", ">4<").replace(">2<", ">3<")));
    String source = SOURCE + "plain/parted";

    put("/versioned/parted", "", source);
    copyUnread("/plain/parted-again", SOURCE + "versioned/parted");
    upload = beginUpload(ADMIN, "/plain/reordered", crc32);
    String range = "x-amz-copy-source-range: bytes=";
    Reply part = copyUnread(upload + "&partNumber=1", source, range + "5242880-10485759");
    put(upload + "&partNumber=2", "", source, range + "1-5242880");
    put(upload + "&partNumber=3", "", source);
    String shifted = whole.substring(1, first.length() + 1);
    ok(send(ADMIN, "POST", upload, partList(second, shifted, whole)));

    assertOneFile(first, 4);
    assertOneFile(second, 5);
    ok(node.send("DELETE", "/mon/data/plain/parted", "", BEARER));
    assertThat(texts("ChecksumCRC32", part))
        .containsExactly(checksumOf(ChecksumAlgorithm.CRC32, second));
    assertObject("/versioned/parted", whole, ChecksumAlgorithm.CRC32);
    assertObject("/plain/parted-again", whole, ChecksumAlgorithm.CRC32);
    assertThat(etagOf(get("/plain/reordered").latin1()))
        .isEqualTo(etagOf(second + shifted + whole));
    assertThat(texts("UploadId", get("/versioned?uploads&prefix=parted"))).isEmpty();
  }

  @Test
  void anUploadIsCompletedOnlyAsItsClientDescribesIt() {
    String first = "x".repeat(5 << 20);
    byte[] whole = (first + "234").getBytes(UTF_8);
    String checksum =
        "x-amz-checksum-crc32: "
            + Base64.getEncoder()
                .encodeToString(ByteBuffer.allocate(4).putInt(Frame.crcOf(whole)).array());
    put("/plain/source", "12345");
    String upload =
        beginUpload(
            ADMIN,
            "/versioned/joined",
            "x-amz-checksum-algorithm: CRC32",
            "x-amz-checksum-type: FULL_OBJECT");
    put(
        upload + "&partNumber=2",
        "",
        SOURCE + "plain/source",
        "x-amz-copy-source-range: bytes=1-3");
    put(upload + "&partNumber=1", first);
    assertThat(texts("IsTruncated", get(upload + "&max-parts=1"))).containsExactly("true");
    assertThat(texts("Size", get(upload + "&part-number-marker=1"))).containsExactly("3");

    String parts = partList(first, "234");
    assertError("InvalidArgument", send(ADMIN, "PUT", upload + "&partNumber=10001", ""));
    assertError("InvalidPartOrder", send(ADMIN, "POST", upload, parts.replace(">1<", ">3<")));
    assertError(
        "InvalidPart",
        send(
            ADMIN,
            "POST",
            upload,
            parts.replace("</Part>", "<ChecksumCRC32>AAAAAA==</ChecksumCRC32></Part>")));
    assertError("BadDigest", send(ADMIN, "POST", upload, partList(first), checksum));
    assertError("InvalidRequest", send(ADMIN, "POST", upload, parts, "x-amz-mp-object-size: 3"));
    assertError("NoSuchKey", get("/versioned/joined"));
    ok(send(ADMIN, "POST", upload, parts, checksum));
    assertError("NoSuchUpload", send(ADMIN, "POST", upload, partList(first)));

    assertThat(get("/versioned/joined").bytes()).isEqualTo(whole);
    Reply second = get("/versioned/joined?partNumber=2");
    assertThat(second.text()).isEqualTo("234");
    assertThat(second.headers()).containsEntry("x-amz-mp-parts-count", "2");
  }

  @Test
  void aKeyThatMayOnlyAppendChangesOnlyItsOwnUploads() throws IOException {
    SdkSigner uploader = key("uploader", "append=plain");
    String foreign = beginUpload(ADMIN, "/plain/shared");
    put(foreign + "&partNumber=1", "theirs");
    assertError("AccessDenied", send(uploader, "PUT", foreign + "&partNumber=1", "mine"));
    assertError("AccessDenied", send(uploader, "POST", foreign, partList("theirs")));
    assertError("AccessDenied", send(uploader, "DELETE", foreign, ""));
    ok(send(ADMIN, "POST", foreign, partList("theirs")));

    String own = beginUpload(uploader, "/plain/shared");
    ok(send(uploader, "PUT", own + "&partNumber=1", "mine"));
    assertError(
        "AccessDenied", send(uploader, "PUT", own + "&partNumber=2", "", SOURCE + "plain/shared"));
    assertError("AccessDenied", send(uploader, "POST", own, partList("mine")));
    ok(send(uploader, "DELETE", own, ""));
    assertThat(get("/plain/shared").text()).isEqualTo("theirs");
  }

  @Test
  void aRangeOmitsTheChecksumOfTheObject() {
    put("/plain/digits", "123456789", "x-amz-checksum-crc32: y/Q5Jg==");
    String mode = "x-amz-checksum-mode: ENABLED";
    assertThat(get("/plain/digits", mode).header("x-amz-checksum-crc32")).contains("y/Q5Jg==");
    Reply tail = get("/plain/digits", mode, "Range: bytes=7-" + Long.MAX_VALUE);
    assertThat(tail.status()).isEqualTo(206);
    assertThat(tail.text()).isEqualTo("89");
    assertThat(tail.headers())
        .containsEntry("content-range", "bytes 7-8/9")
        .doesNotContainKey("x-amz-checksum-crc32");
    assertThat(get("/plain/digits", "Range: bytes=7-", "If-Range: \"old\"").text())
        .isEqualTo("123456789");
    assertError("InvalidRange", get("/plain/digits", "Range: bytes=9-"));
  }

  @Test
  void conditionsGuardReadsWritesAndDeletions() {
    String target = "/plain/guarded";
    String isFirst = "If-Match: " + etagOf("1");
    assertError("NoSuchKey", send(ADMIN, "PUT", target, "1", isFirst));
    put(target, "1", "If-None-Match: *");
    assertError("PreconditionFailed", send(ADMIN, "PUT", target, "2", "If-None-Match: *"));
    assertThat(get(target, "If-None-Match: W/" + etagOf("1")).status()).isEqualTo(304);
    ok(get(target, isFirst, "If-Unmodified-Since: Thu, 01 Jan 1970 00:00:00 GMT"));
    put(target, "2", isFirst);
    for (String method : List.of("GET", "PUT", "DELETE")) {
      assertError("PreconditionFailed", send(ADMIN, method, target, "", isFirst));
    }
    assertThat(get(target).text()).isEqualTo("2");
  }

  @Test
  void aListingContinuesAfterACommonPrefix() {
    List.of("a%20%2B%01", "b/1", "b/2", "c").forEach(key -> put("/plain/list/" + key, ""));
    String query = "/plain?prefix=list/&delimiter=/&max-keys=2&encoding-type=url";
    Reply first = get(query + "&list-type=2");
    assertThat(texts("Key", first)).containsExactly("list/a%20%2B%01");
    assertThat(texts("CommonPrefixes><Prefix", first)).containsExactly("list/b/");
    for (Reply second :
        List.of(
            get(
                query
                    + "&list-type=2&continuation-token="
                    + texts("NextContinuationToken", first).get(0)),
            get(query + "&marker=" + texts("NextMarker", get(query)).get(0)))) {
      assertThat(texts("Key", second)).containsExactly("list/c");
      assertThat(second.text()).contains("<IsTruncated>false").doesNotContain("CommonPrefixes");
    }
  }

  @Test
  void removingADeleteMarkerBringsTheObjectBack() {
    String id = put("/versioned/key", "value").headers().get("x-amz-version-id");
    String marker = send(ADMIN, "DELETE", "/versioned/key", "").headers().get("x-amz-version-id");
    assertError("NoSuchKey", get("/versioned/key"));
    assertError("MethodNotAllowed", get("/versioned/key?versionId=" + marker));
    assertThat(texts("VersionId", get("/versioned?versions&prefix=key")))
        .containsExactly(marker, id);
    String object = "<Object><Key>key</Key><VersionId>%s</VersionId></Object>";
    assertError(
        "MalformedXML",
        send(
            ADMIN,
            "POST",
            "/versioned?delete",
            "<Delete>" + object.formatted(id) + "<Object/></Delete>"));
    Reply mixed =
        ok(
            send(
                ADMIN,
                "POST",
                "/versioned?delete",
                "<Delete>" + object.formatted("bad") + object.formatted(marker) + "</Delete>"));
    assertError("InvalidArgument", mixed);
    assertThat(texts("DeleteMarkerVersionId", mixed)).containsExactly(marker);
    assertThat(get("/versioned/key").text()).isEqualTo("value");
  }

  @Test
  void oneRequestRemovesManyVersionsOfAKeyExceptALockedOne() {
    put("/pruned", "", "x-amz-bucket-object-lock-enabled: true");
    List<String> ids =
        IntStream.range(0, 20)
            .mapToObj(i -> put("/pruned/key", "v" + i).headers().get("x-amz-version-id"))
            .toList();
    String held = ids.get(1);
    put("/pruned/key?legal-hold&versionId=" + held, "<LegalHold><Status>ON</Status></LegalHold>");
    String objects =
        ids.stream()
            .map(id -> "<Object><Key>key</Key><VersionId>" + id + "</VersionId></Object>")
            .collect(Collectors.joining());

    Reply reply = ok(send(ADMIN, "POST", "/pruned?delete", "<Delete>" + objects + "</Delete>"));

    assertThat(texts("VersionId", reply)).isEqualTo(ids);
    assertThat(reply.text())
        .containsOnlyOnce("<Error>")
        .contains(held + "</VersionId><Code>AccessDenied");
    assertThat(texts("VersionId", get("/pruned?versions"))).containsExactly(held);
    assertThat(get("/pruned/key").text()).isEqualTo("v1");
  }

  /** The values are stored inline, as a blob, and in parts. */
  @ParameterizedTest
  @ValueSource(ints = {10, 400_000, 5_600_000})
  @Tag("system")
  void aSha256ChecksumIsVerifiedBesideThePayloadHash(int length) {
    String target = "/plain/sha256-" + length;
    String value = "x".repeat(length);
    byte[] digest = Digests.sha256().digest(value.getBytes(StandardCharsets.US_ASCII));
    String checksum = Base64.getEncoder().encodeToString(digest);
    String header = "x-amz-checksum-sha256: " + checksum;
    assertError("BadDigest", send(ADMIN.sign(Mode.HASHED, "PUT", target, value + "?", header)));
    assertThat(ok(send(ADMIN.sign(Mode.HASHED, "PUT", target, value, header))).headers())
        .containsEntry("x-amz-checksum-sha256", checksum);
  }

  @ParameterizedTest
  @CsvSource({
    "HASHED, XAmzContentSHA256Mismatch",
    "SIGNED_TRAILER, SignatureDoesNotMatch",
    "UNSIGNED_TRAILER, BadDigest"
  })
  @Tag("system")
  void anObjectAboveTheValueLimitIsStoredOnlyAfterItsVerification(Mode mode, String code) {
    String target = "/plain/large-" + mode;
    String value = "1234567".repeat(800_000) + "!";
    Signed put = ADMIN.sign(mode, "PUT", target, value, "x-amz-meta-by: Ada");
    assertError(code, send(new Signed(put.head(), put.body().replace('!', '?'))));
    assertError("NoSuchKey", get(target));
    Reply stored = ok(send(put));
    assertThat(stored.header("etag")).contains(etagOf(value));
    // The condition fails before the body is verified.
    Signed ifAbsent = ADMIN.sign(Mode.HASHED, "PUT", target, value, "if-none-match: *");
    assertError(
        "PreconditionFailed", send(new Signed(ifAbsent.head(), ifAbsent.body().replace('!', '?'))));
    put(target + "-copy", "", SOURCE + target);
    Reply copy = ok(get(target + "-copy", "x-amz-checksum-mode: ENABLED"));
    assertThat(etagOf(copy.latin1())).isEqualTo(etagOf(value));
    assertThat(copy.headers())
        .containsEntry("etag", etagOf(value))
        .containsEntry("x-amz-meta-by", "Ada");
    assertThat(copy.header("x-amz-checksum-crc32c"))
        .isEqualTo(stored.header("x-amz-checksum-crc32c"));
    assertThat(send(ADMIN, "HEAD", target + "?partNumber=1", "").header("content-length"))
        .contains("5600001");
    assertThat(texts("UploadId", ok(get("/plain?uploads")))).isEmpty();
    node.eventually(() -> assertThat(node.budgets.uploads().used()).isZero());
  }

  @Test
  void malformedArgumentsCauseNoServerError() {
    put("/plain/fuzz", "value");
    List<String> pieces =
        List.of(
            "%",
            "%FF",
            "%00",
            "/",
            "plain/",
            "?versionId=",
            "=",
            "&",
            "-",
            ",",
            "\"",
            "0",
            "1",
            "9".repeat(20),
            "bytes=",
            "<",
            "null",
            "A".repeat(1100));
    Random random = new Random(58);
    for (int run = 0; run < 25; run++) {
      String text =
          random
              .ints(1 + random.nextInt(4), 0, pieces.size())
              .mapToObj(pieces::get)
              .collect(Collectors.joining());
      List<Reply> replies = new ArrayList<>();
      for (String query :
          List.of(
              "?continuation-token",
              "?max-buckets",
              "plain?prefix",
              "plain?marker",
              "plain?delimiter",
              "plain?max-keys",
              "plain?list-type=2&continuation-token",
              "plain?versions&key-marker=fuzz&version-id-marker",
              "plain/fuzz?versionId")) {
        replies.add(get("/" + query + "=" + PercentEncoding.encode(text)));
      }
      for (String header : List.of("Range: ", "If-Match: ", "If-Modified-Since: ")) {
        replies.add(get("/plain/fuzz", header + text));
      }
      for (String header : List.of(SOURCE, "x-amz-tagging: ", "Content-Type: ")) {
        replies.add(send(ADMIN, "PUT", "/plain/fuzz", "value", header + text));
      }
      replies.add(send(ADMIN, "PUT", "/plain/fuzz?tagging", TAGGING.replace("k", text)));
      replies.add(
          send(
              ADMIN,
              "POST",
              "/plain?delete",
              "<Delete><Object><Key>" + text + "</Key></Object></Delete>"));
      assertThat(replies).as(text).allMatch(reply -> reply.status() < 500);
    }
  }

  @Test
  void optionsThatPromiseNothingAreIgnored() {
    put(
        "/plain/lenient?trace=1",
        "v",
        "x-amz-acl: bucket-owner-full-control",
        "x-amz-storage-class: REDUCED_REDUNDANCY",
        "x-amz-request-payer: requester");
    assertThat(get("/plain/lenient?1767225600").text()).isEqualTo("v");
    assertThat(texts("Key", get("/plain?list-type=2&metadata=true&prefix=lenient")))
        .containsExactly("lenient");
    assertError("NotImplemented", send(ADMIN, "PUT", "/plain/lenient?partNumber=1", "part"));
  }

  @Test
  void aPartAboveTheValueLimitIsOnePartAndCountsOnlyOnceVerified() {
    String large = "0123456789".repeat(1_100_000) + "!";
    put("/plain/segment-source", large);
    String upload =
        "/plain/segmented?uploadId="
            + texts("UploadId", ok(send(ADMIN, "POST", "/plain/segmented?uploads", ""))).get(0);
    assertThat(put(upload + "&partNumber=1", large).header("etag")).contains(etagOf(large));
    Signed again = ADMIN.sign(Mode.HASHED, "PUT", upload + "&partNumber=1", large);
    assertError(
        "XAmzContentSHA256Mismatch",
        send(new Signed(again.head(), again.body().replace('0', '?'))));
    put(
        upload + "&partNumber=2",
        "",
        SOURCE + "plain/segment-source",
        "x-amz-copy-source-range: bytes=1-10485760");
    String copied = large.substring(1, 10_485_761);
    assertThat(texts("Size", get(upload))).containsExactly("11000001", "10485760");

    String part = "<Part><PartNumber>%s</PartNumber><ETag>%s</ETag></Part>";
    ok(
        send(
            ADMIN,
            "POST",
            upload,
            "<CompleteMultipartUpload>"
                + part.formatted(1, etagOf(large))
                + part.formatted(2, etagOf(copied))
                + "</CompleteMultipartUpload>"));

    assertThat(etagOf(get("/plain/segmented").text())).isEqualTo(etagOf(large + copied));
    Reply second = get("/plain/segmented?partNumber=2");
    assertThat(etagOf(second.text())).isEqualTo(etagOf(copied));
    assertThat(second.header("x-amz-mp-parts-count")).contains("2");
  }

  @Test
  void aPlusSignInTheSourceOfACopyIsASpace() {
    put("/plain/1%202%2B3", "v");
    put("/plain/sum", "", SOURCE + "plain/1+2%2B3");
    assertThat(get("/plain/sum").text()).isEqualTo("v");
  }

  /** Opens a stream on the S3 port. */
  private static Wire listen(SdkSigner key, String target) {
    Wire wire = new Wire(node.s3Address());
    wire.send(key.sign(Mode.HASHED, "GET", target, "").bytes());
    assertThat(wire.readHead().status()).isEqualTo(200);
    return wire;
  }

  private static Wire follow(String target) {
    Wire wire = node.connect();
    wire.head("GET", "/mon/data" + target, BEARER);
    assertThat(wire.readHead().status()).isEqualTo(200);
    return wire;
  }

  /** Reads until a number of lines have a field, and returns these lines. */
  private static List<JsonNode> linesWith(String pointer, int count, Wire wire) throws IOException {
    List<JsonNode> found = new ArrayList<>();
    for (int chunks = 0; found.size() < count; chunks++) {
      assertThat(chunks).as("chunks until %s", found).isLessThan(30);
      for (String line : new String(wire.readChunk(), StandardCharsets.UTF_8).lines().toList()) {
        found.add(new ObjectMapper().readTree(line));
      }
      found.removeIf(line -> line.at(pointer).isMissingNode());
    }
    return found;
  }

  @Test
  void aListenerGetsTheLaterChangesThatItSelectedUntilItsKeyIsRevoked() throws IOException {
    put("/heard", "");
    put("/heard/in/earlier.txt", "");
    try (Wire wire =
        listen(
            key("listener", "read=heard"),
            "/heard?events=s3:ObjectRemoved:Delete&events=s3:ObjectCreated:*&prefix=in/&suffix=.txt")) {
      put("/heard/out/a.txt", "");
      put("/heard/in/a.jpg", "");
      put("/heard/in/a%20b.txt", "value");
      ok(send(ADMIN, "DELETE", "/heard/in/a%20b.txt", ""));
      List<JsonNode> lines = linesWith("/Records/0", 2, wire);
      assertThat(lines)
          .map(it -> it.findValue("eventName").asText() + " " + it.findValue("key").asText())
          .containsExactly("s3:ObjectCreated:Put in/a b.txt", "s3:ObjectRemoved:Delete in/a b.txt");
      assertThat(lines.get(0).findValue("size").asLong()).isEqualTo(5);
      assertThat(lines.get(0).findValue("eTag")).hasToString(etagOf("value"));

      ok(node.send("DELETE", "/mon/tokens/listener", "", BEARER));
      put("/heard/in/secret.txt", "");
      assertThatThrownBy(() -> linesWith("/Records/0", 1, wire))
          .isInstanceOf(UncheckedIOException.class);
    }
  }

  @Test
  void eventsResumeFromACursorAndDoNotDelayCompaction() throws IOException {
    put("/resumed", "");
    String start;
    try (Wire wire = follow("/resumed?events")) {
      start = linesWith("/next", 1, wire).get(0).get("next").asText();
    }
    // More than one page.
    for (int i = 0; i < 8; i++) {
      put("/resumed/a/b%20" + i, "v".repeat(200_000));
    }
    List<JsonNode> all;
    try (Wire wire = follow("/resumed?events&from=" + start)) {
      all = linesWith("/Records/0", 8, wire);
    }
    assertThat(all.get(0).findValue("key").asText()).isEqualTo("a%2Fb+0");
    assertThat(all)
        .map(it -> it.findValue("sequencer").asText())
        .isSorted()
        .doesNotHaveDuplicates();
    try (Wire wire = follow("/resumed?events&from=" + all.get(5).get("next").asText())) {
      assertThat(linesWith("/Records/0", 2, wire)).isEqualTo(all.subList(6, 8));
    }
    RecentScans awaited = Services.of(node.system).scans().recent();
    assertThat(awaited.anyEndsBefore(DomainName.of("resumed"), Scans.END)).isFalse();
    ok(node.send("GET", "/mon/data/resumed?versions", "", BEARER));
    assertThat(awaited.anyEndsBefore(DomainName.of("resumed"), Scans.END)).isTrue();
    assertThat(node.send("GET", "/mon/data/resumed?events&from=0:3:00000001", "", BEARER).text())
        .contains("does not match");
  }

  @Test
  void listeningFailsIfNoEventCanCome() throws IOException {
    assertError("NoSuchBucket", get("/missing?events"));
    assertError("InvalidRequest", get("/plain?events=s3:ObjectAccessed:*"));
    put("/gone", "");
    try (Wire s3 = listen(ADMIN, "/gone?events");
        Wire http = follow("/gone?events")) {
      ok(send(ADMIN, "DELETE", "/gone", ""));
      put("/gone", "");
      assertThat(linesWith("/code", 1, http).get(0).get("code").asText())
          .isEqualTo("no-such-domain");
      assertThatThrownBy(() -> linesWith("/Records/0", 1, s3))
          .isInstanceOf(UncheckedIOException.class);
    }
  }

  @ParameterizedTest
  @CsvSource({"by-s3", "by-native"})
  void destroyingAVersionNeedsPurgeButRemovingAMarkerDoesNot(String bucket) throws IOException {
    String path = "/" + bucket;
    if (bucket.equals("by-s3")) {
      put(path, "");
      put(path + "?versioning", VERSIONING);
    } else {
      ok(node.send("POST", "/mon/data" + path + "?create", "", BEARER));
    }
    SdkSigner writer = key(bucket + "-writer", "write=" + bucket);
    SdkSigner purger = key(bucket + "-purger", "purge=" + bucket + "/k*");
    String old = put(path + "/k", "signed").header("x-amz-version-id").orElseThrow();
    String marker =
        ok(send(writer, "DELETE", path + "/k", "")).header("x-amz-version-id").orElseThrow();

    Reply refused = send(writer, "DELETE", path + "/k?versionId=" + old, "");
    assertError("AccessDenied", refused);
    assertThat(refused.text()).contains("permission purge");
    String target = "<Object><Key>k</Key><VersionId>%s</VersionId></Object>";
    String batch = "<Delete>" + target.formatted(old) + target.formatted(marker) + "</Delete>";
    assertError("AccessDenied", send(writer, "POST", path + "?delete", batch));
    assertThat(get(path + "/k").text()).isEqualTo("signed");

    put(path + "?versioning", VERSIONING.replace("Enabled", "Suspended"));
    ok(send(writer, "PUT", path + "/k", "null version"));
    assertError("AccessDenied", send(writer, "PUT", path + "/k", "scrambled"));
    assertError("AccessDenied", send(writer, "DELETE", path + "/k", ""));
    assertError("AccessDenied", send(writer, "DELETE", path + "/k?versionId=null", ""));
    assertThat(get(path + "/k").text()).isEqualTo("null version");

    assertError("NotImplemented", send(purger, "DELETE", path + "/k?versionid=" + old, ""));
    ok(send(purger, "PUT", path + "/k", "replaced"));
    ok(send(purger, "DELETE", path + "/k?versionId=" + old, ""));
    assertThat(texts("VersionId", get(path + "?versions"))).containsExactly("null");
  }
}
