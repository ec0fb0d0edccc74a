package dev.ringo.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.testkit.harness.GatewayClient;
import dev.ringo.testkit.harness.NodeSpec;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.ProcessNode;
import dev.ringo.testkit.history.DomainChecker;
import dev.ringo.testkit.history.DomainHistory;
import dev.ringo.testkit.history.DomainHistory.Outcome;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restart of a cluster, node by node and under load. */
@Tag("nightly")
final class RollingRestartIT {

  private static final int WRITERS = 4;
  private static final int KEYS = 50;
  private static final int PUTS_BETWEEN = 100;

  /** Pause between puts, which leaves most of the CPU time to the starting nodes. */
  private static final long PAUSE = TimeUnit.MILLISECONDS.toNanos(20);

  private static final Duration GENEROUS = Duration.ofMinutes(6);

  @TempDir private Path directory;

  private final HttpClient http = HttpClient.newHttpClient();
  private final DomainHistory history = new DomainHistory();
  private final AtomicInteger puts = new AtomicInteger();
  private final AtomicInteger failures = new AtomicInteger();
  private final AtomicLong longestNanos = new AtomicLong();
  private int tableValue;
  private volatile boolean stopped;

  @Test
  void nodesAreRestartedOneByOneWithoutAFailedRequest() throws Exception {
    NodeSpec spec = NodeSpec.SMALL.withData(directory);
    try (ProcessHarness cluster = ProcessHarness.onLoopback(Path.of("target", "rolling-restart"))) {
      cluster.start(3, spec);
      GatewayClient reader = client(cluster);
      reader.create();
      assertThat(reader.put("key0", "first")).isEqualTo(Outcome.STORED);
      putWithMetadata(cluster.nodes().get(0));
      send(cluster.nodes().get(0), "POST", "/mon/table/settings?create&timeout=60000", "");
      List<Thread> writers = IntStream.range(0, WRITERS).mapToObj(i -> writer(cluster, i)).toList();
      writers.forEach(Thread::start);
      for (ProcessNode node : List.copyOf(cluster.nodes())) {
        awaitHealthyAndProgressing(cluster);
        assertThat(node.terminate()).isZero();
        cluster.start(spec.withId(node.id()));
        useTable(cluster);
      }
      assertThat(send(cluster.nodes().get(0), "GET", "/mon/data/archive/file", "").body())
          .isEqualTo("1 ok x300000 ok " + "x".repeat(300_000));
      awaitHealthyAndProgressing(cluster);
      stopped = true;
      for (Thread writer : writers) {
        writer.join(GENEROUS.toMillis());
      }
      IntStream.range(0, KEYS).forEach(key -> assertThat(reader.get("key" + key)).isPresent());
      System.out.printf(
          "%,d puts while three nodes were restarted, the longest took %d ms%n",
          puts.get(), Duration.ofNanos(longestNanos.get()).toMillis());
      assertThat(failures).hasValue(0);
      assertThat(DomainChecker.check(history).violations()).isEmpty();
    }
  }

  /** Puts an inline value and a blob. */
  private void putWithMetadata(ProcessNode node) throws Exception {
    for (int length : new int[] {1, 300_000}) {
      HttpRequest put =
          HttpRequest.newBuilder(node.gateway().resolve("/mon/data/archive/file?timeout=60000"))
              .timeout(GENEROUS)
              .headers("Ringo-Meta-Author", "Ada", "Idempotency-Key", "file-" + length)
              .POST(BodyPublishers.ofString("x".repeat(length)))
              .build();
      assertThat(http.send(put, BodyHandlers.discarding()).statusCode()).isEqualTo(200);
    }
  }

  private GatewayClient client(ProcessHarness cluster) {
    return GatewayClient.of(cluster, "archive", history, GENEROUS);
  }

  private Thread writer(ProcessHarness cluster, int number) {
    GatewayClient client = client(cluster);
    Thread thread =
        new Thread(
            () -> {
              for (int i = 0; !stopped; i++) {
                long start = System.nanoTime();
                Outcome outcome = client.put("key" + i % KEYS, number + "/" + i);
                (outcome == Outcome.STORED ? puts : failures).incrementAndGet();
                longestNanos.accumulateAndGet(System.nanoTime() - start, Math::max);
                LockSupport.parkNanos(PAUSE);
              }
            });
    thread.setDaemon(true);
    return thread;
  }

  /** Waits until every node reports complete replicas, and some more values are stored. */
  private void awaitHealthyAndProgressing(ProcessHarness cluster) {
    int before = puts.get();
    cluster.awaitHealthy();
    Awaitility.await("some more values")
        .atMost(GENEROUS)
        .until(() -> puts.get() > before + PUTS_BETWEEN);
  }

  /**
   * Changes a key through each node, and reads it through all of them. Retries, as on a busy
   * machine a new node may be removed once, and join again.
   */
  private void useTable(ProcessHarness cluster) {
    String path = "/mon/table/settings/key";
    for (ProcessNode writer : cluster.nodes()) {
      String value = "value " + tableValue++;
      Awaitility.await("a table's key is changed")
          .atMost(GENEROUS)
          .ignoreExceptionsInstanceOf(IOException.class)
          .until(() -> send(writer, "PUT", path, value).statusCode() == 200);
      for (ProcessNode reader : cluster.nodes()) {
        HttpResponse<String> read =
            Awaitility.await("each node reads the key")
                .atMost(GENEROUS)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> send(reader, "GET", path, ""), reply -> reply.statusCode() == 200);
        assertThat(read.body()).isEqualTo(value);
      }
    }
  }

  private HttpResponse<String> send(ProcessNode node, String method, String path, String body)
      throws IOException {
    URI uri = node.gateway().resolve(path);
    HttpRequest request =
        HttpRequest.newBuilder(uri)
            .method(method, BodyPublishers.ofString(body))
            .timeout(GENEROUS)
            .build();
    try {
      return http.send(request, BodyHandlers.ofString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }
}
