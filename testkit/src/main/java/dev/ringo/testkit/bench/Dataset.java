package dev.ringo.testkit.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.jr.ob.JSON;
import dev.ringo.httpclient.GatewayRequest;
import dev.ringo.httpclient.GatewayResponse;
import dev.ringo.httpclient.GatewayTransport;
import dev.ringo.httpclient.RequestBody;
import dev.ringo.ring.NodeId;
import dev.ringo.testkit.harness.GatewayClient;
import dev.ringo.testkit.harness.InParallel;
import dev.ringo.testkit.harness.NodeSpec;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.ProcessNode;
import dev.ringo.testkit.history.DomainHistory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import org.awaitility.Awaitility;

/**
 * One domain of pseudo-random keys on a cluster of processes on disk. Keys and values are computed
 * from their numbers, so every reply is checked, and a later run can reuse the directory. Requests
 * are thread-safe, and throw an {@link IllegalStateException} if they fail or return a wrong
 * result.
 */
final class Dataset implements AutoCloseable {

  static final int KEY_BYTES = 16;

  private static final String DOMAIN = "bench";
  private static final String DATA = "/mon/data/" + DOMAIN;
  private static final int PAGE_KEYS = 100;
  private static final int MAX_BATCH_ATTEMPTS = 20;
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(70);
  private static final Duration INDEX_TIMEOUT = Duration.ofHours(1);
  private static final ObjectMapper JSON = new ObjectMapper();

  private final ProcessHarness cluster;
  private final NodeSpec spec;
  private final Path keyCountFile;
  private final byte[] filler;
  private final GatewayTransport transport =
      new GatewayTransport(Optional.empty(), REQUEST_TIMEOUT);

  /** The gateways that receive requests, and a client for each. */
  private volatile List<URI> gateways;

  private volatile List<Peer> clients;
  private volatile long keys;

  /**
   * Starts the nodes, and creates the domain unless the directory has it.
   *
   * @param valueSize in bytes, at least {@link #KEY_BYTES}
   */
  Dataset(Path directory, int nodes, NodeSpec options, int valueSize) throws IOException {
    Path data = Files.createDirectories(directory.resolve("nodes")).toAbsolutePath();
    spec = options.withData(data);
    filler = Load.valueOf(valueSize);
    keyCountFile = directory.resolve("key-count");
    keys = Files.exists(keyCountFile) ? Long.parseLong(Files.readString(keyCountFile).strip()) : 0;
    List<NodeSpec> specs = new ArrayList<>();
    for (int i = 0; i < nodes; i++) {
      NodeId id = NodeId.parse(key(i).repeat(2));

      specs.add(i == 0 ? spec.withId(id).asFirst() : spec.withId(id));
    }
    cluster = ProcessHarness.onLoopback(directory.resolve("logs"));
    sendTo(cluster.start(specs));
    cluster.awaitHealthy();
    GatewayClient.of(cluster, DOMAIN, new DomainHistory(), REQUEST_TIMEOUT)
        .create(nodes == 1 ? "nrepl=0" : "");
  }

  List<ProcessNode> nodes() {
    return cluster.nodes();
  }

  /** Sends all further requests to these nodes. */
  void sendTo(List<ProcessNode> nodes) {
    gateways = nodes.stream().map(ProcessNode::gateway).toList();
    clients = gateways.stream().map(gateway -> HttpPeer.of(List.of(gateway), DOMAIN)).toList();
  }

  /** Starts a node that has exited, and waits until it is ready. */
  void restart(ProcessNode node) {
    cluster.start(spec.withId(node.id()));
    sendTo(nodes());
  }

  /** Waits until all replicas are complete and all closed ones are indexed. */
  void awaitSettled() {
    cluster.awaitHealthy();
    Awaitility.await("indexing")
        .atMost(INDEX_TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .until(() -> index().path("pending").asLong() == 0);
  }

  /** Returns the part of the cluster's health that describes the key indexes. */
  JsonNode index() {
    return json(send(GatewayRequest.of("GET", "/mon/ring/health"))).path("index");
  }

  long keys() {
    return keys;
  }

  long chunks() {
    return send(GatewayRequest.of("GET", "/mon/data"))
        .lines()
        .map(Dataset::json)
        .filter(line -> line.path("domain").asText().equals(DOMAIN))
        .mapToLong(line -> line.path("chunks").asLong())
        .findFirst()
        .orElse(1);
  }

  /** Returns a key. Different numbers give different keys, because the generator is a bijection. */
  private static String key(long number) {
    return HexFormat.of().toHexDigits(new SplittableRandom(number).nextLong());
  }

  private byte[] valueOf(byte[] key) {
    byte[] value = filler.clone();
    System.arraycopy(key, 0, value, 0, key.length);
    return value;
  }

  /** Puts a number of new keys, {@code batch} of them per request. */
  void grow(long count, int batch, int connections) throws IOException {
    long end = keys + count;
    InParallel.run(
        connections,
        Math.toIntExact((count + batch - 1) / batch),
        i -> put(keys + (long) i * batch, Math.min(end, keys + (i + 1L) * batch)));
    keys = end;
    Files.writeString(keyCountFile, Long.toString(end));
  }

  private void put(long from, long to) {
    ByteBuffer items =
        ByteBuffer.allocate((int) (to - from) * (2 * Integer.BYTES + KEY_BYTES + filler.length))
            .order(ByteOrder.LITTLE_ENDIAN);
    for (long number = from; number < to; number++) {
      byte[] key = key(number).getBytes(StandardCharsets.US_ASCII);
      items.putInt(key.length).putInt(filler.length).put(key).put(valueOf(key));
    }
    GatewayRequest request =
        GatewayRequest.of("POST", DATA + "?batch&summary&timeout=60000")
            .withBody(RequestBody.of(items.array()));
    for (int attempt = 1; ; attempt++) {
      try {
        send(request);
        return;
      } catch (IllegalStateException e) {
        if (attempt == MAX_BATCH_ATTEMPTS) {
          throw e;
        }
        System.err.println("retrying a batch: " + e.getMessage());
      }
    }
  }

  /** Returns the number of a random key that has a value. */
  long randomKey() {
    return ThreadLocalRandom.current().nextLong(keys);
  }

  /** Gets a key's first value. Keys with negative numbers must have none. */
  void get(long number) {
    byte[] key = key(number).getBytes(StandardCharsets.US_ASCII);
    byte[] found;
    try {
      found = anyOf(clients).get().apply(key).toCompletableFuture().join();
    } catch (CompletionException e) {
      throw new IllegalStateException(e.getCause().getMessage(), e);
    }
    if (!Arrays.equals(found, number < 0 ? null : valueOf(key))) {
      throw new IllegalStateException("wrong answer");
    }
  }

  void getPresent() {
    get(randomKey());
  }

  void getAbsent() {
    get(-1 - randomKey());
  }

  /** Lists a full page of keys, from a random point in the lower half of the key space. */
  void listPage() {
    String after = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong() >>> 1);
    String page =
        send(GatewayRequest.of("GET", DATA + "?keys&limit=" + PAGE_KEYS + "&after=" + after));
    if (page.lines().count() != PAGE_KEYS + 1) {
      throw new IllegalStateException("incomplete page");
    }
  }

  void prove(long number) {
    send(GatewayRequest.of("GET", "/mon/proofs/" + DOMAIN + "/" + key(number)));
  }

  /** Erases a key on all nodes. The caller must {@link #putAgain} afterwards. */
  void erase(long number) {
    JsonNode reply = json(send(GatewayRequest.of("DELETE", DATA + "/" + key(number))));
    if (reply.path("done").size() < nodes().size()) {
      throw new IllegalStateException("not done on all nodes");
    }
  }

  void putAgain(long number) {
    put(number, number + 1);
  }

  private String send(GatewayRequest request) {
    try (GatewayResponse response = transport.send(anyOf(gateways), request, REQUEST_TIMEOUT)) {
      String body = new String(response.readAllBytes(), StandardCharsets.UTF_8);
      if (response.status() / 100 != 2) {
        throw new IllegalStateException("status " + response.status());
      }
      return body;
    } catch (IOException e) {
      throw new IllegalStateException(e.toString(), e);
    }
  }

  private static <T> T anyOf(List<T> items) {
    return items.get(ThreadLocalRandom.current().nextInt(items.size()));
  }

  private static JsonNode json(String text) {
    try {
      return JSON.readTree(text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    cluster.close();
  }
}
