package dev.ringo.http.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.stream.javadsl.Source;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.jr.ob.JSON;
import dev.ringo.model.Failure;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.Value;
import dev.ringo.model.ValuesResult;
import dev.ringo.storage.blob.BlobFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Values as JSON, and the headers that tell caches about the first value of a key. */
final class JsonGetsTest {

  private static final String TARGET = "/mon/data/D/K";
  private static final String JSON = "Accept: application/json";
  private static final String TAG = "\"" + FakeRingo.ENTRY + "\"";
  private static final ObjectMapper MAPPER = new ObjectMapper();

  @TempDir private static Path directory;

  @AutoClose private static RunningGateway gateway;

  @BeforeAll
  static void start() throws IOException {
    gateway =
        RunningGateway.with(
            """
            ringo.store.on-disk = on
            ringo.value { max = 3000000, inline-max = 100000 }
            """);
    gateway.ringo.files = new BlobFiles(directory);
    gateway.ringo.files.clearIncoming();
  }

  @BeforeEach
  void reset() {
    gateway.ringo.reset();
    gateway.post("/mon/data/D?create", "");
  }

  private static Reply getJson(String target) {
    return gateway.on(wire -> wire.request("GET", target, JSON));
  }

  private static Reply get(String target, String... headers) {
    return gateway.on(wire -> wire.request("GET", target, headers));
  }

  @Test
  void allValuesAreLines() {
    for (int i = 0; i < 5; i++) {
      gateway.post(TARGET, "v" + i);
    }
    Reply reply = getJson(TARGET);
    assertThat(reply.header("content-type")).contains("application/x-ndjson");
    List<String> lines = reply.text().lines().toList();
    assertThat(lines).hasSize(6);
    assertThat(lines.get(0))
        .isEqualTo(
            "{\"id\":\""
                + FakeRingo.ENTRY
                + "\",\"time\":"
                + FakeRingo.ENTRY.seconds()
                + ",\"size\":2,\"value\":\"djA=\"}");
    assertThat(lines.get(5)).isEqualTo("{\"end\":true,\"values\":5}");
    gateway.awaitBudgetsReleased();
  }

  @Test
  void aFirstValueIsAnObject() {
    gateway.post(TARGET, "first");
    gateway.post(TARGET, "second");
    Reply reply = getJson(TARGET + "?single");
    assertThat(reply.header("content-type")).contains("application/json");
    assertThat(reply.text()).endsWith("\"size\":5,\"value\":\"Zmlyc3Q=\"}");
    assertThat(reply.header("etag")).contains("\"" + FakeRingo.ENTRY + "-json\"");
    gateway.awaitBudgetsReleased();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 100_000, 100_001, 1_000_000, 3_000_000})
  void valuesOfAnyLengthAreIntact(int length) throws Exception {
    byte[] value = new byte[length];
    new Random(length).nextBytes(value);
    gateway.on(wire -> wire.post(TARGET, value));
    for (String target : List.of(TARGET, TARGET + "?single")) {
      JsonNode first = MAPPER.readTree(getJson(target).text().lines().findFirst().orElseThrow());
      assertThat(first.get("size").asInt()).isEqualTo(length);
      assertThat(Base64.getDecoder().decode(first.get("value").asText())).isEqualTo(value);
    }
    gateway.awaitBudgetsReleased();
  }

  @Test
  void aValueThatIsTruncatedAbortsTheReply() {
    gateway.on(wire -> wire.post(TARGET, new byte[1_000_000]));
    gateway.ringo.streamed = Optional.of(Source.failed(new IOException("on purpose")));
    for (String target : List.of(TARGET, TARGET + "?single")) {
      assertThatThrownBy(() -> getJson(target)).isInstanceOf(RuntimeException.class);
    }
    gateway.awaitBudgetsReleased();
  }

  @Test
  void aFailureInTheMiddleIsTheLastLine() {
    for (int i = 0; i < 5; i++) {
      gateway.post(TARGET, "v" + i);
    }
    gateway.ringo.nextAnswer =
        Optional.of(
            FakeRingo.done(new ValuesResult.Failed<>(new Failure(Reason.TIMEOUT, "too slow"))));
    assertThat(getJson(TARGET).text())
        .endsWith("}\n{\"end\":false,\"code\":\"timeout\",\"message\":\"too slow\"}\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "?single"})
  void aMissingResourceIsNotFound(String query) {
    Reply noKey = getJson(TARGET + query);
    assertThat(noKey.status()).isEqualTo(404);
    assertThat(noKey.text()).startsWith("{\"code\":\"no-such-key\"");
    assertThat(noKey.header("ringo-result")).contains("no-such-key");
    Reply noDomain = getJson("/mon/data/none/K" + query);
    assertThat(noDomain.status()).isEqualTo(404);
    assertThat(noDomain.text()).startsWith("{\"code\":\"no-such-domain\"");
  }

  @Test
  void aFirstValueIsCacheableWithRevalidation() {
    gateway.post(TARGET, "first");
    for (Reply reply :
        List.of(
            get(TARGET + "?single"),
            getJson(TARGET + "?single"),
            get(TARGET + "?single", "Range: bytes=1-2"))) {
      assertThat(reply.header("cache-control")).contains("no-cache");
      assertThat(reply.header("vary")).contains("Accept");
      assertThat(reply.header("last-modified")).isPresent();
    }
    assertThat(get(TARGET + "?single").header("etag")).contains(TAG);
    assertThat(get(TARGET).header("cache-control")).isEmpty();
    assertThat(get("/mon/data/D/none?single").header("cache-control")).isEmpty();
    assertThat(get(TARGET + "?single", "Range: bytes=99-").header("cache-control")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "TAG, 304",
    "W/TAG, 304",
    "'\"1\", TAG', 304",
    "*, 304",
    "'\"1\"', 200",
    "TAG-json, 200"
  })
  void aMatchingETagReturnsNotModified(String known, int status) {
    gateway.post(TARGET, "first");
    String header = "If-None-Match: " + known.replace("TAG", TAG);
    Reply reply = get(TARGET + "?single", header, "Range: bytes=0-1");
    assertThat(reply.status()).isEqualTo(status == 200 ? 206 : 304);
    assertThat(reply.header("etag")).contains(TAG);
    if (status == 304) {
      assertThat(reply.text()).isEmpty();
      assertThat(reply.header("cache-control")).isPresent();
    }
    String json = header.replace(TAG, TAG.replaceAll("\"$", "-json\""));
    assertThat(get(TARGET + "?single", json, JSON).status()).isEqualTo(status);
  }

  @Test
  void valuesThatMayBeIncompleteSaySo() {
    List<Value> values = List.of(new Value(FakeRingo.ENTRY, new byte[] {'v'}));
    Optional<Failure> reason = Optional.of(new Failure(Failure.Reason.INCOMPLETE, "node 7"));
    CompletionStage<ValuesResult<Value>> incomplete =
        CompletableFuture.completedFuture(
            new ValuesResult.Found<>(values, Optional.empty(), reason));
    gateway.ringo.getAnswer = Optional.of(incomplete);
    assertThat(get(TARGET).text()).isEqualTo("1 ok v");
    assertThat(get(TARGET).header("ringo-incomplete")).contains("node 7");
    assertThat(getJson(TARGET).text()).endsWith("\"values\":1,\"incomplete\":\"node 7\"}\n");

    // The second page reveals it, after the headers were sent.
    gateway.ringo.getAnswer =
        Optional.of(
            CompletableFuture.completedFuture(
                new ValuesResult.Found<>(values, Optional.of(() -> incomplete))));
    assertThat(get(TARGET).text()).isEqualTo("1 ok v1 ok v0 error ");
    assertThat(getJson(TARGET).text()).endsWith("\"values\":2,\"incomplete\":\"node 7\"}\n");
  }
}
