package dev.ringo.testkit.torture;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;

/**
 * Clients that put and get values at a steady pace. Each request has to succeed on the first
 * attempt.
 */
final class SteadyClients {

  static final String DOMAIN = "calm";

  private static final int CLIENTS = 3;
  private static final long PAUSE = TimeUnit.MILLISECONDS.toNanos(50);
  private static final Duration LIMIT = Duration.ofSeconds(10);

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Queue<String> faults = new ConcurrentLinkedQueue<>();
  private final AtomicLong done = new AtomicLong();
  private final AtomicLong longest = new AtomicLong();
  private final List<Thread> threads = new ArrayList<>();
  private final URI gateway;
  private volatile boolean stopped;

  SteadyClients(URI gateway) {
    this.gateway = gateway;
  }

  /** Creates a domain with a value for the key "k". Retries, as a new node is slow. */
  void create(String domain) {
    repeatUntil(domain + "?create", "", "already exists");
    repeatUntil(domain + "/k", "a value", "[\"ok\"");
  }

  private void repeatUntil(String path, String value, String answer) {
    HttpRequest post =
        HttpRequest.newBuilder(uri(path))
            .header("Idempotency-Key", path)
            .POST(BodyPublishers.ofString(value))
            .build();
    Awaitility.await(path)
        .atMost(Duration.ofMinutes(5))
        .until(
            () -> http.send(post, BodyHandlers.ofString()).body(), body -> body.contains(answer));
  }

  private void put(String path, String value) throws IOException, InterruptedException {
    expect("ok", post(path, value));
  }

  void start() {
    for (int i = 0; i < CLIENTS; i++) {
      int client = i;
      Thread thread = new Thread(() -> work(client), "calm-" + i);
      threads.add(thread);
      thread.start();
    }
  }

  /** Puts values one by one. Gets an earlier value after each put, and all values at the end. */
  private void work(int client) {
    try {
      int count = 0;
      for (; !stopped; count++) {
        put(path(client, count), value(client, count));
        check(client, count * 31 % (count + 1));
        LockSupport.parkNanos(PAUSE);
      }
      for (int number = 0; number < count; number++) {
        check(client, number);
      }
    } catch (IOException e) {
      faults.add(e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void check(int client, int number) throws IOException, InterruptedException {
    String value = value(client, number);
    String found = send(HttpRequest.newBuilder(uri(path(client, number))));
    String wanted = "200 " + value.length() + " ok " + value;
    if (!found.equals(wanted)) {
      faults.add(path(client, number) + " is " + found + ", not " + wanted);
    }
  }

  private static String path(int client, int number) {
    return DOMAIN + "/" + client + "-" + number;
  }

  private static String value(int client, int number) {
    return "value " + number + " of " + client;
  }

  private void expect(String word, String answer) {
    if (!answer.startsWith("200 [\"" + word + "\"")) {
      faults.add("not stored: " + answer);
    }
  }

  private String post(String path, String body) throws IOException, InterruptedException {
    return send(HttpRequest.newBuilder(uri(path)).POST(BodyPublishers.ofString(body)));
  }

  private URI uri(String path) {
    return gateway.resolve("/mon/data/" + path);
  }

  private String send(HttpRequest.Builder request) throws IOException, InterruptedException {
    long began = System.nanoTime();
    HttpResponse<String> answer =
        http.send(request.timeout(LIMIT).build(), BodyHandlers.ofString());
    longest.accumulateAndGet(System.nanoTime() - began, Math::max);
    done.incrementAndGet();
    return answer.statusCode() + " " + answer.body();
  }

  void stop() throws InterruptedException {
    stopped = true;
    for (Thread thread : threads) {
      thread.join(TimeUnit.MINUTES.toMillis(10));
      if (thread.isAlive()) {
        faults.add(thread.getName() + " does not end");
      }
    }
  }

  Queue<String> faults() {
    return faults;
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "calm clients: %,d requests, the longest %d ms",
        done.get(),
        TimeUnit.NANOSECONDS.toMillis(longest.get()));
  }
}
