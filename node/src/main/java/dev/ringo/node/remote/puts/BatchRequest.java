package dev.ringo.node.remote.puts;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.httpclient.Failure;
import dev.ringo.node.failure.CommandFailure;
import dev.ringo.node.remote.Reply;
import dev.ringo.node.remote.Request;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** One attempt to put items into a domain or table, as lines of JSON. */
final class BatchRequest {

  static final String LINES = "application/x-ndjson";

  /** The errors that an import retries besides those that the Java client does. */
  private static final Set<String> ALSO_TEMPORARY = Set.of("body-too-slow", "internal");

  private static final JsonFactory JSON = new JsonFactory();

  /** A function that writes the fields of an item's line besides its key and value. */
  @FunctionalInterface
  interface Fields {
    void write(Item item, JsonGenerator line) throws IOException;
  }

  /**
   * The stored items, those whose condition has failed, with the version of their key, and why the
   * others may not be stored, all in the order of the request.
   */
  record Outcome(List<Item> stored, Map<Item, Long> existing, List<CommandFailure> failures) {}

  private BatchRequest() {}

  /** Sends the items. Throws if the gateway refuses the request as a whole, or does not reply. */
  static Outcome send(Request request, List<Item> items, Fields fields) throws IOException {
    Outcome outcome = new Outcome(new ArrayList<>(), new LinkedHashMap<>(), new ArrayList<>());
    BufferedReader lines = request.with("Accept", LINES).send(body(items, fields)).batchResults();
    try (lines) {
      for (Item item : items) {
        String line = lines.readLine();
        if (line == null || line.startsWith("{")) {
          throw CommandFailure.temporary("the reply to a batch was truncated");
        } else if (line.startsWith("[\"ok\"")) {
          outcome.stored().add(item);
        } else if (line.startsWith("[\"exists\"")) {
          outcome.existing().put(item, Long.valueOf(Reply.strings(line).get(1)));
        } else {
          outcome.failures().add(about(item, refused(Reply.strings(line))));
        }
      }
      // Only a reply that is read to its end leaves the connection open.
      lines.transferTo(Writer.nullWriter());
    } catch (CommandFailure e) {
      if (outcome.stored().size() + outcome.existing().size() < items.size()) {
        outcome.failures().add(e);
      }
    }
    return outcome;
  }

  /** Names the item in a failure, unless the destination is missing, which no item causes. */
  static CommandFailure about(Item item, CommandFailure failure) {
    return failure.isNotFound() ? failure : failure.withSubject(item.name());
  }

  private static CommandFailure refused(List<String> reply) {
    String code = reply.size() > 1 ? reply.get(1) : "";
    String message = reply.size() > 2 ? reply.get(2) : code;
    return Reply.failure(
        code, message, new Failure(code, message).isRetryable() || ALSO_TEMPORARY.contains(code));
  }

  private static byte[] body(List<Item> items, Fields fields) throws IOException {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    try (JsonGenerator json = JSON.createGenerator(body)) {
      json.setRootValueSeparator(null);
      for (Item item : items) {
        json.writeStartObject();
        json.writeStringField("path", PercentEncoding.encode(item.key()));
        json.writeBinaryField("value", item.value());
        fields.write(item, json);
        json.writeEndObject();
        json.writeRaw('\n');
      }
    }
    return body.toByteArray();
  }
}
