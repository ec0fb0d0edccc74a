package dev.ringo.http.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/** A reader of server-sent events, like the one of a browser. */
final class EventReader implements AutoCloseable {

  private static final ObjectMapper JSON = new ObjectMapper();

  /** Maximum number of heartbeats between two events. They arrive every few seconds. */
  private static final int MAX_COMMENTS = 10;

  /**
   * An event.
   *
   * @param id of this event or, if it has none, of the last event that had one
   */
  record Event(String id, String type, JsonNode data) {

    String key() {
      return data.get("key").textValue();
    }

    long version() {
      return data.get("version").longValue();
    }
  }

  private final Wire wire;
  private final Reply head;
  private String unread = "";
  private String lastId = "";

  EventReader(Wire wire, String target, String... headers) {
    this.wire = wire;
    wire.head("GET", target, headers);
    head = wire.readHead();
    assertThat(head.status()).isEqualTo(200);
  }

  Reply head() {
    return head;
  }

  /** Returns the next event. Skips heartbeats. */
  Event next() {
    String block = block();
    for (int comments = 0; block.startsWith(":"); comments++) {
      assertThat(comments).as("signs of life without an event").isLessThan(MAX_COMMENTS);
      block = block();
    }
    Map<String, String> fields = new HashMap<>();
    for (String line : block.split("\n", -1)) {
      String[] field = line.split(": ", 2);
      assertThat(fields.put(field[0], field[1])).as(block).isNull();
    }
    lastId = fields.getOrDefault("id", lastId);
    try {
      return new Event(lastId, fields.get("event"), JSON.readTree(fields.get("data")));
    } catch (JsonProcessingException e) {
      throw new AssertionError(block, e);
    }
  }

  /** Returns the bytes up to the next empty line. */
  String block() {
    while (!unread.contains("\n\n")) {
      byte[] chunk = wire.readChunk();
      assertThat(chunk).as("the events continue after %s", unread).isNotEmpty();
      unread += new String(chunk, StandardCharsets.UTF_8);
    }
    int end = unread.indexOf("\n\n");
    String block = unread.substring(0, end);
    unread = unread.substring(end + 2);
    return block;
  }

  /** Whether the reply has ended, with nothing after the last event. */
  boolean isOver() {
    return unread.isEmpty() && wire.readChunk().length == 0;
  }

  /** Resets the connection, as the gateway would notice an orderly end only at its next write. */
  @Override
  public void close() {
    wire.reset();
  }
}
