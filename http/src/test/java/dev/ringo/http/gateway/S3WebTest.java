package dev.ringo.http.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ringo.embedded.Services;
import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.http.exchange.Permission;
import dev.ringo.http.s3.api.RouteSamples;
import dev.ringo.http.s3.signing.SdkSigner;
import dev.ringo.http.s3.signing.SdkSigner.Mode;
import dev.ringo.http.s3.signing.SdkSigner.Signed;
import dev.ringo.metadata.host.MetadataLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What web applications need from the S3 port, and the rights of each of its operations. */
@Tag("system")
final class S3WebTest {

  private static final SdkSigner ADMIN = new SdkSigner("admin-token-file", "s".repeat(32));
  private static final String BEARER = "Authorization: Bearer " + ADMIN.secret();
  private static final String BRIDGE = "Ringo-Command: s3";
  private static final String VERSIONING = RollbackTest.versioning("Enabled");
  private static final String ORIGIN = "Origin: https://app.example.com";
  private static final String POLICY =
      "{'Statement':{'Effect':'Allow','Principal':'*','Action':'s3:GetObject','Resource':'arn:aws:s3:::web/open/*'}}"
          .replace('\'', '"');

  @TempDir private static Path directory;
  private static RealNode node;

  @BeforeAll
  static void start() throws IOException {
    node =
        RealNode.with(
            """
            include "ringo-disk.conf"
            ringo.journal.directory = "%s"
            ringo.compaction.delay-when-full = 500 ms
            ringo.http.s3.encrypted-disks = on
            ringo.value { max = 5 MiB, lifecycle-day = 1 s }
            ringo.http { s3.port = 0, tokens = on, admin-token-file = "%s" }
            """
                .formatted(
                    Files.createDirectory(directory.resolve("data")),
                    Files.writeString(directory.resolve("token"), ADMIN.secret())));
    node.eventually(
        () -> assertThat(unsigned("GET", "/minio/health/cluster", "").status()).isEqualTo(200));
    node.eventually(() -> admin("PUT", "/web", ""));
    admin("PUT", "/web?policy", POLICY);
    admin("PUT", "/web/open/k", "public", "x-amz-acl: public-read");
    admin("PUT", "/web/closed", "private");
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

  private static Reply admin(String method, String target, String body, String... headers) {
    Reply reply = send(ADMIN.sign(Mode.HASHED, method, target, body, headers));
    assertThat(reply.status()).as(reply::text).isBetween(200, 299);
    return reply;
  }

  private static Reply unsigned(String method, String target, String body, String... headers) {
    String more = Stream.of(headers).map(it -> it + "\r\n").collect(Collectors.joining());
    return send(
        new Signed(
            "%s %s HTTP/1.1\r\nHost: localhost\r\nContent-Length: %s\r\n%s\r\n"
                .formatted(method, target, body.length(), more),
            body));
  }

  @Test
  void encryptedDisksStandForAes256AndNothingElse() {
    String header = "x-amz-server-side-encryption";
    String aes = header + ": AES256";
    String rule =
        "<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>AES256</SSEAlgorithm>"
            + "</ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>";
    admin("PUT", "/vault", "");
    assertThat(
            List.of(
                admin("PUT", "/vault/k", "v", aes),
                admin("PUT", "/vault/copy", "", aes, "x-amz-copy-source: vault/k"),
                admin("POST", "/vault/parts?uploads", "", aes),
                admin("HEAD", "/vault/k", "")))
        .allSatisfy(reply -> assertThat(reply.header(header)).contains("AES256"));
    admin("PUT", "/vault?encryption", rule);
    admin("DELETE", "/vault?encryption", "");
    assertThat(admin("GET", "/vault?encryption", "").text()).contains(">AES256<");

    assertThat(
            List.of(
                ADMIN.sign(Mode.HASHED, "PUT", "/vault/k", "new", header + ": aws:kms"),
                ADMIN.sign(
                    Mode.HASHED, "PUT", "/vault/k", "new", header + "-customer-algorithm: AES256"),
                ADMIN.sign(
                    Mode.HASHED, "PUT", "/vault?encryption", rule.replace("AES256", "aws:kms"))))
        .allSatisfy(request -> assertThat(send(request).status()).isEqualTo(501));
    assertThat(admin("GET", "/vault/k", "").text()).isEqualTo("v");
  }

  @Test
  void onlyAnAdministratorGetsTheHeadersOfObjectsInAListing() {
    String heads = "x-amz-ringo-heads: true";
    admin("PUT", "/listed", "");
    admin(
        "PUT",
        "/listed?policy",
        POLICY.replace("GetObject", "ListBucket").replace("web/open/*", "listed"));
    admin("PUT", "/listed/k", "v", "x-amz-meta-note: secret", "x-amz-tagging: a=secret");

    assertThat(admin("GET", "/listed?list-type=2", "", heads).text())
        .contains("<x-amz-meta-note>secret<", "<UserTags>a=secret<");
    assertThat(
            List.of(
                admin("GET", "/listed?list-type=2", ""),
                unsigned("GET", "/listed?list-type=2", "", heads)))
        .allSatisfy(it -> assertThat(it.text()).contains("<Key>k<").doesNotContain("secret"));
  }

  private static JsonNode token(String name, String query, String... headers) throws IOException {
    return new ObjectMapper()
        .readTree(
            node.send(
                    "POST",
                    "/mon/tokens/" + name + "?" + query,
                    "",
                    Stream.concat(Stream.of(BEARER), Stream.of(headers)).toArray(String[]::new))
                .text());
  }

  private static String signV2(String text) throws GeneralSecurityException {
    Mac mac = Mac.getInstance("HmacSHA1");
    mac.init(new SecretKeySpec(ADMIN.secret().getBytes(UTF_8), "HmacSHA1"));
    return Base64.getEncoder().encodeToString(mac.doFinal(text.getBytes(UTF_8)));
  }

  @Test
  void everyOperationNeedsItsPermissionOnBothPorts() throws IOException {
    Map<Permission, String> others =
        Map.of(
            Permission.READ,
            "write=web",
            Permission.APPEND,
            "read=web",
            Permission.WRITE,
            "read=web&append=web",
            Permission.PURGE,
            "read=web&write=web",
            Permission.ADMIN,
            "read=web&purge=web");
    for (Permission needed : Permission.values()) {
      JsonNode token = token("lacks-" + needed, others.get(needed) + "&admin=other");
      SdkSigner key = new SdkSigner("lacks-" + needed, token.get("secret_access_key").asText());
      for (RouteSamples.Sample it : RouteSamples.needing(needed)) {
        String target = it.target("web", "closed");
        assertThat(unsigned(it.method(), target, "", it.headers()).status())
            .as("%s", it)
            .isEqualTo(403);
        assertThat(send(key.sign(Mode.HASHED, it.method(), target, "", it.headers())).status())
            .as("%s", it)
            .isEqualTo(403);
        if (!it.method().equals("HEAD")) {
          assertThat(
                  node.send(
                          it.method(),
                          "/mon/s3" + target,
                          "",
                          it.headers(
                              BRIDGE, "Authorization: Bearer " + token.get("token").asText()))
                      .status())
              .as("%s", it)
              .isEqualTo(403);
        }
        assertThat(unsigned(it.method(), it.target("web", "open/k"), "", it.headers()).status())
            .as("%s", it)
            .isEqualTo(Set.of("GET /B/K", "HEAD /B/K").contains(it.line()) ? 200 : 403);
      }
    }
  }

  @Test
  void aKeyPrefixOpensOnlyItsObjectsAndTheirListings() throws Exception {
    Set<String> listings =
        Set.of(
            "GET /B",
            "GET /B?list-type=2",
            "GET /B?versions",
            "GET /B?uploads",
            "GET /B?rollback",
            "POST /B?rollback");
    for (Permission granted : Permission.values()) {
      String name = "prefix-" + granted;
      String source = granted == Permission.READ ? "," : "&read=";
      JsonNode token =
          token(name, granted.word() + "=absent/in/*,other/out/*" + source + "web/open/*");
      SdkSigner key = new SdkSigner(name, token.get("secret_access_key").asText());
      for (Permission needed : Permission.values()) {
        for (RouteSamples.Sample it : RouteSamples.needing(needed)) {
          for (String object : List.of("in/k", "out/k")) {
            String target =
                it.target("absent", object)
                    + (it.line().contains("?") ? "&" : "?")
                    + "prefix="
                    + (it.line().contains("/K") ? "in/" : object);
            boolean isCovered =
                it.line().equals("POST /B?delete")
                    || (object.startsWith("in/")
                        && (it.line().contains("/K") || listings.contains(it.line())));
            assertThat(send(key.sign(Mode.HASHED, it.method(), target, "", it.headers())).status())
                .as("%s: %s %s", granted, it, object)
                .isEqualTo(isCovered && granted.includes(needed) ? 404 : 403);
          }
        }
      }
    }
  }

  @Test
  void aFormsFinalKeyMustBeWithinTheKeyPrefix() throws Exception {
    node.send(
        "POST",
        "/mon/tokens/poster?append=web/up/poster/a*,web/up/template/$*",
        "",
        BEARER,
        "Ringo-Secret-Key: " + ADMIN.secret());
    for (String folder : List.of("poster", "template")) {
      String form = form("value", "key=up/" + folder + "/${filename}", "Content-Type=image/png");
      assertThat(post(form.replace("admin-token-file", "poster")).status())
          .isEqualTo(folder.equals("poster") ? 204 : 403);
    }
  }

  @Test
  void neitherAPublicListingNorALinkToOneAllowsListening() throws GeneralSecurityException {
    admin("PUT", "/overheard", "");
    admin(
        "PUT",
        "/overheard?policy",
        POLICY.replace("GetObject", "ListBucket").replace("web/open/*", "overheard"));
    long expires = System.currentTimeMillis() / 1000 + 600;
    String link =
        "/overheard/?AWSAccessKeyId=%s&Expires=%s&Signature=%s"
            .formatted(
                ADMIN.keyId(),
                expires,
                PercentEncoding.encode(signV2("GET\n\n\n" + expires + "\n/overheard/")));
    for (String listing : List.of("/overheard?prefix=", link)) {
      assertThat(unsigned("GET", listing, "").status()).isEqualTo(200);
      try (Wire wire = new Wire(node.s3Address())) {
        wire.head("GET", listing + "&events");
        assertThat(wire.readHead().status()).isEqualTo(403);
      }
    }
    admin("DELETE", "/overheard", "");
  }

  @Test
  void aPolicyOpensOnlyWhatItNamesUntilItIsDeleted() {
    assertThat(unsigned("GET", "/web/open/k", "").text()).isEqualTo("public");
    assertThat(node.send("GET", "/mon/ring/health", "", BEARER).text())
        .containsPattern("\"public_buckets\":[^]]*\"web\"");
    for (String target :
        List.of(
            "/",
            "/missing/open/k",
            "/web?location",
            "/web/open/k?versionId=null",
            "/web/open/k?response-content-type=text/html")) {
      assertThat(unsigned("GET", target, "").status()).as(target).isEqualTo(403);
    }
    assertThat(unsigned("GET", "/web/open/../closed", "").status()).isEqualTo(404);

    admin("PUT", "/brief", "");
    admin("PUT", "/brief?policy", POLICY.replace("web", "brief"));
    assertThat(unsigned("GET", "/brief/open/k", "").status()).isEqualTo(404);
    admin("DELETE", "/brief?policy", "");
    assertThat(unsigned("GET", "/brief/open/k", "").status()).isEqualTo(403);
  }

  @Test
  void anyOriginIsAllowedUntilABucketHasRules() {
    String put = "Access-Control-Request-Method: PUT";
    admin("PUT", "/cors", "");
    assertThat(unsigned("OPTIONS", "/cors/k", "", "Origin: https://other.test", put).status())
        .isEqualTo(200);
    assertThat(
            admin("PUT", "/cors/k", "v", ORIGIN)
                .header("access-control-expose-headers")
                .orElseThrow())
        .contains("ETag");

    admin(
        "PUT",
        "/cors?cors",
        "<CORSConfiguration><CORSRule><AllowedOrigin>https://*.example.com</AllowedOrigin><AllowedMethod>PUT</AllowedMethod></CORSRule></CORSConfiguration>");
    assertThat(
            unsigned("OPTIONS", "/cors/k", "", ORIGIN, put).header("access-control-allow-origin"))
        .contains("https://app.example.com");
    assertThat(unsigned("OPTIONS", "/cors/k", "", ORIGIN + ".test", put).status()).isEqualTo(403);
    assertThat(
            unsigned("OPTIONS", "/cors/k", "", ORIGIN, put, "Access-Control-Request-Headers: x-a")
                .status())
        .isEqualTo(403);
    assertThat(admin("GET", "/cors/k", "", ORIGIN).header("access-control-allow-origin")).isEmpty();
  }

  @Test
  void aUrlWithSignatureV2AllowsOnlyItsOwnRequest() throws Exception {
    String url =
        "/web/v2?AWSAccessKeyId=admin-token-file&Expires=9999999999&Signature="
            + PercentEncoding.encode(signV2("PUT\n\n\n9999999999\n/web/v2"));
    String name =
        new String("attachment; filename=Gr\u00fc\u00dfe.pdf".getBytes(UTF_8), ISO_8859_1);
    assertThat(unsigned("PUT", url, "v", "Content-Disposition: " + name).status()).isEqualTo(200);
    assertThat(admin("GET", "/web/v2", "").header("content-disposition")).contains(name);
    for (String more :
        List.of("&legal-hold", "&retention", "&tagging", "&x-amz-copy-source=web/closed")) {
      assertThat(unsigned("PUT", url + more, "").text()).as(more).contains("SignatureDoesNotMatch");
    }
    assertThat(unsigned("PUT", url.replace("9999999999", "1"), "").text()).contains("has expired");
  }

  @Test
  void aPresignedChecksumIsIgnoredOnlyIfItIsThatOfAnEmptyBody() {
    String url = "/web/js?x-amz-sdk-checksum-algorithm=CRC32&x-amz-checksum-crc32=";
    assertThat(send(ADMIN.sign(Mode.PRESIGNED, "PUT", url + "AAAAAA%3D%3D", "v")).status())
        .isEqualTo(200);
    assertThat(send(ADMIN.sign(Mode.PRESIGNED, "PUT", url + "BAAAAA%3D%3D", "v")).text())
        .contains("BadDigest");
  }

  private static String form(String file, String... fields) throws GeneralSecurityException {
    String policy =
        Base64.getEncoder()
            .encodeToString(
                ("{'expiration':'2999-01-01T00:00:00Z','conditions':[{'bucket':'web'},['starts-with','$key','up/'],"
                        + "['starts-with','$Content-Type','image/'],['content-length-range',2,6000000]]}")
                    .replace('\'', '"')
                    .getBytes(UTF_8));
    String part = "--edge\r\nContent-Disposition: form-data; name=\"%s\"%s\r\n\r\n%s\r\n";
    return Stream.concat(
                Stream.of(fields),
                Stream.of(
                    "AWSAccessKeyId=admin-token-file",
                    "policy=" + policy,
                    "signature=" + signV2(policy)))
            .map(it -> it.split("=", 2))
            .map(it -> part.formatted(it[0], "", it[1]))
            .collect(Collectors.joining())
        + part.formatted("file", "; filename=\"a.png\"", file)
        + part.formatted("submit", "", "Upload")
        + "--edge--\r\n";
  }

  private static Reply post(String form) {
    return unsigned("POST", "/web", form, "Content-Type: multipart/form-data; boundary=edge");
  }

  @Test
  void aFormWithAnUnknownChecksumIsRefused() throws Exception {
    for (String field : List.of("x-amz-checksum-sha512=AAAA", "x-amz-checksum-algorithm=SHA512")) {
      assertThat(post(form("vv", "key=up/summed", "Content-Type=image/png", field)).status())
          .isEqualTo(501);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 600_000, 6_000_000})
  void aFormStoresItsFile(int size) throws Exception {
    String file = "\r\n--edg".repeat(size / 7 + 1).substring(0, size);
    assertThat(
            post(form(file, "key=up/" + size + "/${filename}", "Content-Type=image/png")).status())
        .isEqualTo(204);
    Reply stored = admin("GET", "/web/up/" + size + "/a.png", "");
    assertThat(stored.text().equals(file)).isTrue();
    assertThat(stored.header("content-type")).contains("image/png");
  }

  private static void setQuota(String bucket, String size) {
    assertThat(
            node.send("POST", "/mon/retention/" + bucket + "?quota=" + size, "", BEARER).status())
        .isEqualTo(200);
  }

  private static void awaitNativePut(String bucket, int status) {
    node.eventually(
        () -> {
          Services.of(node.system).quotas().poll().toCompletableFuture().join();
          assertThat(node.send("POST", "/mon/data/" + bucket + "/probe", "", BEARER).status())
              .isEqualTo(status);
        });
  }

  private static String startUpload(String target) {
    return target
        + "?uploadId="
        + admin("POST", target + "?uploads", "")
            .text()
            .replaceAll("(?s).*<UploadId>|</UploadId>.*", "");
  }

  @Test
  void aQuotaRefusesAllNewDataButNoDeletion() throws Exception {
    String completed = startUpload("/web/parts");
    String aborted = startUpload("/web/parts");
    String part = completed + "&partNumber=1";
    String etag = admin("PUT", part, "v").header("etag").orElseThrow();
    String source = "x-amz-copy-source: /web/closed";
    setQuota("web", "1");
    try {
      awaitNativePut("web", 409);
      assertThat(
              List.of(
                  send(ADMIN.sign(Mode.HASHED, "PUT", "/web/more", "v")),
                  send(ADMIN.sign(Mode.HASHED, "PUT", "/web/more", "", source)),
                  send(ADMIN.sign(Mode.HASHED, "POST", "/web/more?uploads", "")),
                  send(ADMIN.sign(Mode.HASHED, "PUT", part, "v")),
                  send(ADMIN.sign(Mode.HASHED, "PUT", part, "", source)),
                  post(form("vv", "key=up/more", "Content-Type=image/png")),
                  node.send("PUT", "/mon/s3/web/more", "v", BEARER, BRIDGE)))
          .map(Reply::text)
          .allMatch(it -> it.contains("<Code>QuotaExceeded<"));
      assertThat(
              List.of(
                  node.send("POST", "/mon/data/web/more", "v".repeat(600_000), BEARER),
                  node.send("POST", "/mon/versions/web/more", "v", BEARER, "If-None-Match: *"),
                  node.send(
                      "POST",
                      "/mon/data/web?batch",
                      "{\"key\":\"more\",\"value\":\"dg==\"}\n",
                      BEARER,
                      "Content-Type: application/x-ndjson")))
          .map(Reply::text)
          .allMatch(it -> it.contains("quota-exceeded"));
      admin(
          "POST",
          completed,
          "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>%s</ETag></Part></CompleteMultipartUpload>"
              .formatted(etag));
      assertThat(admin("GET", "/web/parts", "").text()).isEqualTo("v");
      admin("DELETE", aborted, "");
      admin("DELETE", "/web/parts", "");
    } finally {
      setQuota("web", "off");
    }
    admin("PUT", "/web/more", "v");
  }

  private static JsonNode usageOf(String bucket) {
    try {
      return new ObjectMapper()
          .readTree(node.send("GET", "/mon/data?size&name=" + bucket, "", BEARER).text());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String tagging(String... keys) {
    return Stream.of(keys)
        .map(key -> "<Tag><Key>%s</Key><Value>%s</Value></Tag>".formatted(key, "v".repeat(256)))
        .collect(Collectors.joining("", "<Tagging><TagSet>", "</TagSet></Tagging>"));
  }

  @Test
  void atItsQuotaABucketRecordsOnlyWhatTakesSomethingAway() {
    String hold = "<LegalHold><Status>%s</Status></LegalHold>";
    String retention =
        "<Retention><Mode>GOVERNANCE</Mode><RetainUntilDate>%s-01-01T00:00:00Z</RetainUntilDate></Retention>";
    admin("PUT", "/full", "", "x-amz-bucket-object-lock-enabled: true");
    admin("PUT", "/full/bare", "v");
    String version = admin("PUT", "/full/k", "v").header("x-amz-version-id").orElseThrow();
    admin("PUT", "/full/k?tagging", tagging("a", "b"));
    admin("PUT", "/full/k?legal-hold", hold.formatted("ON"));
    admin("PUT", "/full/k?retention", retention.formatted(2090));
    setQuota("full", "1");
    awaitNativePut("full", 409);
    long entries = usageOf("full").get("entries").asLong();

    assertThat(
            List.of(
                ADMIN.sign(Mode.HASHED, "PUT", "/full/k?tagging", tagging("c")),
                ADMIN.sign(Mode.HASHED, "PUT", "/full/k?retention", retention.formatted(2091)),
                ADMIN.sign(Mode.HASHED, "PUT", "/full/bare?legal-hold", hold.formatted("ON")),
                ADMIN.sign(Mode.HASHED, "DELETE", "/full/old", "", "x-amz-ringo-modified: 1")))
        .allSatisfy(request -> assertThat(send(request).text()).contains("<Code>QuotaExceeded<"));
    for (int repetition = 0; repetition < 2; repetition++) {
      admin("PUT", "/full/k?tagging", tagging("a"));
    }
    for (int repetition = 0; repetition < 2; repetition++) {
      admin("DELETE", "/full/k?tagging", "");
      admin("PUT", "/full/k?legal-hold", hold.formatted("OFF"));
      admin("PUT", "/full/k?retention", "<Retention/>", "x-amz-bypass-governance-retention: true");
      admin("DELETE", "/full/bare", "");
      admin("DELETE", "/full/never", "");
    }
    assertThat(admin("GET", "/full/k?tagging", "").text()).doesNotContain("<Tag>");
    String targets =
        "<Object><Key>k</Key><VersionId>%s</VersionId></Object><Object><Key>none</Key></Object>"
            .formatted(version);
    assertThat(admin("POST", "/full?delete", "<Delete>" + targets.repeat(5) + "</Delete>").text())
        .doesNotContain("<Error>");

    assertThat(admin("GET", "/full?list-type=2", "").text())
        .doesNotContain("<Key>bare<", "<Key>k<");
    assertThat(usageOf("full").get("entries").asLong() - entries)
        .as("two changes of tags, two of the lock, a marker and a removal, unless compacted")
        .isLessThanOrEqualTo(6);
  }

  @Test
  void tagsCountTowardsAQuotaWhichAlsoStopsUploadsThatHaveBegun() {
    admin("PUT", "/tagged", "");
    admin("PUT", "/tagged/k", "v");
    setQuota("tagged", "2kB");
    Signed late = ADMIN.sign(Mode.HASHED, "PUT", "/tagged/late", "v", "Expect: 100-continue");
    try (Wire wire = new Wire(node.s3Address())) {
      wire.send(new Signed(late.head(), "").bytes());
      assertThat(wire.readHead().status()).isEqualTo(100);
      admin("PUT", "/tagged/k?tagging", tagging("abcdefghij".split("", 10)));
      assertThat(usageOf("tagged").get("size").asLong()).isGreaterThan(2_560);
      awaitNativePut("tagged", 409);
      wire.send("v".getBytes(UTF_8));
      assertThat(wire.read().text()).contains("<Code>QuotaExceeded<");
    }
  }

  @Test
  void aLinkedCopyCountsInFullTowardsAQuota() {
    String source = "x-amz-copy-source: copies/k";
    admin("PUT", "/copies", "");
    admin("PUT", "/copies/k", "v".repeat(600_000));
    setQuota("copies", "1MB");

    admin("PUT", "/copies/first", "", source);

    assertThat(usageOf("copies").get("size").asLong()).isBetween(1_200_000L, 1_210_000L);
    awaitNativePut("copies", 409);
    assertThat(send(ADMIN.sign(Mode.HASHED, "PUT", "/copies/second", "", source)).text())
        .contains("<Code>QuotaExceeded<");
  }

  @Test
  void deletingOrErasingLiftsTheRefusalOfAQuota() {
    admin("PUT", "/limited", "");
    node.send("POST", "/mon/data/plain?create", "", BEARER);
    admin("PUT", "/limited/k", "v".repeat(60_000));
    node.send("POST", "/mon/data/plain/k", "v".repeat(60_000), BEARER);
    for (String name : List.of("limited", "plain")) {
      setQuota(name, "50kB");
      awaitNativePut(name, 409);
    }
    String id = "%08X00000001".formatted(Instant.now().getEpochSecond() - 60);
    assertThat(node.send("POST", "/mon/data/plain/old?restore=" + id, "v", BEARER).status())
        .isEqualTo(200);
    admin("DELETE", "/limited/k", "");
    assertThat(node.send("DELETE", "/mon/data/plain/k", "", BEARER).status()).isBetween(200, 202);
    awaitNativePut("limited", 200);
    awaitNativePut("plain", 200);
  }

  @Test
  void usageIsShownToReadersAndOnlyAnAdministratorChangesAQuota() throws IOException {
    admin("PUT", "/metered", "");
    admin("PUT", "/metered/k", "v".repeat(5_000));
    admin("GET", "/metered/k", "");
    setQuota("metered", "1MB");
    String user =
        "Authorization: Bearer "
            + token("metered", "read=metered&write=metered").get("token").asText();
    node.send("GET", "/mon/data/metered/k", "", user);
    node.send("GET", "/mon/data/invented/k", "", BEARER);
    assertThat(node.send("POST", "/mon/retention/metered?quota=off", "", user).status())
        .isEqualTo(403);
    assertThat(node.send("GET", "/mon/data?size", "", user).text())
        .contains("\"quota\":1000000,\"requests\":3");
    node.eventually(
        () ->
            assertThat(node.send("GET", "/metrics", "", user).text())
                .containsPattern("ringo_bucket_stored_bytes\\{bucket=\"metered\"} 5\\d{3}\\.0")
                .contains("ringo_bucket_quota_bytes{bucket=\"metered\"} 1000000.0")
                .contains("ringo_bucket_requests_total{bucket=\"metered\",kind=\"read\"} 2.0")
                .contains("ringo_bucket_requests_total{bucket=\"metered\",kind=\"write\"} 1.0")
                .doesNotContain("bucket=\"web\""));
    node.send("DELETE", "/mon/data/metered", "", BEARER);
    assertThat(node.send("GET", "/metrics", "", BEARER).text())
        .contains("bucket=\"web\"")
        .doesNotContain("metered", "invented");
  }

  @Test
  void aFormThatBreaksItsPolicyOrIsCutOffStoresNothing() throws Exception {
    String key = "key=up/no";
    String type = "Content-Type=image/png";
    assertThat(post(form("v", key, type)).text()).contains("EntityTooSmall");
    assertThat(post(form("v".repeat(6_000_001), key, type)).text()).contains("EntityTooLarge");
    assertThat(post(form("vv", "key=closed", type)).status()).isEqualTo(403);
    assertThat(post(form("vv", key, type + ",text/html")).status()).isEqualTo(403);
    assertThat(post(form("vv", key, type, "x-amz-meta-a=b")).status()).isEqualTo(403);
    assertThat(post(form("vv", key, type, "KEY=closed")).status()).isEqualTo(400);
    String whole = form("v".repeat(100), key, type);
    for (int end = 0; end < whole.lastIndexOf("v\r\n--edge") + 8; end += 5) {
      assertThat(post(whole.substring(0, end)).status()).as("cut at %s", end).isEqualTo(400);
    }
    assertThat(admin("GET", "/web?prefix=up/no", "").text()).doesNotContain("<Key>");
  }

  @Test
  void aMangledFormNeverFailsTheServer() throws Exception {
    String whole = form("value", "key=up/mangled", "Content-Type=image/png");
    Random random = new Random(1);
    for (int i = 0; i < 400; i++) {
      StringBuilder mangled = new StringBuilder(whole);
      random
          .ints(2, 0, whole.length())
          .forEach(at -> mangled.setCharAt(at, "\r\n\";=-\0\377a".charAt(random.nextInt(9))));
      assertThat(post(mangled.toString()).status()).as("%s", mangled).isIn(204, 400, 403);
    }
    node.eventually(() -> assertThat(node.budgets.uploads().used()).isZero());
  }

  @Test
  void anExistingAccessKeyIsKeptButNotStoredInPlainText() throws IOException {
    JsonNode token = token("ada.l@example", "read=web", "Ringo-Secret-Key: minio/secret+1");
    assertThat(
            send(new SdkSigner("ada.l@example", "minio/secret+1")
                    .sign(Mode.HASHED, "GET", "/web/closed", ""))
                .text())
        .isEqualTo("private");
    assertThat(MetadataLog.get(node.system).image().tokens().toString())
        .contains("ada.l")
        .doesNotContain("secret+1");

    String share = "/mon/s3/web/closed?share=1h&endpoint=http://localhost";
    String bearer = "Authorization: Bearer " + token.get("token").asText();
    assertThat(node.send("GET", share, "", bearer).status()).isEqualTo(400);
    String url =
        new ObjectMapper()
            .readTree(node.send("GET", share, "", bearer, BRIDGE).text())
            .get("url")
            .asText();
    assertThat(unsigned("GET", url, "").text()).isEqualTo("private");
  }

  private static JsonNode bridge(String method, String target) throws IOException {
    Reply reply = node.send(method, "/mon/s3" + target, "", BEARER, BRIDGE);
    assertThat(reply.status()).as(reply::text).isEqualTo(200);
    return new ObjectMapper().readTree(reply.text());
  }

  @Test
  void aLinkToTheNullVersionNeverGivesItsSuccessor() throws IOException {
    admin("PUT", "/links", "");
    admin("PUT", "/links/k", "shared");
    String share = "/links/k?versionId=null&share=1h&endpoint=http://localhost";
    String url = bridge("GET", share).get("url").asText();
    assertThat(unsigned("GET", url, "").text()).isEqualTo("shared");

    admin("PUT", "/links/k", "private");
    assertThat(unsigned("GET", url, "").text()).contains("NoSuchVersion");
    assertThat(unsigned("GET", url.replaceFirst("versionId=\\w+", "versionId=null"), "").status())
        .isEqualTo(403);
    assertThat(node.send("GET", "/mon/s3" + share, "", BEARER, BRIDGE, "If-Match: old").status())
        .isEqualTo(412);
    admin("DELETE", "/links/k", "");
    assertThat(node.send("GET", "/mon/s3" + share, "", BEARER, BRIDGE).status()).isEqualTo(404);
  }

  private static void putInParts(String object, String... parts) {
    String created = admin("POST", object + "?uploads", "").text();
    String upload = object + "?uploadId=" + created.replaceAll("(?s).*<UploadId>|</Up.*", "");
    StringBuilder list = new StringBuilder("<CompleteMultipartUpload>");
    for (int number = 1; number <= parts.length; number++) {
      Reply part = admin("PUT", upload + "&partNumber=" + number, parts[number - 1]);
      list.append(
          "<Part><PartNumber>%s</PartNumber><ETag>%s</ETag></Part>"
              .formatted(number, part.header("etag").orElseThrow()));
    }
    admin("POST", upload, list + "</CompleteMultipartUpload>");
  }

  private static boolean isOnDisk(String text) {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (Files.readString(file, ISO_8859_1).contains(text)) {
          return true;
        }
      }
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "versioned"})
  void deletedAndOverwrittenContentIsFoundAndErasedFromTheFiles(String kind) throws IOException {
    String bucket = "/erase-" + kind;
    String key = bucket + "/k";
    admin("PUT", bucket, "");
    if (kind.equals("versioned")) {
      admin("PUT", bucket + "?versioning", VERSIONING);
      admin("PUT", key, "older");
    }
    List<String> secrets = List.of(kind + "-small", kind + "-large", kind + "-part");
    List<Runnable> puts =
        List.of(
            () -> admin("PUT", key, secrets.get(0)),
            () -> admin("PUT", key, secrets.get(1).repeat(30_000)),
            () -> putInParts(key, secrets.get(2)));
    for (Runnable put : puts) {
      put.run();
      admin("HEAD", key, "")
          .header("x-amz-version-id")
          .ifPresent(id -> admin("DELETE", key + "?versionId=" + id, ""));
    }
    admin("PUT", key, "current");
    String versions = admin("GET", bucket + "?versions", "").text();
    node.eventually(() -> assertThat(secrets).allMatch(S3WebTest::isOnDisk));

    JsonNode deleted = bridge("GET", key + "?deleted").get("versions");
    assertThat(deleted).hasSize(3);
    for (JsonNode version : deleted) {
      String erasure = "/mon/versions" + key + "?version=" + version.get("id").asText();
      assertThat(node.send("DELETE", erasure, "", BEARER).status()).isEqualTo(200);
    }
    node.eventually(() -> assertThat(secrets).noneMatch(S3WebTest::isOnDisk));
    assertThat(bridge("GET", key + "?deleted").get("versions")).isEmpty();
    assertThat(admin("GET", bucket + "?versions", "").text()).isEqualTo(versions);
    assertThat(admin("GET", key, "").text()).isEqualTo("current");
  }

  @Test
  void aRollbackRestoresAnObjectOfSeveralPartsOnce() throws IOException {
    String part = "p".repeat(5 << 20);
    admin("PUT", "/undo-parts", "");
    admin("PUT", "/undo-parts?versioning", VERSIONING);
    putInParts("/undo-parts/k", part, "end");
    Reply before = admin("HEAD", "/undo-parts/k", "");
    String rollback = "/undo-parts?rollback&to=" + RollbackTest.endSecond(node);
    admin("PUT", "/undo-parts/k", "accident");

    assertThat(bridge("POST", rollback).findValuesAsText("action")).containsExactly("restore");
    Reply after = admin("GET", "/undo-parts/k", "");
    assertThat(after.text().equals(part + "end")).isTrue();
    assertThat(after.header("etag")).isEqualTo(before.header("etag"));
    assertThat(bridge("POST", rollback).get("keys")).isEmpty();
  }

  @Test
  void aLifecycleRuleIsAnnouncedAndAppliedByItself() {
    admin(
        "PUT",
        "/web?lifecycle",
        "<LifecycleConfiguration><Rule><ID>tmp</ID><Status>Enabled</Status><Prefix>tmp/</Prefix><Expiration><Days>1</Days></Expiration></Rule></LifecycleConfiguration>");
    assertThat(admin("PUT", "/web/tmp/k", "v").header("x-amz-expiration").orElseThrow())
        .endsWith("00:00:00 GMT\", rule-id=\"tmp\"");
    node.eventually(
        () -> assertThat(admin("GET", "/web?prefix=tmp/", "").text()).doesNotContain("<Key>"));
  }
}
