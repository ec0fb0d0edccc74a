package dev.ringo.node.remote;

import dev.ringo.http.reply.ReplyJson;
import dev.ringo.httpclient.Failure;
import dev.ringo.model.ScanCursor;
import dev.ringo.node.failure.CommandFailure;
import dev.ringo.node.output.Json;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A reader of the gateway's JSON. Fails if a reply has an unexpected shape. */
public final class Reply {

  /** The prefix of "not found" error codes. */
  static final String NO_SUCH = "no-such-";

  private Reply() {}

  /** Only the last line of a list has this field. */
  public record End(Optional<Boolean> end) {}

  /** Reads a reply as a record, by the rules of {@link ReplyJson}. */
  public static <T> T as(String json, Class<T> type) {
    try {
      return ReplyJson.read(json, type);
    } catch (IOException e) {
      throw unexpected(json);
    }
  }

  /** Reads a cursor that a reply has. */
  public static ScanCursor cursor(String text) {
    return ScanCursor.parse(text).orElseThrow(() -> CommandFailure.failed("not a cursor: " + text));
  }

  /** An error, or the event that ends a watch. */
  public record Problem(Optional<String> code, Optional<String> message) {}

  private record Trailer(
      boolean end, Optional<String> message, Optional<String> next, Optional<String> incomplete) {}

  /** Returns the elements of a JSON array, each as JSON. */
  public static List<String> elements(String json) {
    if (parse(json) instanceof List<?> elements) {
      return elements.stream().map(Json::text).toList();
    }
    throw unexpected(json);
  }

  /** Returns the strings after "ok" in the reply to a create or a put, which is a nested array. */
  public static List<String> ok(String json) {
    List<String> reply = strings(json);
    if (!reply.isEmpty() && "ok".equals(reply.get(0))) {
      return reply.subList(1, reply.size());
    }
    String error = reply.size() > 1 && "error".equals(reply.get(0)) ? reply.get(1) : json;
    throw failure(Failure.codeOfOriginal(error).orElse(""), error, false);
  }

  /** Returns the values in an array, and in the arrays within it, as text. */
  public static List<String> strings(String array) {
    return elements(array).stream()
        .flatMap(
            it -> it.startsWith("[") ? strings(it).stream() : Stream.of(String.valueOf(parse(it))))
        .toList();
  }

  /** Returns the message of an error, which is plain text, JSON, or a document of the S3 API. */
  static String message(String error) {
    if (error.startsWith("\"")) {
      return String.valueOf(parse(error));
    } else if (error.startsWith("<?xml")) {
      return error.replaceAll("(?s).*<Message>|</Message>.*", "").replace("&apos;", "'");
    }
    return error.startsWith("{") ? as(error, Problem.class).message().orElse(error) : error;
  }

  /** Returns the code of an error, or an empty text. */
  static String code(String error) {
    if (error.startsWith("\"")) {
      return Failure.codeOfOriginal(message(error)).orElse("");
    } else if (error.startsWith("<?xml")) {
      return error.replaceAll("(?s).*<Code>|</Code>.*", "");
    }
    return error.startsWith("{") ? as(error, Problem.class).code().orElse("") : "";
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
      case "no-such-domain", "NoSuchBucket" ->
          CommandFailure.notFound(
              "there is no such domain: list domains with 'ringo ls', or create one with 'ringo"
                  + " create'");
      case "no-such-table" ->
          CommandFailure.notFound(
              "there is no such table: list tables with 'ringo table ls', or create one with"
                  + " 'ringo table create'");
      case "is-a-table" -> CommandFailure.failed("this name belongs to a table: use 'ringo table'");
      case "is-a-domain" ->
          CommandFailure.failed(
              "this name belongs to a bucket or domain: use the commands without 'table'");
      case "no-such-key" ->
          CommandFailure.notFound("the key has no values, or was deleted: see 'ringo versions'");
      case "version-conflict", "key-exists", "token-exists" -> CommandFailure.conflict(message);
      case "bad-parameter", "InvalidArgument" -> CommandFailure.usage(message);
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

  /** Fails unless the last line of a list marks it as complete. */
  public static void requireEnd(String label, String line) {
    Trailer trailer = as(line.isEmpty() ? "{}" : line, Trailer.class);
    if (!trailer.end()) {
      String reason =
          trailer.message().map(it -> it + (trailer.next().isEmpty() ? ": " : " ")).orElse("");
      String hint = trailer.next().map(next -> "Resume with --from " + next).orElse("try again");
      throw CommandFailure.temporary("the " + label + " ended prematurely: " + reason + hint);
    } else if (trailer.incomplete().isPresent()) {
      throw failure("incomplete", trailer.incomplete().get(), false);
    }
  }

  static Object parse(String json) {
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
