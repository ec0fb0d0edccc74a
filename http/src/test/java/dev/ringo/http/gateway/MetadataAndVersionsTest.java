package dev.ringo.http.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.jr.ob.JSON;
import dev.ringo.format.Frame;
import dev.ringo.format.Metadata;
import dev.ringo.format.file.MetadataCodec;
import dev.ringo.model.ValueLimits;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Metadata and versions over HTTP, on a real node. */
@ResourceLock(RealNode.SHARED)
final class MetadataAndVersionsTest {

  private static final String JSON = "Accept: application/json";
  private static final String SHA256_OF_ABC =
      "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";

  private static final RealNode node = RealNode.shared();

  @BeforeAll
  static void create() {
    node.send("POST", "/mon/data/D?create", "");
  }

  private static Reply post(String key, String value, String... headers) {
    return node.send("POST", "/mon/data/D/" + key, value, headers);
  }

  /** Puts a value, and returns its id. */
  private static String put(String key, String value, String... headers) {
    String reply = post(key, value, headers).text();
    assertThat(reply).startsWith("[\"ok\"");
    return reply.replaceAll(".*\"(\\w+)\"]", "$1");
  }

  private static Reply get(String target, String... headers) {
    return node.send("GET", "/mon/data/D/" + target, "", headers);
  }

  private static String exactly(Metadata metadata) {
    return "Ringo-Metadata: " + MetadataCodec.toBase64(metadata);
  }

  @Test
  void headersComeBackWithTheLatestValueButNotOnTheOriginalPaths() {
    Map<String, String> headers =
        Map.of(
            "content-type", "image/png",
            "content-encoding", "gzip",
            "content-disposition", "attachment; filename=\"a b.png\"",
            "ringo-meta-title", "Gr%C3%B6%C3%9Fe + 100%25%20",
            "ringo-meta-empty", "");
    String[] lines =
        headers.keySet().stream()
            .map(name -> name + ": " + headers.get(name))
            .toArray(String[]::new);
    assertThat(post("png", "bytes", lines).status()).isEqualTo(200);

    assertThat(get("png?latest").headers()).containsAllEntriesOf(headers);
    assertThat(node.send("HEAD", "/mon/data/D/png?latest", "").headers())
        .containsAllEntriesOf(headers)
        .containsEntry("content-length", "5");
    Reply part = get("png?latest", "Range: bytes=1-2");
    assertThat(part.text()).isEqualTo("yt");
    assertThat(part.headers()).containsAllEntriesOf(headers);
    assertThat(get("png?latest", JSON).text()).contains("\"title\":\"Größe + 100% \"");
    assertThat(get("png").text()).isEqualTo("5 ok bytes");
    for (Reply reply : List.of(get("png"), get("png?single"), get("png?latest&raw"))) {
      assertThat(reply.headers())
          .containsEntry("content-type", "application/octet-stream")
          .doesNotContainKeys("content-encoding", "content-disposition", "ringo-meta-title");
    }
  }

  @Test
  void defaultTypesAreNotMetadata() {
    put("plain", "a");
    put("plain", "");
    put("plain", "b", "Content-Type: application/x-www-form-urlencoded");
    put("plain", "c", "Content-Type: application/octet-stream", "Content-Encoding: identity");
    assertThat(get("plain", JSON).text()).contains("\"values\":4").doesNotContain("metadata");

    put("plain", "", "Content-Type: text/csv", "Ringo-Meta-Raw: %E2%82%AC");
    assertThat(get("plain?latest").header("content-type")).contains("text/csv");
  }

  @Test
  void theLargestMetadataFitsWithTheLargestKeyAndValue() {
    String text = "\"".repeat(1024);
    Metadata largest = Metadata.NONE.withType(text).withEncoding(text).withDisposition(text);
    List<String> pairs = new ArrayList<>();
    for (int i = 10; i < 74; i++) {
      largest = largest.withUser("" + i, "\"".repeat(126));
      pairs.add("Ringo-Meta-" + i + "n".repeat(126) + ": ");
    }
    assertThat(MetadataCodec.toFrame(largest)).hasSizeLessThanOrEqualTo(Metadata.MAX_FRAME_BYTES);
    String key = "k".repeat(Frame.MAX_KEY_BYTES);
    put(key, "v", pairs.toArray(String[]::new));
    put(key, "v".repeat(ValueLimits.MAX_INLINE), exactly(largest));
    assertThat(get(key + "?latest").bytes()).hasSize(ValueLimits.MAX_INLINE);
    assertThat(get(key + "?versions").text()).contains(MetadataCodec.toJson(largest));
  }

  @Test
  void invalidMetadataStoresNothing() {
    List<String> headers = new ArrayList<>();
    for (String json :
        List.of(
            "{\"type\":\"a\\r\\nb: c\"}",
            "{\"user\":{\"A\":\"b\"}}",
            "{\"user\":{\"a\":\"\\ud800\"}}",
            "{\"user\":{\"a\":1}}",
            "{\"typo\":\"a\"}",
            "{\"user\":{",
            "")) {
      headers.add("Ringo-Metadata: " + Base64.getEncoder().encodeToString(json.getBytes(UTF_8)));
    }
    for (String value : List.of("x".repeat(8192), "%0D%0A", "100%", "%FF")) {
      headers.add("Ringo-Meta-A: " + value);
    }
    for (String header : headers) {
      assertThat(post("bad", "v", header).text()).as(header).contains("\"bad-metadata\"");
    }
    assertThat(get("bad?latest").status()).isEqualTo(404);
  }

  @Test
  void anIdempotencyKeyCoversTheMetadata() {
    String once = "Idempotency-Key: once";
    String id = put("once", "v", once, "Ringo-Meta-A: 1", "Ringo-Meta-B: 2");
    assertThat(put("once", "v", once, "Ringo-Meta-B: 2", "Ringo-Meta-A: 1")).isEqualTo(id);
    assertThat(post("once", "v", once, "Ringo-Meta-A: 2").status()).isEqualTo(422);
  }

  @Test
  void storedContentCannotRunScript() {
    for (String type : List.of("text/html", "image/svg+xml", "application/pdf;, text/html")) {
      put("page", "<script/>", exactly(Metadata.NONE.withType(type)));
      for (Reply reply : List.of(get("page?latest"), get("page?latest", "If-None-Match: *"))) {
        assertThat(reply.header("content-security-policy").orElseThrow())
            .startsWith("default-src 'none';")
            .endsWith("; sandbox");
        assertThat(reply.header("x-content-type-options")).contains("nosniff");
      }
    }
    assertThat(get("page?latest", "Sec-Fetch-Dest: script").status()).isEqualTo(403);
    put("page", "", "Content-Type: multipart/x-mixed-replace; boundary=b");
    assertThat(get("page?latest").header("content-type")).contains("application/octet-stream");
  }

  @Test
  void conditionsApplyToTheLatestVersion() {
    String old = '"' + put("if", "old") + '"';
    String tag = '"' + put("if", "new") + '"';
    String time = get("if?latest").header("last-modified").orElseThrow();
    String past = "Sat, 01 Jan 2000 00:00:00 GMT";
    Map.of(
            "If-Match: " + old, 412,
            "If-Match: " + old + ", " + tag, 200,
            "If-None-Match: " + tag, 304,
            "If-None-Match: " + old + "\nIf-Modified-Since: " + time, 200,
            "If-Modified-Since: " + time, 304,
            "If-Modified-Since: " + past, 200,
            "If-Unmodified-Since: " + past, 412,
            "If-Unmodified-Since: " + time, 200,
            "Range: bytes=1-\nIf-Range: " + old, 200,
            "Range: bytes=1-\nIf-Range: " + tag, 206)
        .forEach(
            (headers, status) ->
                assertThat(get("if?latest", headers.split("\n", -1)).status())
                    .as(headers)
                    .isEqualTo(status));
  }

  @Test
  void versionsAreListedInPagesAndReadById() {
    String first = put("v", "one");
    String second = put("v", "abc", "Content-Type: text/csv");
    String third = put("v", "three");
    String foreign = put("other", "value");
    String onlySecond =
        """
        {"id":"%s","time":%d,"size":3,"sha256":"%s","metadata":{"type":"text/csv"}}
        {"end":true,"versions":1}
        """
            .formatted(second, Long.parseUnsignedLong(second, 16) >>> 32, SHA256_OF_ABC);

    assertThat(get("v?versions").text()).containsSubsequence(first, second, third, "s\":3}");
    assertThat(get("v?versions&limit=1&after=" + first).text()).isEqualTo(onlySecond);
    assertThat(get("v?versions&version=" + second).text()).isEqualTo(onlySecond);
    assertThat(get("v?versions&after=" + third).text()).isEqualTo(get("none?versions").text());
    assertThat(get("v?versions&after=" + foreign).status()).isEqualTo(400);
    assertThat(get("v?version=" + second).text()).isEqualTo("abc");
    assertThat(get("v?version=" + foreign).status()).isEqualTo(404);
    assertThat(get("v?version=x").status()).isEqualTo(400);
    for (String query : List.of("", "&latest", "&after=" + first)) {
      assertThat(node.send("GET", "/mon/data/none/v?versions" + query, "").status()).isEqualTo(404);
    }
  }

  @Test
  void batchesScansAndRestoresCarryMetadata() {
    String metadata = "\"metadata\":{\"type\":\"text/plain;charset=utf-8\",\"user\":{\"a\":\"ü\"}}";
    String lines =
        "{\"key\":\"a\",\"text\":\"abc\"," + metadata + "}\n{\"key\":\"b\",\"text\":\"\"}";
    node.send("POST", "/mon/data/from?create", "");
    node.send("POST", "/mon/data/to?create", "");
    node.send("POST", "/mon/data/from?batch", lines, "Content-Type: application/json");
    try (Wire wire = node.connect()) {
      byte[] frames = wire.get("/mon/data/from").bytes();
      assertThat(wire.post("/mon/data/to?restore", frames).text()).contains("\"stored\":2");
      assertThat(wire.get("/mon/data/to?versions").text())
          .contains(SHA256_OF_ABC + "\"," + metadata + ",\"next\"")
          .doesNotContain("\"value\"");
    }
    assertThat(node.send("GET", "/mon/data/to", "", JSON).text()).containsOnlyOnce(metadata);
  }
}
