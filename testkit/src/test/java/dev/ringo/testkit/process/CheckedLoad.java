package dev.ringo.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.jr.ob.JSON;
import dev.ringo.testkit.harness.GatewayClient;
import dev.ringo.testkit.harness.InParallel;
import dev.ringo.testkit.history.Bound;
import dev.ringo.testkit.history.DomainChecker;
import dev.ringo.testkit.history.DomainHistory;
import dev.ringo.testkit.history.Register;
import dev.ringo.testkit.history.RegisterChecker;
import dev.ringo.testkit.history.RegisterHistory;
import dev.ringo.testkit.history.RegisterReport;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import org.awaitility.Awaitility;

/** Clients that keep writing and reading domains and a table, and the checks of their histories. */
final class CheckedLoad implements AutoCloseable {
  static final List<String> DOMAINS = List.of("domain-0", "domain-1", "domain-2", "domain-3");

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String TABLE = "/mon/table/table";

  /** Enough for each partition to have some. */
  private static final int KEYS = 8;

  private static final Duration INTERVAL = Duration.ofMillis(300);

  private final RetryingClient client;
  private final DomainHistory domains = new DomainHistory();
  private final RegisterHistory table = new RegisterHistory();
  private final AtomicInteger values = new AtomicInteger();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<?>> running = new ArrayList<>();
  private volatile boolean isOver;
  private volatile boolean isPaused = true;

  CheckedLoad(RetryingClient client) {
    this.client = client;
  }

  /** Creates the data, and starts the clients, paused. */
  void start() {
    client.send("POST", TABLE + "?create&partitions=4&timeout=30000", "");
    for (String domain : DOMAINS) {
      clientOf(domain).create();
      repeat(i -> useDomain(domain, "key" + i % KEYS));
    }
    for (int user = 0; user < 2; user++) {
      repeat(i -> useTable("key" + i % KEYS));
    }
  }

  /** Runs an operation with increasing numbers, until this load is closed. */
  void repeat(IntConsumer operation) {
    running.add(
        threads.submit(
            () -> {
              for (int i = 0; !isOver; i++) {
                if (!isPaused) {
                  operation.accept(i);
                }
                LockSupport.parkNanos(INTERVAL.toNanos());
              }
            }));
  }

  /** Returns once the clients are at work. */
  void resume() {
    int before = values.get();
    isPaused = false;
    Awaitility.await("load")
        .atMost(RetryingClient.LIMIT)
        .until(() -> values.get() > before + 2 * running.size());
  }

  /** Leaves the CPU to other checks. */
  void pause() {
    isPaused = true;
  }

  /** Writes and reads every key, and checks all operations so far. */
  void check() throws Exception {
    InParallel.run(
        KEYS,
        KEYS,
        i -> {
          DOMAINS.forEach(domain -> useDomain(domain, "key" + i));
          Awaitility.await("a change of the table")
              .atMost(RetryingClient.LIMIT)
              .until(() -> useTable("key" + i));
        });
    for (Future<?> each : running) {
      if (each.isDone()) {
        each.get();
      }
    }
    // The gets first, so that all their values have a put.
    List<DomainHistory.Get> gets = domains.gets();
    assertThat(DomainChecker.check(domains.puts(), gets).violations()).isEmpty();
  }

  /** Stops the clients, and checks the complete histories. */
  void finish() throws Exception {
    isOver = true;
    for (Future<?> each : running) {
      each.get();
    }
    check();
    RegisterReport report = RegisterChecker.check(table, Bound.DEFAULT);
    assertThat(report.isClean()).as("%s", report).isTrue();
  }

  private GatewayClient clientOf(String domain) {
    return new GatewayClient(client::gateways, domain, domains, RetryingClient.LIMIT);
  }

  private void useDomain(String domain, String key) {
    GatewayClient gateway = clientOf(domain);
    assertThat(gateway.put(key, values.incrementAndGet() + " ".repeat(200)))
        .as(domain)
        .isEqualTo(DomainHistory.Outcome.STORED);
    assertThat(gateway.get(key)).as(domain).isPresent();
  }

  /** Reads a key, and changes it on condition of its version. Returns whether it did. */
  private boolean useTable(String key) {
    String path = TABLE + "/" + key;
    RegisterHistory.Pending read = table.invoke(key, new Register.Read());
    HttpResponse<String> found = client.send("GET", path, "");
    assertThat(found.statusCode()).as(found.body()).isIn(200, 404);
    long version = Long.parseLong(found.headers().firstValue("ETag").orElse("0").replace("\"", ""));
    read.returned(
        new Register.Shown(Optional.of(found.body()).filter(any -> version > 0), version));

    String value = "value " + values.incrementAndGet();
    RegisterHistory.Pending change = table.invoke(key, new Register.SetIfVersion(version, value));
    try {
      HttpResponse<String> reply =
          client.sendOnce(
              "PUT",
              path,
              value,
              version == 0 ? "If-None-Match: *" : "If-Match: \"" + version + "\"");
      long after = JSON.readTree(reply.body()).required("version").asLong();
      boolean isChanged = reply.statusCode() == 200;
      change.returned(isChanged ? new Register.Changed(after) : new Register.RefusedAt(after));
      return isChanged;
    } catch (IOException e) {
      // The outcome stays unknown.
      return false;
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    isOver = true;
    threads.shutdownNow();
  }
}
