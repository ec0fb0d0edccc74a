package dev.ringo.http.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import akka.http.javadsl.model.headers.RawRequestURI;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import dev.ringo.http.auth.Access;
import dev.ringo.http.auth.Tokens;
import dev.ringo.http.exchange.Call;
import dev.ringo.http.exchange.Operation;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.exchange.StreamedReply;
import dev.ringo.http.management.BackupRecords;
import dev.ringo.http.management.Monitoring;
import dev.ringo.job.JobStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.slf4j.LoggerFactory;

/** The creation, the limits and the revocation of tokens. */
@Order(4)
final class TokensTest {

  @AutoClose private static RealNode node;
  private static String admin;

  @BeforeAll
  static void start() {
    node = RealNode.with("ringo.http.tokens = on");
    admin = node.firstToken();
  }

  private static Reply send(String secret, String method, String target, String body) {
    return node.send(method, target, body, "Authorization: Bearer " + secret);
  }

  private static Reply asAdmin(String method, String target) {
    return send(admin, method, target, "");
  }

  private static String create(String name, String options) {
    Reply reply = asAdmin("POST", "/mon/tokens/" + name + "?" + options);
    assertThat(reply.status()).as(reply.text()).isEqualTo(201);
    Matcher secret = Pattern.compile("\"token\":\"([^\"]+)\"").matcher(reply.text());
    assertThat(secret.find()).isTrue();
    return secret.group(1);
  }

  /** Answers a GET behind the check of its token, without a connection and its buffers. */
  private static HttpEntity admitted(String secret, String target, Function<Call, Operation> how) {
    HttpRequest request =
        HttpRequest.GET(target)
            .addHeader(RawRequestURI.create(target))
            .addHeader(RawHeader.create("Authorization", "Bearer " + secret));
    Call call = Call.of(request, GatewaySettings.of(node.system.settings().config()).timeouts());
    HttpResponse reply =
        new Access(Tokens.get(node.system))
            .admit(call, how)
            .thenCompose(Operation::execute)
            .toCompletableFuture()
            .join();
    assertThat(reply.status().intValue()).isEqualTo(200);
    return reply.entity();
  }

  private static CompletableFuture<String> textOf(HttpEntity body) {
    return body.toStrict(60_000, node.system)
        .thenApply(all -> all.getData().utf8String())
        .toCompletableFuture();
  }

  @Test
  void theFirstTokenIsAnAdministrators() {
    assertThat(admin).startsWith("admin.");
    assertThat(asAdmin("POST", "/mon/data/made-by-admin?create").status()).isEqualTo(200);
  }

  @Test
  void aCallerLearnsItsNameAndWhatEachPermissionCovers() throws IOException {
    String secret =
        create("introspective", "read=a%2Fb,logs*&purge=shared/app/*&admin=own&expires=1d");
    JsonNode caller = new ObjectMapper().readTree(send(secret, "GET", "/mon/caller", "").text());
    assertThat(caller.fieldNames())
        .toIterable()
        .containsExactly("name", "expires", "granted", "may", "no_access_keys");
    assertThat(caller.get("name").asText()).isEqualTo("introspective");
    assertThat(caller.at("/granted/write")).isEmpty();
    assertThat(caller.at("/may/read")).hasToString("[\"a%2Fb\",\"logs*\",\"own\"]");
    assertThat(caller.at("/may/append")).hasToString("[\"shared/app/*\",\"own\"]");
    assertThat(caller.at("/may/admin")).hasToString("[\"own\"]");
    assertThat(caller.get("no_access_keys").asText()).contains("no master key");
  }

  @Test
  void theBucketOfAKeyPrefixIsListedOnRequestAndWithoutItsSizes() {
    for (String bucket : List.of("divided", "closed")) {
      String token = "Authorization: Bearer " + admin;
      assertThat(node.send("PUT", "/mon/s3/" + bucket, "", token, "Ringo-Command: s3").status())
          .isEqualTo(200);
    }
    assertThat(asAdmin("POST", "/mon/retention/divided?quota=1000000").status()).isEqualTo(200);
    node.eventually(
        () ->
            assertThat(asAdmin("GET", "/mon/data?size&name=divided").text())
                .contains("\"size\"", "quota"));
    String secret = create("tenant", "read=divided/app/*");
    assertThat(send(secret, "GET", "/mon/data?size", "").text()).doesNotContain("divided");
    assertThat(send(secret, "GET", "/mon/data?size&ends&confirmed&usable", "").text())
        .contains("\"divided\"")
        .doesNotContain("closed", "size", "entries", "stored", "quota", "next", "requests");
  }

  @Test
  void theListHasNoSecret() {
    String secret = create("listed", "append=a%2A,b*&expires=90d&requests=5");
    node.eventually(
        () ->
            assertThat(asAdmin("GET", "/mon/tokens").text())
                .contains("{\"name\":\"listed\",\"append\":[\"a%2A\",\"b*\"],\"created\":\"20")
                .contains("\"requests\":5}"));
    assertThat(asAdmin("GET", "/mon/tokens").text())
        .doesNotContain(secret.substring(secret.indexOf('.') + 1))
        .doesNotContain("hash");
  }

  @Test
  void aNameIsTakenUntilItsTokenIsRevoked() {
    String first = create("once", "read=a");
    Reply second = asAdmin("POST", "/mon/tokens/once?read=a");
    assertThat(second.status()).isEqualTo(409);
    assertThat(second.text()).contains("token-exists");
    assertThat(asAdmin("DELETE", "/mon/tokens/once").status()).isEqualTo(200);
    assertThat(asAdmin("DELETE", "/mon/tokens/once").status()).isEqualTo(404);
    String other = create("once", "read=a");
    node.eventually(
        () -> assertThat(send(first, "GET", "/mon/ring/health", "").status()).isEqualTo(401));
    assertThat(send(other, "GET", "/mon/ring/health", "").status()).isEqualTo(200);
  }

  /** A key may be erased later, and the log would keep it. */
  @Test
  @ResourceLock("ringo.audit")
  void theAuditLogNamesDomainsButNoKeys() {
    Logger audit = (Logger) LoggerFactory.getLogger("ringo.audit");
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    audit.addAppender(log);
    audit.setLevel(Level.INFO);
    asAdmin("POST", "/mon/data/audited/key?restore=6B0294DE00000001");
    asAdmin("DELETE", "http://test/mon/data/audited/key");
    asAdmin("POST", "/mon/retention/audited?hold=a&release=b&keep=1d");
    audit.setLevel(null);
    audit.detachAppender(log);
    assertThat(log.list)
        .extracting(line -> line.getFormattedMessage().replaceFirst(": \\d+$", ""))
        .contains(
            "admin POST /mon/data/audited/...?restore",
            "admin DELETE /mon/data/audited/...",
            "admin POST /mon/retention/audited?hold=...&release=...&keep=1d");
  }

  @Test
  void anInvalidTokenIsNotCreated() {
    for (String wrong :
        new String[] {
          "x?read",
          "x?read=a**",
          "x?read=a&expires=1",
          "x?read=a&bytes=0",
          "x?read=a&expire=90d",
          "x?read=a&read=b",
          "x,y?read=a",
          "x%20y?read=a"
        }) {
      Reply reply = asAdmin("POST", "/mon/tokens/" + wrong);
      assertThat(reply.status()).as(wrong).isEqualTo(400);
      assertThat(reply.text()).as(wrong).contains("bad-parameter");
    }
  }

  @Test
  void theListOfDomainsHasThoseThatMayBeRead() {
    for (String name : new String[] {"shown-1", "shown-2", "hidden"}) {
      assertThat(asAdmin("POST", "/mon/data/" + name + "?create").status()).isEqualTo(200);
    }
    String reader = create("reader", "read=shown*&append=hidden");
    node.eventually(
        () ->
            assertThat(send(reader, "GET", "/mon/data", "").text())
                .contains("shown-1", "shown-2", "\"domains\":2}")
                .doesNotContain("hidden"));
    assertThat(asAdmin("GET", "/mon/data").text()).doesNotContain("ringo.tokens");
  }

  @Test
  void aLeavingNodeNamesItsChunksOnlyToThoseWhoMayReadAll() {
    FakeRingo leaving = new FakeRingo();
    leaving.leave();
    Monitoring monitoring =
        new Monitoring(
            leaving,
            () -> CompletableFuture.completedFuture(List.of()),
            new BackupRecords(leaving, null, any -> 0),
            null,
            true,
            node.system.settings().config());
    assertThat(textOf(admitted(admin, "/mon/ring/leave", monitoring::of)).join())
        .contains("chunk 0 of a domain");
    String curious = create("curious", "read=other");
    assertThat(textOf(admitted(curious, "/mon/ring/leave", monitoring::of)).join())
        .isEqualTo("{\"leaving\":true,\"replicas\":2,\"waiting_for\":[]}");
  }

  @Test
  void aScrubNamesDamagedValuesOnlyToThoseWhoMayReadThem() {
    Monitoring monitoring =
        new Monitoring(
            new FakeRingo(),
            () -> CompletableFuture.completedFuture(List.of()),
            new BackupRecords(new FakeRingo(), null, any -> 0),
            null,
            true,
            node.system.settings().config());
    assertThat(
            textOf(admitted(create("archivist", "read=archive"), "/mon/ring/scrub", monitoring::of))
                .join())
        .contains("a%20");
    assertThat(
            textOf(admitted(create("stranger", "read=other"), "/mon/ring/scrub", monitoring::of))
                .join())
        .contains("\"unfound\":[]");
  }

  @Test
  void theItemsOfJobsAreNamedOnlyToThoseWhoMayReadAll() {
    FakeRingo failing = new FakeRingo();
    failing.health = List.of(StatusTest.scrubbing(FakeRingo.NODE, JobStatus.State.FAILING, 1));
    Monitoring monitoring =
        new Monitoring(
            failing,
            () -> CompletableFuture.completedFuture(List.of()),
            new BackupRecords(failing, null, any -> 0),
            null,
            true,
            node.system.settings().config());
    String outsider = create("outsider", "read=other");
    for (String path : List.of("/mon/ring/jobs", "/mon/ring/health")) {
      assertThat(textOf(admitted(admin, path, monitoring::of)).join())
          .contains("archive", "denied");
      assertThat(textOf(admitted(outsider, path, monitoring::of)).join())
          .contains("scrub", "failing")
          .doesNotContain("archive", "denied");
    }
  }

  @Test
  void aMirrorListsWhatItMayReadAndReportsOnWhatItAdministers() throws IOException {
    String mirror = create("mirror", "admin=copy&read=original&write=foreign");
    for (String name : List.of("original", "foreign")) {
      assertThat(asAdmin("POST", "/mon/data/" + name + "?create").status()).isEqualTo(200);
    }
    String list = send(mirror, "GET", "/mon/mirror", "").text();
    assertThat(list).contains("original").doesNotContain("foreign");
    String creation = new ObjectMapper().readTree(list).get("creation").asText();
    String settings =
        send(mirror, "GET", "/mon/mirror/original/settings?creation=" + creation, "").text();
    assertThat(send(mirror, "POST", "/mon/mirror/copy/settings?creation=1", settings).status())
        .isEqualTo(200);
    assertThat(send(mirror, "GET", "/mon/data?name=copy", "").text()).contains("\"standby\":true");
    assertThat(send(mirror, "GET", "/mon/data?name=original", "").text()).doesNotContain("standby");
    String monitor = create("monitor", "");
    assertThat(send(monitor, "GET", "/metrics", "").text())
        .contains("ringo_standby_domains 1.0", "ringo_standby_lag_seconds +Inf");

    String own = "{\"path\":\"copy\",\"lag_millis\":900000,\"problem\":\"diverged\"}";
    for (String other : List.of("original", "foreign", "c%6Fpy2")) {
      String reports = "[{\"path\":\"%s\",\"problem\":\"x\"}]".formatted(other);
      assertThat(send(mirror, "POST", "/mon/mirror", reports).status()).as(other).isEqualTo(200);
    }
    assertThat(asAdmin("GET", "/mon/ring/health").text()).contains("\"stopped\":0");
    assertThat(
            send(
                    mirror,
                    "POST",
                    "/mon/mirror",
                    "[{\"path\":\"\"},{\"path\":\"foreign\"}," + own + "]")
                .status())
        .isEqualTo(200);
    node.eventually(
        () ->
            assertThat(send(mirror, "GET", "/mon/ring/health", "").text())
                .contains("\"slowest\":\"copy\"", "\"reason\":\"diverged\""));

    // The token of Prometheus has no permissions, and must still raise the alerts.
    assertThat(send(monitor, "GET", "/metrics", "").text())
        .contains("ringo_standby_stopped_domains 1.0")
        .containsPattern("ringo_standby_lag_seconds 9\\d\\d\\.");
    assertThat(send(monitor, "GET", "/mon/ring/health", "").text())
        .contains("\"lag_seconds\":9", "\"stopped\":1")
        .doesNotContain("\"copy\"", "diverged");
    assertThat(send(mirror, "GET", "/mon/table/ringo.standbys", "").status()).isEqualTo(403);
  }

  @Test
  void theNameOfTheTokensInBackupsIsReserved() {
    for (String target :
        new String[] {
          "/mon/table/ringo.tokens", "/mon/table/ringo%2Etokens/admin", "/mon/data/ringo.tokens"
        }) {
      for (String method : new String[] {"GET", "POST", "PUT", "DELETE"}) {
        assertThat(asAdmin(method, target).status()).as(method + target).isEqualTo(403);
      }
    }
  }

  @Test
  void onlyAnAdministratorOfAllReachesTheTableOfBackups() {
    String table = "/mon/table/ringo.backups";
    String some = create("some", "admin=ringo*");
    assertThat(send(some, "GET", table, "").status()).isEqualTo(403);
    assertThat(send(some, "DELETE", "/mon/table/ringo.roots", "").text())
        .contains("does not have the permission");
    assertThat(asAdmin("GET", table).text()).contains("no-such-table");
    assertThat(asAdmin("POST", table + "?create").text()).contains("partitions");
    assertThat(asAdmin("GET", "/mon/data/ringo.backups").text()).contains("use " + table);
  }

  @Test
  void onlyAnAdministratorOfAllBacksTokensUp() {
    String limited = create("limited", "admin=one");
    assertThat(asAdmin("GET", "/mon/tokens?backup").text())
        .contains("\"limited\"")
        .doesNotContain(limited);
    assertThat(send(limited, "GET", "/mon/tokens?backup", "").status()).isEqualTo(403);
    assertThat(send(limited, "PUT", "/mon/tokens/other", "").status()).isEqualTo(403);
  }

  @Test
  void aRevokedTokenIsRefusedAtOnceAndWorksAgainAfterARestore() throws IOException {
    String secret = create("saved", "read=a");
    String line =
        asAdmin("GET", "/mon/tokens?backup")
            .text()
            .lines()
            .filter(it -> it.contains("\"saved\""))
            .findAny()
            .orElseThrow();
    String json = new String(new ObjectMapper().readTree(line).get("value").binaryValue(), UTF_8);
    assertThat(json).contains("\"rights\":{\"read\":[\"a\"]").doesNotContain(secret.substring(6));
    assertThat(send(admin, "PUT", "/mon/tokens/saved", json).status()).isEqualTo(409);
    assertThat(asAdmin("DELETE", "/mon/tokens/saved").status()).isEqualTo(200);
    assertThat(send(secret, "GET", "/mon/data", "").status()).isEqualTo(401);
    for (String wrong :
        List.of("", "null", "{}", json.replace("=", "!"), json.replace("\"a\"", "null"))) {
      assertThat(send(admin, "PUT", "/mon/tokens/saved", wrong).status()).as(wrong).isEqualTo(400);
    }
    assertThat(send(admin, "PUT", "/mon/tokens/saved", json).status()).isEqualTo(201);
    assertThat(send(secret, "GET", "/mon/data", "").status()).isEqualTo(200);
  }

  @Test
  void repliesWithAndWithoutALengthEndWhenTheirTokenIsRevoked() {
    assertThat(asAdmin("POST", "/mon/data/followed?create").status()).isEqualTo(200);
    String follower = create("follower", "read=followed");
    HttpResponse value =
        StreamedReply.ofLength(Replies.BYTES, 1, Source.single(ByteString.fromString("v")));
    HttpEntity download =
        admitted(follower, "/mon/data/followed/k?single", call -> Operation.reply(value));
    assertThat(download.getContentLengthOption()).hasValue(1);
    assertThat(textOf(download).join()).isEqualTo("v");
    try (Wire wire = node.connect()) {
      wire.head("GET", "/mon/data/followed?follow", "Authorization: Bearer " + follower);
      assertThat(wire.readHead().status()).isEqualTo(200);
      node.eventually(
          () -> assertThat(asAdmin("GET", "/mon/tokens").text()).contains("\"follower\""));
      assertThat(asAdmin("DELETE", "/mon/tokens/follower").status()).isEqualTo(200);
      assertThatThrownBy(
              () -> {
                while (true) {
                  wire.readChunk();
                }
              })
          .isInstanceOf(UncheckedIOException.class);
    }
    node.eventually(
        () -> assertThatThrownBy(textOf(download)::join).hasMessageContaining("no longer valid"));
  }

  @Test
  void aRefusedBodyAndAHeadUseNoBytesOfATokensLimit() {
    assertThat(asAdmin("POST", "/mon/data/light?create").status()).isEqualTo(200);
    String light = create("light", "append=light&read=light&bytes=1000");
    node.eventually(() -> assertThat(asAdmin("GET", "/mon/tokens").text()).contains("\"light\""));
    assertThat(send(admin, "POST", "/mon/data/light/k", "x".repeat(60_000)).status())
        .isEqualTo(200);
    try (Wire wire = node.connect()) {
      wire.head(
          "POST",
          "/mon/data/light/k",
          "Authorization: Bearer " + light,
          "Content-Length: 99000000000");
      assertThat(wire.read().status()).isEqualTo(413);
    }
    assertThat(send(light, "HEAD", "/mon/data/light/k?single", "").status()).isEqualTo(200);
    assertThat(send(light, "POST", "/mon/data/light/k", "x").status()).isEqualTo(200);
  }

  @Test
  void aRateLimitedTokenGetsRetryAfter() {
    assertThat(asAdmin("POST", "/mon/data/heavy?create").status()).isEqualTo(200);
    String heavy = create("heavy", "append=heavy&bytes=1000");
    node.eventually(() -> assertThat(asAdmin("GET", "/mon/tokens").text()).contains("\"heavy\""));
    assertThat(send(heavy, "POST", "/mon/data/heavy/k", "x".repeat(60_000)).status())
        .isEqualTo(200);
    Reply reply = send(heavy, "POST", "/mon/data/heavy/k", "x");
    assertThat(reply.status()).isEqualTo(429);
    assertThat(Integer.parseInt(reply.header("retry-after").orElseThrow())).isBetween(1, 60);
  }

  @Test
  void aReadBeyondTheLimitIsCompletedAndTheNextRequestWaits() {
    assertThat(asAdmin("POST", "/mon/data/long?create").status()).isEqualTo(200);
    assertThat(send(admin, "POST", "/mon/data/long/k", "x".repeat(200_000)).status())
        .isEqualTo(200);
    String slow = create("slow", "read=long&bytes=1000");
    node.eventually(() -> assertThat(asAdmin("GET", "/mon/tokens").text()).contains("\"slow\""));
    assertThat(send(slow, "GET", "/mon/data/long", "").bytes()).hasSizeGreaterThan(200_000);
    assertThat(send(slow, "GET", "/mon/data/long", "").status()).isEqualTo(429);
  }

  @Test
  void anInvalidSettingStopsTheStart(@TempDir Path directory) throws IOException {
    Path withSpaces = directory.resolve("spaces");
    Files.writeString(withSpaces, "a text that no header can carry as a token");
    for (String wrong :
        new String[] {
          "tokens = maybe",
          "admin-token-file = \"" + directory.resolve("none") + "\"",
          "admin-token-file = \"" + withSpaces + "\""
        }) {
      assertThatThrownBy(
              () ->
                  GatewaySettings.of(
                      ConfigFactory.parseString("ringo.http." + wrong)
                          .withFallback(ConfigFactory.load())))
          .hasMessageContaining("ringo.http." + wrong.split(" ", 2)[0]);
    }
  }

  @Test
  void theLastAdministratorStays() {
    create("passing", "admin=*&expires=90d");
    create("partial", "admin=a*");
    assertThat(asAdmin("DELETE", "/mon/tokens/admin").text()).contains("last administrator");
    assertThat(asAdmin("POST", "/mon/tokens/admin?update&read=*").status()).isEqualTo(409);
    assertThat(asAdmin("POST", "/mon/tokens/admin?update&admin=*").status()).isEqualTo(200);
    assertThat(asAdmin("DELETE", "/mon/tokens/passing?trust").status()).isEqualTo(400);
    assertThat(asAdmin("DELETE", "/mon/tokens/passing").status()).isEqualTo(200);
  }

  @Test
  void purgeIsListedApartFromWrite() {
    create("purger", "write=a&purge=b,c/d*");
    assertThat(asAdmin("GET", "/mon/tokens").text())
        .contains("\"write\":[\"a\"],\"purge\":[\"b\",\"c/d*\"]");
  }

  @Test
  void aTransferOutlivesItsTokenButASubscriptionDoesNot() {
    String brief = create("brief", "read=a&expires=4s");
    Source<ByteString, ?> body = Source.single(ByteString.fromString("v"));
    Function<Call, Operation> reply =
        call -> Operation.reply(StreamedReply.chunked(Replies.BYTES, body));
    HttpEntity download = admitted(brief, "/mon/data/a", reply);
    HttpEntity tail = admitted(brief, "/mon/data/a?follow", reply);
    node.eventually(() -> assertThat(send(brief, "GET", "/mon/data", "").status()).isEqualTo(401));
    assertThat(textOf(download).join()).isEqualTo("v");
    assertThatThrownBy(textOf(tail)::join).hasMessageContaining("have expired");
  }
}
