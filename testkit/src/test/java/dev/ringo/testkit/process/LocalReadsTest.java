package dev.ringo.testkit.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.DispatcherSelector;
import akka.stream.javadsl.Sink;
import dev.ringo.client.RingoClient;
import dev.ringo.embedded.Services;
import dev.ringo.format.EntryId;
import dev.ringo.format.file.Erasure;
import dev.ringo.forms.FileDamage;
import dev.ringo.forms.Form;
import dev.ringo.forms.StoredBytes;
import dev.ringo.lookup.ValueSearch.Mode;
import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.metadata.image.ErasureRecord;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.FailedResult;
import dev.ringo.model.GetOptions;
import dev.ringo.model.PutOptions;
import dev.ringo.model.Value;
import dev.ringo.model.ValuesResult;
import dev.ringo.replica.blob.BlobFileReader;
import dev.ringo.ring.DomainName;
import dev.ringo.testkit.PausedLog;
import dev.ringo.testkit.RingoCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Gets and downloads through a node that has all chunks, and what they do where it fails them. */
@Tag("system")
@EnabledOnOs(OS.LINUX)
@Tag(Form.TAG)
final class LocalReadsTest {

  private static final Form FORM = Form.byDefault(Form.COMPRESSED);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final GetOptions GET = GetOptions.within(TIMEOUT);

  /** A time filter makes a get search the cluster. */
  private static final GetOptions IN_CLUSTER = GET.since(Instant.ofEpochSecond(1));

  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final String ALLOCATED = "io.netty.AllocateBuffer";
  private static final int KEYS = 12;

  /** More than the buffers of a socket take. */
  private static final int HUGE_BYTES = 12 << 20;

  /**
   * The only node that takes a read for late before its timeout. It also has too little memory to
   * send a whole read as one piece.
   */
  private static final int HEDGING = 2;

  @AutoClose private static RingoCluster cluster;

  /** The node that gets the requests. */
  private int asked;

  private final String name = "b-" + UUID.randomUUID();
  private final DomainName domain = DomainName.of(name);
  @AutoClose private final Recording buffers = new Recording();
  @TempDir private Path scratch;
  private final Random random = new Random(1);
  private final CompletableFuture<Void> recovered = new CompletableFuture<>();

  @BeforeAll
  static void start() {
    cluster =
        RingoCluster.startOnDisk(
            HEDGING,
            FORM.settings("ringo.domain.chunk-size=400KiB", "ringo.client.hedge-after=1h"));
    cluster.add("ringo.client.hedge-after=50ms", "ringo.http.max-buffer-bytes=8MiB");
    cluster.awaitHealthy();
  }

  @BeforeEach
  void recordBuffers() {
    buffers.enable(ALLOCATED).withoutStackTrace();
    buffers.enable("io.netty.FreeBuffer").withoutStackTrace();
    buffers.start();
  }

  @AfterEach
  void nothingLeaks() {
    recovered.complete(null);
    Awaitility.await().atMost(TIMEOUT).until(() -> buffersInUse() == 0 && openBlobs() == 0);
  }

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(2, TimeUnit.MINUTES).join();
  }

  private Services node() {
    return Services.of(cluster.system(asked));
  }

  private RingoClient client() {
    return cluster.client(asked);
  }

  private List<RecordedEvent> events() throws IOException {
    Path file = scratch.resolve("events.jfr");
    buffers.dump(file);
    return RecordingFile.readAllEvents(file);
  }

  /** Counts by Netty's events. Only the buffers of downloads have this fixed size. */
  private int buffersInUse() throws IOException {
    return events().stream()
        .filter(
            it ->
                it.hasField("maxCapacity")
                    && it.getInt("maxCapacity") == BlobFileReader.PIECE_BYTES)
        .mapToInt(it -> it.getEventType().getName().equals(ALLOCATED) ? 1 : -1)
        .sum();
  }

  private long openBlobs() throws IOException {
    String own = cluster.node(asked).directory().orElseThrow().toRealPath() + "/rdomain-";
    try (Stream<Path> all = Files.list(Path.of("/proc/self/fd"))) {
      return all.map(LocalReadsTest::targetOf)
          .filter(it -> it.startsWith(own) && it.contains("/value-"))
          .count();
    }
  }

  private static String targetOf(Path link) {
    try {
      return Files.readSymbolicLink(link).toString();
    } catch (IOException closed) {
      return "";
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }

  private byte[] content(String label, int length) {
    byte[] content = new byte[length];
    random.nextBytes(content);
    byte[] marker = bytes(name + label);
    System.arraycopy(marker, 0, content, length - marker.length, marker.length);
    return content;
  }

  /** Waits until the node has a value, and returns the file. */
  private Path fileWith(String label) {
    Path directory = cluster.node(asked).directory().orElseThrow();
    return Awaitility.await()
        .atMost(TIMEOUT)
        .until(
            () ->
                StoredBytes.filesWith(directory, name + label).stream()
                    .filter(it -> it.toString().matches(".*/rdomain-\\w+/(data|value-[-0-9A-F]+)"))
                    .toList(),
            it -> it.size() == 1)
        .get(0);
  }

  private void damage(String label) throws IOException {
    FileDamage.change(fileWith(label), name + label);
  }

  private void awaitForm() {
    FORM.awaitClosed(domain, cluster.node(asked).directory().orElseThrow().getParent());
  }

  private void stall(String dispatcher) {
    Executor disk =
        cluster.system(asked).dispatchers().lookup(DispatcherSelector.fromConfig(dispatcher));
    IntStream.range(0, 20).forEach(thread -> disk.execute(recovered::join));
  }

  private void put(String key, byte[] value) {
    FailedResult.orThrow(
        await(client().put(domain, bytes(key), value, PutOptions.within(TIMEOUT))));
  }

  /** Gives each key values of all kinds, in several chunks. */
  private void fill() {
    await(client().create(domain, CreateOptions.within(TIMEOUT)));
    int[] sizes = {100, 100, 5_000, 20_000, 120_000, 300_000};
    for (int i = 0; i < 4 * KEYS; i++) {
      put("k" + random.nextInt(KEYS), content("<" + i + ">", sizes[random.nextInt(sizes.length)]));
    }
  }

  private List<String> get(String key, Mode mode, GetOptions options) {
    List<String> all = new ArrayList<>();
    CompletionStage<ValuesResult<Value>> next =
        node().reads().get(domain, bytes(key), mode, options);
    while (true) {
      var page = (ValuesResult.Found<Value>) FailedResult.orThrow(await(next));
      assertThat(page.incomplete()).isEmpty();
      for (Value it : page.values()) {
        all.add(it.entry() + " " + (it.isInline() ? Arrays.hashCode(it.bytes()) : it.length()));
      }
      if (page.more().isEmpty()) {
        return all;
      }
      next = page.more().get().next();
    }
  }

  /** Returns the answers to all kinds of gets of all keys, and of an absent one. */
  private List<List<String>> getAll(GetOptions options) {
    return IntStream.rangeClosed(0, KEYS)
        .boxed()
        .flatMap(key -> Stream.of(Mode.values()).map(mode -> get("k" + key, mode, options)))
        .toList();
  }

  /** Retries while chunks are being indexed, but not after a difference. */
  private List<List<String>> assertBothWaysAgree() {
    awaitForm();
    long before = node().reads().stats().localGets();
    List<List<String>> expected = getAll(IN_CLUSTER);
    assertThat(node().reads().stats().localGets()).isEqualTo(before);
    Awaitility.await()
        .atMost(TIMEOUT)
        .until(
            () -> {
              long local = node().reads().stats().localGets();
              assertThat(getAll(GET)).isEqualTo(expected);
              return node().reads().stats().localGets() - local == expected.size();
            });
    return expected;
  }

  @Test
  void aLocalGetAgreesWithTheClusterAlsoAfterErasures() {
    fill();
    List<List<String>> before = assertBothWaysAgree();

    FailedResult.orThrow(await(client().erase(domain, bytes("k0"), TIMEOUT)));
    long creation = node().member().catalog().find(domain).orElseThrow().creation();
    for (Mode mode : List.of(Mode.FIRST, Mode.NEWEST)) {
      var found =
          (ValuesResult.Found<Value>) await(node().reads().get(domain, bytes("k1"), mode, GET));
      EntryId id = found.values().get(0).entry();
      String erasure = Erasure.idOf(creation, bytes("k1"), Optional.of(id));
      // The next gets begin before the bytes are overwritten.
      await(
          node()
              .member()
              .log()
              .propose(
                  new ErasureRecord.Reinstate(
                      List.of(new Erasure(domain, erasure, id.seconds(), 1))),
                  TIMEOUT));
      assertThat(get("k1", mode, GET)).noneMatch(it -> it.startsWith(id.toString()));
    }

    assertThat(assertBothWaysAgree()).isNotEqualTo(before);
    assertThat(get("k0", Mode.ALL, GET)).isEmpty();
  }

  @Test
  @Tag("nightly")
  void aScanByTimeFindsItsEntriesInAllChunks() {
    await(client().create(domain, CreateOptions.within(TIMEOUT)));
    List<byte[]> values = new ArrayList<>();
    for (int i = 0; i < 24; i++) {
      values.add(content("<" + i + ">", 40_000));
      PutOptions options = PutOptions.within(TIMEOUT).withId(EntryId.at(1_000 + i));
      FailedResult.orThrow(await(client().put(domain, bytes("k"), values.get(i), options)));
    }
    awaitForm();

    GetOptions range = GET.since(Instant.ofEpochSecond(1_005)).until(Instant.ofEpochSecond(1_022));

    assertThat(
            await(
                client()
                    .domain(domain)
                    .withGets(range)
                    .entries()
                    .map(it -> it.value())
                    .runWith(Sink.seq(), cluster.system(asked))))
        .containsExactlyElementsOf(values.subList(5, 22));
  }

  @Test
  void aLocalGetLeavesDamageToOtherReplicas() throws IOException {
    fill();
    put("k2", content("sealed", 200));
    IntStream.range(0, 4).forEach(i -> put("filler", content("filler", 120_000)));
    put("k3", content("open", 200));
    List<List<String>> expected = assertBothWaysAgree();

    for (String label : List.of("sealed", "open")) {
      damage(label);
      assertThat(getAll(GET)).as(label).isEqualTo(expected);
    }
  }

  @Test
  @Tag("nightly")
  void aLateLocalGetIsAnsweredByOtherReplicas() {
    asked = HEDGING;
    fill();
    List<List<String>> expected = assertBothWaysAgree();

    stall("ringo.store.dispatcher");

    assertThat(get("k0", Mode.ALL, GET)).isEqualTo(expected.get(0));
  }

  private CompletableFuture<HttpResponse<byte[]>> send(
      int node, String method, String path, byte[] body, String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(cluster.gateways().get(node) + path))
            .method(method, HttpRequest.BodyPublishers.ofByteArray(body))
            .header("Ringo-Command", "s3");
    if (headers.length > 0) {
      request.headers(headers);
    }
    return HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArray());
  }

  private HttpResponse<byte[]> s3(String method, String suffix, byte[] body, String... headers) {
    HttpResponse<byte[]> reply =
        await(send(asked, method, "/mon/s3/" + name + suffix, body, headers));
    assertThat(reply.statusCode()).isBetween(200, 299);
    return reply;
  }

  private byte[] putObject(String key, int length) {
    byte[] content = content(key, length);
    s3("PUT", "", new byte[0]);
    s3("PUT", "/" + key, content);
    fileWith(key);
    return content;
  }

  private byte[] putInParts(String key, int... lengths) {
    s3("PUT", "", new byte[0]);
    String started = new String(s3("POST", "/" + key + "?uploads", new byte[0]).body(), ISO_8859_1);
    String upload = "/" + key + "?uploadId=" + started.replaceAll("(?s).*<UploadId>(\\w+).*", "$1");
    StringBuilder list = new StringBuilder();
    StringBuilder whole = new StringBuilder();
    for (int part = 1; part <= lengths.length; part++) {
      byte[] content = content(key + part, lengths[part - 1]);
      String etag =
          s3("PUT", upload + "&partNumber=" + part, content)
              .headers()
              .firstValue("ETag")
              .orElseThrow();
      list.append("<Part><PartNumber>%d</PartNumber><ETag>%s</ETag></Part>".formatted(part, etag));
      whole.append(new String(content, ISO_8859_1));
      fileWith(key + part);
    }
    s3("POST", upload, bytes("<CompleteMultipartUpload>" + list + "</CompleteMultipartUpload>"));
    return bytes(whole.toString());
  }

  private void assertDownloads(String key, byte[] content, int from, int to) {
    byte[] body =
        s3("GET", "/" + key, new byte[0], "Range", "bytes=" + from + "-" + (to - 1)).body();
    assertThat(Arrays.mismatch(body, Arrays.copyOfRange(content, from, to)))
        .as("%s from %d to %d", key, from, to)
        .isEqualTo(-1);
  }

  /** Returns a download whose client reads nothing, once it holds buffers. */
  private Socket startDownload(String key) throws IOException {
    URI gateway = cluster.gateways().get(asked);
    Socket socket = new Socket();
    socket.setReceiveBufferSize(16 * 1024);
    socket.setSoTimeout((int) TIMEOUT.toMillis());
    socket.connect(new InetSocketAddress(gateway.getHost(), gateway.getPort()));
    String head =
        "GET /mon/s3/%s/%s HTTP/1.1\r\nHost: localhost\r\nRingo-Command: s3\r\nConnection: close\r\n\r\n";
    socket.getOutputStream().write(bytes(head.formatted(name, key)));
    assertThat(socket.getInputStream().readNBytes(12)).isEqualTo(bytes("HTTP/1.1 200"));
    return socket;
  }

  /** Returns as much of the body as arrives. */
  private static byte[] finish(Socket download) {
    StringBuilder reply = new StringBuilder();
    try (InputStream in = download.getInputStream()) {
      for (byte[] piece = in.readNBytes(8192); piece.length > 0; piece = in.readNBytes(8192)) {
        reply.append(new String(piece, ISO_8859_1));
      }
    } catch (IOException cutOff) {
      assertThat(cutOff).hasMessageContaining("reset");
    }
    return bytes(reply.substring(reply.indexOf("\r\n\r\n") + 4));
  }

  private void awaitStalledWithoutAFile() {
    Awaitility.await()
        .atMost(TIMEOUT)
        .during(Duration.ofMillis(300))
        .until(() -> buffersInUse() > 0 && openBlobs() == 0);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, HEDGING})
  @Tag("nightly")
  void everyRangeHasTheBytesOfItsObject(int node) {
    asked = node;
    byte[] single = putObject("single", 2_500_001);
    byte[] parts = putInParts("parts", 5 << 20, (5 << 20) + 7, 1000);

    assertDownloads("parts", parts, 0, parts.length);
    int[] edges = {0, 1, 128 << 10, (256 << 10) - 1, 256 << 10, (1 << 20) + 1, single.length};
    for (int i = 0; i < edges.length; i++) {
      for (int j = i + 1; j < edges.length; j++) {
        assertDownloads("single", single, edges[i], edges[j]);
        assertDownloads("parts", parts, (4 << 20) + edges[i], (4 << 20) + edges[j]);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"/mon/s3/%s/k", "/mon/data/%s/k?single", "/mon/data/%s/k"})
  @Tag("nightly")
  void aDownloadReadsItsFileAMebibyteAtATime(String path) throws IOException {
    String content = new String(putObject("k", 3_000_000), ISO_8859_1);
    String file = fileWith("k").toString();
    buffers.enable("jdk.FileRead").withoutThreshold();
    HttpRequest get =
        HttpRequest.newBuilder(URI.create(cluster.gateways().get(asked) + path.formatted(name)))
            .header("Ringo-Command", "s3")
            .build();

    String body = await(HTTP.sendAsync(get, HttpResponse.BodyHandlers.ofString(ISO_8859_1))).body();

    assertThat(body.endsWith(content)).isTrue();
    assertThat(events())
        .filteredOn(it -> it.hasField("path") && file.equals(it.getString("path")))
        .filteredOn(it -> it.getThread().getJavaName().contains("download"))
        .extracting(it -> it.getLong("bytesRead"))
        .containsExactlyInAnyOrder(1L << 20, 1L << 20, 3_000_000L - (2 << 20));
  }

  @Test
  @Tag("nightly")
  void theLeaseOutlastsAPauseBetweenRequests() {
    Awaitility.await()
        .atMost(TIMEOUT)
        .pollInterval(MetadataLog.LEASE.multipliedBy(2))
        .until(node().member().log()::hasLease);
  }

  /** Changes the domain while a node is paused, and returns that node's reply to a later get. */
  private HttpResponse<byte[]> getFromPausedNode(
      String method, String change, String body, String get) throws Exception {
    int paused = PausedLog.followerIn(cluster);
    return PausedLog.replyAfter(
        cluster,
        paused,
        () ->
            Awaitility.await()
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .until(
                    () -> await(send(0, method, change, bytes(body))).statusCode(),
                    status -> status < 300),
        () -> send(paused, "GET", get, new byte[0]));
  }

  @Test
  void aPausedNodeDoesNotUseTheSettingsFromBeforeAChange() throws Exception {
    putObject("k", 100);
    String path = "/mon/s3/" + name + "?versioning";
    String change = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>";

    assertThat(getFromPausedNode("PUT", path, change, path).body())
        .asString(ISO_8859_1)
        .contains("Enabled");
  }

  /** An erasure waits for the paused node until its timeout. */
  @ParameterizedTest
  @ValueSource(strings = {"", "/k?timeout=2000"})
  void aPausedNodeDoesNotServeWhatWasDeletedOrErased(String suffix) throws Exception {
    await(client().create(domain, CreateOptions.within(TIMEOUT)));
    put("k", bytes("v"));
    String path = "/mon/data/" + name;

    assertThat(getFromPausedNode("DELETE", path + suffix, "", path + "/k?single").statusCode())
        .isEqualTo(404);
  }

  @Test
  @Tag("nightly")
  void slowAndAbortedDownloadsKeepNoFileAndLeakNoBuffer() throws IOException {
    byte[] single = putObject("single", HUGE_BYTES);
    byte[] parts = putInParts("parts", HUGE_BYTES / 2, HUGE_BYTES / 2);
    for (String key : List.of("single", "parts")) {
      try (Socket slow = startDownload(key)) {
        awaitStalledWithoutAFile();
        assertThat(Arrays.mismatch(finish(slow), key.equals("single") ? single : parts))
            .isEqualTo(-1);
      }
      for (int i = 0; i < 20; i++) {
        try (Socket aborted = startDownload(key)) {
          aborted.getInputStream().skipNBytes(random.nextInt(1 << (i + 3)));
          aborted.setSoLinger(i % 2 == 0, 0);
        }
      }
      Awaitility.await().atMost(TIMEOUT).until(() -> buffersInUse() == 0);
    }
  }

  @Test
  void aDamagedBlockComesFromAnotherReplicaAndIsRepaired() throws IOException {
    byte[] content = putObject("k", 3_000_000);
    Path file = fileWith("k");
    damage("k");

    assertDownloads("k", content, 0, content.length);

    Awaitility.await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(() -> Arrays.equals(Files.readAllBytes(file), content));
  }

  @Test
  void aLateBlockComesFromAnotherReplica() {
    asked = HEDGING;
    byte[] content = putObject("k", 3_000_000);

    stall("ringo.download.dispatcher");

    assertDownloads("k", content, 0, content.length);
  }

  @Test
  void anErasureCutsADownloadOff() throws IOException {
    byte[] content = putObject("k", HUGE_BYTES);
    Path file = fileWith("k");
    try (Socket download = startDownload("k")) {
      FailedResult.orThrow(await(client().erase(domain, bytes("k"), TIMEOUT)));
      assertThat(file).doesNotExist();

      byte[] received = finish(download);

      assertThat(Arrays.mismatch(received, content)).isEqualTo(received.length);
    }
  }
}
