package dev.ringo.node.cli.remote;

import dev.ringo.http.reply.ReplyJson;
import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.cli.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A reader of the gateway's JSON. Fails if a reply has an unexpected shape. */
public final class Reply {

  /** The prefix of "not found" error codes. */
  static final String NO_SUCH = "no-such-";

  private Reply() {}

  /** Only the last line of a list has this field. */
  record End(Optional<Boolean> end) {}

  /** Reads a reply as a record, by the rules of {@link ReplyJson}. */
  public static <T> T as(String json, Class<T> type) {
    try {
      return ReplyJson.read(json, type);
    } catch (IOException e) {
      throw unexpected(json);
    }
  }

  /** Returns the elements after "ok" in the reply to a create or a put. */
  public static List<?> ok(String json) {
    List<?> reply = list(parse(json));
    if (!reply.isEmpty() && "ok".equals(reply.get(0))) {
      return reply.subList(1, reply.size());
    }
    String error =
        reply.size() > 1 && "error".equals(reply.get(0)) ? String.valueOf(reply.get(1)) : json;
    throw error.equals("Domain doesn't exist")
        ? failure(NO_SUCH + "domain", error, false)
        : CommandFailure.failed(error);
  }

  /** Returns the message of an error, which is plain text, a JSON string or a JSON object. */
  static String message(String error) {
    if (error.startsWith("\"")) {
      return String.valueOf(parse(error));
    }
    return error.startsWith("{") ? String.valueOf(map(error).get("message")) : error;
  }

  /** Returns the code of an error, or an empty text. */
  static String code(String error) {
    if (error.equals("\"Unknown domain\"")) {
      return NO_SUCH + "domain";
    }
    return error.startsWith("{") ? String.valueOf(map(error).get("code")) : "";
  }

  /**
   * Returns the failure for an error code.
   *
   * @param isTransient whether a failure with an unlisted code is temporary
   */
  public static CommandFailure failure(String code, String message, boolean isTransient) {
    return classify(code, message, isTransient).withCode(code);
  }

  private static CommandFailure classify(String code, String message, boolean isTransient) {
    return switch (code) {
      case "no-such-domain" ->
          CommandFailure.notFound(
              "there is no such domain: list domains with 'ringo ls', or create one with 'ringo"
                  + " create'");
      case "no-such-table" ->
          CommandFailure.notFound(
              "there is no such table: list tables with 'ringo table ls', or create one with"
                  + " 'ringo table create'");
      case "no-such-key" -> CommandFailure.notFound("the key has no values");
      case "version-conflict", "key-exists", "token-exists" -> CommandFailure.conflict(message);
      case "bad-parameter" -> CommandFailure.usage(message);
      // The gateway has looked for an intact replica until its timeout.
      case "damaged" -> CommandFailure.failed(message);
      case "expired" -> CommandFailure.failed(message + " (--skip-expired)");
      case "incomplete" -> CommandFailure.failed(message + " (--partial continues without them)");
      case "busy", "too-many-requests" -> CommandFailure.busy(message);
      case "unauthorized" ->
          CommandFailure.failed(message + " Set RINGO_TOKEN, or --token-file with a file.");
      default -> isTransient ? CommandFailure.temporary(message) : CommandFailure.failed(message);
    };
  }

  /** Returns the fields of a list's last line. Fails unless they mark the list as complete. */
  public static Map<?, ?> requireEnd(String label, String line) {
    Map<?, ?> end = line.isEmpty() ? Map.of() : map(line);
    if (!is(end, "end")) {
      Object next = end.get("next");
      String reason = end.isEmpty() ? "" : end.get("message") + (next == null ? ": " : " ");
      String hint = next == null ? "try again" : "Resume with --from " + next;
      throw CommandFailure.temporary("the " + label + " ended prematurely: " + reason + hint);
    } else if (end.get("incomplete") instanceof String reason) {
      throw failure("incomplete", reason, false);
    }
    return end;
  }

  public static List<?> list(Object value) {
    if (value instanceof List<?> list) {
      return list;
    }
    throw unexpected(String.valueOf(value));
  }

  public static Map<?, ?> map(Object value) {
    if (value instanceof Map<?, ?> map) {
      return map;
    }
    throw unexpected(String.valueOf(value));
  }

  public static Map<?, ?> map(String json) {
    return map(parse(json));
  }

  /** Returns a field as text, which is empty if the field is missing. */
  public static String text(Map<?, ?> fields, String name) {
    return Objects.toString(fields.get(name), "");
  }

  /** Returns the elements of a list as text; none if the field is missing. */
  public static Set<String> texts(Map<?, ?> fields, String name) {
    return fields.get(name) instanceof List<?> all
        ? all.stream().map(String::valueOf).collect(Collectors.toSet())
        : Set.of();
  }

  /** Returns an integer field. Fails if the field is missing or has another type. */
  public static long number(Map<?, ?> fields, String name) {
    if (fields.get(name) instanceof Number number) {
      return number.longValue();
    }
    throw unexpected(Json.text(fields));
  }

  /** Returns the maximum of a field over the replicas of each chunk, by the chunk's number. */
  public static NavigableMap<Long, Long> maxPerChunk(List<Map<?, ?>> replicas, String field) {
    NavigableMap<Long, Long> max = new TreeMap<>();
    replicas.forEach(
        replica -> max.merge(number(replica, "chunk"), number(replica, field), Math::max));
    return max;
  }

  static List<Map<?, ?>> rows(String json) {
    List<Map<?, ?>> rows = new ArrayList<>();
    list(parse(json)).forEach(row -> rows.add(map(row)));
    return rows;
  }

  static boolean is(Map<?, ?> fields, String name) {
    return Boolean.TRUE.equals(fields.get(name));
  }

  public static Object parse(String json) {
    try {
      return Json.parse(json);
    } catch (IOException e) {
      throw unexpected(json);
    }
  }

  private static CommandFailure unexpected(String json) {
    String start = json.length() > 200 ? json.substring(0, 200) + "..." : json;
    return CommandFailure.failed("this is not the reply of a Ringo gateway: " + start);
  }
}
