package dev.ringo.node.backup.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import dev.ringo.node.FakeGateway;
import java.io.IOException;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;

/** The further replies that every restore needs from a {@link FakeCluster}. */
public final class FakeRestores {

  private static final String TABLE = "/mon/table/ringo.backups/";
  private static final String KEYS = "/mon/table/ringo.backups?keys&prefix=";
  private static final String EMPTY_LIST = "{\"end\":true,\"confirmed\":true}\n";

  private FakeRestores() {}

  public static void add(FakeGateway gateway, FakeCluster cluster) {
    gateway
        .onPrefix("GET /mon/data?name=", 200, EMPTY_LIST)
        .onPrefix("GET /mon/data?confirmed&name=", 200, EMPTY_LIST)
        .onPrefix("GET /mon/domains/domain?detail&name=", 200, "[]")
        .onPrefix("GET " + KEYS, it -> listKeys(cluster, it))
        .onPrefix("PUT " + TABLE, it -> change(cluster, it))
        .onPrefix("DELETE " + TABLE, it -> change(cluster, it));
  }

  private static synchronized void listKeys(FakeCluster cluster, HttpExchange exchange)
      throws IOException {
    String prefix = exchange.getRequestURI().toString().substring(KEYS.length());
    StringBuilder lines = new StringBuilder();
    cluster.snapshot().keySet().stream()
        .filter(key -> key.startsWith(prefix))
        .forEach(key -> lines.append("{\"path\":\"%s\"}\n".formatted(key)));
    FakeGateway.answer(exchange, 200, (lines + EMPTY_LIST).getBytes(UTF_8));
  }

  /** Carries out a put or a deletion in the table of backups. */
  public static synchronized void change(FakeCluster cluster, HttpExchange exchange)
      throws IOException {
    String key = exchange.getRequestURI().getRawPath().substring(TABLE.length());
    String value = Base64.getEncoder().encodeToString(exchange.getRequestBody().readAllBytes());
    Map<String, String> lines = new HashMap<>(cluster.snapshot());
    if (exchange.getRequestMethod().equals("PUT")) {
      lines.put(key, "{\"path\":\"%s\",\"version\":1,\"value\":\"%s\"}\n".formatted(key, value));
    } else {
      lines.remove(key);
    }
    cluster.startFrom(lines);
    FakeGateway.answer(exchange, 200, "{}".getBytes(UTF_8));
  }
}
