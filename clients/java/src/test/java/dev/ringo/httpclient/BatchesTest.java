package dev.ringo.httpclient;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.ringo.httpclient.Domain.Item;
import dev.ringo.httpclient.PutResult.NotStored;
import dev.ringo.httpclient.PutResult.Stored;
import dev.ringo.httpclient.PutResult.Unknown;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class BatchesTest {

  /** Puts items through a node with these answers, of which an empty one is lost. */
  private static List<PutResult> put(int items, String... answers) throws IOException {
    Queue<String> left = new ConcurrentLinkedQueue<>(List.of(answers));
    HttpServer node =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    node.createContext(
        "/mon/data",
        exchange -> {
          try (exchange) {
            exchange.getRequestBody().readAllBytes();
            byte[] answer = left.remove().getBytes(UTF_8);
            if (answer.length > 0) {
              exchange.sendResponseHeaders(200, answer.length);
              exchange.getResponseBody().write(answer);
            }
          }
        });
    node.start();
    try {
      Domain<String, byte[]> domain =
          Ringo.connect("127.0.0.1:" + node.getAddress().getPort()).domain("d");
      return domain.putAll(
          Stream.generate(() -> new Item<>("k", new byte[1])).limit(items).toList());
    } finally {
      node.stop(0);
    }
  }

  @Test
  void anItemThatCannotBeReadDoesNotKeepOthersFromBeingStored() throws Exception {
    List<PutResult> results =
        put(
            3,
            """
            ["ok","n","C","1"]
            ["error","value-too-large","Too large."]
            {"end":false,"items":2,"stored":1}
            """,
            """
            ["ok","n","C","3"]
            {"end":true,"items":1,"stored":1}
            """);
    assertThat(results)
        .containsExactly(
            new Stored("1"),
            new NotStored(new Failure("value-too-large", "Too large.")),
            new Stored("3"));
  }

  @Test
  void anItemMayBeStoredThoughTheLastAttemptCouldNot() throws Exception {
    String full =
        """
        ["error","full","Full."]
        {"end":true,"items":1,"stored":0}
        """;
    assertThat(put(1, full)).hasOnlyElementsOfType(NotStored.class);
    assertThat(put(1, "", full)).hasOnlyElementsOfType(Unknown.class);
  }

  @Test
  void itemsAfterATruncationAreResentOnlyIfNoEarlierAttemptMayHaveStoredThem() throws Exception {
    String cut =
        """
        ["error","body-cut-off","Cut off."]
        {"end":false,"items":1,"stored":0}
        """;
    String rest =
        """
        ["ok","n","C","2"]
        {"end":true,"items":1,"stored":1}
        """;
    assertThat(put(2, cut, rest)).endsWith(new Stored("2"));
    assertThat(put(2, "", cut, rest)).hasSize(2).hasOnlyElementsOfType(Unknown.class);
  }
}
