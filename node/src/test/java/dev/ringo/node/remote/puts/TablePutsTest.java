package dev.ringo.node.remote.puts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import dev.ringo.format.Metadata;
import dev.ringo.http.gateway.data.JsonItem;
import dev.ringo.node.FakeGateway;
import dev.ringo.node.remote.Cluster;
import dev.ringo.node.remote.Name;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Puts of the key {@code a}, through a gateway that checks conditions as a node does. */
final class TablePutsTest {

  private enum Way {
    BATCH,
    SINGLE,
    RELEASE_0_3
  }

  private record Write(String value, Optional<Long> ifVersion) {}

  @AutoClose private final FakeGateway gateway = new FakeGateway();
  private final List<String> stored = new ArrayList<>();

  /** Every write that the gateway has received. A stalled node could apply any of them later. */
  private final List<Write> received = new CopyOnWriteArrayList<>();

  private volatile String value = "";
  private volatile long version;
  private volatile boolean hasOtherWriter;

  private synchronized boolean apply(Write write) {
    version += hasOtherWriter ? 1 : 0;
    if (write.ifVersion().orElse(version) != version) {
      return false;
    }
    value = write.value();
    // The versions of a table that was often deleted do not fit into a double.
    version = Math.max(version, 1L << 55) + 1;
    return true;
  }

  private boolean receive(byte[] bytes, Optional<String> ifVersion) {
    Write write = new Write(new String(bytes, UTF_8), ifVersion.map(Long::valueOf));
    received.add(write);
    return apply(write);
  }

  private void batch(HttpExchange exchange) throws IOException {
    String line = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
    Map<String, JsonItem.Field> fields = JsonItem.fields(line, any -> true);
    boolean isSet =
        receive(
            JsonItem.of(fields, "time").value(),
            Optional.ofNullable(fields.get("if_version")).map(JsonItem.Field::text));
    String reply = "[\"%s\",%d]\n{\"end\":true}\n".formatted(isSet ? "ok" : "exists", version);
    FakeGateway.answer(exchange, 200, reply.getBytes(UTF_8));
  }

  private void put(HttpExchange exchange) throws IOException {
    Headers headers = exchange.getRequestHeaders();
    Optional<String> ifVersion =
        Optional.ofNullable(headers.getFirst("If-Match"))
            .map(tag -> tag.replace("\"", ""))
            .or(() -> Optional.ofNullable(headers.getFirst("If-None-Match")).map(any -> "0"));
    boolean isSet = receive(exchange.getRequestBody().readAllBytes(), ifVersion);
    exchange.getResponseHeaders().add("ETag", "\"" + version + "\"");
    String reply = isSet ? "{}" : "{\"code\":\"version-conflict\"}";
    FakeGateway.answer(exchange, isSet ? 200 : 412, reply.getBytes(UTF_8));
  }

  /** Imports one row, with puts that know nothing of earlier imports. */
  private void importRow(Way way, String text) throws IOException {
    gateway.on("PUT /mon/table/t/a", this::put);
    if (way == Way.RELEASE_0_3) {
      gateway.on("POST /mon/table/t?batch", 400, "{\"code\":\"bad-parameter\"}");
    } else {
      gateway.on("POST /mon/table/t?batch", this::batch);
    }
    TablePuts puts =
        new TablePuts(
            Cluster.at(Optional.of(gateway.url()), Optional.empty(), Optional.empty(), List.of()),
            Name.typed("table", "t"),
            items -> items.forEach(it -> stored.add(it.name())));
    Item row =
        new Item(text, "a".getBytes(UTF_8), text.getBytes(UTF_8), Optional.empty(), Metadata.NONE);
    if (way == Way.SINGLE) {
      puts.single(row);
    } else {
      puts.batch(List.of(row));
    }
  }

  @ParameterizedTest
  @EnumSource
  void aLateWriteOfAnEarlierImportReplacesNoRow(Way way) throws IOException {
    importRow(way, "first");
    importRow(way, "second");
    List<Write> late = List.copyOf(received);
    importRow(way, "last");

    late.forEach(this::apply);

    assertThat(value).isEqualTo("last");
    assertThat(stored).containsExactly("first", "second", "last");
  }

  @ParameterizedTest
  @EnumSource
  void aKeyThatOthersKeepChangingIsStillSet(Way way) throws IOException {
    hasOtherWriter = true;

    importRow(way, "row");

    assertThat(value).isEqualTo("row");
    assertThat(stored).containsExactly("row");
  }
}
