package dev.ringo.httpclient;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import dev.ringo.httpclient.ValueResult.Found;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class GatewaysTest {

  private final ExecutorService threads = Executors.newCachedThreadPool();

  @AfterEach
  void endThreads() {
    threads.shutdownNow();
  }

  private HttpServer node(HttpHandler handler) throws IOException {
    HttpServer node =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    node.setExecutor(threads);
    node.createContext("/mon/data", handler);
    node.start();
    return node;
  }

  private static String addressOf(HttpServer node) {
    return "127.0.0.1:" + node.getAddress().getPort();
  }

  private static void answer(HttpExchange exchange, int status, String body) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(status, body.length());
      exchange.getResponseBody().write(body.getBytes(UTF_8));
    }
  }

  private static void refuse(HttpExchange exchange) throws IOException {
    answer(exchange, 503, "{\"code\":\"busy\",\"message\":\"Later.\"}");
  }

  @Test
  void aTransferThatMakesProgressOutlastsTheTimeout() throws IOException {
    int steps = 30;
    long pauseNanos = Duration.ofMillis(100).toNanos();
    HttpServer slow =
        node(
            exchange -> {
              try (exchange) {
                exchange.sendResponseHeaders(200, steps);
                for (int i = 0; i < steps; i++) {
                  exchange.getResponseBody().write('v');
                  exchange.getResponseBody().flush();
                  LockSupport.parkNanos(pauseNanos);
                }
              }
            });
    slow.createContext(
        "/upload",
        exchange ->
            answer(exchange, 200, exchange.getRequestBody().readAllBytes().length + " bytes"));
    RequestBody body =
        new RequestBody(
            steps,
            out -> {
              for (int i = 0; i < steps; i++) {
                out.write('v');
                out.flush();
                LockSupport.parkNanos(pauseNanos);
              }
            });
    try {
      Settings settings = Settings.of(addressOf(slow)).withTimeout(Duration.ofSeconds(2));
      CompletableFuture<ValueResult<byte[]>> download =
          CompletableFuture.supplyAsync(
              () -> Ringo.connect(settings).domain("d").getOne("k"), threads);
      byte[] reply =
          new Gateways(settings)
              .call(
                  GatewayRequest.of("POST", "/upload").withBody(body),
                  settings.writeTimeout(),
                  GatewayResponse::readAllBytes);
      assertThat(reply).asString(UTF_8).isEqualTo("30 bytes");
      assertThat(download.join()).isInstanceOf(Found.class);
    } finally {
      slow.stop(0);
    }
  }

  @Test
  void aLateFailureDoesNotLeadBackToANodeThatWasLeft() throws Exception {
    CompletableFuture<Void> asked = new CompletableFuture<>();
    CompletableFuture<Void> othersAreElsewhere = new CompletableFuture<>();
    AtomicInteger asksOfSecond = new AtomicInteger();
    HttpServer first =
        node(
            exchange -> {
              if (exchange.getRequestURI().getPath().endsWith("late")) {
                asked.complete(null);
                othersAreElsewhere.join();
              }
              refuse(exchange);
            });
    HttpServer second =
        node(
            exchange -> {
              asksOfSecond.incrementAndGet();
              refuse(exchange);
            });
    HttpServer third = node(exchange -> answer(exchange, 200, "v"));
    try {
      Domain<String, byte[]> domain =
          Ringo.connect(addressOf(first), addressOf(second), addressOf(third)).domain("d");
      CompletableFuture<ValueResult<byte[]>> late =
          CompletableFuture.supplyAsync(() -> domain.getOne("late"), threads);
      asked.join();
      assertThat(domain.getOne("k")).isInstanceOf(Found.class);
      othersAreElsewhere.complete(null);
      assertThat(late.join()).isInstanceOf(Found.class);
      assertThat(asksOfSecond).hasValue(1);
    } finally {
      first.stop(0);
      second.stop(0);
      third.stop(0);
    }
  }

  @Test
  void aCaFileMakesHttpsTheDefaultScheme(@TempDir Path directory) throws Exception {
    // An empty file contains no CA certificates.
    Path authority = Files.createFile(directory.resolve("ca.crt"));
    try (ServerSocket node = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      node.setSoTimeout(60_000);
      Settings settings = Settings.of("127.0.0.1:" + node.getLocalPort()).withAuthority(authority);
      threads.execute(() -> Ringo.connect(settings).domain("d").put("k", new byte[1]));
      try (Socket client = node.accept()) {
        client.setSoTimeout(60_000);
        assertThat(client.getInputStream().read()).as("the first byte of TLS").isEqualTo(0x16);
      }
    }
  }

  @Test
  void anAbortedHandshakeFailsOver() throws Exception {
    try (ServerSocket node = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      HttpServer other = node(exchange -> answer(exchange, 200, "v"));
      threads.execute(() -> endHandshakes(node));
      try {
        Ringo ringo = Ringo.connect("https://127.0.0.1:" + node.getLocalPort(), addressOf(other));
        assertThat(ringo.domain("d").getOne("k")).isInstanceOf(Found.class);
      } finally {
        other.stop(0);
      }
    }
  }

  private static void endHandshakes(ServerSocket node) {
    while (!node.isClosed()) {
      try (Socket client = node.accept()) {
        client.shutdownOutput();
        client.getInputStream().readAllBytes();
      } catch (IOException e) {
        // The client has reset the connection, or the test has ended.
      }
    }
  }
}
