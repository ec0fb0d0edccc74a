package dev.ringo.http.gateway;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The paths of tables, on a real node. */
@ResourceLock(RealNode.SHARED)
final class TableRoutesTest {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int LONGEST = 1024 * 1024;
  private static final String FAR = "2100-01-01T00:00:00.000Z";

  private static RealNode node;

  @BeforeAll
  static void start() {
    node = RealNode.shared();
    assertThat(post("/mon/table/T?create").status()).isEqualTo(201);
  }

  private static Reply post(String target) {
    return node.send("POST", target, "");
  }

  private static Reply get(String target, String... headers) {
    return node.send("GET", target, "", headers);
  }

  private static Reply put(String target, String value, String... headers) {
    return node.send("PUT", target, value, headers);
  }

  private static Reply delete(String target, String... headers) {
    return node.send("DELETE", target, "", headers);
  }

  private static JsonNode json(String text) {
    try {
      return JSON.readTree(text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static long version(Reply reply) {
    assertThat(reply.status()).as(reply.text()).isEqualTo(200);
    long version = json(reply.text()).get("version").longValue();
    assertThat(version).isPositive();
    return version;
  }

  private static String tag(long version) {
    return "\"" + version + "\"";
  }

  /** Checks an error: its code, which never changes, and words of its message. */
  private static void isError(Reply reply, int status, String code, String... words) {
    assertThat(reply.status()).as(reply.text()).isEqualTo(status);
    assertThat(reply.header("content-type")).contains("application/json");
    JsonNode body = json(reply.text());
    assertThat(body.get("code").textValue()).isEqualTo(code);
    String message = body.get("message").textValue();
    assertThat(message).endsWith(".");
    for (String word : words) {
      assertThat(message).contains(word);
    }
  }

  @Test
  void aSinglePartitionCanBeListed() {
    post("/mon/table/halves?create&partitions=2");
    List<String> keys = List.of("d", "a");
    keys.forEach(key -> version(put("/mon/table/halves/" + key, "1")));
    for (int i = 0; i < keys.size(); i++) {
      assertThat(get("/mon/table/halves?partition=" + i).text())
          .contains("\"key\":\"" + keys.get(i) + "\"", "\"end\":true,\"entries\":1}");
    }
    isError(get("/mon/table/halves?partition=2"), 400, "invalid", "0 to 1");
    isError(get("/mon/table/halves?partition=x"), 400, "bad-parameter", "partition");
  }

  @Test
  void aListOfVersionsHasDigestsInPlaceOfValues() {
    post("/mon/table/digests?create");
    long version = version(put("/mon/table/digests/a", "abc"));
    assertThat(get("/mon/table/digests?versions").text().lines())
        .containsExactly(
            "{\"key\":\"a\",\"path\":\"a\",\"version\":%d,\"size\":3,\"sha256\":\"%s\"}"
                .formatted(
                    version, "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"),
            "{\"end\":true,\"entries\":1}");
  }

  private static Reply batch(String table, String lines, String... headers) {
    String[] all = Arrays.copyOf(headers, headers.length + 1);
    all[headers.length] = "Content-Type: application/x-ndjson";
    return node.send("POST", "/mon/table/" + table + "?batch", lines, all);
  }

  @Test
  void aBatchSetsEachKeyInTheOrderOfItsRows() {
    post("/mon/table/rows?create&partitions=2");
    StringBuilder rows = new StringBuilder();
    for (int i = 0; i < 300; i++) {
      rows.append("{\"key\":\"k" + i % 10 + "\",\"text\":\"" + i + "\"}\n");
    }

    List<String> lines = batch("rows", rows.toString()).text().lines().toList();

    assertThat(lines).endsWith("{\"end\":true,\"items\":300,\"stored\":300}");
    for (int i = 290; i < 300; i++) {
      Reply last = get("/mon/table/rows/k" + i % 10);
      assertThat(last.text()).isEqualTo(Integer.toString(i));
      assertThat(last.header("etag")).contains(tag(json(lines.get(i)).get(1).longValue()));
    }
  }

  @Test
  void aConditionalBatchSetsOnlyTheAbsentKeys() {
    batch("T", "{\"key\":\"kept\",\"text\":\"old\"}");
    String rows = "{\"key\":\"kept\",\"text\":\"new\"}\n{\"key\":\"added\",\"text\":\"new\"}";

    Reply reply = batch("T", rows, "If-None-Match: *");

    assertThat(reply.text()).startsWith("[\"exists\",").contains("\n[\"ok\",");
    assertThat(get("/mon/table/T/kept").text()).isEqualTo("old");
    assertThat(get("/mon/table/T/added").text()).isEqualTo("new");
  }

  @Test
  void aLineWithAVersionSetsOnlyAKeyThatHasIt() {
    String row = "{\"key\":\"guarded\",\"text\":\"%s\",\"if_version\":%s}\n";
    List<String> lines =
        batch("T", row.formatted("a", 7) + row.formatted("b", 0) + row.formatted("c", 0))
            .text()
            .lines()
            .toList();
    long version = json(lines.get(1)).get(1).longValue();
    assertThat(lines)
        .startsWith("[\"exists\",0]", "[\"ok\"," + version + "]", "[\"exists\"," + version + "]");

    batch("T", row.formatted("d", version) + row.formatted("e", version), "If-None-Match: *");

    for (String bad : List.of("-1", "1.5", "true", "9".repeat(20))) {
      assertThat(batch("T", row.formatted("f", bad)).text()).contains("bad-item", "if_version");
    }
    assertThat(get("/mon/table/T/guarded").text()).isEqualTo("d");
  }

  @Test
  void theItemsAfterAFailedOneAreSkipped() {
    String row = "{\"key\":\"skipped\",\"text\":\"1\"}\n";
    String described = row.replace("}", ",\"metadata\":{\"type\":\"a/b\"}}");

    Reply reply = batch("T", described + row + row.replace("skipped", "skipped-too"));

    assertThat(reply.status()).isEqualTo(400);
    assertThat(reply.text().lines().limit(3).map(line -> json(line).get(1).textValue()))
        .containsExactly("bad-item", "skipped", "skipped");
  }

  @Test
  void aBatchRefusesWhatATableCannotDo() {
    String row = "{\"key\":\"refused\",\"text\":\"1\"}\n";
    Reply described = batch("T", row.replace("}", ",\"metadata\":{\"type\":\"a/b\"}}") + row);
    assertThat(described.status()).isEqualTo(400);
    assertThat(described.text()).contains("bad-item", "\"items\":2,\"stored\":0");
    assertThat(batch("T", row.replace("1", "x".repeat(LONGEST + 1))).status()).isEqualTo(413);
    isError(batch("T", row, "If-Match: \"1\""), 400, "bad-condition");
    assertThat(get("/mon/table/T/refused").status()).isEqualTo(404);
    assertThat(batch("misspelt", row).text()).startsWith("[\"error\",\"no-such-table\"");
  }

  /** Checks a refusal by the cluster, whose messages are not sentences. */
  private static void isInvalid(Reply reply, String words) {
    assertThat(reply.status()).isEqualTo(400);
    assertThat(reply.text()).startsWith("{\"code\":\"invalid\"").contains(words);
  }

  private static Optional<String> deadlineOf(String key) {
    Reply found = get("/mon/table/" + key);
    assertThat(found.status()).as(found.text()).isEqualTo(200);
    return found.header("ringo-deadline");
  }

  /** Checks the time that a key has left, with five minutes of tolerance for a slow machine. */
  private static void livesFor(String key, int hours) {
    assertThat(Instant.parse(deadlineOf(key).orElseThrow()))
        .isCloseTo(Instant.now().plus(Duration.ofHours(hours)), within(5, ChronoUnit.MINUTES));
  }

  @Test
  void everyFormOfAnEntryHasItsDeadline() {
    String table = "/mon/table/deadlines";
    post(table + "?create&partitions=1");
    Reply set = put(table + "/k?deadline=2100-01-01T01:00:00%2B01:00", "v");
    String tag = tag(version(set));
    String field = "\"deadline\":\"" + FAR + "\"";

    assertThat(set.header("ringo-terms")).contains("applied");
    assertThat(deadlineOf("deadlines/k")).contains(FAR);
    assertThat(get(table + "/k", "If-None-Match: " + tag).header("ringo-deadline")).contains(FAR);
    assertThat(get(table + "/k", "Accept: application/json").text()).contains(field);
    assertThat(get(table).text()).contains(field);
    assertThat(get(table + "?versions").text()).contains(field);
    assertThat(getAll("deadlines", "[\"k\"]").text()).contains(field);
  }

  @Test
  void aPutReplacesTheDeadlineUnlessItKeepsIt() {
    long first = version(put("/mon/table/T/lease?ttl=3600", "1", "If-None-Match: *"));
    livesFor("T/lease", 1);
    Optional<String> deadline = deadlineOf("T/lease");
    Reply taken = put("/mon/table/T/lease?ttl=1", "2", "If-None-Match: *");
    isError(taken, 412, "version-conflict");
    assertThat(taken.header("ringo-terms")).contains("applied");

    version(put("/mon/table/T/lease?ttl=keep", "3", "If-Match: " + tag(first)));
    assertThat(deadlineOf("T/lease")).isEqualTo(deadline);
    assertThat(put("/mon/table/T/lease", "4").header("ringo-terms")).isEmpty();
    assertThat(deadlineOf("T/lease")).isEmpty();
  }

  @Test
  void anExtensionChangesOnlyTheDeadline() {
    String key = "/mon/table/T/extended";
    Reply absent = post(key + "?extend&ttl=5");
    isError(absent, 412, "version-conflict");
    assertThat(json(absent.text()).get("version").longValue()).isZero();
    String first = "If-Match: " + tag(version(put(key + "?ttl=3600", "v")));

    Reply extended = node.send("POST", key + "?extend&ttl=7200", "", first);
    assertThat(extended.header("etag")).contains(tag(version(extended)));
    livesFor("T/extended", 2);
    isError(node.send("POST", key + "?extend&ttl=1", "", first), 412, "version-conflict");
    version(post(key + "?extend&ttl=none"));
    assertThat(deadlineOf("T/extended")).isEmpty();
    assertThat(get(key).text()).isEqualTo("v");
  }

  @Test
  void anIncrementReturnsTheSumAndKeepsTheDeadline() {
    String key = "/mon/table/T/counter";
    Reply first = post(key + "?increment=12&ttl=3600");
    assertThat(first.text()).isEqualTo("{\"version\":" + version(first) + ",\"value\":12}");
    assertThat(post(key + "?increment=-20").text()).endsWith("\"value\":-8}");
    livesFor("T/counter", 1);

    isInvalid(post(key + "?increment=" + Long.MIN_VALUE), "64 bits");
    isError(node.send("POST", key + "?increment=1", "", "If-Match: \"1\""), 400, "bad-condition");
    isError(
        node.send("POST", key + "?increment=1", "", "Idempotency-Key: a"),
        400,
        "bad-idempotency-key");
    assertThat(get(key).text()).isEqualTo("-8");
    version(put(key, "text"));
    isInvalid(post(key + "?increment=1"), "decimal");
  }

  @Test
  void badOrConflictingParametersChangeNothing() {
    String key = "/mon/table/T/untouched";
    String tag = tag(version(put(key, "1")));
    for (String query :
        List.of(
            "ttl",
            "ttl=0",
            "ttl=-1",
            "ttl=5s",
            "ttl=NaN",
            "ttl=1e99",
            "ttl=3155760001",
            "deadline=5",
            "deadline=2300-01-01T00:00:00Z",
            "ttl=1&deadline=" + FAR,
            "increment=1",
            "extend&ttl=1")) {
      isError(put(key + "?" + query, "2"), 400, "bad-parameter");
    }
    for (String query :
        List.of(
            "increment",
            "increment=1.5",
            "increment=9223372036854775808",
            "increment=1&increment=2",
            "increment=1&extend&ttl=1",
            "increment=1&ttl=0",
            "extend",
            "extend&ttl=keep",
            "ttl=1")) {
      isError(post(key + "?" + query), 400, "bad-parameter");
    }
    isError(delete(key + "?ttl=1"), 400, "bad-parameter");
    isError(get(key + "?ttl=1"), 400, "bad-parameter");
    assertThat(get(key).header("etag")).contains(tag);
  }

  @Test
  void anItemsTimeToLiveOverridesThatOfItsBatch() {
    String rows =
        """
        {"key":"b1","text":"v","deadline":null}
        {"key":"b2","text":"v","ttl":7200.5}
        {"key":"b3","text":"v","ttl":"none"}
        {"key":"b4","text":"v","deadline":"%s"}
        {"key":"b5","text":"v","ttl":0}
        """
            .formatted(FAR);
    String type = "Content-Type: application/x-ndjson";

    Reply reply = node.send("POST", "/mon/table/T?batch&ttl=3600", rows, type);

    assertThat(reply.text()).contains("bad-item", "ttl must be", "\"stored\":4");
    assertThat(reply.header("ringo-terms")).contains("applied");
    livesFor("T/b1", 1);
    livesFor("T/b2", 2);
    assertThat(deadlineOf("T/b3")).isEmpty();
    assertThat(deadlineOf("T/b4")).contains(FAR);
    post("/mon/data/ignores-ttl?create");
    assertThat(node.send("POST", "/mon/data/ignores-ttl?batch", rows, type).text())
        .contains("\"stored\":5");
  }

  @Test
  void aTablesDefaultAppliesToLaterPutsThatGiveNoTime() {
    assertThat(post("/mon/table/hourly?create&partitions=1&ttl=3600").status()).isEqualTo(201);
    version(put("/mon/table/hourly/a", "v"));
    version(put("/mon/table/hourly/b?ttl=none", "v"));
    assertThat(get("/mon/ttl/hourly").text()).isEqualTo("{\"ttl\":3600}");
    assertThat(get("/mon/data?name=hourly").text()).contains("\"ttl\":3600");

    assertThat(post("/mon/ttl/hourly?ttl=7200").text()).isEqualTo("{\"ttl\":7200}");
    version(post("/mon/table/hourly/c?increment=1"));
    assertThat(post("/mon/ttl/hourly?ttl=none").text()).isEqualTo("{\"ttl\":null}");
    version(put("/mon/table/hourly/d", "v"));

    livesFor("hourly/a", 1);
    assertThat(deadlineOf("hourly/b")).isEmpty();
    livesFor("hourly/c", 2);
    assertThat(deadlineOf("hourly/d")).isEmpty();
    assertThat(get("/mon/data?name=hourly").text()).doesNotContain("ttl");
  }

  @Test
  void aDefaultNeedsWholeSecondsAndAnOrdinaryTable() {
    for (String query : List.of("ttl=0.5", "ttl=0", "ttl=keep", "ttl=1&ttl=2", "deadline=" + FAR)) {
      isError(post("/mon/ttl/T?" + query), 400, "bad-parameter");
      isError(post("/mon/table/never?create&" + query), 400, "bad-parameter");
    }
    isError(post("/mon/ttl/T"), 400, "bad-parameter", "required");
    isError(get("/mon/ttl/never"), 404, "no-such-table");
    isError(post("/mon/ttl/never?ttl=1"), 404, "no-such-table");
    post("/mon/data/timeless?create");
    isError(get("/mon/ttl/timeless"), 409, "is-a-domain");
    isError(post("/mon/ttl/timeless?ttl=1"), 409, "is-a-domain");
    isError(post("/mon/ttl/ringo.backups?ttl=1"), 403, "forbidden");
    isInvalid(post("/mon/table/ringo.backups?create&ttl=1"), "system table");
    assertThat(post("/mon/retention/T?keep=1d").status()).isEqualTo(409);
  }

  private static Reply getAll(String table, String keys) {
    return node.send("POST", "/mon/table/" + table + "?get", keys);
  }

  @Test
  void manyKeysAreReturnedInTheOrderAsked() {
    post("/mon/table/many?create");
    List<String> keys = IntStream.range(0, 100).mapToObj(i -> "\"k" + (100 - i) + "\"").toList();
    batch(
        "many",
        keys.stream().map(key -> "{\"key\":" + key + ",\"text\":\"v\"}\n").collect(joining()));
    version(put("/mon/table/many/%FF", "v"));
    String odd = "{\"key\":\"?\",\"other\":[{}],\"path\":\"%FF\"}";

    List<String> lines =
        getAll("many", "[\"absent\"," + String.join(",", keys) + ",\"k7\"," + odd + "]")
            .text()
            .lines()
            .toList();

    assertThat(lines.subList(0, 100).stream().map(line -> json(line).get("key").toString()))
        .containsExactlyElementsOf(keys);
    assertThat(lines.get(100)).contains("\"path\":\"%FF\"", "\"value\":\"dg==\"");
    assertThat(lines).endsWith("{\"end\":true,\"entries\":101}");
    assertThat(getAll("many", "[]").text()).isEqualTo("{\"end\":true,\"entries\":0}\n");
    assertThat(get("/metrics").text()).contains("route=\"/mon/table/<table>?get\"");
    node.eventually(() -> assertThat(node.budgets.replies().used()).isZero());
  }

  @Test
  void aBadListOfKeysIsRefused() {
    for (String body :
        List.of(
            "",
            "{}",
            "[\"a\"",
            "[1]",
            "[null]",
            "[[\"a\"]]",
            "[\"\"]",
            "[{}]",
            "[{\"key\":",
            "[][]",
            "[{\"path\":\"%\"}]")) {
      isError(getAll("T", body), 400, "bad-item");
    }
    assertThat(getAll("T", "[" + "\"a\",".repeat(9_999) + "\"a\"]").status()).isEqualTo(200);
    isError(getAll("T", "[" + "\"a\",".repeat(10_000) + "\"a\"]"), 400, "bad-item", "10000");
    isError(getAll("T", " ".repeat(LONGEST + 1)), 413, "value-too-large");
    isError(getAll("misspelt", "[\"a\"]"), 404, "no-such-table");
    isError(post("/mon/table/never?get&create"), 400, "bad-parameter");
    isError(post("/mon/table/T?get&batch"), 400, "bad-parameter");
  }

  @Test
  void namesAreFreeAfterADeletion() {
    for (String path : List.of("/mon/table/deleted", "/mon/data/deleted")) {
      for (int i = 0; i < 3; i++) {
        assertThat(post(path + "?create").status()).isIn(200, 201);
        assertThat(node.send(path.contains("data") ? "POST" : "PUT", path + "/k", "v").status())
            .isIn(200, 201);
        assertThat(delete(path).text()).isEqualTo("{\"deleted\":\"deleted\"}");
        Reply gone = get(path + "/k");
        assertThat(gone.status() == 404 || gone.header("ringo-result").isPresent()).isTrue();
        assertThat(delete(path).status()).isEqualTo(404);
      }
    }
    assertThat(delete("/mon/data/T").status()).isEqualTo(409);
    assertThat(get("/mon/table/T?size").status()).isEqualTo(200);
  }

  @Test
  void aCreateReturnsTheTableOptions() {
    Reply made = post("/mon/table/made?create&partitions=2&nrepl=1");
    assertThat(made.status()).isEqualTo(201);
    assertThat(made.text()).isEqualTo("{\"table\":\"made\",\"partitions\":2,\"replicas\":2}");
    assertThat(post("/mon/table/three?create&replicas=3").text()).endsWith("\"replicas\":3}");
    assertThat(made.header("content-type")).contains("application/json");
    Reply everywhere = post("/mon/table/everywhere?create&replicas=all");
    assertThat(everywhere.text())
        .isEqualTo("{\"table\":\"everywhere\",\"partitions\":3,\"replicas\":\"all\"}");
    Reply again = post("/mon/table/made?create&partitions=9");
    isError(again, 409, "table-exists");
    assertThat(json(again.text()).get("partitions").intValue()).isEqualTo(2);
  }

  @Test
  void wrongParametersOfACreateAreRefused() {
    isError(post("/mon/table/new"), 400, "bad-parameter", "create is missing", "PUT");
    isError(post("/mon/table/new?create&partitions=0"), 400, "bad-parameter", "1 to 1024");
    isError(post("/mon/table/new?create&nrepl=100"), 400, "bad-parameter", "0 to 99");
    isError(post("/mon/table/new?create&replicas=some"), 400, "bad-parameter", "'all'");
    isError(post("/mon/table/new?create&replicas=all&nrepl=1"), 400, "bad-parameter", "nrepl");
    isError(get("/mon/table/new/k"), 404, "no-such-table");
  }

  @Test
  void theLastValueIsFoundWithItsVersion() {
    long first = version(put("/mon/table/T/a", "1"));
    Reply second = put("/mon/table/T/a", "zwei");
    assertThat(version(second)).isGreaterThan(first);
    assertThat(second.header("etag")).contains(tag(version(second)));
    Reply found = get("/mon/table/T/a");
    assertThat(found.status()).isEqualTo(200);
    assertThat(found.text()).isEqualTo("zwei");
    assertThat(found.header("etag")).isEqualTo(second.header("etag"));
    assertThat(found.header("content-type")).contains("application/octet-stream");
    assertThat(found.header("content-length")).contains("4");
    assertThat(found.header("cache-control")).contains("no-cache");
    node.eventually(() -> assertThat(get("/mon/table/T/a?read=any").text()).isEqualTo("zwei"));
    Reply head = node.send("HEAD", "/mon/table/T/a", "");
    assertThat(head.status()).isEqualTo(200);
    assertThat(head.header("content-length")).contains("4");
    assertThat(head.header("etag")).isEqualTo(second.header("etag"));
  }

  @Test
  void jsonHasTheVersionAndTheValueInBase64() {
    long version = version(put("/mon/table/T/json", "testvalue"));
    Reply found = get("/mon/table/T/json", "Accept: application/json");
    assertThat(found.text())
        .isEqualTo("{\"version\":" + version + ",\"size\":9,\"value\":\"dGVzdHZhbHVl\"}");
    assertThat(found.header("content-type")).contains("application/json");
    String tag = found.header("etag").orElseThrow();
    assertThat(tag).isNotEqualTo(tag(version));
    assertThat(
            get("/mon/table/T/json", "Accept: application/json", "If-None-Match: " + tag).status())
        .isEqualTo(304);
    assertThat(version(put("/mon/table/T/json", "next", "If-Match: " + tag)))
        .isGreaterThan(version);
  }

  @Test
  void aMatchingETagReturnsNotModified() {
    long version = version(put("/mon/table/T/cached", "1"));
    Reply same = get("/mon/table/T/cached", "If-None-Match: \"3\", " + tag(version));
    assertThat(same.status()).isEqualTo(304);
    assertThat(same.header("etag")).contains(tag(version));
    version(put("/mon/table/T/cached", "2"));
    assertThat(get("/mon/table/T/cached", "If-None-Match: " + tag(version)).text()).isEqualTo("2");
  }

  @Test
  void aConditionalWriteRequiresAMatchingVersion() {
    long first = version(put("/mon/table/T/c", "1", "If-None-Match: *"));
    Reply taken = put("/mon/table/T/c", "2", "If-None-Match: *");
    isError(taken, 412, "version-conflict", "version " + first);
    assertThat(taken.header("etag")).contains(tag(first));
    assertThat(taken.header("ringo-result")).contains("not-stored");
    assertThat(json(taken.text()).get("version").longValue()).isEqualTo(first);
    long second = version(put("/mon/table/T/c", "3", "If-Match: " + tag(first)));
    isError(put("/mon/table/T/c", "4", "If-Match: " + tag(first)), 412, "version-conflict");
    isError(delete("/mon/table/T/c", "If-Match: " + tag(first)), 412, "version-conflict");
    assertThat(get("/mon/table/T/c").text()).isEqualTo("3");
    version(delete("/mon/table/T/c", "If-Match: " + tag(second)));
    Reply gone = put("/mon/table/T/c", "5", "If-Match: " + tag(second));
    isError(gone, 412, "version-conflict", "has no value");
    assertThat(gone.header("etag")).isEmpty();
    assertThat(json(gone.text()).get("version").longValue()).isZero();
  }

  @Test
  void aConditionThatIsNotUnderstoodWritesNothing() {
    long version = version(put("/mon/table/T/careful", "1"));
    List<String> wrong =
        List.of(
            "If-Match: " + version,
            "If-Match: *",
            "If-Match: W/" + tag(version),
            "If-Match: \"0\"",
            "If-Match: \"abc\"",
            "If-Match: " + tag(version) + ", \"7\"",
            "If-Match:",
            "If-Match: " + tag(version) + "\r\nIf-Match: \"7\"",
            "If-Match: " + tag(version) + "\r\nIf-None-Match: *",
            "If-None-Match: " + tag(version));
    for (String header : wrong) {
      isError(put("/mon/table/T/careful", "2", header), 400, "bad-condition", "If-Match");
      isError(delete("/mon/table/T/careful", header), 400, "bad-condition", "If-Match");
    }
    isError(delete("/mon/table/T/careful", "If-None-Match: *"), 400, "bad-condition");
    assertThat(get("/mon/table/T/careful").text()).isEqualTo("1");
  }

  @Test
  void aMissingResourceIsDistinguished() {
    isError(get("/mon/table/T/none"), 404, "no-such-key");
    isError(get("/mon/table/none/k"), 404, "no-such-table", "?create");
    isError(get("/mon/table/none"), 404, "no-such-table");
    isError(get("/mon/table/none?size"), 404, "no-such-table");
    Reply lost = put("/mon/table/none/k", "v");
    isError(lost, 404, "no-such-table");
    assertThat(lost.header("ringo-result")).contains("not-stored");
    version(put("/mon/table/T/gone", "v"));
    version(delete("/mon/table/T/gone"));
    isError(get("/mon/table/T/gone"), 404, "no-such-key");
    version(delete("/mon/table/T/gone"));
  }

  @Test
  void domainsAndTablesAreNotInterchangeable() {
    assertThat(post("/mon/data/plain?create").text()).startsWith("[\"ok\"");
    isError(get("/mon/table/plain/k"), 409, "is-a-domain", "/mon/data/");
    isError(put("/mon/table/plain/k", "v"), 409, "is-a-domain");
    isError(get("/mon/table/plain"), 409, "is-a-domain");
    isError(post("/mon/table/plain?create"), 409, "is-a-domain");
    List<Reply> asDomain =
        List.of(
            get("/mon/data/T/k"),
            get("/mon/data/T/k?single"),
            get("/mon/data/T"),
            node.send("POST", "/mon/data/T/k", "v"),
            post("/mon/data/T?create"));
    for (Reply reply : asDomain) {
      assertThat(reply.status()).isEqualTo(409);
      assertThat(reply.text()).startsWith("{\"code\":\"is-a-table\"").contains("/mon/table/");
    }
  }

  @Test
  void aKeyIsBytes() {
    String path = "/mon/table/T/a%2Fb%20%FF%00";
    version(put(path, "odd"));
    assertThat(get(path).text()).isEqualTo("odd");
    isError(put("/mon/table/T/", "v"), 400, "bad-key", "1 to 4096");
    isError(put("/mon/table/T/a/b", "v"), 400, "bad-key", "%2F");
    isError(put("/mon/table/T/" + "k".repeat(4097), "v"), 400, "bad-key");
    assertThat(put("/mon/table/T/%zz", "v").status()).isEqualTo(400);
    assertThat(get("/mon/table/%zz/k").status()).isEqualTo(400);
    isError(get("/mon/table/" + "t".repeat(1025)), 400, "domain-too-long");
  }

  @Test
  void theLongestValueComesBackAndALongerOneIsRefused() {
    String longest = "x".repeat(LONGEST);
    version(put("/mon/table/T/long", longest));
    assertThat(get("/mon/table/T/long").text()).isEqualTo(longest);
    assertThat(
            json(get("/mon/table/T/long", "Accept: application/json").text())
                .get("size")
                .intValue())
        .isEqualTo(LONGEST);
    Reply longer = put("/mon/table/T/long", longest + "x");
    isError(longer, 413, "value-too-large", Integer.toString(LONGEST));
    assertThat(longer.header("ringo-result")).contains("not-stored");
    assertThat(get("/mon/table/T/long").text()).isEqualTo(longest);
    version(delete("/mon/table/T/long"));
    assertThat(node.budgets.uploads().used()).isZero();
  }

  @Test
  void aBatchWithoutItemsNeedsItsTableOrDomain() {
    String type = "Content-Type: application/x-ndjson";
    post("/mon/table/idle?create");
    assertThat(batch("idle", "").text()).isEqualTo("{\"end\":true,\"items\":0,\"stored\":0}\n");
    isError(batch("misspelt", ""), 404, "no-such-table");
    for (String query : List.of("?batch", "?batch&summary")) {
      Reply missing = node.send("POST", "/mon/data/misspelt" + query, "", type);
      assertThat(missing.status()).isEqualTo(404);
      assertThat(missing.text()).contains("no-such-domain");
      assertThat(node.send("POST", "/mon/data/idle" + query, "", type).text())
          .contains("is-a-table");
    }
  }

  @Test
  void allEntriesComeWithAnEnd() {
    post("/mon/table/list?create");
    assertThat(get("/mon/table/list").text()).isEqualTo("{\"end\":true,\"entries\":0}\n");
    Set<String> expected = new TreeSet<>();
    for (int i = 0; i < 40; i++) {
      long version = version(put("/mon/table/list/k%2F" + i, "v"));
      expected.add(
          "{\"key\":\"k/%d\",\"path\":\"k%%2F%d\",\"version\":%d,\"size\":1,\"value\":\"dg==\",\"listed\":true}"
              .formatted(i, i, version));
    }
    Reply all = get("/mon/table/list");
    assertThat(all.header("content-type")).contains("application/x-ndjson");
    List<String> lines = all.text().lines().toList();
    assertThat(lines.get(40)).isEqualTo("{\"end\":true,\"entries\":40}");
    assertThat(lines.subList(0, 40)).containsExactlyInAnyOrderElementsOf(expected);
    List<String> keys = get("/mon/table/list?keys").text().lines().toList();
    assertThat(keys).hasSize(41).contains("{\"key\":\"k/7\",\"path\":\"k%2F7\"}");
    assertThat(keys.subList(0, 40)).isSorted();
    assertThat(get("/mon/table/list?keys&prefix=k%2F3&after=k%2F38&limit=2").text())
        .isEqualTo("{\"key\":\"k/39\",\"path\":\"k%2F39\"}\n{\"end\":true,\"keys\":1}\n");
    assertThat(keys.get(40)).isEqualTo("{\"end\":true,\"keys\":40}");
    assertThat(get("/mon/table/list?size").text()).isEqualTo("{\"size\":40}");
    assertThat(node.send("HEAD", "/mon/table/list", "").status()).isEqualTo(200);
  }

  @Test
  void aPageOfAnotherSiteWritesNothing() {
    String[] foreign = {"Origin: http://evil.example"};
    for (String method : List.of("PUT", "DELETE")) {
      Reply reply = node.send(method, "/mon/table/T/site", "v", foreign);
      assertThat(reply.status()).isEqualTo(403);
      assertThat(reply.text()).contains("cross-site");
    }
    assertThat(node.send("POST", "/mon/table/site?create", "", foreign).status()).isEqualTo(403);
    isError(get("/mon/table/T/site"), 404, "no-such-key");
  }

  @Test
  void aTableIsMarkedInTheListOfDomains() {
    post("/mon/table/marked?create&partitions=2&replicas=all");
    assertThat(get("/mon/data").text().lines())
        .anySatisfy(
            line ->
                assertThat(line)
                    .contains("\"domain\":\"marked\"")
                    .contains("\"replicas\":\"all\"")
                    .endsWith("\"chunks\":2,\"table\":true}"));
  }

  @Test
  void otherMethodsAreRefused() {
    isError(node.send("PATCH", "/mon/table/T/k", ""), 405, "method-not-allowed", "PUT");
    isError(post("/mon/table/T/k"), 400, "bad-parameter", "increment", "PUT");
    isError(put("/mon/table/T", "v"), 405, "method-not-allowed", "POST");
  }

  @Test
  void aShortTimeoutIsAccepted() {
    isError(get("/mon/table/T/k?timeout=0"), 400, "bad-parameter", "timeout");
    assertThat(put("/mon/table/T/timed", "v", "X: y").bytes())
        .startsWith("{\"version\":".getBytes(StandardCharsets.UTF_8));
  }
}
